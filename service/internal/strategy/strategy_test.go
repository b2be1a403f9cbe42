package strategy

import (
	"math/rand/v2"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// uniform is the smallest strategy: in each state, all moves are equally likely.
type uniform struct {
	env       *Env
	rng       *rand.Rand
	evidence  Evidence
	precision Precision
	monitor   *judge.Monitor
}

func (u *uniform) Restart(p Precision) {
	u.precision = p
	u.monitor = u.env.NewMonitor(p)
}

func (u *uniform) Run(turn Turn) (Outcome, error) {
	for turn.Used() < turn.Limit && !u.env.IsLate() {
		e := u.monitor.Start()
		for e.CanGoOn() && !e.Last().Pause.Over {
			moves := e.Rules.Moves(nil, e.Last())
			e.Make(moves[u.rng.IntN(len(moves))].WithPatience(u.precision.Patience))
		}
		if err := script.Refusal(e); err != nil {
			return Outcome{}, err
		}
		u.evidence.AddExecution(e)
		if e.Violated() != "" {
			return u.env.ConfirmExecution(e, u.precision)
		}
	}
	return Outcome{Kind: Paused}, nil
}

func (u *uniform) Evidence() Evidence { return u.evidence }

func TestTheViolationOfAStrategyIsShrunk(t *testing.T) {
	test := counter.Test(t, 2, rules.Faults{Crashes: 4}, counter.Increment)
	var s Strategy = &uniform{env: NewEnv(t.Context(), test, explorer.Options{}), rng: rand.New(rand.NewPCG(0, 0)), evidence: NewEvidence()}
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
