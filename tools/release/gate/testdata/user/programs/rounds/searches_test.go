package rounds

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/stepper"
)

// An observer notes the last entry that a disconnect has lost. It relies on the body of that move being a message.
func TestObserverOfLostEntries(t *testing.T) {
	sys := system(t, true)
	sys.Budgets[model.Disconnects] = 1
	sys.Observer = model.Observe(0, func(lost int, e model.Event) int {
		if e.Move.Kind == model.Disconnect {
			return e.Move.Body.(entry).Number
		}
		return lost
	})
	sys.Properties = []model.Property{appliedOnce, model.Always("only sent entries are lost", func(v model.View) error {
		if model.ObserverOf[int](v) > model.StateOf[sending](v, 1).Acked+1 {
			return errors.New("an entry from the future is lost")
		}
		return nil
	})}
	scenario.Run(t, []scenario.Case{{Name: "case", System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}

// An assumption tells lost entries from lost acknowledgements by the body of a disconnect.
func TestAssumptionOfLostEntries(t *testing.T) {
	sys := system(t, true)
	sys.Budgets[model.Disconnects] = 1
	isSent := func(v model.View) bool { return model.StateOf[sending](v, 1).IsWaiting }
	losesEntry := func(m model.Move) bool { return m.Kind == model.Disconnect && !m.Body.(entry).IsAck }
	sys.Properties = []model.Property{model.Eventually("an entry is sent", isSent).AssumingStop("losses of entries stop", losesEntry)}
	scenario.Run(t, []scenario.Case{{Name: "case", System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}

// A quick check in a pipeline searches just deep enough for a known bug.
func TestDepthOfAKnownBug(t *testing.T) {
	run(t, 1, "explore", "shipping", "--depth", "5")
}

// A pipeline limits the states of a proof, and leaves some room.
func TestProofWithinALimitOfStates(t *testing.T) {
	run(t, 0, "explore", "shipping", "--param", "careful=1", "--max-states", "25")
}

// A test steps through a restart by hand, and then delivers messages until the log is shipped.
func TestStepperDeliversAfterARestart(t *testing.T) {
	sys := system(t, true)
	s, err := stepper.New(&sys, 0)
	check(t, err)
	at, err := s.Start()
	check(t, err)
	take := func(kinds ...model.MoveKind) bool {
		moves, err := s.Moves(at)
		check(t, err)
		i := slices.IndexFunc(moves, func(c stepper.Choice) bool { return slices.Contains(kinds, c.Move.Kind) })
		if i >= 0 {
			at = moves[i].Next
		}
		return i >= 0
	}
	take(model.Act)
	take(model.Restart)
	for take(model.Deliver, model.Act) {
	}
	if got := model.StateOf[sending](s.View(at), 1).Acked; got != 2 {
		t.Errorf("%d entries are acknowledged, want 2", got)
	}
}

// A release check reads the report, and accepts only a proof without assumptions.
func TestProofWithoutAssumptions(t *testing.T) {
	sys := system(t, true)
	sys.Budgets = nil
	r := explore(t, sys, explorer.Options{Properties: []string{appliedOnce.Name}})
	if r.Verdict != explorer.Holds || len(r.Assumptions) > 0 {
		t.Errorf("it is %s, assuming %q", r.Verdict, r.Assumptions)
	}
}

// A Check fails its test directly if the path to a known bug has other moves.
func TestCheckAssertsTheMoves(t *testing.T) {
	want := scenario.Want{Verdict: explorer.Violated, Check: func(r *explorer.Report) error {
		var moves []string
		for _, step := range r.Violation.Path {
			moves = append(moves, step.Move)
		}
		if !slices.Equal(moves, []string{"send", "deliver", "restart", "send", "deliver"}) {
			t.Errorf("the moves are %q", moves)
		}
		return nil
	}}
	scenario.Run(t, []scenario.Case{{Name: "case", System: system(t, false), Want: want}})
}

// The backup is always careful by now. A Change puts that into the setting, so that the verdict says it.
func TestChangeDescribesTheSystem(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name:      "case",
		Algorithm: new(shipping(true)),
		Change:    func(sys *model.System) { sys.Params["careful"] = 1 },
		Want:      scenario.Want{Verdict: explorer.Holds},
	}})
}

// interner is a backup whose state is the handle of its last entry. An entry keeps its handle for ever,
// and nothing depends on which handle that is.
type interner struct {
	mu      sync.Mutex
	handles map[entry]int
}

func (*interner) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }

func (in *interner) Receive(_ int, m message) (int, []message) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.handles[m.Body] == 0 {
		in.handles[m.Body] = len(in.handles) + 1
	}
	return in.handles[m.Body], []message{{To: 1, Body: entry{Number: m.Body.Number, IsAck: true}}}
}

// An agent keeps its states small with a table of interned values.
func TestBackupInternsItsEntries(t *testing.T) {
	sys := system(t, true)
	sys.Network = model.Bag
	sys.Agents[1] = model.Of(&interner{handles: map[entry]int{}})
	sys.Properties = sys.Properties[1:]
	scenario.Run(t, []scenario.Case{{Name: "case", System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}
