package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
)

func TestCounters(t *testing.T) {
	checkout.Require(t)
	a := countersAnalyzer()
	if err := a.Flags.Set("report", "true"); err != nil {
		t.Fatal(err)
	}
	analysistest.Run(t, analysistest.TestData(), a, "./terms")
}

func TestMethods(t *testing.T) {
	checkout.Require(t)
	a := methodsAnalyzer()
	if err := a.Flags.Set("report", "true"); err != nil {
		t.Fatal(err)
	}
	analysistest.Run(t, analysistest.TestData(), a, "./names")
}

func TestCopies(t *testing.T) {
	checkout.Require(t)
	a := copiesAnalyzer()
	if err := a.Flags.Set("report", "true"); err != nil {
		t.Fatal(err)
	}
	analysistest.Run(t, analysistest.TestData(), a, "./copies")
}

func TestNotesKeepTheExitStatus(t *testing.T) {
	checkout.Require(t)
	longtest.Require(t)
	tool := filepath.Join(t.TempDir(), "caulk-vet.exe")
	if out, err := exec.Command("go", "build", "-o", tool, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, c := range []struct {
		line          []string
		status, notes int
	}{
		{[]string{tool, "./terms"}, 0, 12},
		{[]string{tool, "./terms"}, 0, 12}, // from the cache
		{[]string{tool, "./names"}, 0, 5},
		{[]string{tool, "./copies"}, 0, 2},
		{[]string{tool, "./impure"}, 1, 1},
		{[]string{tool, "./missing"}, 1, 0},
		{[]string{"go", "vet", "-a", "-vettool=" + tool, "./terms"}, 0, 12},
		{[]string{"go", "vet", "-a", "-vettool=" + tool, "./impure"}, 1, 1},
	} {
		cmd := exec.Command(c.line[0], c.line[1:]...)
		cmd.Dir = "testdata"
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != c.status || strings.Count(string(out), ": note: ") != c.notes {
			t.Errorf("%q: %v; want the status %d and %d notes:\n%s", c.line, err, c.status, c.notes, out)
		}
	}
}
