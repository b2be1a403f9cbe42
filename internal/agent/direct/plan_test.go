package direct

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// counter has a number for its state, and adds 1 for each message, which it then sends again.
type counter struct {
	actions []model.Action[int, int]
	most    int // the number at which it sends no more
}

func (a counter) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	if a.most == 0 {
		return 0, nil
	}
	return 0, model.Send(self, 0)
}

func (a counter) Receive(n int, m model.Message[int]) (int, []model.Message[int]) {
	if n+1 >= a.most {
		return n + 1, nil
	}
	return n + 1, model.Send(m.To, 0)
}

func (a counter) Actions() []model.Action[int, int] { return a.actions }

func below(limit int) func(model.View) error {
	return func(v model.View) error {
		if model.StateOf[int](v, 1) >= limit {
			return errors.New("too high")
		}
		return nil
	}
}

// wantSuspect fails the test unless a walk is suspect within some steps.
func wantSuspect(t *testing.T, sys model.System, steps int) {
	t.Helper()
	isFound := false
	walk(t, &sys, Options{MemoBytes: 1 << 20}, steps, func(w *Walker) { isFound = isFound || w.Status == Suspect })
	if !isFound {
		t.Error("no walk is suspect")
	}
}

// A walk that leaves out a random half of the actions has one of these inputs nearly always.
func TestAWalkCanLeaveOutAllInputs(t *testing.T) {
	step := func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n >= 0 }
	stop := func(n int) (int, []model.Message[int], bool) { return -1, nil, n >= 0 }
	actions := []model.Action[int, int]{{Name: "timeout", Kind: model.Timer, Do: step}}
	for i := range 20 {
		actions = append(actions, model.Action[int, int]{Name: fmt.Sprint("stop ", i), Kind: model.Input, Do: stop})
	}
	wantSuspect(t, model.System{
		Agents:     []model.Node{model.Of(counter{actions: actions})},
		Properties: []model.Property{model.Always("low", below(45))},
	}, 5000)
}

func TestAWalkGoesFarWithoutANewPair(t *testing.T) {
	wantSuspect(t, model.System{
		Agents:     []model.Node{model.Of(counter{most: 180})},
		Properties: []model.Property{model.Always("low", below(180))},
	}, 10_000)
}

// sleeper panics when its countdown expires.
type sleeper struct{ ticks int }

type sleep struct{ Alarm model.Countdown }

func (sleeper) Fresh(model.ID, []model.ID, int) (s sleep, _ []model.Message[int]) {
	s.Alarm.Start()
	return s, nil
}

func (sleeper) Receive(s sleep, _ model.Message[int]) (sleep, []model.Message[int]) { return s, nil }

func (a sleeper) Actions() []model.Action[sleep, int] {
	ring := func(sleep) (sleep, []model.Message[int]) { panic("it rings") }
	return []model.Action[sleep, int]{model.Expiry("alarm", a.ticks, func(s *sleep) *model.Countdown { return &s.Alarm }, ring)}
}

func TestAWalkOutlastsALongCountdown(t *testing.T) {
	wantSuspect(t, model.System{Agents: []model.Node{model.Of(sleeper{200})}}, 5000)
}

// climber has one kind of step and no message. Each step sets another field, or resets all.
type climber struct{}

type rungs [9]bool

func (climber) Fresh(model.ID, []model.ID, int) (rungs, []model.Message[int]) { return rungs{}, nil }

func (climber) Receive(s rungs, _ model.Message[int]) (rungs, []model.Message[int]) { return s, nil }

func (climber) Actions() (all []model.Action[rungs, int]) {
	for digit := range 6 {
		guess := func(s rungs) (rungs, []model.Message[int], bool) {
			next := slices.Index(s[:], false) // it panics at the top
			if digit != (5*next+7)%6 {
				return rungs{}, nil, true
			}
			s[next] = true
			return s, nil, true
		}
		all = append(all, model.Action[rungs, int]{Name: fmt.Sprint("guess ", digit), Do: guess})
	}
	return all
}

func TestFinerClassesFollowTheFieldsOfAState(t *testing.T) {
	wantSuspect(t, model.System{Agents: []model.Node{model.Of(climber{})}}, 100_000)
}
