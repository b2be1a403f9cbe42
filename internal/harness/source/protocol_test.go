package source

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

func TestALibraryFitsItsOwnCommand(t *testing.T) {
	for _, dir := range []string{".", ""} {
		if err := (Library{Dir: dir}).Check(); err != nil {
			t.Errorf("%q: %v", dir, err)
		}
	}
}

func TestAnotherLibraryIsRefusedWithItsCommand(t *testing.T) {
	clone, vendored := t.TempDir(), t.TempDir()
	if err := os.MkdirAll(filepath.Join(clone, "cmd", "caulk"), 0o700); err != nil {
		t.Fatal(err)
	}
	released := debug.Module{Version: "v0.2.0"}
	replaced := debug.Module{Version: "v0.2.0", Replace: &debug.Module{Path: "../clone"}}
	for _, c := range []struct {
		root   string
		module debug.Module
		source string // of protocol.go
		want   string
	}{
		{clone, released, "", "go install github.com/caulk-go/caulk/cmd/caulk@v0.2.0"},
		{clone, replaced, fmt.Sprintf("const Protocol = %d0\n", Protocol), clone},
		{clone, debug.Module{}, "const Protocol = 0\n", clone},
		{vendored, replaced, "", "go -C ../clone install ./cmd/caulk"},
	} {
		dir := filepath.Join(c.root, "internal", "harness", "source")
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if c.source != "" {
			if err := os.WriteFile(filepath.Join(dir, "protocol.go"), []byte(c.source), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		err := Library{dir, c.module}.Check()
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
