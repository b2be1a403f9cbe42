package runner

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// After each transaction, a node can restart with the state before or after its commit, and no commit writes the whole of a state that is mostly old.
func TestALargeBaseIsWrittenInParts(t *testing.T) {
	longtest.Require(t)
	n, err := open(Config{System: notebooks(), Self: 1, Data: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer n.bolt.close()
	page := func(c string, size int) string { return strings.Repeat(c, size) }
	pages := map[string]string{}
	commit := func(key, text string) error {
		pages[key] = text
		change, err := n.agent.kept.Update(notes{Pages: pages})
		return errors.Join(err, n.saveChange(record{}, change, n.agent.kept))
	}
	expect := func(when string, want []byte) {
		t.Helper()
		if got, err := reopened(t, fileOf(t, n)); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%s: the node starts with another state, %v", when, err)
		}
	}
	if err := commit("old", page("o", 3*partSize)); err != nil {
		t.Fatal(err)
	}
	expect("after the first base", n.agent.kept.Encode())
	parts := 0
	for i := 0; parts == 0 || n.bolt.journal.next != nil; i++ {
		size := partSize
		if n.bolt.journal.next != nil {
			size = 100
			parts++
		}
		if err := commit("new", page(string(rune('a'+i)), size)); err != nil || i > 20 {
			t.Fatalf("commit %d: %v", i, err)
		}
		expect("while a successor is written", n.agent.kept.Encode())
	}
	if j := n.bolt.journal; parts < 4 || j.bytes > 1000 {
		t.Errorf("after %d parts, the patches have %d bytes", parts, j.bytes)
	}

	// The node ends between two transactions of a base that it needs at once.
	before := n.agent.kept.Encode()
	n.bolt.db.MaxSize = len(fileOf(t, n)) + 12*partSize
	n.bolt.db.AllocSize = os.Getpagesize()
	if err := commit("huge", page("h", 40*partSize)); err == nil || n.bolt.journal.next.written <= 8*partSize {
		t.Fatalf("the file is not full after its first part: %v", err)
	}
	expect("after a part of a base", before)
}
