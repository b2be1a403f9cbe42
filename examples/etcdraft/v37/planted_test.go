package v37

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// Each bug is planted in a copy of the library by changing an expression. A scenario finds it.
func TestPlantedBugs(t *testing.T) {
	for _, bug := range []struct {
		name, scenario, old, new, reason string
		long                             bool
	}{{
		name: "votes twice in a term", scenario: "elections",
		old:    "(r.Vote == None && r.lead == None)",
		new:    "r.lead == None",
		reason: "both lead in term 2",
	}, {
		name: "commits an entry of an earlier term by counting", scenario: "three leaders",
		old:    "entryID{term: r.Term, index: r.trk.Committed()}",
		new:    "entryID{term: r.raftLog.zeroTermOnOutOfBounds(r.raftLog.term(r.trk.Committed())), index: r.trk.Committed()}",
		reason: "which the leader lacks",
		long:   true,
	}} {
		t.Run(bug.name, func(t *testing.T) {
			if bug.long {
				longtest.Require(t)
			}
			library := t.TempDir()
			original, err := exec.Command("go", "list", "-f", "{{.Dir}}", "go.etcd.io/raft/v3").Output()
			must(err)
			must(os.CopyFS(library, os.DirFS(strings.TrimSpace(string(original)))))
			file := filepath.Join(library, "raft.go")
			source, err := os.ReadFile(file)
			must(err)
			changed := strings.Replace(string(source), bug.old, bug.new, 1)
			must(os.Remove(file)) // the copy is read-only, as the original
			must(os.WriteFile(file, []byte(changed), 0o644))

			here, err := os.Getwd()
			must(err)
			work := filepath.Join(t.TempDir(), "go.work")
			must(os.WriteFile(work, fmt.Appendf(nil, "go 1.27.0\nuse (\n%s\n%s\n)\n", here, library), 0o644))
			test := exec.Command("go", "test", "-run", "TestScenarios/"+strings.ReplaceAll(bug.scenario, " ", "_")+"$", ".")
			test.Env = append(os.Environ(), "GOWORK="+work, "CAULK_LONG=1")
			output, err := test.CombinedOutput()
			t.Logf("%s", output)
			if err == nil || !strings.Contains(string(output), bug.reason) {
				t.Errorf("the bug is not found")
			}
		})
	}
}
