package outcome_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/outcome"
)

func TestEachCheckAppendsABlockOfCode(t *testing.T) {
	name := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv(outcome.SummaryVariable, name)
	for _, o := range []outcome.Outcome{{Test: "A", Verdict: []string{"holds", "Caveat"}}, {Test: "B", Verdict: []string{"x\n# y"}}} {
		if err := o.AddToSummary(); err != nil {
			t.Fatal(err)
		}
	}
	const want = "    A\n    holds\n    Caveat\n\n    B\n    x\uFFFD# y\n\n"
	if got, _ := os.ReadFile(name); string(got) != want {
		t.Errorf("the summary is %q, want %q", got, want)
	}
}
