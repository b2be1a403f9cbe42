package effort

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// sender sends the numbers 1 and 2, and then 2 again.
type sender struct{}

func (sender) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (sender) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

func (sender) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "send", Kind: model.Timer, Do: func(sent int) (int, []model.Message[int], bool) {
		return sent + 1, []model.Message[int]{{To: 2, Body: min(sent+1, 2)}}, sent < 3
	}}}
}

// counter counts its messages, up to five. Only a set can deliver more than three.
type counter struct{ haltsAt int }

func (counter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }
func (counter) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) {
	return min(n+1, 5), nil
}
func (c counter) Halted(n int) bool { return n == c.haltsAt }

func sent(v model.View) int     { return model.StateOf[int](v, 1) }
func received(v model.View) int { return model.StateOf[int](v, 2) }

func never(isBad func(v model.View) bool) model.Property {
	return model.Always("p", func(v model.View) error {
		if isBad(v) {
			return errors.New("it is bad")
		}
		return nil
	})
}

// answerOnSet searches a system to a depth of two moves, and then on a set.
func answerOnSet(t *testing.T, sys model.System) *Answer {
	t.Helper()
	run := func(task Task) (*search.Search, error) {
		caller, err := call.New(task.System, 0)
		if err != nil {
			return nil, err
		}
		names := []string{}
		for _, p := range task.Properties {
			names = append(names, p.Name)
		}
		system := global.System{Table: local.NewTable(task.System, caller)}
		checker, err := property.NewChecker(system, names)
		if err != nil {
			return nil, err
		}
		s := search.New(t.Context(), system, checker, search.Options{Workers: 1, MaxWork: task.Work})
		if task.Hunt != nil {
			return s, task.Hunt(s)
		}
		if task.System == &sys {
			s.MaxDepth = new(2)
		}
		return s, bfs.Explore(s)
	}
	a, err := Spend(Question{System: &sys, Properties: sys.Properties, Work: Unit, Schedule: []Turn{{AsAsked, 0.5}, {OnSet, 1}}, Search: run})
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestWhatASetProves(t *testing.T) {
	const proved, violated, open = "proved", "violated", "open"
	safe := never(func(v model.View) bool { return received(v) > 0 && sent(v) == 0 })
	for _, test := range []struct {
		name   string
		change func(sys *model.System)
		want   string
	}{
		{"a bag", func(*model.System) {}, proved},
		{"queues", func(sys *model.System) { sys.Network = model.Fifo }, proved},
		{"faults", func(sys *model.System) { *sys = sys.WithFaults() }, proved},
		{"a violation that replays", func(sys *model.System) {
			sys.Properties[0] = never(func(v model.View) bool { return sent(v) == 3 })
		}, violated},
		{"a violation that needs a set", func(sys *model.System) {
			sys.Properties[0] = never(func(v model.View) bool { return received(v) == 4 })
		}, open},
		{"a property that only a set tests", func(sys *model.System) {
			sys.Properties[0] = safe.When(func(v model.View) bool { return received(v) == 4 })
		}, open},
		{"a property that counts copies", func(sys *model.System) {
			sys.Properties[0] = never(func(v model.View) bool { return len(v.InFlight()) == 3 })
		}, open},
		{"a sometimes that replays", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.Sometimes("q", func(v model.View) bool { return sent(v) == 3 }))
		}, proved},
		{"a sometimes that needs a set", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.Sometimes("q", func(v model.View) bool { return received(v) == 4 }))
		}, open},
		{"an end that a set does not have", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.AtEnd("q", never(func(v model.View) bool { return received(v) < 5 }).Check))
		}, open},
		{"a run that a set does not have", func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.LeadsTo("q", func(v model.View) bool { return sent(v) == 3 }, func(v model.View) bool { return received(v) == 5 }))
		}, open},
		{"an observer that sees losses", func(sys *model.System) {
			sys.Lossy = true
			sys.Observer = model.Observe(0, func(losses int, e model.Event) int {
				if e.Move.Kind == model.Drop {
					return losses + 1
				}
				return losses
			})
			sys.Properties[0] = never(func(v model.View) bool { return model.ObserverOf[int](v) == 3 })
		}, open},
		{"an assumption that reads the network", func(sys *model.System) {
			sys.Crash = []model.ID{1}
			sys.Assumptions = []model.Assumption{{Name: "a", Holds: func(v model.View) bool { return len(v.InFlight()) == 0 }}}
			sys.Properties[0] = never(func(v model.View) bool { return v.Crashed(1) && sent(v) == 3 })
		}, open},
		{"timers that wait for messages", func(sys *model.System) {
			sys.TimersLast = true
			sys.Properties[0] = never(func(v model.View) bool { return sent(v) == 3 && received(v) == 2 })
		}, open},
		{"a halt", func(sys *model.System) { sys.Agents[1] = model.Of(counter{haltsAt: 3}) }, open},
	} {
		t.Run(test.name, func(t *testing.T) {
			sys := model.System{Agents: []model.Node{model.Of(sender{}), model.Of(counter{haltsAt: -1})}, Properties: []model.Property{safe}}
			test.change(&sys)
			a, got := answerOnSet(t, sys), open
			switch {
			case a.Decisive != nil && isViolated(a.Decisive):
				got = violated
			case a.IsProved:
				got = proved
			}
			if got != test.want {
				t.Errorf("the system is %s, want %s", got, test.want)
			}
		})
	}
}
