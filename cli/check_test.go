package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

func TestLeadingFlag(t *testing.T) {
	for args, want := range map[string]int{"": 0, "-C": 0, "-C dir .": 2, "--C=dir .": 1, "-v -C dir": 0, "-Count 1": 0} {
		if got := leadingFlag(strings.Fields(args)); got != want {
			t.Errorf("%q: %d words, want %d", args, got, want)
		}
	}
}

// The tests that check runs are in service/internal/testonly/cases, because their first build takes minutes.
func TestCheckRefuses(t *testing.T) {
	for _, c := range []struct{ args, variable, value, want string }{
		{"-run X -overlay=my.json ./...", "GOFLAGS", "", "needs -overlay for itself"},
		{"./...", "GOFLAGS", "-overlay=my.json", "needs -overlay for itself"},
		{"-C nowhere .", "GOFLAGS", "", "go env fails"},
		{".", "PATH", "", "needs the go command"},
	} {
		t.Setenv(c.variable, c.value)
		var out, errs bytes.Buffer
		status := Run(t.Context(), nil, strings.Fields("caulk check "+c.args), Streams{Out: &out, Err: &errs})
		if status != 2 || out.Len() > 0 || !strings.Contains(errs.String(), c.want) || strings.Count(errs.String(), "\n") != 1 {
			t.Errorf("%s: status %d, %q, %q; want %q", c.args, status, &out, &errs, c.want)
		}
	}
}

// interruptingWriter calls a function after each write.
type interruptingWriter struct {
	text      strings.Builder
	interrupt func()
}

func (w *interruptingWriter) Write(b []byte) (int, error) {
	defer w.interrupt()
	return w.text.Write(b)
}

// The interrupt is for caulk alone, as that of kill is. Like go test, the script goes on until its child has ended.
func TestCheckInterruptsTestBinaries(t *testing.T) {
	longtest.Require(t)
	if _, err := exec.LookPath("pkill"); err != nil {
		t.Skip(err)
	}
	const script = `#!/bin/sh
[ "$1" = env ] && PATH=${PATH#*:} exec go "$@"
trap : INT
sh -c 'echo started; exec sleep 20'
echo ended
`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("XDG_CACHE_HOME", dir)
	t.Setenv("GOMODCACHE", filepath.Join(dir, "modules")) // a toolchain below it would run in place of the script
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out := &interruptingWriter{interrupt: cancel}
	status := Run(ctx, nil, []string{"caulk", "check"}, Streams{Out: out, Err: io.Discard})
	if status != 3 || out.text.String() != "started\nended\n" {
		t.Errorf("status %d, %q", status, out.text.String())
	}
}
