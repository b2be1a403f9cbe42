package main_test

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// Go compiles a generic type again in each package that can reach it through an imported type, even by
// a private field. One such field in a type that all searches use adds seconds to every user's first
// build. To cure a failure, give that field an interface type, as call.sharedMap is.
func TestFewPackagesCompileLargeGenericTypes(t *testing.T) {
	longtest.Require(t)
	const format = `{{if .Module}}{{if .Module.Main}}{{.ImportPath}} {{.Export}}{{end}}{{end}}`
	list, err := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-f", format, ".", "../../scenario").Output()
	if err != nil {
		t.Fatal(err)
	}
	archives := map[string][]byte{}
	for line := range strings.Lines(string(list)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		if archives[path], err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	for name, generic := range map[string]struct {
		symbol string // the start of the name of one of its methods
		most   int
	}{
		"sync.Map":  {"internal/sync.(*HashTrieMap[", 12},
		"the treap": {"treap.(*Node[", 8},
	} {
		var packages []string
		for path, archive := range archives {
			if bytes.Contains(archive, []byte(generic.symbol)) {
				packages = append(packages, path)
			}
		}
		if len(packages) == 0 || len(packages) > generic.most {
			t.Errorf("%d packages compile %s, want 1 to %d: %q", len(packages), name, generic.most, packages)
		}
	}
}
