package testbinary

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// The script service.txtar of package cli tests Build.

func TestWorkspaceKeepsTheUsersSettings(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "go.work")
	text := "go 1.26.0\ngodebug panicnil=1\nuse \"./my shop\"\nreplace a.org/a v1.0.0 => ./a\nreplace b.org/b => c.org/c v1.2.3\nreplace d.org/d => ./d\n"
	if err := os.WriteFile(own, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	w := &workspace{name: filepath.Join(t.TempDir(), "go.work"), folders: map[string]string{"d.org/d": "/vendor/d"}}
	if err := w.readWork(own); err != nil {
		t.Fatal(err)
	}
	if err := w.write(); err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("go 1.26.0\ngodebug panicnil=1\nuse %q\nreplace \"a.org/a\" v1.0.0 => %q \n", filepath.Join(dir, "my shop"), filepath.Join(dir, "a")) +
		"replace \"b.org/b\"  => \"c.org/c\" v1.2.3\nreplace \"d.org/d\" => \"/vendor/d\"\n"
	if got, err := os.ReadFile(w.name); string(got) != want {
		t.Errorf("the workspace is\n%s%v, want\n%s", got, err, want)
	}
}
