package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/harness/pass"
)

// terms returns what the Want says about the objections to a report.
func (w Want) terms() pass.Terms {
	return pass.Terms{
		Accept:         w.Accept,
		IsStrict:       w.Strict,
		WantsViolation: w.wantsViolationOf,
		ClaimsNothing:  w.Verdict != explorer.Holds && !w.acceptsSample(),
		Expected:       w.expectedCaveats(),
	}
}

// expectedCaveats returns those that other fields than Accept ask for.
func (w Want) expectedCaveats() (expected []explorer.Caveat) {
	if w.AcceptStalls {
		expected = append(expected, explorer.Caveat{Kind: explorer.CaveatStall})
	}
	countsHalts := w.Halted != nil && *w.Halted > 0
	if countsHalts || w.ShortestHalt != nil || len(w.Unhandled) > 0 {
		expected = append(expected, explorer.Caveat{Kind: explorer.CaveatHalt})
	}
	if w.Verdict == explorer.Untested {
		expected = append(expected, explorer.Caveat{Kind: explorer.CaveatUntested})
	}
	for name, verdict := range w.Properties { //tidy:unordered any one can match
		if verdict == explorer.Untested {
			expected = append(expected, explorer.Caveat{Kind: explorer.CaveatUntested, Property: name})
		}
	}
	return expected
}

// wantsViolationOf reports whether the Want asks for the violation of a property. A panic usually
// hides the bug that a case is about, so only its name or its text asks for it.
func (w Want) wantsViolationOf(property string) bool {
	if property == audit.NoPanic {
		return w.Property == property || w.Reason != ""
	}
	statesPath := w.Property != "" || w.Reason != "" || w.Moves != nil || w.Path != nil || w.LoopFrom != nil || w.EndsIn != ""
	countsViolations := w.Inconsistent != nil && *w.Inconsistent > 0
	isNamed := slices.Contains([]explorer.Verdict{explorer.Violated, explorer.NotReached}, w.Properties[property])
	return w.Verdict == explorer.Violated || statesPath || countsViolations || isNamed
}

// objectionsText describes why a report fails a test, or returns "". It ends with the field that lets the
// test pass. owner is the name of the type that has this field.
func objectionsText(o pass.Objections, r *explorer.Report, owner string) string {
	const cure = "If that is meant, set this field of the "
	switch {
	case o.Passes():
		return ""
	case o.Unrepeated != nil:
		return unrepeatedText(r)
	case slices.Contains(o.Violated, audit.NoPanic):
		return fmt.Sprintf("The test fails on a panic that it does not expect. %s%s:\n    Property: %q,", cure, owner, audit.NoPanic)
	case len(o.Violated) > 0:
		return fmt.Sprintf("The test fails on a violation that it does not expect: %s. %s%s:\n    Verdict: explorer.Violated,",
			strings.Join(o.Violated, ", "), cure, owner)
	}
	return fmt.Sprintf("The test fails on %s. %s%s:\n    Accept: %s,", o.Doubts(), cure, owner, o.AcceptInGo())
}
