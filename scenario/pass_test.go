package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// withAbsentRole returns a system that counts three timeouts. Its property "learners" looks for a role that it lacks.
func withAbsentRole() model.System {
	sys := upTo(9).System
	sys.Properties = append(sys.Properties, model.EachAgent("learners", func(model.ID, string) error { return errTooHigh }))
	return sys
}

func wantFailure(t *testing.T, name, failure, says string) {
	t.Helper()
	if (failure == "") != (says == "") || !strings.Contains(failure, says) {
		t.Errorf("%s: want a failure with %q, got:\n%s", name, says, failure)
	}
}

func TestACaveatFailsUnlessItIsAccepted(t *testing.T) {
	const hint = `{Kind: explorer.CaveatAbsentRole, Property: "learners"}},`
	accepting := func(kind explorer.CaveatKind, property string) Want {
		return Want{Verdict: explorer.Holds, Accept: []explorer.Caveat{{Kind: kind, Property: property}}}
	}
	for name, c := range map[string]struct {
		want Want
		says string
	}{
		"not strict":               {Want{Verdict: explorer.Holds}, "\n    Accept: []explorer.Caveat{" + hint},
		"strict":                   {Want{Verdict: explorer.Holds, Strict: true}, "and 1 caveat: every property, in all 4 states"},
		"the caveat follows":       {Want{NoViolation: true, Strict: true}, "\nCaveat (absent-role): \"learners\" checks nothing here"},
		"accepted":                 {accepting(explorer.CaveatAbsentRole, "learners"), ""},
		"accepted for all":         {accepting(explorer.CaveatAbsentRole, ""), ""},
		"another property":         {accepting(explorer.CaveatAbsentRole, "below"), hint},
		"another kind":             {accepting(explorer.CaveatTrivial, "learners"), hint},
		"nothing but Strict":       {Want{Strict: true, Accept: []explorer.Caveat{{Kind: explorer.CaveatAbsentRole}}, AcceptStalls: true}, "checks nothing"},
		"a caveat is not untested": {Want{Verdict: explorer.Untested}, "verdict: holds, want untested"},
		"nor is its property":      {Want{Properties: map[string]explorer.Verdict{"learners": explorer.Untested}}, "learners: holds, want untested"},
		"its property holds":       {Want{Properties: map[string]explorer.Verdict{"learners": explorer.Holds}}, hint},
		"the other is tested":      {Want{Properties: map[string]explorer.Verdict{"below": explorer.Untested}}, "below: holds, want untested"},
	} {
		wantFailure(t, name, check(t.Context(), t, Case{System: withAbsentRole(), Want: c.want}, time.Minute), c.says)
	}
	wantFailure(t, "no caveat", check(t.Context(), t, Case{System: upTo(9).System, Want: Want{Verdict: explorer.Untested}}, time.Minute), "holds, want untested")
}

func TestOneKindOfFaultIsPrevented(t *testing.T) {
	sys := upTo(9).System
	sys.Crash, sys.Wipe = []model.ID{1}, []model.ID{1}
	sys.Assumptions = []model.Assumption{{Name: "all are up", Holds: func(v model.View) bool { return !v.Crashed(1) }}}
	for name, c := range map[string]struct {
		options explorer.Options
		want    Want
		says    string
	}{
		"holds":    {want: Want{Verdict: explorer.Holds}, says: "explorer.CaveatPreventedFault"},
		"a sample": {explorer.Options{Depth: new(2)}, Want{NoViolation: true}, "explorer.CaveatPreventedFault"},
		"accepted": {want: Want{Verdict: explorer.Holds, Accept: []explorer.Caveat{{Kind: explorer.CaveatPreventedFault}}}},
	} {
		wantFailure(t, name, check(t.Context(), t, Case{System: sys, Options: c.options, Want: c.want}, time.Minute), c.says)
	}
}

