package runner

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/model"
)

// notebook stores each message under its first byte. It changes its map in place, as no agent should, and still must lose nothing.
type notebook struct{}

type notes struct {
	Pages map[string]string
	Last  string // not on disk
}

func (notebook) Fresh(model.ID, []model.ID, int) (notes, []model.Message[string]) {
	return notes{}, nil
}

func (notebook) Receive(s notes, m model.Message[string]) (notes, []model.Message[string]) {
	s.Pages[m.Body[:1]] = m.Body
	s.Last = m.Body
	return s, nil
}

func (notebook) Persist(s notes) notes { return notes{Pages: s.Pages} }

func (notebook) Restart(_ model.ID, _ []model.ID, _ int, s notes) (notes, []model.Message[string]) {
	return s, nil
}

func notebooks() model.System {
	return model.System{Name: "notebook", Agents: []model.Node{model.Of(notebook{}), model.Of(notebook{})}}
}

// written returns a node that has stored some notes, and has ended.
func written(t testing.TB, end func(*Node), texts ...string) *Node {
	t.Helper()
	n, err := Start(Config{System: notebooks(), Self: 1, Data: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if err := n.Send(t.Context(), text); err != nil {
			t.Error(err)
		}
	}
	end(n)
	if err := n.Wait(); err != nil {
		t.Fatal(err)
	}
	return n
}

// reopened returns the state with which a node starts from a file, or its error.
func reopened(t *testing.T, file []byte) ([]byte, error) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, DiskName), file, 0o600); err != nil {
		t.Fatal(err)
	}
	n, err := open(Config{System: notebooks(), Self: 1, Data: dir})
	if err != nil {
		return nil, err
	}
	return n.agent.kept.Encode(), n.bolt.close()
}

func fileOf(t testing.TB, n *Node) []byte {
	file, err := os.ReadFile(n.bolt.name)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestJournal(t *testing.T) {
	large := strings.Repeat("L", smallState)
	huge := func(c string) string { return "H" + strings.Repeat(c, journalSlack*2/3) }
	for name, c := range map[string]struct {
		end     func(*Node)
		texts   []string
		patches int
	}{
		"small":         {(*Node).Kill, []string{"a", "b"}, 0},
		"large":         {(*Node).Kill, []string{large, "a", "b", "b", "a2"}, 3},
		"small again":   {(*Node).Kill, []string{large, "a", "L"}, 0},
		"large again":   {(*Node).Kill, []string{large, "a", "b", "L", large, "c"}, 1},
		"a second base": {(*Node).Kill, []string{huge("1"), huge("2"), huge("3"), huge("4"), "a"}, 1},
		"stopped":       {(*Node).Stop, []string{large, "a"}, 0},
	} {
		n := written(t, c.end, c.texts...)
		if j := n.bolt.journal; j.patches != c.patches || j.bytes > 100 || (j.chain != nil) != (c.patches > 0) {
			t.Errorf("%s: the journal is %+v", name, j)
		}
		if got, err := reopened(t, fileOf(t, n)); err != nil || !bytes.Equal(got, n.agent.kept.Encode()) {
			t.Errorf("%s: the node starts with another state, %v", name, err)
		}
		if got := n.vitals.stateBytes.Load(); int(got) != len(n.agent.encoded()) {
			t.Errorf("%s: the state is said to have %d bytes, and has %d", name, got, len(n.agent.encoded()))
		}
	}
}

func TestADamagedJournalIsRefused(t *testing.T) {
	n := written(t, (*Node).Kill, "the base"+strings.Repeat(".", smallState), "a patch", "last patch")
	damaged := map[string][]byte{}
	for _, text := range []string{"the base", "a patch", "last patch", journalFormat} {
		damaged[text] = bytes.ReplaceAll(fileOf(t, n), []byte(text), []byte(strings.ToUpper(text)))
	}
	for _, free := range []uint64{1, 1 << 30} {
		file := fileOf(t, n)
		for page := range slices.Chunk(file, os.Getpagesize()) {
			if native.Uint16(page[8:]) == freelistPage {
				native.PutUint64(page[pageHeaderSize:], free)
			}
		}
		damaged[fmt.Sprint("the free page ", free)] = file
	}
	db, err := bbolt.Open(n.bolt.name, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for i, change := range []func(tx *bbolt.Tx) error{
		func(*bbolt.Tx) error { return nil }, // as if a commit were lost
		func(tx *bbolt.Tx) error {
			_ = tx.Bucket(patchBucket).Delete(binary.BigEndian.AppendUint64(nil, 2)) // otherwise the test fails
			return n.bolt.journal.summarize(tx, record{})
		},
		dropJournal,
	} {
		if err := db.Update(change); err != nil {
			t.Fatal(err)
		}
		damaged[fmt.Sprint("change ", i)] = fileOf(t, n)
	}
	for name, file := range damaged {
		if _, err := reopened(t, file); err == nil || !strings.Contains(err.Error(), "is damaged") {
			t.Errorf("%s: the node starts with %v", name, err)
		}
	}
}

// Whichever byte changes at the start of a page, where its structure is, a node has its whole state or refuses the file.
func FuzzDamagedFile(f *testing.F) {
	texts := []string{strings.Repeat("L", smallState)}
	for i := range 8 { // enough for a branch
		texts = append(texts, strings.Repeat(fmt.Sprint(i), 1500))
	}
	n := written(f, (*Node).Kill, texts...)
	f.Add(uint8(0), uint8(20), uint8(0))
	f.Add(uint8(0), uint8(20), uint8(1))
	f.Fuzz(func(t *testing.T, page, at, flip uint8) {
		file := fileOf(t, n)
		file[int(page)*os.Getpagesize()%len(file)+int(at)] ^= flip
		got, err := reopened(t, file)
		isRefused := flip != 0 && err != nil && strings.Contains(err.Error(), "is damaged")
		if !isRefused && !bytes.Equal(got, n.agent.kept.Encode()) {
			t.Errorf("the node starts with another state, or with %v", err)
		}
	})
}
