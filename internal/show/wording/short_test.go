package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

func TestPropertiesWithTheSameResultShareALine(t *testing.T) {
	r := unproved(explorer.Effort{Proved: []string{"safe"}, SampledWalks: 100, WalksReaching: map[string]int64{"often": 10, "seldom": 9}})
	r.Properties = []explorer.PropertyReport{
		{Name: "safe", Kind: "always", Verdict: explorer.Holds},
		{Name: "explained", Kind: "always", Verdict: explorer.Incomplete, Tested: 1, WhyOpen: "the proof is too large"},
		{Name: "open", Kind: "always", Verdict: explorer.Incomplete, Tested: 1},
		{Name: "idle", Kind: "always", Verdict: explorer.Incomplete, WhyOpen: "the proof is too large"},
		{Name: "often", Kind: "sometimes", Verdict: explorer.Holds, Tested: 1},
		{Name: "seldom", Kind: "sometimes", Verdict: explorer.Holds, Tested: 1},
		{Name: "uncounted", Kind: "sometimes", Verdict: explorer.Holds, Tested: 1},
		{Name: "far", Kind: "sometimes", Verdict: explorer.Incomplete, Tested: 1},
	}
	want := []string{
		`not proved: "open"`,
		`never tested: "idle"`,
		`reached: "often" and "uncounted"`,
		`reached, but by less than 10% of the sampled runs: "seldom"`,
		`not reached so far: "far"`,
	}
	if got := ByResult(r); !slices.Equal(got, want) {
		t.Errorf("the lines are %q, want %q", got, want)
	}
	log := TestLog(r, nil, Twin{}, false)
	for _, name := range []string{`"safe"`, `"explained"`, `"open"`, `"often"`} {
		if strings.Count(log, name) != 1 {
			t.Errorf("the log does not name %s once:\n%s", name, log)
		}
	}
	if strings.Contains(log, "holds") {
		t.Errorf("the log of a sample says that something holds:\n%s", log)
	}
}

func TestAShortReportHasOneStep(t *testing.T) {
	const toBugs, toProof = "to look for deeper bugs, use --effort 16 --aim deep-bugs", "the whole proof needs an effort of at least 3"
	forecast := &explorer.Remedy{Forecast: &explorer.Forecast{Effort: 3}}
	sample := explorer.AimAtNoViolation.String()
	for name, c := range map[string]struct {
		effort explorer.Effort
		want   string // the beginning of the step
	}{
		"no remedy":           {explorer.Effort{}, toBugs},
		"no forecast":         {explorer.Effort{Remedy: &explorer.Remedy{Lower: "agents"}}, toBugs},
		"a forecast":          {explorer.Effort{Remedy: forecast}, toProof},
		"a sample is enough":  {explorer.Effort{Remedy: forecast, Aim: sample}, toBugs},
		"a value keeps going": {explorer.Effort{Remedy: &explorer.Remedy{Growing: "the term"}, Aim: sample}, "the term seems to grow"},
	} {
		got := nextStep(unproved(c.effort), Reader{IsShort: true})
		if !strings.HasPrefix(got, c.want) || strings.Contains(got, toBugs+";") {
			t.Errorf("%s: the step is %q, want only %q", name, got, c.want)
		}
	}
}

func TestAShortReportHasOnlyTheBestProofs(t *testing.T) {
	holds := []string{"safe"}
	r := unproved(explorer.Effort{
		Factors: []explorer.Factor{{Name: "agents", From: 2, To: 3, Work: 10}},
		Smaller: []explorer.SmallerSetting{
			{Lowered: map[string]int{"agents": 2}, Holds: holds, LacksFaults: []string{"crashes"}},
			{Lowered: map[string]int{"terms": 1}, Holds: holds, IdleTimers: []string{"retry", "suspect"}},
		},
	})
	r.Properties = []explorer.PropertyReport{{Name: "safe", Kind: "always", Verdict: explorer.Incomplete, Tested: 1}}
	want := []string{"proved with agents=2 (it allows no crashes)"}
	if got := size(r, Reader{IsShort: true}); !slices.Equal(got, want) {
		t.Errorf("the short lines are %q, want %q", got, want)
	}
	if got := size(r, Reader{}); len(got) != 3 {
		t.Errorf("all lines are %q, want both proofs and the factor", got)
	}
}

func TestAShortConclusionDoesNotRepeatCaveats(t *testing.T) {
	const doubt = "the settings differ"
	r := &explorer.TwinsReport{
		Broken: &explorer.Report{Violation: &explorer.Violation{Property: "safe"}},
		Fixed:  &explorer.Report{Verdict: explorer.Holds, Caveats: []explorer.Caveat{{Kind: explorer.CaveatOtherSetting, Text: doubt}}},
		Proof:  &explorer.Proof{Caveats: []string{doubt}},
	}
	for isShort, want := range map[bool]string{true: "see the caveats of the fixed twin", false: doubt} {
		got := Twins(r, Reader{IsShort: isShort})
		if !strings.HasPrefix(got, `"safe" may be fixed: `) || !strings.HasSuffix(got, "; but "+want) {
			t.Errorf("the line is %q, want it to end with %q", got, want)
		}
	}
}

func TestOnlyAPlainProofIsCalledProved(t *testing.T) {
	for want, r := range map[string]explorer.Report{
		`proved: "p"`:                    {Verdict: explorer.Holds},
		`proved, but with a caveat: "p"`: {Verdict: explorer.Holds, Caveats: []explorer.Caveat{{Kind: explorer.CaveatAbsentRole, Property: "p"}}},
		`no violation found: "p"`:        {Verdict: explorer.Untested},
	} {
		r.Properties = []explorer.PropertyReport{{Name: "p", Kind: "always", Verdict: explorer.Holds, Tested: 1}}
		if got := ByResult(&r); !slices.Equal(got, []string{want}) {
			t.Errorf("the lines are %q, want %q", got, want)
		}
	}
}
