//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli/internal/command"
)

// sim/internal/cases has a test with the real go command, which compiles the standard library once more.
func TestCheckRetriesWithoutCgo(t *testing.T) {
	const script = `#!/bin/sh
entry='{"Package": "a/b", "Name": "TestC", "Pattern": "^TestC$"}'
refuse() { echo "$entry" >> "$CAULK_CGO_REFUSED"; }
confirm() { echo "$entry" >> "$CAULK_CGO_RETRIED"; }
echo "cgo=$CGO_ENABLED $*"
if [ "$CGO_ENABLED" = 0 ]; then eval "$SECOND"; else eval "$FIRST"; fi
`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	for _, c := range []struct {
		cgo, first, second string
		status, runs       int
		want               string
	}{
		{"", "exit 1", "", 1, 1, ""},
		{"", "refuse; refuse", "confirm", 0, 2, " a/b -run=^TestC$ -v\n"},
		{"", "refuse; exit 1", "confirm", 1, 2, "skipped TestC in a/b; trying once more with CGO_ENABLED=0"},
		{"", "refuse", "confirm; exit 1", 1, 2, ""},
		{"", "refuse", "", 1, 2, "TestC is not checked"},
		{"1", "refuse || exit 1", "confirm", 1, 1, ""},
	} {
		t.Setenv("CGO_ENABLED", c.cgo)
		t.Setenv("FIRST", c.first)
		t.Setenv("SECOND", c.second)
		var out strings.Builder
		r := checkRun{Call: new(command.Call), args: strings.Fields("-v -run Test ./...")}
		r.Context = t.Context()
		r.Stdout, r.Stderr = &out, &out
		err := r.testWithRetry()
		if err != nil || r.Status != c.status || strings.Count(out.String(), "cgo=") != c.runs || !strings.Contains(out.String(), c.want) {
			t.Errorf("%+v: status %d, %v\n%s", c, r.Status, err, &out)
		}
	}
}
