package explorer_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

type (
	purse   struct{ Coins int }
	auditor struct{}
)

func (p purse) String() string { return fmt.Sprint(p.Coins) }

// spending is a system in which agent 1 gets two bills from agent 2, and pays them with its only coin.
func spending(properties ...model.Property) model.System {
	payer := scripted[purse, int]{
		fresh:   func(model.ID, int) (purse, []model.Message[int]) { return purse{1}, nil },
		receive: func(p purse, _ model.Message[int]) (purse, []model.Message[int]) { return purse{p.Coins - 1}, nil },
	}
	sys := systemOf(model.Of(payer), sending(1, 1, 2))
	sys.Properties = properties
	return sys
}

// sending returns an agent that sends some numbers at the start, and never changes.
func sending(to model.ID, numbers ...int) model.Node {
	return model.Of(scripted[bool, int]{fresh: func(model.ID, int) (_ bool, sent []model.Message[int]) {
		for _, n := range numbers {
			sent = append(sent, send(to, n)...)
		}
		return false, sent
	}})
}

// endless adds an agent that counts for ever, so that no search is complete.
func endless(sys model.System) model.System {
	sys.Agents = append(slices.Clone(sys.Agents), model.Of(scripted[int, int]{actions: countTo[int](1 << 30)}))
	return sys
}

func coins(v model.View) int { return model.StateOf[purse](v, 1).Coins }

// hasNo reports whether no agent has the type S.
func hasNo[S any](v model.View) bool {
	for range model.StatesOf[S](v) {
		return false
	}
	return true
}

func always(holds func(v model.View) bool) model.Property {
	return model.Always("p", func(v model.View) error { return errorIf(!holds(v)) })
}

