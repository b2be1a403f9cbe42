package strategy

import (
	"math/rand/v2"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// uniform is the smallest strategy: in each state, all moves are equally likely.
type uniform struct{ rng *rand.Rand }

func (u uniform) Next(m *judge.Monitor) *judge.Execution {
	e := m.Start()
	for e.CanGoOn() && !e.Last().Pause.Over {
		moves := e.Rules.Moves(nil, e.Last())
		isMade := e.Make(moves[u.rng.IntN(len(moves))].WithPatience(m.MinPatience))
		if !isMade { // time cannot pass now
			e.Make(e.Next())
		}
	}
	return e
}

func TestTheViolationOfAStrategyIsShrunk(t *testing.T) {
	test := counter.Test(t, 2, rules.Faults{Crashes: 4}, counter.Increment)
	s := NewRunner(NewEnv(t.Context(), test, explorer.Options{}), uniform{rand.New(rand.NewPCG(0, 0))})
	s.Restart(Precision{Clock: bounds.FineClock, LongestDelay: test.Assume.Settle})
	o, err := s.Run(NewTurn(test.Meter, 0, 100_000))
	if err != nil || o.Kind != Violated {
		t.Fatalf("the outcome is %d, and the error %v", o.Kind, err)
	}
	if e := o.Execution; e.Last().Spent() != 1 || !e.Rules.Table.Catalog.Direct || len(s.Evidence().Tested) == 0 {
		t.Errorf("the path is %v, and the evidence %+v", e.Moves, s.Evidence())
	}
}

func TestOnlyADirectExecutionConfirms(t *testing.T) {
	test := counter.Test(t, 2, rules.Faults{Crashes: 1}, counter.Increment)
	env := NewEnv(t.Context(), test, explorer.Options{})
	moves, _ := counter.Walk(t, test.DirectRules(), rules.Begin, rules.Effect, rules.Crash, rules.Repeat, rules.Effect)
	for n, want := range map[int]Kind{4: FalseAlarm, 5: Violated} {
		o, err := env.ConfirmShortest(moves[:n], "small", Precision{})
		if err != nil || o.Kind != want {
			t.Errorf("%d moves have the outcome %d and the error %v, want %d", n, o.Kind, err, want)
		}
	}
}

func TestATurnLeavesOutTheWorkOfOthers(t *testing.T) {
	meter := &history.Meter{Work: 100}
	turn := NewTurn(meter, 30, 50)
	meter.Work += 5
	if turn.Used() != 35 {
		t.Errorf("the strategy has used %d, want 35", turn.Used())
	}
}
