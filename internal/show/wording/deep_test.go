package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// sampleEndedBy returns the report of an effort without a violation or a proof.
func sampleEndedBy(bound string, e explorer.Effort) *explorer.Report {
	return &explorer.Report{Verdict: explorer.Incomplete, Bounds: []explorer.Bound{{Name: bound}}, Effort: &e}
}

func TestStepToDeepBugs(t *testing.T) {
	const deeper = "to look for deeper bugs, "
	whole := func(e explorer.Effort) *explorer.Report { return sampleEndedBy(explorer.BoundEffort, e) }
	quick := explorer.Effort{Amount: 1}
	deep := explorer.Effort{Amount: 16, Aim: explorer.AimAtDeepBugs.String()}
	endless := whole(quick)
	endless.Endless = true
	inTest := Reader{Reader: knob.Test}
	for _, test := range []struct {
		name   string
		report *explorer.Report
		reader Reader
		want   string
	}{
		{"a command", whole(quick), Reader{}, deeper + "use --effort 16 --aim deep-bugs"},
		{"a large effort", whole(explorer.Effort{Amount: 8}), Reader{}, deeper + "use --effort 32 --aim deep-bugs"},
		{"a test", whole(quick), inTest, deeper + "add a nightly case with Effort: 16 and Aim: explorer.AimAtDeepBugs"},
		{"a deep command", whole(deep), Reader{}, "to search further, use another seed, or an effort of 64"},
		{"a deep test", whole(deep), inTest, "to search further, use another seed, or an effort of 64"},
		{
			"a remedy", whole(explorer.Effort{Amount: 1, Remedy: &explorer.Remedy{Lower: "agents"}}), Reader{},
			deeper + "use --effort 16 --aim deep-bugs; " + noForecast + "lower agents",
		},
		{"a proof is wanted", whole(explorer.Effort{Amount: 1, Aim: explorer.AimAtHolds.String()}), Reader{}, ""},
		{"an early end", sampleEndedBy(explorer.BoundTime, quick), Reader{}, ""},
		{"an endless system", endless, Reader{}, ""},
		{"a proof", &explorer.Report{Verdict: explorer.Holds, Effort: &quick}, Reader{}, ""},
		{"no effort", &explorer.Report{Verdict: explorer.Incomplete}, Reader{}, ""},
	} {
		if got := stepToDeepBugs(test.report, test.reader); got != test.want {
			t.Errorf("%s: the step is %q, want %q", test.name, got, test.want)
		}
		if got := nextStep(test.report, test.reader); test.want != "" && got != test.want {
			t.Errorf("%s: the report shows the step %q, want %q", test.name, got, test.want)
		}
	}
}

func TestTheHeadlineSaysFirstThatMemoryIsLacking(t *testing.T) {
	lacking := explorer.Effort{Amount: 1, LacksMemory: true}
	for _, test := range []struct {
		name   string
		report *explorer.Report
		want   bool
	}{
		{"one search of an effort", sampleEndedBy(explorer.BoundEffort, lacking), true},
		{"the only search", &explorer.Report{Verdict: explorer.Incomplete, Bounds: []explorer.Bound{{Name: explorer.BoundMemory}}}, true},
		{"enough memory", sampleEndedBy(explorer.BoundEffort, explorer.Effort{Amount: 1}), false},
		{"a proof all the same", &explorer.Report{Verdict: explorer.Holds, Effort: &lacking}, false},
	} {
		_, line := headline(test.report)
		if LacksMemory(test.report) != test.want || strings.HasPrefix(line, "incomplete: out of memory; ") != test.want {
			t.Errorf("%s: LacksMemory is %t, and the headline is %q", test.name, LacksMemory(test.report), line)
		}
	}
	if LacksMemory(nil) {
		t.Error("a search without a report lacks memory")
	}
	next := Of(sampleEndedBy(explorer.BoundEffort, lacking), Reader{}).Next
	if !slices.ContainsFunc(next, func(step string) bool { return strings.Contains(step, "more memory") }) {
		t.Errorf("the next step is %q", next)
	}
}