// A mistake is untested. What a correct system can cause, too, is a caveat.
func TestAPropertyWithNothingToCheck(t *testing.T) {
	const noPointer = "no agent has the type *purse; agent 1 has purse"
	const noAuditor = "no agent has the type auditor; agent 1 has purse, agent 2 has bool"
	fails := errors.New("it fails")
	isPoor := func(v model.View) bool { return coins(v) < 0 }
	countdown := model.Spec[int]{Starts: []int{1}, Next: func(n int, step func(string, int)) { step("pay", n-1) }}
	for _, c := range []struct {
		name     string
		property model.Property
		why      string // empty: it has checked something
		caveat   explorer.CaveatKind
	}{
		{"a constant", always(func(model.View) bool { return true }), "", ""},
		{"the right type", model.EachAgent("p", func(model.ID, purse) error { return nil }), "", ""},
		{"a pointer", model.EachAgent("p", func(model.ID, *purse) error { return fails }), noPointer, ""},
		{"an interface", model.EachAgent("p", func(model.ID, fmt.Stringer) error { return fails }), "no agent has the type Stringer; agent 1 has purse", ""},
		{"another type", model.EachAgent("p", func(model.ID, auditor) error { return fails }), noAuditor, explorer.CaveatAbsentRole},
		{"a loop", always(hasNo[auditor]), noAuditor, explorer.CaveatAbsentRole},
		{"a loop behind a condition", always(hasNo[auditor]).When(isPoor), noAuditor, explorer.CaveatAbsentRole},
		{"a mistaken loop beside a read", always(func(v model.View) bool { return coins(v) < 2 && hasNo[*purse](v) }), noPointer, ""},
		{"a loop in a condition", always(isPoor).When(func(v model.View) bool { return !hasNo[*purse](v) }), noPointer, ""},
		{"a loop after a move", model.EveryStep("p", func(_, after model.View) error { return errorIf(!hasNo[auditor](after)) }), noAuditor, explorer.CaveatAbsentRole},
		{"a loop at the end", model.AtEnd("p", always(hasNo[auditor]).Check), noAuditor, explorer.CaveatAbsentRole},
		{"a loop in a sometimes", model.Sometimes("p", hasNo[auditor]), noAuditor, explorer.CaveatAbsentRole},
		{"a loop in a goal", model.LeadsTo("p", isPoor, hasNo[auditor]), noAuditor, explorer.CaveatAbsentRole},
		{"a panic that is recovered", model.Always("p", func(v model.View) error {
			defer func() { _ = recover() }()
			return errorIf(model.StateOf[*purse](v, 1).Coins < 0)
		}), "it reads agent 1 as *purse, but that has purse", ""},
		{"pairs of one agent", model.EachPair("p", func(model.ID, purse, model.ID, purse) error { return fails }), "only one agent has the type purse", explorer.CaveatAbsentRole},
		{"changes", model.EachChange("p", func(model.ID, purse, purse) error { return nil }), "", ""},
		{"no change", model.EachChange("p", func(model.ID, bool, bool) error { return fails }), "no move has changed an agent with the type bool", explorer.CaveatIdleProperty},
		{"due at the start", model.Eventually("p", isPoor).When(func(v model.View) bool { return coins(v) < 2 }), "", ""},
		{"due only later", model.Eventually("p", func(model.View) bool { return false }).When(isPoor), "use LeadsTo", ""},
		{"a refinement", model.Refines("p", countdown, coins), "", ""},
		{"a constant mapping", model.Refines("p", countdown, func(v model.View) int { return max(1, coins(v)) }), "no move has changed the result of its mapping", explorer.CaveatIdleProperty},
	} {
		for _, o := range []explorer.Options{{Workers: 2}, {Search: explorer.DFS}, {Effort: 1}} {
			r := explore(t, spending(c.property), o)
			want := explorer.Untested
			if c.why == "" || c.caveat != "" {
				want = explorer.Holds
			}
			if c.caveat != "" && !hasCaveat(r, c.caveat, "p") || c.why == "" && r.Caveats != nil {
				t.Errorf("%s: the caveats are %v, want %q", c.name, r.Caveats, c.caveat)
			}
			if r.Verdict != want || r.Properties[0].Verdict != want || !strings.Contains(r.WhyUntested(), c.why) {
				t.Errorf("%s, %+v: %s (%s); want %s (%s)", c.name, o, r.Verdict, r.WhyUntested(), want, c.why)
			}
		}
	}
}

func TestAVerdictNamesARoleThatIsAbsent(t *testing.T) {
	r := explore(t, spending(always(func(v model.View) bool { return hasNo[auditor](v) && coins(v) < 2 })), explorer.Options{})
	if r.Verdict != explorer.Holds || !strings.Contains(strings.Join(r.Assumptions, "\n"), "no agent has the type auditor") {
		t.Errorf("%s, assuming %q", r.Verdict, r.Assumptions)
	}
	wantCaveats(t, r, explorer.CaveatAbsentRole)
}

