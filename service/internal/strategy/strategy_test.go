package strategy

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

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
