package explorer_test

import (
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/direct"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

type waiterState struct{ HasTimedOut bool }

// waiter has a timer, is told of broken connections, and has the method Accepts.
type waiter struct{}

func (waiter) Fresh(model.ID, []model.ID, int) (waiterState, []model.Message[string]) {
	return waiterState{}, nil
}

func (waiter) Receive(s waiterState, _ model.Message[string]) (waiterState, []model.Message[string]) {
	return s, nil
}

func (waiter) Accepts(waiterState, model.Message[string]) bool { return true }

func (waiter) Disconnected(s waiterState, _ model.Break) (waiterState, []model.Message[string]) {
	return s, nil
}

func (waiter) Actions() []model.Action[waiterState, string] {
	expire := func(s waiterState) (waiterState, []model.Message[string], bool) {
		return waiterState{true}, nil, !s.HasTimedOut
	}
	return []model.Action[waiterState, string]{{Name: "timeout", Kind: model.Timer, Do: expire}}
}

// greeter sends a message when it restarts. That message waits behind the notice of the restart.
type greeter struct{}

func (greeter) Fresh(model.ID, []model.ID, int) (int, []model.Message[string]) { return 0, nil }

func (greeter) Receive(s int, _ model.Message[string]) (int, []model.Message[string]) { return s, nil }

func (greeter) Persist(s int) int { return s }

func (greeter) Restart(_ model.ID, _ []model.ID, _, kept int) (int, []model.Message[string]) {
	return kept, []model.Message[string]{{To: 1, Body: "back"}}
}

// With TimersLast, a timer does not wait for a message behind a notice if the receiver has Accepts.
func TestWalksLetATimerOvertakeAMessageBehindANotice(t *testing.T) {
	overtakes := func(before, after model.View) error {
		if before.State(1) != after.State(1) && len(before.InFlight()) > 0 {
			return errors.New("the timer has overtaken a message")
		}
		return nil
	}
	sys := model.System{
		Agents:     []model.Node{model.Of(waiter{}), model.Of(greeter{})},
		Network:    model.TCP,
		TimersLast: true,
		Restart:    []model.ID{2},
		Budgets:    map[model.Budget]int{model.Restarts: 1},
		Properties: []model.Property{model.EveryStep("timers wait", overtakes)},
	}
	report, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err != nil || report.Verdict != explorer.Violated {
		t.Fatalf("the search must find the violation: %v, %v", report, err)
	}
	const steps = 100_000
	err = call.Watched(time.Minute, func(watch *call.Watch) error {
		w, err := direct.New(&sys, sys.Properties, watch, direct.Options{})
		for n := 0; n < steps && err == nil; n++ {
			w.Step()
			if w.Status == direct.Suspect {
				return nil
			}
		}
		return errors.Join(err, errors.New("the walks never make a path of two moves that the search has"))
	})
	if err != nil {
		t.Error(err)
	}
}
