package wording

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// unproved returns the report of an effort of 1 whose work has run out.
func unproved(e explorer.Effort) *explorer.Report {
	e.Amount = 1
	return &explorer.Report{Verdict: explorer.Incomplete, Effort: &e, Bounds: []explorer.Bound{{Name: explorer.BoundEffort}}}
}

func TestAVerdictStatesTheWorkThatWasSpent(t *testing.T) {
	for _, c := range []struct {
		amount int
		spent  float64
		want   string
	}{
		{1, 0.3, "an effort of 1"},
		{1, 1.4, "an effort of 1"},
		{1, 3.6, "an effort of 1, extended to 4"},
		{4, 1.1, "an effort of 4"},
		{4, 1.5, "an effort of 4, extended to 6"},
	} {
		r := unproved(explorer.Effort{Spent: c.spent})
		r.Effort.Amount = c.amount
		if got := whyIncomplete(r); got != "no violation with "+c.want+", which is no proof" {
			t.Errorf("after %v times an effort of %d, the verdict is %q, want %q", c.spent, c.amount, got, c.want)
		}
	}
}

func TestTheStepOfABrokenTwinKeepsTheFaults(t *testing.T) {
	factors := []explorer.Factor{{Name: "max-crashes"}, {Name: "servers"}, {Name: "calls"}}
	lowerFaults := &explorer.Remedy{Lower: "max-crashes"}
	for want, r := range map[string]*explorer.Report{
		"lower servers and keep all faults, or raise Options.Effort to 4": unproved(explorer.Effort{Factors: factors, Remedy: lowerFaults}),
		"lower calls and keep all faults":                                 unproved(explorer.Effort{Factors: factors[:1], Remedy: lowerFaults}),
		"check that the broken twin has it":                               {Verdict: explorer.Holds},
	} {
		reader := Reader{Reader: knob.Test, Twin: Twin{Of: &explorer.TwinsReport{Broken: r}, Sizes: []string{"calls", "servers"}}}
		if got := nextStep(r, reader); !strings.HasPrefix(got, "to find the bug, "+want) {
			t.Errorf("the step is %q, want %q", got, want)
		}
	}
}

func TestTheStepOfAFixWithoutAProof(t *testing.T) {
	broken := &explorer.Report{Verdict: explorer.Violated, Violation: &explorer.Violation{}}
	for name, c := range map[string]struct {
		remedy explorer.Remedy
		sizes  []string
		want   string // the end of the step
	}{
		"a forecast":       {explorer.Remedy{Forecast: &explorer.Forecast{Effort: 5}}, []string{"servers"}, ": raise Options.Effort to 5"},
		"a low forecast":   {explorer.Remedy{Forecast: &explorer.Forecast{Effort: 1}}, []string{"servers"}, ": raise Options.Effort to 2"},
		"no sizes":         {explorer.Remedy{}, nil, "with IsSize for the parameters that can be lower"},
		"nothing to lower": {explorer.Remedy{HasNothingToLower: true}, []string{"servers"}, "simplify the model, or raise Options.Effort to 4"},
	} {
		fixed := unproved(explorer.Effort{Remedy: &c.remedy})
		twin := Twin{Of: &explorer.TwinsReport{Broken: broken, Fixed: fixed}, Sizes: c.sizes}
		got := nextStep(fixed, Reader{Reader: knob.Test, Twin: twin})
		if !strings.HasSuffix(got, c.want) || strings.Contains(got, noHope) {
			t.Errorf("%s: the step is %q, want it to end with %q", name, got, c.want)
		}
		if got := nextStep(fixed, Reader{Twin: twin}); strings.Contains(got, "Options.Effort") {
			t.Errorf("%s: on the command line, the step is %q", name, got)
		}
	}
}

func TestOtherReportsHaveNoStepOfATwin(t *testing.T) {
	broken := &explorer.Report{Verdict: explorer.Violated, Violation: &explorer.Violation{}}
	plain := &explorer.Report{Verdict: explorer.Violated, Violation: &explorer.Violation{IsOnlyAsPlainGo: true}}
	fixed := unproved(explorer.Effort{Remedy: &explorer.Remedy{}})
	growing := unproved(explorer.Effort{Remedy: &explorer.Remedy{Growing: "the term"}})
	for name, c := range map[string]struct {
		report *explorer.Report
		twins  *explorer.TwinsReport
	}{
		"a single system":          {fixed, nil},
		"a broken twin that fails": {broken, &explorer.TwinsReport{Broken: broken, Fixed: fixed}},
		"a proved fix":             {fixed, &explorer.TwinsReport{Broken: broken, Fixed: fixed, Proof: &explorer.Proof{}}},
		"a fix of plain Go":        {fixed, &explorer.TwinsReport{Broken: plain, Fixed: fixed}},
		"a growing value":          {growing, &explorer.TwinsReport{Broken: broken, Fixed: growing}},
	} {
		if got := stepOfTwin(c.report, Reader{Twin: Twin{Of: c.twins}}); got != "" {
			t.Errorf("%s: the step is %q", name, got)
		}
	}
}
