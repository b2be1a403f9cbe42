package model_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

type bedroom struct {
	Nap, Night model.Countdown
	Spare      []model.Countdown
}

type (
	order  = model.Message[string]
	wakeUp = model.Action[bedroom, string]
)

// sleeper does with its countdowns what messages say. It keeps them on disk.
type sleeper struct{ actions []wakeUp }

func nap(b *bedroom) *model.Countdown { return &b.Nap }

func naps() []wakeUp {
	again := func(b bedroom) (bedroom, []order) {
		b.Night.Start()
		return b, nil
	}
	night := func(b *bedroom) *model.Countdown { return &b.Night }
	return []wakeUp{model.Expiry[bedroom, string]("nap", 1, nap, nil), model.Expiry("night", 8, night, again)}
}

func (s sleeper) Actions() []wakeUp       { return s.actions }
func (sleeper) Persist(b bedroom) bedroom { return b }

func (sleeper) Restart(_ model.ID, _ []model.ID, _ int, b bedroom) (bedroom, []order) { return b, nil }

func (sleeper) Fresh(model.ID, []model.ID, int) (b bedroom, _ []order) {
	b.Night.Start()
	return b, nil
}

func (sleeper) Receive(b bedroom, m order) (bedroom, []order) {
	switch m.Body {
	case "start":
		b.Nap.Start()
	case "stop":
		b.Nap.Stop()
	case "copy":
		b.Nap = b.Night
	}
	return b, nil
}

func TestTiming(t *testing.T) {
	const nap, night = 1, 2
	n := model.Of(sleeper{naps()})
	receive := func(state any, body string) model.Result { return n.Receive(state, model.Message[any]{Body: body}) }
	expire := func(state any, i int) model.Result {
		r, _ := n.Actions()[i].Do(state)
		return r
	}
	fresh := n.Fresh(1, nil, 0)
	both := receive(fresh.State, "start")
	for name, c := range map[string]struct {
		model.Result
		want engine.Timing
	}{
		"a new agent":         {fresh, engine.Timing{Started: night, Stopped: nap}},
		"a start":             {both, engine.Timing{Started: nap}},
		"a second start":      {receive(both.State, "start"), engine.Timing{Started: nap}},
		"another message":     {receive(both.State, "hello"), engine.Timing{}},
		"a stop":              {receive(both.State, "stop"), engine.Timing{Stopped: nap}},
		"a copy":              {receive(fresh.State, "copy"), engine.Timing{Started: nap}},
		"an expiry":           {expire(both.State, 0), engine.Timing{Stopped: nap}},
		"an expiry and start": {expire(both.State, 1), engine.Timing{Started: night}},
		"a restart":           {n.Resume(1, nil, 0, n.Persist(both.State)), engine.Timing{Started: nap | night}},
	} {
		if c.Timing != c.want {
			t.Errorf("%s: the timing is %+v, want %+v", name, c.Timing, c.want)
		}
	}
	if a, b := both.State.(bedroom), receive(both.State, "hello").State.(bedroom); a.Nap != b.Nap {
		t.Error("a state shows whether a countdown has just been started, which doubles the states")
	}
	if _, enabled := n.Actions()[0].Do(fresh.State); enabled {
		t.Error("a stopped countdown can expire")
	}
	if got, want := fresh.Timing.Then(both.Timing), (engine.Timing{Started: nap | night}); got != want {
		t.Errorf("two steps have the timing %+v, want %+v", got, want)
	}
}

func TestInvalidCountdowns(t *testing.T) {
	expiry := model.Expiry[bedroom, string]
	var shared model.Countdown
	step := expiry("nap", 1, nap, nil)
	step.Kind = model.Step
	for want, c := range map[string]struct {
		actions []wakeUp
		change  func(s *model.System)
	}{
		`countdown "nap" of 0 ticks`:         {actions: []wakeUp{expiry("nap", 0, nap, nil)}},
		`"spare" that is not a field`:        {actions: []wakeUp{expiry("spare", 1, func(b *bedroom) *model.Countdown { return &b.Spare[0] }, nil)}},
		`"shared" that is not a field`:       {actions: []wakeUp{expiry("shared", 1, func(*bedroom) *model.Countdown { return &shared }, nil)}},
		`"none" that is not a field`:         {actions: []wakeUp{expiry("none", 1, nil, nil)}},
		`one countdown for both "a" and "b"`: {actions: []wakeUp{expiry("a", 1, nap, nil), expiry("b", 2, nap, nil)}},
		"whose Kind is not Timer":            {actions: []wakeUp{step}},
		"a drift of -1 ticks":                {naps(), func(s *model.System) { s.Drift = -1 }},
		"no agent has a countdown":           {nil, func(s *model.System) { s.Drift = 1 }},
		"timers cannot expire last":          {nil, func(s *model.System) { s.TimersLast = true }},
		"cannot start from a snapshot":       {naps(), func(s *model.System) { s.Snapshot = &model.Snapshot{} }},
	} {
		sys := model.System{Agents: []model.Node{model.Of(sleeper{c.actions})}}
		if c.change != nil {
			c.change(&sys)
		}
		if err := sys.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func TestCountdownWithoutExpiry(t *testing.T) {
	n := model.Of(sleeper{naps()[1:]})
	fresh := n.Fresh(1, nil, 0)
	defer func() {
		if p := fmt.Sprint(recover()); !strings.Contains(p, "the countdown Nap runs, but cannot expire") {
			t.Errorf("the panic is %s", p)
		}
	}()
	n.Receive(fresh.State, model.Message[any]{Body: "start"})
}
