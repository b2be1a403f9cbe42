package disk

import (
	"bytes"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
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
		d.LosePower(rand.NewPCG(seed, 0).Uint64, anything)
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

func TestASyncOfARangeKeepsOnlyThat(t *testing.T) {
	got := outcomes(func(root *Inode) {
		n := create(root, "a", "x", false)
		n.WriteAt([]byte("ab"), Sector)
		n.WriteAt([]byte("cd"), Sector)
		n.BeginSync(Sector, 2*Sector)()
	})
	rest := strings.Repeat("_", Sector-1) + "cd"
	if want := []string{"a=_" + rest, "a=x" + rest}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASyncOfARangeSplitsAWrite(t *testing.T) {
	for isWhole, want := range map[bool][]string{false: {"nnn", "nno", "onn", "ono"}, true: {"nnn"}} {
		got := outcomes(func(root *Inode) {
			root.disk.SyncsWholeWrites = isWhole
			n := create(root, "a", strings.Repeat("o", 3*Sector), true)
			n.WriteAt(bytes.Repeat([]byte("n"), 3*Sector), 0)
			n.BeginSync(Sector, 2*Sector)()
		})
		for i, file := range got {
			got[i] = string([]byte{file[Sector], file[2*Sector], file[3*Sector]})
		}
		if !slices.Equal(got, want) {
			t.Errorf("the sectors are %q, want %q", got, want)
		}
	}
}

func TestWhatIsCutOffBeforeASyncStaysAway(t *testing.T) {
	got := outcomes(func(root *Inode) {
		n := create(root, "a", "xyz", false)
		n.Truncate(1)
		n.BeginSync(Sector, 2*Sector)()
	})
	if want := []string{"a=_", "a=x"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWithoutZerosAnAppendCanHaveAHoleButNotAtItsEnd(t *testing.T) {
	got := strings.Join(outcomes(func(root *Inode) { create(root, "a", strings.Repeat("x", Sector+1), false) }), "|") + "|"
	if !strings.Contains(got, "_x") || strings.Contains(got, "_|") {
		t.Errorf("it keeps %q", got)
	}
}

func TestNewLeavesOutAnInvalidFolder(t *testing.T) {
	if got := New("/"+strings.Repeat("x", 300)+"/a", "/b").Root.Names(); !slices.Equal(got, []string{"b"}) {
		t.Errorf("it has %q", got)
	}
}

func TestALostLengthIsTold(t *testing.T) {
	d := New()
	n := create(d.Root, "a", "", true)
	n.Truncate(100)
	n.WriteAt([]byte("x"), 0)
	lost := d.LosePower(func() uint64 { return 0 }, anything)
	if len(lost) != 1 || !strings.HasSuffix(lost[0].Text, "its length is 0, not 100") {
		t.Errorf("it has lost %v", lost)
	}
}

func TestALossThatFollowsFromAnotherIsMarked(t *testing.T) {
	d := New()
	d.Root.Create("a", 0o600)
	d.Root.Create("b", 0o600)
	d.Root.Rename("a", d.Root, "c")
	lost := d.LosePower(func() uint64 { return 0 }, anything)
	want := []Loss{{"the creation of /a", false}, {"the creation of /b", false}, {"the rename of /a to /c", true}}
	if !slices.Equal(lost, want) {
		t.Errorf("it has lost %v, want %v", lost, want)
	}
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
		"a=x|a=x_|a=xy":  func(r *Inode) { r.disk.Zeros = true; create(r, "a", "x", true).WriteAt([]byte("y"), 1) },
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
		create(r, "a", strings.Repeat("o", 2*Sector), true).WriteAt([]byte("nnnn"), Sector-2)
	})
	for i := range got {
		got[i] = got[i][len("a=")+Sector-2:][:4]
	}
	if want := []string{"nnnn", "nnoo", "oonn", "oooo"}; !slices.Equal(got, want) {
		t.Errorf("it keeps %q", got)
	}
}

func TestAFailedSyncIsNotMadeUpFor(t *testing.T) {
	d := New()
	n := create(d.Root, "a", "old", true)
	n.WriteAt([]byte("new"), 0)
	n.FailSync(syscall.EIO, func() uint64 { return 0 })
	n.Sync()
	n.WriteAt([]byte("er"), 3)
	cached := text(n)
	changed := d.Evict()
	if cached != "newer" || text(n) != "older" || !slices.Equal(changed, []string{"/a"}) {
		t.Errorf("it has %q, and then %q; %q have changed", cached, text(n), changed)
	}
}

func TestCorruptionChangesOneSectorForGood(t *testing.T) {
	for seed := range uint64(100) {
		d := New()
		n := create(d.Root, "a", strings.Repeat("o", 3*Sector), true)
		what := d.Corrupt(rand.NewPCG(seed, 0).Uint64)
		d.LosePower(func() uint64 { return 0 }, anything)
		if changed := len(bytes.Trim(n.Data(), "o")); changed == 0 || changed > Sector || n.Size() != 3*Sector {
			t.Fatalf("%s: %d of %d bytes have changed", what, changed, n.Size())
		}
	}
}

func TestAPowerFailureRestoresLinksAndParents(t *testing.T) {
	d := New("/a/b")
	file := create(d.Root, "a/b/f", "x", true)
	d.Root.Link("g", file)
	d.Root.Rename("a/b", d.Root, "c")
	d.LosePower(func() uint64 { return 0 }, anything)
	if found, _ := d.Root.Find("a/b/../b/f", true); found != file || file.Links != 1 || file.Path() != "/a/b/f" {
		t.Errorf("%s has %d links", file.Path(), file.Links)
	}
}

func anything(_, _ string) bool { return true }
