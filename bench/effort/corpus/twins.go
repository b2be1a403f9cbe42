package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/scenario"
)

// extent says where a fix is proved. It begins the result of a row of twins.
type extent string

const (
	provedWhole   extent = "whole"
	provedSmaller extent = "smaller"
	provedNowhere extent = "unproved"
)

// mustProveFix makes the searches of scenario.RunTwins with MustProve. That function keeps its report to itself.
func mustProveFix(t *testing.T, pair scenario.Twins) {
	pair.Options.Aim, pair.Options.CheapLabels = explorer.AimAtHolds, true
	pair.Broken.Property = pair.Property
	r, err := explorer.ExploreTwins(t.Context(), pair.Broken, pair.Fixed, pair.Options)
	if err != nil {
		t.Fatal(err)
	}
	work, memory, remark := workOf(r.Broken), r.Broken.PeakMemoryBytes, "the bug is missed"
	if r.Fixed != nil {
		remark = fmt.Sprintf("the bug takes %.2f", work)
		work, memory = work+workOf(r.Fixed), max(memory, r.Fixed.PeakMemoryBytes)
	}
	if extentOf(r) == provedSmaller {
		remark += "; proved with " + settingText(r.Proof.Lowered)
	}
	printColumns(string(extentOf(r)), work, memory, remark)
	if err := judgeTwins(pair, r); err != nil {
		t.Error(err)
	}
}

func extentOf(r *explorer.TwinsReport) extent {
	switch {
	case r.Proof == nil:
		return provedNowhere
	case len(r.Proof.Lowered) > 0:
		return provedSmaller
	}
	return provedWhole
}

func settingText(lowered map[string]int) string {
	var values []string
	for _, name := range slices.Sorted(maps.Keys(lowered)) {
		values = append(values, fmt.Sprintf("%s=%d", name, lowered[name]))
	}
	return strings.Join(values, " ")
}

// judgeTwins returns why scenario.RunTwins would fail a pair with MustProve, or nil. It leaves out the
// rules of that function for a search that a limit has ended, and for a property that no sample has tested.
func judgeTwins(pair scenario.Twins, r *explorer.TwinsReport) error {
	bug := r.Broken.Violation
	switch {
	case bug == nil:
		return errors.New("the bug is missed")
	case pair.Property != "" && bug.Property != pair.Property:
		return fmt.Errorf("the broken twin violates %q, want %q", bug.Property, pair.Property)
	case r.Fixed.Verdict != explorer.Holds && r.Fixed.Verdict != explorer.Incomplete:
		return fmt.Errorf("the verdict of the fixed twin is %s", r.Fixed.Verdict)
	case r.Proof == nil:
		return errors.New("the fix is proved in no setting in which the broken twin fails")
	case len(r.Proof.Caveats) > 0:
		return fmt.Errorf("something else may have removed the violation: %s", strings.Join(r.Proof.Caveats, "; "))
	}
	proved := []explorer.PropertyReport{{Name: bug.Property, Verdict: explorer.Holds}}
	if o := pass.Judge(r.Fixed, pass.Terms{Accept: pair.Accept, IsStrict: pair.Strict, Proved: proved}); !o.Passes() {
		return fmt.Errorf("the fixed twin has a caveat: %+v", o)
	}
	return nil
}