func TestAReportSaysWhyAProofIsWeak(t *testing.T) {
	below := func(n int) func(v model.View) bool { return func(v model.View) bool { return coins(v) < n } }
	with := func(p model.Property, change func(s *model.System)) model.System {
		sys := spending(p)
		change(&sys)
		return sys
	}
	for says, sys := range map[string]model.System{
		"": spending(model.Eventually("p", below(0)), model.LeadsTo("q", below(1), below(0)),
			model.EveryStep("r", func(_, after model.View) error { return errorIf(coins(after) > 0) })),
		"is true at the start":           spending(model.Eventually("p", below(2))),
		"because its When becomes false": spending(model.EventuallyAlways("p", below(-5)).When(func(v model.View) bool { return coins(v) == 1 })),
		"already met wherever it is due": spending(model.LeadsTo("p", below(0), below(1))),
		"never reads the state after":    spending(model.EveryStep("p", func(before, _ model.View) error { return errorIf(coins(before) > 1) })),
		"changes only the messages in flight": spending(model.EveryStep("p", func(_, after model.View) error {
			return errorIf(len(after.InFlight()) > 1)
		})),
		"the observer has never recorded": with(always(below(2)), func(s *model.System) {
			s.Observer = model.Observe(0, func(n int, _ model.Event) int { return n })
		}),
		`cannot leave out "count"`: with(model.Eventually("p", below(0)), func(s *model.System) {
			s.Agents = append(s.Agents, model.Of(scripted[int, int]{actions: countTo[int](1)}))
			s.Fairness = []model.Fairness{{Class: model.Move.Label}}
		}),
	} {
		r := explore(t, sys, explorer.Options{})
		said := strings.Join(slices.Concat(r.Notes, r.Assumptions), "\n")
		if r.Verdict != explorer.Holds || (said == "") != (says == "") || !strings.Contains(said, says) {
			t.Errorf("%s, with %q; want %q", r.Verdict, said, says)
		}
		if len(r.Caveats) != len(r.Notes) || r.Caveats != nil && r.Caveats[0].Text != r.Notes[0] {
			t.Errorf("the notes are %q, but the caveats %v", r.Notes, r.Caveats)
		}
	}
}

func TestASampleSaysWhyACheckIsWeak(t *testing.T) {
	sys := endless(spending(model.EveryStep("p", func(before, _ model.View) error { return errorIf(coins(before) > 1) })))
	for _, r := range []*explorer.Report{explore(t, sys, explorer.Options{Depth: new(5)}), hunted(t, sys, explorer.Options{})} {
		if said := strings.Join(r.Notes, "\n"); r.Verdict != explorer.Incomplete || !strings.Contains(said, "never reads the state after") {
			t.Errorf("%s, with the notes %q", r.Verdict, said)
		}
	}
}

func TestAnEffortProvesNoMistakenProperty(t *testing.T) {
	for _, p := range []model.Property{always(hasNo[*purse]), model.Sometimes("p", hasNo[*purse])} {
		for _, step := range []schedule.Kind{schedule.Hunting, schedule.OnSet, schedule.SmallerSearch} {
			sys := floored(spending(always(func(v model.View) bool { return coins(v) < 2 }), p))
			sys.Properties[0].Name = "real"
			r := spend(t, sys, explorer.Options{Depth: new(1)}, littleWork/10, only(step))
			if r.Verdict != explorer.Incomplete || r.Properties[1].Verdict != explorer.Untested {
				t.Errorf("%s, %s: the system is %s, and the property %s", p.Kind, step, r.Verdict, r.Properties[1].Verdict)
			}
			for _, s := range r.Effort.Smaller {
				if slices.Contains(s.Holds, "p") {
					t.Errorf("%s holds with %v", p.Kind, s.Lowered)
				}
			}
		}
	}
}

func TestAnEffortNamesAnAbsentRole(t *testing.T) {
	for step, want := range map[schedule.Kind]explorer.Verdict{schedule.Hunting: explorer.Incomplete, schedule.OnSet: explorer.Holds, schedule.SmallerSearch: explorer.Incomplete} {
		r := spend(t, floored(spending(always(hasNo[auditor]))), explorer.Options{Depth: new(1)}, littleWork/2, only(step))
		if r.Verdict != want || !hasCaveat(r, explorer.CaveatAbsentRole, "p") || len(r.Effort.Smaller) > 0 {
			t.Errorf("%s: %s, with %v and the smaller settings %v", step, r.Verdict, r.Caveats, r.Effort.Smaller)
		}
	}
}

// floored makes a system of spending finite on a set, and gives it a budget that can be lowered.
func floored(sys model.System) model.System {
	sys.Agents[0] = model.Of(scripted[purse, int]{
		fresh: func(model.ID, int) (purse, []model.Message[int]) { return purse{1}, nil },
		receive: func(p purse, _ model.Message[int]) (purse, []model.Message[int]) {
			return purse{max(-1, p.Coins-1)}, nil
		},
	})
	sys.Lossy, sys.Budgets = true, map[model.Budget]int{model.Drops: 1}
	return sys
}

