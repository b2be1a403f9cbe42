package explorer_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

// swept searches the first levels of a system, and gives all other work to the sweep.
func swept(t *testing.T, sys model.System) *explorer.Report {
	return spend(t, sys, explorer.Options{Depth: new(2)}, 40*littleWork, only(schedule.Sweep))
}

func hasNoteWith(r *explorer.Report, text string) bool {
	return slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, text) })
}

func withOnlySafety(sys model.System) model.System {
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return !effort.IsSafety(p) })
	return sys
}

func TestTheSweepProves(t *testing.T) {
	sys := withOnlySafety(made(t, "raft", model.Config{}))
	for _, sys.TimersLast = range []bool{false, true} {
		r := swept(t, sys)
		if r.Verdict != explorer.Holds || !r.Effort.IsSymbolic || len(r.Caveats) > 0 || hasNoteWith(r, "sweep") {
			t.Errorf("timers last: %t; the system is %s, with the caveats %v and the notes %q", sys.TimersLast, r.Verdict, r.Caveats, r.Notes)
		}
	}
}

func TestAViolationOfTheSweepIsAHint(t *testing.T) {
	sys := withOnlySafety(made(t, "raft-oldterm", model.Config{}))
	isOfProof := func(c explorer.Caveat) bool { return strings.HasPrefix(c.Text, "a proof has met a violation") }
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || !slices.ContainsFunc(r.Caveats, isOfProof) {
		t.Errorf("the system is %s, with the caveats %v", r.Verdict, r.Caveats)
	}
	sys.Network = model.Bag // which can lack the violation
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || slices.ContainsFunc(r.Caveats, isOfProof) || !hasNoteWith(r, "is violated in a simpler system") {
		t.Errorf("on a bag, the system is %s, with the caveats %v and the notes %q", r.Verdict, r.Caveats, r.Notes)
	}
}

func TestTheSweepAsksForAProjection(t *testing.T) {
	sys := made(t, "raft", model.Config{Agents: 4})
	sys.Properties = []model.Property{model.Always("reads all", func(v model.View) error {
		for _, id := range v.Population() {
			v.State(id)
		}
		return nil
	})}
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || !hasNoteWith(r, "model.AllAgents") {
		t.Errorf("the system is %s, with the notes %q", r.Verdict, r.Notes)
	}
}

// backingOff returns a system whose timer panics when it expires for the third time. Only after the
// second time, another action leads to the state 9.
func backingOff(timeouts int) model.System {
	retry := action("retry", func(n int) (int, []model.Message[int], bool) { return []int{1, 2}[n], nil, true })
	retry[0].Kind = model.Timer
	giveUp := action("give up", func(n int) (int, []model.Message[int], bool) { return 9, nil, n == 2 })
	sys := systemOf(model.Of(scripted[int, int]{actions: slices.Concat(retry, giveUp)}))
	sys.Network, sys.Budgets = model.Set, map[model.Budget]int{model.Timeouts: timeouts}
	sys.Properties = []model.Property{neverAt(1, 3)}
	return sys
}

func TestAProofIgnoresAPanicBeyondTheBudget(t *testing.T) {
	givingUp := backingOff(2)
	givingUp.Properties = []model.Property{neverAt(1, 9)}

	// The sweep finds no path, so it can only name a violation in a caveat.
	for strategy, ifBroken := range map[schedule.Kind]explorer.Verdict{schedule.Sweep: explorer.Incomplete, schedule.SymbolicSearch: explorer.Violated} {
		prove := func(sys model.System) *explorer.Report {
			return spend(t, sys, explorer.Options{Depth: new(1)}, 40*littleWork, only(strategy))
		}
		r := prove(backingOff(2))
		if r.Verdict != explorer.Holds || r.Caveats != nil || r.Effort.IsBySweep != (strategy == schedule.Sweep) {
			t.Errorf("%s: %s, with the caveats %v and the effort %+v", strategy, r.Verdict, r.Caveats, r.Effort)
		}
		if r.TimeoutLimit == nil || *r.TimeoutLimit != 2 {
			t.Errorf("%s: the verdict does not rest on the limit of 2 timeouts", strategy)
		}
		for property, sys := range map[string]model.System{"no panic": backingOff(3), "never": givingUp} {
			r := prove(sys)
			if r.Verdict != ifBroken || hasCaveat(r, explorer.CaveatUnrepeated, property) != (ifBroken == explorer.Incomplete) {
				t.Errorf("%s of a system that violates %q: %s, with the caveats %v", strategy, property, r.Verdict, r.Caveats)
			}
		}
	}
}

// The system violates its property. An impossible pair starts a counter, so no table is closed.
func TestATableThatIsTooLargeIsNoProof(t *testing.T) {
	const runaway = 100
	sys := systemOf(model.Of(scripted[int, int]{
		actions: action("send", func(n int) (int, []model.Message[int], bool) { return n + 1, send(1, n), n == 0 || n >= runaway }),
		receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) {
			if n == 0 {
				return runaway, nil
			}
			return min(n+1, 9), nil
		},
	}))
	sys.Network, sys.Properties = model.Set, []model.Property{neverAt(1, 9)}
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || r.Effort.Spent >= 1 {
		t.Errorf("the system is %s, after %.2f of the effort", r.Verdict, r.Effort.Spent)
	}
}

// A property can tell a pointer from its copy, and the sweep does not test whether it does.
func TestTheSweepClassifiesNoStatesWithPointers(t *testing.T) {
	type failing struct {
		Tries int
		Last  error
	}
	sys := systemOf(model.Of(scripted[failing, int]{actions: action("try", func(s failing) (failing, []model.Message[int], bool) {
		return failing{s.Tries + 1, errors.New("it has failed")}, nil, s.Tries < 5
	})}))
	sys.Properties = []model.Property{model.EachAgent("few tries", func(_ model.ID, s failing) error { return errorIf(s.Tries > 5) })}
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || !hasNoteWith(r, "model.AllAgents") {
		t.Errorf("the system is %s, with the notes %q", r.Verdict, r.Notes)
	}
}

// durableCounter keeps its count on a disk.
type durableCounter struct{ scripted[int, int] }

func (durableCounter) Persist(n int) int { return n }

func (durableCounter) Restart(_ model.ID, _ []model.ID, _, disk int) (int, []model.Message[int]) {
	return disk, nil
}

func TestAProofCoversAnyRestartsOnlyIfAllAgentsHaveThem(t *testing.T) {
	node := model.Of(durableCounter{scripted[int, int]{actions: countTo[int](3)}})
	sys := systemOf(node, node)
	sys.Properties, sys.Budgets = []model.Property{neverAt(1, 4)}, map[model.Budget]int{model.Restarts: 1}
	for _, sys.Restart = range [][]model.ID{{1}, {1, 2}} {
		r := swept(t, sys)
		if r.Verdict != explorer.Holds || slices.Contains(r.Effort.AnyNumberOf, "restarts") != (len(sys.Restart) == 2) {
			t.Errorf("if %v restart, the system is %s with any number of %q", sys.Restart, r.Verdict, r.Effort.AnyNumberOf)
		}
	}
}
