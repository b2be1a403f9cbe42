package store

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// After each transaction, a node can restart with the state before or after its commit, and no commit writes the whole of a state that is mostly old.
func TestALargeBaseIsWrittenInParts(t *testing.T) {
	longtest.Require(t)
	n, err := open(t, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	page := func(c string, size int) string { return strings.Repeat(c, size) }
	expect := func(when string, want []byte) {
		t.Helper()
		if got, err := reopened(t, fileOf(t, n)); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%s: the node starts with another state, %v", when, err)
		}
	}
	if err := n.commit("old", page("o", 3*partSize)); err != nil {
		t.Fatal(err)
	}
	expect("after the first base", n.kept.Encode())
	parts := 0
	for i := 0; parts == 0 || n.bolt.journal.next != nil; i++ {
		size := partSize
		if n.bolt.journal.next != nil {
			size = 100
			parts++
		}
		if err := n.commit("new", page(string(rune('a'+i)), size)); err != nil || i > 20 {
			t.Fatalf("commit %d: %v", i, err)
		}
		expect("while a successor is written", n.kept.Encode())
	}
	if j := n.bolt.journal; parts < 4 || j.bytes > 1000 {
		t.Errorf("after %d parts, the patches have %d bytes", parts, j.bytes)
	}

	// The node ends between two transactions of a base that it needs at once.
	before := n.kept.Encode()
	n.bolt.db.MaxSize = len(fileOf(t, n)) + 12*partSize
	n.bolt.db.AllocSize = os.Getpagesize()
	if err := n.commit("huge", page("h", 40*partSize)); err == nil || n.bolt.journal.next.written <= 8*partSize {
		t.Fatalf("the file is not full after its first part: %v", err)
	}
	expect("after a part of a base", before)
}