func TestASetRefutesASometimes(t *testing.T) {
	inFlight := func(v model.View) bool { return len(v.InFlight()) == 0 }
	for _, c := range []struct {
		name    string
		reached func(v model.View) bool
		want    explorer.Verdict
	}{
		{"out of reach", func(v model.View) bool { return coins(v) == -2 }, explorer.Violated},
		{"in reach", func(v model.View) bool { return coins(v) == 0 }, explorer.Holds},
		{"out of reach only on a set", inFlight, explorer.Incomplete},
	} {
		sys := floored(spending(always(func(v model.View) bool { return coins(v) < 2 }), model.Sometimes("q", c.reached)))
		sys.Lossy, sys.Budgets = false, nil
		r := spend(t, sys, explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet))
		if r.Verdict != c.want {
			t.Errorf("%s: %s, want %s", c.name, r.Verdict, c.want)
		}
	}
}

func withAssumption(sys model.System, holds func(v model.View) bool) model.System {
	sys.Crash, sys.Lossy = []model.ID{1}, true
	sys.Assumptions = []model.Assumption{{Name: "it is so", Holds: holds}}
	return sys
}

func TestAssumptionsThatPreventAKindOfFault(t *testing.T) {
	sys := spending(always(func(v model.View) bool { return coins(v) < 2 }))
	for _, c := range []struct {
		holds   func(v model.View) bool
		want    []string
		verdict explorer.Verdict
		caveats []explorer.CaveatKind
	}{
		{func(model.View) bool { return false }, []string{"the assumptions prevent every crash and every drop"}, explorer.Untested, nil},
		{func(v model.View) bool { return !v.Crashed(1) }, []string{"the assumptions prevent every crash"}, explorer.Holds, []explorer.CaveatKind{explorer.CaveatPreventedFault}},
		{func(v model.View) bool { return coins(v) < 1 }, nil, explorer.Holds, nil},
	} {
		small := withAssumption(sys, c.holds)
		for _, r := range []*explorer.Report{
			explore(t, small, explorer.Options{Workers: 2}),
			explore(t, small, explorer.Options{Search: explorer.DFS}),
		} {
			if !slices.Equal(r.Unexercised, c.want) || r.Verdict != c.verdict {
				t.Errorf("%s: %s, with %q; want %q", r.Search, r.Verdict, r.Unexercised, c.want)
			}
			wantCaveats(t, r, c.caveats...)
		}
		r := spend(t, endless(small), explorer.Options{}, littleWork/5, only(schedule.Hunting))
		if !slices.Equal(r.Unexercised, c.want) {
			t.Errorf("a sample has %q, want %q", r.Unexercised, c.want)
		}
		wantCaveats(t, r, c.caveats...)
	}
}

func TestASetProvesNothingWithoutTheFaults(t *testing.T) {
	isUp := func(v model.View) bool { return !v.Crashed(1) }
	needsIt := withAssumption(floored(spending(always(isUp))), isUp)
	wantCaveats(t, spend(t, needsIt, explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet)), explorer.CaveatPreventedFault)

	// This proof does without the assumption, so it covers the crash.
	sys := withAssumption(floored(spending(always(func(v model.View) bool { return coins(v) < 2 }))), isUp)
	r := spend(t, sys, explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet))
	if r.Verdict != explorer.Holds || !slices.Contains(r.Effort.AnyNumberOf, "crashes") || r.Caveats != nil {
		t.Errorf("%s with any number of %q, and the caveats %v", r.Verdict, r.Effort.AnyNumberOf, r.Caveats)
	}

	sys.Lossy, sys.Budgets = false, nil
	if r := spend(t, sys, explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet)); r.Verdict == explorer.Holds || r.Unexercised == nil {
		t.Errorf("%s, with %q", r.Verdict, r.Unexercised)
	}
}

