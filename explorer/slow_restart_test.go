package explorer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// standby is the state of a primary, or of its backup, which takes over if it hears no beat for two ticks.
type standby struct {
	Serves bool
	Timer  model.Countdown
}

func timerOf(s *standby) *model.Countdown { return &s.Timer }

// primary serves again after a restart or, if it asks, when the backup has confirmed that it has not taken over.
type primary struct{ asks bool }

func beat(s standby) (standby, []model.Message[string]) {
	s.Serves = true
	s.Timer.Start()
	return s, send(2, "beat")
}

func (primary) Fresh(model.ID, []model.ID, int) (standby, []model.Message[string]) {
	return beat(standby{})
}

func (primary) Persist(standby) standby { return standby{} }

func (p primary) Restart(_ model.ID, _ []model.ID, _ int, s standby) (standby, []model.Message[string]) {
	if p.asks {
		return s, send(2, "may I")
	}
	return beat(s)
}

func (primary) Receive(s standby, _ model.Message[string]) (standby, []model.Message[string]) {
	return beat(s)
}

func (primary) Actions() []model.Action[standby, string] {
	return []model.Action[standby, string]{model.Expiry("beat", 1, timerOf, beat)}
}

func backup() model.Node {
	watch := func(s standby, m model.Message[string]) (standby, []model.Message[string]) {
		if s.Serves {
			return s, nil
		}
		s.Timer.Start()
		if m.Body == "may I" {
			return s, send(1, "yes")
		}
		return s, nil
	}
	takeOver := func(standby) (standby, []model.Message[string]) { return standby{Serves: true}, nil }
	return model.Of(scripted[standby, string]{receive: watch, actions: []model.Action[standby, string]{model.Expiry("take over", 2, timerOf, takeOver)}})
}

func failover(asks, isSlow bool) model.System {
	sys := systemOf(model.Of(primary{asks}), backup())
	sys.TimersLast, sys.SlowRestarts, sys.Restart, sys.Budgets = true, isSlow, []model.ID{1}, map[model.Budget]int{model.Restarts: 1}
	serves := func(v model.View, id model.ID) bool { return model.StateOf[standby](v, id).Serves }
	sys.Properties = []model.Property{
		model.Always("one serves at most", func(v model.View) error {
			if serves(v, 1) && serves(v, 2) {
				return errors.New("both serve")
			}
			return nil
		}),
		model.EventuallyAlways("one serves", func(v model.View) bool { return serves(v, 1) || serves(v, 2) }),
	}
	return sys
}

func TestOthersNoticeASlowRestart(t *testing.T) {
	for _, c := range []struct {
		asks, isSlow bool
		want         explorer.Verdict
	}{{false, false, explorer.Holds}, {false, true, explorer.Violated}, {true, true, explorer.Holds}} {
		sys := failover(c.asks, c.isSlow)
		r := explore(t, sys, explorer.Options{KeepGoing: true})
		if r.Verdict != c.want || r.SlowRestarts != c.isSlow {
			t.Fatalf("%+v: %s, %+v", c, r.Verdict, r.Violation)
		}
		want := referenceTo(sys, never)
		if r.States != int64(want.States) || r.Transitions != int64(want.Transitions) {
			t.Errorf("%+v: %d states and %d transitions; want %d and %d", c, r.States, r.Transitions, want.States, want.Transitions)
		}
		compareDistances(t, r, want, true)
		compareRuns(t, sys, r)
	}

	sys := failover(false, true)
	v := explore(t, sys, explorer.Options{}).Violation
	var labels []string
	for _, step := range v.Path {
		labels = append(labels, step.Label)
	}
	if got, want := strings.Join(labels, ", "), "{string;1->2}, Restart 1, Tick, Tick, take over 2, Recover 1"; got != want {
		t.Errorf("the path is %s; want %s", got, want)
	}
	replayed, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path})
	if err != nil || replayed.Verdict != trace.StillFails {
		t.Errorf("the replay: %v, %v", replayed, err)
	}
}

// forgetful has nothing on its disk.
type forgetful struct{ scripted[int, ticket] }

func (forgetful) Persist(int) int { return 0 }

func (forgetful) Restart(model.ID, []model.ID, int, int) (int, []model.Message[ticket]) {
	return 0, nil
}

// An agent that is down loses its messages unless the network retransmits them, so heartbeats do not pile up. It does come back.
func TestMessagesToAnAgentThatIsDown(t *testing.T) {
	for network, want := range map[model.Network]string{model.Bag: "true holds", model.TCP: "true holds", model.Set: "true holds", model.Fifo: "false incomplete"} {
		sys := heartbeats(network, 0)
		hears := func(int, model.Message[ticket]) (int, []model.Message[ticket]) { return 1, nil }
		sys.Agents[1] = model.Of(forgetful{scripted[int, ticket]{receive: hears}})
		sys.Crash, sys.Restart, sys.SlowRestarts, sys.Budgets = nil, []model.ID{2}, true, map[model.Budget]int{model.Restarts: 2}
		r := explore(t, sys, explorer.Options{MaxStates: 100})
		if got := fmt.Sprint(r.Complete, " ", r.Verdict); got != want {
			t.Errorf("%s: %s; want %s", network, got, want)
		}
	}
}
