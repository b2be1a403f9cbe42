package store

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Each new folder is durable in its parent, and so is the last that exists: a node can have crashed before its sync.
func TestNewFoldersAreDurable(t *testing.T) {
	dir := t.TempDir()
	var synced []string
	sync := func(above string) error {
		entries, err := os.ReadDir(above)
		synced = append(synced, fmt.Sprint(strings.TrimPrefix(above, dir), entries))
		return err
	}
	for range 2 { // the second time, they exist
		if err := makeFolder(filepath.Join(dir, "a", "b", "c"), sync); err != nil {
			t.Fatal(err)
		}
	}
	if got := fmt.Sprint(synced[1:]); got != "[[d a/] /a[d b/] /a/b[d c/] /a/b[d c/]]" || !strings.HasPrefix(synced[0], filepath.Dir(dir)+"[") {
		t.Errorf("these were synced: %s", got)
	}
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{file, filepath.Join(file, "d")} {
		if err := makeFolder(bad, sync); err == nil {
			t.Errorf("%s is taken for a folder", bad)
		}
	}
}
