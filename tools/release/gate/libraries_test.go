package gate

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// movedLibraries replaces the versions of libraries that releases require, but that this repository
// does not build. raft v1.7.3 imports a package that go-metrics v0.7.0 lacks, so the libraries that
// require that version move, too.
var movedLibraries = strings.NewReplacer(
	"github.com/hashicorp/raft v1.8.0", "github.com/hashicorp/raft v1.7.3",
	"github.com/hashicorp/go-metrics v0.7.0", "github.com/hashicorp/go-metrics v0.6.0",
	"github.com/hashicorp/memberlist v0.7.0", "github.com/hashicorp/memberlist v0.6.0",
	"github.com/hashicorp/serf v0.11.0", "github.com/hashicorp/serf v0.10.4",
)

// moveLibraries applies movedLibraries to each go.mod below a folder. It edits the text, because
// go get would download the old versions first.
func moveLibraries(t *testing.T, dir string) {
	check(t, filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.Name() != "go.mod" {
			return err
		}
		original := read(t, file)
		moved := movedLibraries.Replace(original)
		if moved == original {
			return nil
		}
		return os.WriteFile(file, []byte(moved), 0o644)
	}))
}

func TestMoveLibraries(t *testing.T) {
	const other = "require github.com/stretchr/testify v1.8.0\n"
	dir := t.TempDir()
	file := filepath.Join(dir, "testdata", "kept", "go.mod")
	check(t, os.MkdirAll(filepath.Dir(file), 0o755))
	check(t, os.WriteFile(file, []byte(other+"require github.com/hashicorp/raft v1.8.0\n"), 0o644))
	moveLibraries(t, dir)
	want := other + "require github.com/hashicorp/raft v1.7.3\n"
	if got := read(t, file); got != want {
		t.Errorf("the file is %q, want %q", got, want)
	}
}
