package wording

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

func TestTheLinesAboutAFix(t *testing.T) {
	broken := &explorer.Report{Violation: &explorer.Violation{Property: `a "b"`}}
	other := &explorer.Report{Verdict: explorer.Violated, Violation: &explorer.Violation{Property: "c"}}
	for _, c := range []struct {
		fixed *explorer.Report
		proof *explorer.Proof
		rest  []string
	}{
		{fixed: broken},
		{fixed: other},
		{fixed: &explorer.Report{}},
		{&explorer.Report{}, &explorer.Proof{Caveats: []string{"x"}}, nil},
		{&explorer.Report{}, &explorer.Proof{Assumptions: []string{"x", "y"}}, []string{"assuming: x", "assuming: y"}},
	} {
		lines := TwinsLines(&explorer.TwinsReport{Broken: broken, Fixed: c.fixed, Proof: c.proof}, Reader{})
		if !IsAboutFix(lines[0]) || !slices.Equal(lines[1:], c.rest) {
			t.Errorf("the lines are %q", lines)
		}
	}
}

func TestASmallerProofNamesWhatItCovers(t *testing.T) {
	r := &explorer.Report{Properties: []explorer.PropertyReport{{Name: "live", Verdict: explorer.Incomplete}}}
	got := provedWith(r, explorer.SmallerSetting{Lowered: map[string]int{"n": 1}, Holds: []string{"safe"}, HasBug: new(true)})
	if want := `proved with n=1, where the broken twin fails; this proof covers only "safe"`; got != want {
		t.Errorf("the line is %s, want %s", got, want)
	}
}