// The only crash, and the only change of agent 1, come before the checkpoint.
func TestACheckpointKeepsTheEvidence(t *testing.T) {
	step := func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n < 6 }
	sys := systemOf(model.Of(scripted[int, int]{actions: action("step", step)}))
	spec := model.Spec[bool]{Starts: []bool{false}, Next: func(_ bool, step func(string, bool)) { step("begin", true) }}
	sys.Properties = []model.Property{model.Refines("p", spec, func(v model.View) bool { return floorOf(v) > 0 })}
	sys.Crash = []model.ID{1}
	sys.Assumptions = []model.Assumption{{Name: "early", Holds: func(v model.View) bool { return floorOf(v) == 0 }}}
	file := filepath.Join(t.TempDir(), "checkpoint")
	explore(t, sys, explorer.Options{Depth: new(3), Checkpoint: file})
	if r := explore(t, sys, explorer.Options{Resume: file}); r.Verdict != explorer.Holds || r.Caveats != nil {
		t.Errorf("%s: %s", r.Verdict, r.WhyUntested())
	}
}

func TestASampleThatHasDoneNothing(t *testing.T) {
	fine := always(func(model.View) bool { return true })
	ignoring := systemOf(model.Of(scripted[int, int]{}), sending(1, 1))
	ignoring.Properties = []model.Property{fine}
	bounded := spending(fine)
	bounded.Boundary = func(v model.View) bool { return coins(v) > 3 }
	for _, c := range []struct {
		sys  model.System
		want []string
	}{
		{endless(spending(fine)), nil},
		{endless(ignoring), []string{"no message has changed anything so far"}},
		{bounded, []string{"the boundary allows no move, because it is false at the start"}},
	} {
		r := spend(t, c.sys, explorer.Options{}, littleWork/5, only(schedule.Hunting))
		if r.Verdict != explorer.Incomplete || !slices.Equal(r.Unexercised, c.want) {
			t.Errorf("%s, with %q; want %q", r.Verdict, r.Unexercised, c.want)
		}
	}
}

// Agent 3 has no rule for its message, which can arrive while those to agent 1 are still on their way.
func TestAHaltDecidesNoPropertyOfRuns(t *testing.T) {
	hasPaid := func(v model.View) bool { return coins(v) < 1 }
	hasHalted := func(v model.View) bool { return model.StateOf[int](v, 3) > 0 }
	for _, c := range []struct {
		property model.Property
		want     explorer.Verdict
	}{
		{model.Eventually("p", hasPaid), explorer.Incomplete},
		{model.EventuallyAlways("p", hasPaid), explorer.Incomplete},
		{model.LeadsTo("p", func(v model.View) bool { return coins(v) == 1 }, hasPaid), explorer.Incomplete},
		{model.Eventually("p", hasHalted), explorer.Holds},
		{model.LeadsTo("p", func(v model.View) bool { return coins(v) < 0 }, hasPaid), explorer.Holds},
	} {
		sys := spending(c.property)
		quitter := scripted[int, int]{
			receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 1, nil },
			halted:  func(n int) bool { return n > 0 },
		}
		sys.Agents = append(sys.Agents, model.Of(quitter), sending(3, 1))
		r := explore(t, sys, explorer.Options{})
		hasBound := slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == "halt" })
		if r.Verdict != c.want || hasBound != (c.want == explorer.Incomplete) {
			t.Errorf("%s: %s, with the bounds %v; want %s", c.property.Kind, r.Verdict, r.Bounds, c.want)
		}

		// A run without the halt can still violate the property.
		sys.Lossy = true
		if r := explore(t, sys, explorer.Options{}); c.want == explorer.Incomplete && (r.Violation == nil || r.Verdict != explorer.Violated) {
			t.Errorf("%s: %s with losses, want a violation", c.property.Kind, r.Verdict)
		}
	}
}
