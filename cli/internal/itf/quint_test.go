package itf_test

import (
	"bytes"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
)

var quint = flag.String("quint", "", "the folder in which npm has installed Quint")

func TestQuintLoadsEveryBrokenAlgorithm(t *testing.T) {
	if *quint == "" {
		t.Skip("make quint runs it")
	}
	caulk := filepath.Join(t.TempDir(), "caulk")
	if out, err := exec.Command("go", "build", "-o", caulk, "github.com/caulk-go/caulk/cmd/caulk").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, a := range algos.All() {
		if a.Bug == "" {
			continue
		}
		t.Run(a.Name, func(t *testing.T) {
			var report strings.Builder
			explore := exec.Command(caulk, append([]string{"explore", a.Name, "--itf", "-"}, strings.Fields(a.BugFlags)...)...)
			explore.Stderr = &report
			file, err := explore.Output()
			if err == nil && strings.Contains(report.String(), "unhandled message") {
				t.Skip("its agents halt, which violates no property")
			}
			load := exec.Command("node", "testdata/load.js")
			load.Env = append(os.Environ(), "NODE_PATH="+filepath.Join(*quint, "node_modules"))
			load.Stdin = bytes.NewReader(file)
			if out, err := load.CombinedOutput(); err != nil || string(out) == "0\n" {
				t.Errorf("%v: %s\n%s", err, out, &report)
			}
		})
	}
}
