package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

// repeater sends the numbers 1 and 2, and then 2 again.
type repeater struct{}

func (repeater) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (repeater) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

func (repeater) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "send", Kind: model.Timer, Do: func(sent int) (int, []model.Message[int], bool) {
		return sent + 1, []model.Message[int]{{To: 2, Body: min(sent+1, 2)}}, sent < 3
	}}}
}

// tallier counts its messages, up to five. Only a set can deliver more than three.
type tallier struct{ haltsAt int }

func (tallier) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }
func (tallier) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) {
	return min(n+1, 5), nil
}
func (c tallier) Halted(n int) bool { return n == c.haltsAt }

func sentSoFar(v model.View) int     { return model.StateOf[int](v, 1) }
func receivedSoFar(v model.View) int { return model.StateOf[int](v, 2) }

func unless(isBad func(v model.View) bool) model.Property {
	return model.Always("p", func(v model.View) error { return errorIf(isBad(v)) })
}

// Only the first two moves are searched in the system itself.
func TestWhatASetProves(t *testing.T) {
	const proved, violated, open = explorer.Holds, explorer.Violated, explorer.Incomplete
	safe := unless(func(v model.View) bool { return receivedSoFar(v) > 0 && sentSoFar(v) == 0 })
	for _, test := range []struct {
		name   string
		change func(sys *model.System)
		want   explorer.Verdict
	}{
		{"a bag", func(*model.System) {}, proved},
		{"queues", func(sys *model.System) { sys.Network = model.Fifo }, proved},
		{"faults", func(sys *model.System) { *sys = sys.WithFaults() }, proved},
		{"a violation that replays", func(sys *model.System) {
			sys.Properties[0] = unless(func(v model.View) bool { return sentSoFar(v) == 3 })
		}, violated},
		{"a violation that needs a set", func(sys *model.System) {
			sys.Properties[0] = unless(func(v model.View) bool { return receivedSoFar(v) == 4 })
		}, open},
		{"a property that only a set tests", func(sys *model.System) {
			sys.Properties[0] = safe.When(func(v model.View) bool { return receivedSoFar(v) == 4 })
		}, open},
		{"a property that counts copies", func(sys *model.System) {
			sys.Properties[0] = unless(func(v model.View) bool { return len(v.InFlight()) == 3 })
		}, open},
		{"a sometimes that replays", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.Sometimes("q", func(v model.View) bool { return sentSoFar(v) == 3 }))
		}, proved},
		{"a sometimes that needs a set", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.Sometimes("q", func(v model.View) bool { return receivedSoFar(v) == 4 }))
		}, open},
		{"an end that a set does not have", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.AtEnd("q", unless(func(v model.View) bool { return receivedSoFar(v) < 5 }).Check))
		}, open},
		{"a run that a set does not have", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.LeadsTo("q", func(v model.View) bool { return sentSoFar(v) == 3 }, func(v model.View) bool { return receivedSoFar(v) == 5 }))
		}, open},
		{"an observer that sees losses", func(sys *model.System) {
			sys.Lossy = true
			sys.Observer = model.Observe(0, func(losses int, e model.Event) int {
				if e.Move.Kind == model.Drop {
					return losses + 1
				}
				return losses
			})
			sys.Properties[0] = unless(func(v model.View) bool { return model.ObserverOf[int](v) == 3 })
		}, open},
		{"an assumption that reads the network", func(sys *model.System) {
			sys.Crash = []model.ID{1}
			sys.Assumptions = []model.Assumption{{Name: "a", Holds: func(v model.View) bool { return len(v.InFlight()) == 0 }}}
			sys.Properties[0] = unless(func(v model.View) bool { return v.Crashed(1) && sentSoFar(v) == 3 })
		}, open},
		{"timers that wait for messages", func(sys *model.System) {
			sys.TimersLast = true
			sys.Properties[0] = unless(func(v model.View) bool { return sentSoFar(v) == 3 && receivedSoFar(v) == 2 })
		}, violated}, // on a set, they would wait for ever
		{"timers that need not wait", func(sys *model.System) { sys.TimersLast = true }, proved},
		{"a violation that needs an early timer", func(sys *model.System) {
			sys.TimersLast = true
			sys.Properties[0] = unless(func(v model.View) bool { return sentSoFar(v) == 3 && receivedSoFar(v) == 0 })
		}, open},
		{"a halt", func(sys *model.System) { sys.Agents[1] = model.Of(tallier{haltsAt: 3}) }, open},
	} {
		t.Run(test.name, func(t *testing.T) {
			sys := model.System{Agents: []model.Node{model.Of(repeater{}), model.Of(tallier{haltsAt: -1})}, Properties: []model.Property{safe}}
			test.change(&sys)
			if r := spend(t, sys, explorer.Options{Depth: new(2)}, 10*littleWork, only(schedule.OnSet)); r.Verdict != test.want {
				t.Errorf("the system is %s, want %s", r.Verdict, test.want)
			}
		})
	}
}
