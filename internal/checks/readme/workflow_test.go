package readme

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// brokenCluster fails at the first crash.
const brokenCluster = `package store

import (
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func TestStore(t *testing.T) {
	sim.Check(t, sim.Options{}, func(w *sim.World) {
		started := false
		w.Node(func(*sim.Node) {
			if started {
				w.Fail("starts once", "it starts again")
			}
			started = true
		})
	})
}
`

// script matches the steps of a workflow that have several lines, and so not the one that installs PostgreSQL.
var script = regexp.MustCompile(`run: \|\n((?: {10}.*\n)+)`)

// TestWorkflow runs the steps of the workflow for users, as on a night: on a service that holds, and on a broken cluster.
func TestWorkflow(t *testing.T) {
	longtest.Require(t)
	if runtime.GOOS != "linux" {
		t.Skip("clusters need Linux")
	}
	steps := script.FindAllStringSubmatch(read(t, "examples/ci/services.yml"), -1)
	if len(steps) != 2 {
		t.Fatalf("the workflow has %d scripts, want one for services and one for clusters", len(steps))
	}
	modules := modules{}
	modules.follow(t, "docs/services/tutorial.md")
	dir := modules["payment"]
	writeFile(t, filepath.Join(dir, "store", "store_test.go"), brokenCluster)
	run(t, dir, "go mod edit -tool github.com/caulk-go/caulk/cmd/caulk", 0)

	summary := filepath.Join(dir, "summary.md")
	for i, want := range []struct {
		exit    int
		verdict string
	}{{0, "holds in all"}, {1, "violated: starts once"}} {
		cmd := exec.Command("sh", "-ec", steps[i][1])
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "SERVICES=.", "CLUSTERS=./store/...", "EFFORT=1", "SEED=7", "GITHUB_STEP_SUMMARY="+summary)
		out, err := cmd.CombinedOutput()
		verdicts, _ := os.ReadFile(summary) // a missing file lacks the verdict
		if cmd.ProcessState.ExitCode() != want.exit || !strings.Contains(string(verdicts), want.verdict) {
			t.Fatalf("step %d: %v, want exit code %d and %q in the summary:\n%s\n%s", i+1, err, want.exit, want.verdict, verdicts, out)
		}
	}
	run(t, dir, "go tool caulk show out", 0)
	index, _ := os.ReadFile(filepath.Join(dir, "out", "index.html"))
	if !regexp.MustCompile(`(?s)violated: starts once.*<iframe src="[^"]*path.html".*holds in all`).Match(index) {
		t.Errorf("the index that the workflow uploads lacks the failure with its page, or the service:\n%s", index)
	}
}
