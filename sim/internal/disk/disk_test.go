package disk

import (
	"bytes"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func text(n *Inode) string {
	p := make([]byte, n.Size())
	return string(p[:n.ReadAt(p, 0)])
}

// outcomes returns what the root can contain after some calls and a power failure, sorted.
func outcomes(use func(root *Inode)) []string {
	seen := map[string]bool{}
	for seed := range uint64(400) {
		d := New()
		use(d.Root)
		d.LosePower(rand.NewPCG(seed, 0).Uint64)
		var files []string
		for _, name := range d.Root.Names() {
			files = append(files, name+"="+strings.ReplaceAll(text(d.Root.names[name]), "\x00", "_"))
		}
		seen[strings.Join(files, " ")] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

func create(root *Inode, name, content string, syncs bool) *Inode {
	n, _ := root.Create(name, 0o600)
	n.WriteAt([]byte(content), 0)
	if syncs {
		n.Sync()
	}
	return n
}

func TestWhatAPowerFailureKeeps(t *testing.T) {
	replace := func(root *Inode, syncs bool) {
		create(root, "a", "o", true)
		create(root, "b", "n", syncs)
		root.Rename("b", root, "a")
	}
	for want, use := range map[string]func(*Inode){
		"a=xy":           func(r *Inode) { create(r, "a", "xy", true) },
		"|a=|a=x|a=xy":   func(r *Inode) { create(r, "a", "xy", false) },
		"|a=|a= b=|b=":   func(r *Inode) { create(r, "a", "", false); create(r, "b", "", false) },
		"a=12|a=xy":      func(r *Inode) { create(r, "a", "xy", true).WriteAt([]byte("12"), 0) },
		"|a=x":           func(r *Inode) { create(r, "a", "x", true); r.Remove("a", false) },
		"a=n|a=o b=n":    func(r *Inode) { replace(r, true) },
		"a=n":            func(r *Inode) { replace(r, true); r.Sync() },
		"a=|a=n":         func(r *Inode) { replace(r, false); r.Sync() },
		"a=x|a=xy|a=xyz": func(r *Inode) { n := create(r, "a", "x", true); n.WriteAt([]byte("y"), 1); n.WriteAt([]byte("z"), 2) },
		"a=|a=n|a=old":   func(r *Inode) { n := create(r, "a", "old", true); n.Truncate(0); n.WriteAt([]byte("n"), 0) },
		"a=x|a=x d=|d=": func(r *Inode) {
			d, _ := r.Create("d", fs.ModeDir)
			create(d, "a", "x", true)
			d.Rename("a", r, "a")
			r.Remove("d", true)
		},
		"a=|a=n|a=o|a=o b=|a=o b=n": func(r *Inode) { replace(r, false) },
	} {
		if got := strings.Join(outcomes(use), "|"); got != want {
			t.Errorf("it keeps %q, want %q", got, want)
		}
	}
}

func TestSectorsAreAtomic(t *testing.T) {
	got := outcomes(func(r *Inode) {
		create(r, "a", strings.Repeat("o", 2*sector), true).WriteAt([]byte("nnnn"), sector-2)
	})
	for i := range got {
		got[i] = got[i][len("a=")+sector-2:][:4]
	}
	if want := []string{"nnnn", "nnoo", "oonn", "oooo"}; !slices.Equal(got, want) {
		t.Errorf("it keeps %q", got)
	}
}

func TestMirrorFollowsItsFile(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	n := create(New().Root, "a", "", false)
	n.Mirrors = []Mirror{{Offset: 8, Data: make([]byte, 16)}}
	for i := range 1000 {
		if r.IntN(3) == 0 {
			n.Truncate(r.Int64N(32))
		} else {
			n.WriteAt(bytes.Repeat([]byte{byte(i)}, r.IntN(12)), r.Int64N(32))
		}
		want := make([]byte, 16)
		n.ReadAt(want, 8)
		if got := n.Mirrors[0].Data; !bytes.Equal(got, want) {
			t.Fatalf("after %d calls, the mirror is %v, and the file %v", i, got, want)
		}
	}
}