// The report is made by hand, because a stall takes seconds. Want.Proved searches the system with one timeout.
func TestTheCaveatsOfLiveness(t *testing.T) {
	sys := upTo(9).System
	sys.Properties = append(sys.Properties, model.Eventually("p", func(v model.View) bool { return model.StateOf[int](v, 1) > 0 }))
	sys.Fairness = []model.Fairness{{Class: model.Move.Label}}
	proved := map[string]int{"max-timeouts": 1}
	const stall, unproved = explorer.CaveatStall, explorer.CaveatUnprovedLiveness
	for name, c := range map[string]struct {
		runs   int64
		caveat explorer.CaveatKind
		want   Want
		says   string
	}{
		"neither sampled nor proved":  {0, unproved, Want{NoViolation: true}, "no fair run was sampled"},
		"only sampled":                {9, unproved, Want{NoViolation: true}, ""},
		"only sampled, and strict":    {9, unproved, Want{NoViolation: true, Strict: true}, "CaveatUnprovedLiveness"},
		"proved by the case":          {9, unproved, Want{Proved: proved, Strict: true}, ""},
		"a stall":                     {9, stall, Want{NoViolation: true}, "CaveatStall"},
		"all stalls are accepted":     {9, stall, Want{NoViolation: true, Strict: true, AcceptStalls: true}, ""},
		"this stall is accepted":      {9, stall, Want{NoViolation: true, Accept: []explorer.Caveat{{Kind: stall, Property: "p"}}}, ""},
		"another stall is accepted":   {9, stall, Want{NoViolation: true, Accept: []explorer.Caveat{{Kind: stall, Property: "q"}}}, "CaveatStall"},
		"a stall and a proof":         {9, stall, Want{Proved: proved}, "CaveatStall"},
		"a strict stall with a proof": {9, stall, Want{Proved: proved, Strict: true}, "CaveatStall"},
	} {
		r := &explorer.Report{
			Verdict: explorer.Incomplete, Caveats: []explorer.Caveat{{Kind: c.caveat, Property: "p", IsOfSample: c.caveat == unproved}},
			Properties: []explorer.PropertyReport{{Name: "p", Verdict: explorer.Incomplete, Tested: 1}},
			Effort:     &explorer.Effort{SampledRuns: map[string]int64{"p": c.runs}},
		}
		wantFailure(t, name, checkExtent(t.Context(), t, Case{System: sys, Want: c.want}, explorer.Options{}, r), c.says)
	}
}

func TestAStopExcusesNoStall(t *testing.T) {
	never := model.Eventually("goal", func(model.View) bool { return false })
	sys := model.System{Properties: []model.Property{never.AssumingStop("all stops", func(model.Move) bool { return true })}}
	r := &explorer.Report{Verdict: explorer.Incomplete, Caveats: []explorer.Caveat{{Kind: explorer.CaveatStall, Property: "goal"}}}
	r.Properties = []explorer.PropertyReport{{Name: "goal", Kind: never.Kind.String(), Verdict: explorer.Incomplete, Tested: 1}}
	r.Effort = &explorer.Effort{SampledRuns: map[string]int64{"goal": 1}}
	c := Case{System: sys, Want: Want{NoViolation: true}}
	wantFailure(t, "the stall", checkExtent(t.Context(), t, c, c.Options, r), "CaveatStall")
	c.Want.AcceptStalls = true
	wantFailure(t, "the accepted stall", checkExtent(t.Context(), t, c, c.Options, r), "")
}

// With two timeouts, the property has nothing to check. That is a caveat of the proof, although the system has none.
func TestAProofHasItsOwnCaveats(t *testing.T) {
	sys := upTo(9).System
	spec := model.Spec[bool]{Starts: []bool{false}, Next: func(_ bool, step func(string, bool)) { step("finish", true) }}
	sys.Properties = []model.Property{model.Refines("p", spec, func(v model.View) bool { return model.StateOf[int](v, 1) == 3 })}
	want := Want{Proved: map[string]int{"max-timeouts": 2}}
	wantFailure(t, "the proof", check(t.Context(), t, Case{System: sys, Want: want}, time.Minute), `(idle-property): with max-timeouts=2, "p" has had nothing to check`)
}

func TestACaveatFailsTwins(t *testing.T) {
	pair := Twins{Broken: stopsAt(2), Fixed: stopsAt(1), MustProve: true}
	pair.Fixed.System.Properties = append(pair.Fixed.System.Properties, withAbsentRole().Properties[1])
	wantFailure(t, "by default", checkTwins(t.Context(), t, pair, time.Minute), "set this field of the Twins:\n    Accept: ")
	pair.Accept = []explorer.Caveat{{Kind: explorer.CaveatAbsentRole}}
	wantFailure(t, "accepted", checkTwins(t.Context(), t, pair, time.Minute), "")
}

func TestNoWantAcceptsAViolationWithoutAPath(t *testing.T) {
	known := []explorer.Caveat{{Kind: explorer.CaveatUnrepeated, Property: "safe"}}
	r := &explorer.Report{Verdict: explorer.Incomplete, Caveats: known, Effort: &explorer.Effort{}}
	for name, want := range map[string]Want{
		"no violation": {NoViolation: true},
		"accepted":     {NoViolation: true, Strict: true, Accept: known},
		"incomplete":   {Verdict: explorer.Incomplete},
		"a check":      {Check: func(*explorer.Report) error { return nil }},
	} {
		wantFailure(t, name, mismatch(want, r), `"safe" fails`)
	}
}
