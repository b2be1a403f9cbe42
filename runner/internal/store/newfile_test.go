package store

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func fileIn(t *testing.T, folder string) *boltFile {
	b := &boltFile{name: filepath.Join(folder, "node.db"), newRoster: func() []byte { return nil }}
	t.Cleanup(func() { _ = (&Store{bolt: b}).Close() })
	return b
}

func mustSave(t *testing.T, b *boltFile, record string) {
	t.Helper()
	if err := b.Save([]byte(record)); err != nil {
		t.Fatal(err)
	}
}

func wantInUse(t *testing.T, err error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), "in use by another process") {
		t.Errorf("the error is %v", err)
	}
}

// The faster node starts while the slower one writes its draft.
func TestOnlyOneNodeGetsANewFolder(t *testing.T) {
	folder := t.TempDir()
	slow, fast := fileIn(t, folder), fileIn(t, folder)
	slow.newRoster = func() []byte {
		mustSave(t, fast, "fast")
		return nil
	}
	wantInUse(t, slow.Save([]byte("slow")))
	wantInUse(t, fileIn(t, folder).Save([]byte("late")))
	if fast.isReplaced() {
		t.Error("the running node writes to a deleted file")
	}
}

func TestANodeNoticesARunBeforeItsLock(t *testing.T) {
	folder := t.TempDir()
	other := fileIn(t, folder)
	mustSave(t, other, "incarnation 1")
	if err := other.db.Close(); err != nil {
		t.Fatal(err)
	}
	wantInUse(t, fileIn(t, folder).reopen([]byte("incarnation 0")))
}

func TestOnlyDraftsAreRemoved(t *testing.T) {
	folder := t.TempDir()
	for _, name := range []string{"node.db.caulk-draft-1234567", "node.db.new", "node.db.new2", "node.db.before-3"} {
		if err := os.WriteFile(filepath.Join(folder, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	mustSave(t, fileIn(t, folder), "record")
	left, err := os.ReadDir(folder)
	if got := fmt.Sprint(left); err != nil || got != "[- node.db - node.db.before-3 - node.db.new - node.db.new2]" {
		t.Errorf("the folder has %s (%v)", got, err)
	}
}
