package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// notebook is an agent that only has a state. The tests change that themselves.
type notebook struct{}

type (
	notes    struct{ Pages map[string]string }
	messages = []model.Message[string]
)

func (notebook) Fresh(model.ID, []model.ID, int) (notes, messages)                  { return notes{}, nil }
func (notebook) Receive(s notes, _ model.Message[string]) (notes, messages)         { return s, nil }
func (notebook) Persist(s notes) notes                                              { return s }
func (notebook) Restart(_ model.ID, _ []model.ID, _ int, s notes) (notes, messages) { return s, nil }

// writer uses a store as a node does.
type writer struct {
	*Store
	kept  *machine.Persistent
	pages map[string]string
}

const fileName = "node.db"

// open opens a folder, and stores the record again, as each start does.
func open(t testing.TB, dir string) (*writer, error) {
	m, err := machine.New(&model.System{Agents: []model.Node{model.Of(notebook{})}})
	if err != nil {
		t.Fatal(err)
	}
	s := &Store{
		Machine: m, Members: 1, Self: 1, Log: nodelog.New(nil, nil),
		EncodeRoster: func() []byte { return []byte("roster") }, LoadRoster: func([]byte) error { return nil },
	}
	r, found, err := s.Open(dir, fileName)
	if err != nil {
		return nil, err
	}
	if !found {
		r.Kept = m.AppendState(nil, 1, notes{})
	}
	kept, err := m.Follow(1, r.Kept)
	return &writer{s, kept, map[string]string{}}, errors.Join(err, s.Save(r))
}

// commit changes a page.
func (w *writer) commit(key, text string) error {
	w.pages[key] = text
	change, err := w.kept.Update(notes{Pages: w.pages})
	if change == nil {
		return err
	}
	return w.SaveChange(Record{}, change, w.kept)
}

func (w *writer) stop() error { return errors.Join(w.Save(Record{Kept: w.kept.Encode()}), w.Close()) }

// written returns a writer that has stored each text under its first byte, and has ended.
func written(t testing.TB, end func(*writer) error, texts ...string) *writer {
	t.Helper()
	w, err := open(t, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if err := w.commit(text[:1], text); err != nil {
			t.Fatal(err)
		}
	}
	if err := end(w); err != nil {
		t.Fatal(err)
	}
	return w
}

// reopened returns the state with which a node starts from a file, or its error.
func reopened(t *testing.T, file []byte) ([]byte, error) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, fileName), file, 0o600); err != nil {
		t.Fatal(err)
	}
	n, err := open(t, dir)
	if err != nil {
		return nil, err
	}
	return n.kept.Encode(), n.Close()
}

func fileOf(t testing.TB, n *writer) []byte {
	file, err := os.ReadFile(n.bolt.name)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestJournal(t *testing.T) {
	large := strings.Repeat("L", SmallState)
	huge := func(c string) string { return "H" + strings.Repeat(c, journalSlack*2/3) }
	for name, c := range map[string]struct {
		end     func(*writer) error
		texts   []string
		patches int
	}{
		"small":         {(*writer).Close, []string{"a", "b"}, 0},
		"large":         {(*writer).Close, []string{large, "a", "b", "b", "a2"}, 3},
		"small again":   {(*writer).Close, []string{large, "a", "L"}, 0},
		"large again":   {(*writer).Close, []string{large, "a", "b", "L", large, "c"}, 1},
		"a second base": {(*writer).Close, []string{huge("1"), huge("2"), huge("3"), huge("4"), "a"}, 1},
		"stopped":       {(*writer).stop, []string{large, "a"}, 0},
	} {
		n := written(t, c.end, c.texts...)
		if j := n.bolt.journal; j.patches != c.patches || j.bytes > 100 || (j.chain != nil) != (c.patches > 0) {
			t.Errorf("%s: the journal is %+v", name, j)
		}
		if got, err := reopened(t, fileOf(t, n)); err != nil || !bytes.Equal(got, n.kept.Encode()) {
			t.Errorf("%s: the node starts with another state, %v", name, err)
		}
	}
}

func TestADamagedJournalIsRefused(t *testing.T) {
	n := written(t, (*writer).Close, "the base"+strings.Repeat(".", SmallState), "a patch", "last patch")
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
			return n.bolt.journal.summarize(tx, Record{})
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
	texts := []string{strings.Repeat("L", SmallState)}
	for i := range 8 { // enough for a branch
		texts = append(texts, strings.Repeat(fmt.Sprint(i), 1500))
	}
	n := written(f, (*writer).Close, texts...)
	f.Add(uint8(0), uint8(20), uint8(0))
	f.Add(uint8(0), uint8(20), uint8(1))
	f.Fuzz(func(t *testing.T, page, at, flip uint8) {
		file := fileOf(t, n)
		file[int(page)*os.Getpagesize()%len(file)+int(at)] ^= flip
		got, err := reopened(t, file)
		isRefused := flip != 0 && err != nil && strings.Contains(err.Error(), "is damaged")
		if !isRefused && !bytes.Equal(got, n.kept.Encode()) {
			t.Errorf("the node starts with another state, or with %v", err)
		}
	})
}
