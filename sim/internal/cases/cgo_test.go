//go:build cgo

package cases

import (
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/nocgo"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/sim"
)

func TestCgoIsRefused(t *testing.T) {
	refused(t, only(0, 1), alone(func(*sim.World) { user.Lookup("nobody") }), "cgo is not simulated", "user.Lookup", "cgo_test.go:")
}

func TestCgoIsSkippedOnlyForARetry(t *testing.T) {
	dir := t.TempDir()
	list := filepath.Join(dir, "list")
	t.Setenv(nocgo.Refused, list)
	output, _ := runSubject(t, dir, "cgo")
	contains(t, output, "--- FAIL", "cgo is not simulated")
	check(os.WriteFile(list, nil, 0o600))
	output, _ = runSubject(t, dir, "t.Error")
	if len(must(os.ReadFile(list))) > 0 {
		t.Errorf("another refusal asks for a retry:\n%s", output)
	}
	output, _ = runSubject(t, dir, "cgo")
	contains(t, output, "--- SKIP", "again without cgo")
	contains(t, string(must(os.ReadFile(list))), `"Pattern":"^TestSubject$"`)
}

// This test compiles the standard library once more.
func TestCheckTriesWithoutCgo(t *testing.T) {
	longtest.Require(t)
	for range 2 { // the cache of go test must not keep the skip
		cmd := exec.Command("go", "run", "-C", "../../..", "./cmd/caulk", "check", "-C", "sim/internal/cases", "-vet=off", "-run=^TestSubject$", ".")
		cmd.Env = append(os.Environ(), subjectVariable+"=cgo", "CGO_ENABLED=")
		output, _ := cmd.CombinedOutput()
		contains(t, string(output), "trying once more", "in Go: the lookup has returned", "CGO_ENABLED=0 caulk check", "FAIL\nexit status 1")
	}
}
