package explorer_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Huang's termination detection (Shing-Tsaan Huang, Detecting Termination of Distributed Computations by
// External Agents, ICDCS 1989), as in specifications/Huang of tlaplus/Examples. Agent 1 is the leader. Each
// message carries a part of the weight of its sender, and all weights add up to one.

// process is a process of the observed computation.
type process struct {
	Self   model.ID
	Active bool
	Weight weight
}

// weight is a message, too. Nobody reads who sent it.
type weight int

// wholeWeight is one: a weight is a number of eighths. The specification excludes smaller parts, too.
const wholeWeight weight = 8

func (weight) HidesSender() {}

// detector is a process among others.
type detector struct{ processes int }

func (detector) Fresh(self model.ID, _ []model.ID, _ int) (process, []model.Message[weight]) {
	if self == 1 {
		return process{self, true, wholeWeight}, nil
	}
	return process{Self: self}, nil
}

func (detector) Receive(p process, m model.Message[weight]) (process, []model.Message[weight]) {
	p.Active = p.Active || p.Self != 1
	p.Weight += m.Body
	return p, nil
}

func (d detector) Actions() []model.Action[process, weight] {
	actions := []model.Action[process, weight]{{Name: "idle", Fair: true, Do: func(p process) (process, []model.Message[weight], bool) {
		if p.Self == 1 {
			return process{Self: 1, Weight: p.Weight}, nil, p.Active
		}
		return process{Self: p.Self}, send(1, p.Weight), p.Active
	}}}
	for to := model.ID(1); int(to) <= d.processes; to++ {
		actions = append(actions, model.Action[process, weight]{Name: fmt.Sprint("send to ", to), Do: func(p process) (process, []model.Message[weight], bool) {
			divisible := p.Weight%2 == 0
			p.Weight /= 2
			return p, send(to, p.Weight), p.Active && divisible
		}})
	}
	return actions
}

// specified is a state of the specification: all variables, by process. The messages to a process are
// sorted, because their order does not matter.
type specified struct {
	active [3]bool
	weight [3]int
	msgs   [3]string
}

// next returns the successors of a state, as the specification's Next defines them.
func (s specified) next() (all []specified) {
	with := func(to, weight int, s specified) specified {
		digits := []byte(s.msgs[to] + fmt.Sprint(weight))
		slices.Sort(digits)
		s.msgs[to] = string(digits)
		return s
	}
	for p := range s.active {
		if s.active[p] && s.weight[p]%2 == 0 { // SendMsg
			sent := s
			sent.weight[p] /= 2
			for q := range s.active {
				all = append(all, with(q, sent.weight[p], sent))
			}
		}
		for i := range s.msgs[p] { // RcvMsg and RcvLdr
			received := s
			received.active[p] = s.active[p] || p > 0
			received.weight[p] += int(s.msgs[p][i] - '0')
			received.msgs[p] = s.msgs[p][:i] + s.msgs[p][i+1:]
			all = append(all, received)
		}
		if idle := s; s.active[p] { // Idle and IdleLdr
			if idle.active[p] = false; p > 0 {
				idle.weight[p] = 0
				idle = with(0, s.weight[p], idle)
			}
			all = append(all, idle)
		}
	}
	return all
}

// The messages of the specification have no sender, and caulk finds exactly its states.
func TestHuangHasTheStatesOfItsSpecification(t *testing.T) {
	longtest.Require(t)
	queue := []specified{{active: [3]bool{true}, weight: [3]int{int(wholeWeight)}}}
	known := map[specified]bool{queue[0]: true}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, s := range queue[0].next() {
			if !known[s] {
				known[s] = true
				queue = append(queue, s)
			}
		}
	}

	terminated := func(v model.View) bool {
		for _, p := range model.StatesOf[process](v) {
			if p.Active {
				return false
			}
		}
		return len(v.InFlight()) == 0
	}
	detected := func(v model.View) bool {
		leader := model.StateOf[process](v, 1)
		return !leader.Active && leader.Weight == wholeWeight
	}
	node := model.Of(detector{processes: 3})
	sys := systemOf(node, node, node)
	sys.Properties = []model.Property{
		model.Always("safe", func(v model.View) error {
			if detected(v) && !terminated(v) {
				return errors.New("the leader detects termination, but the computation goes on")
			}
			return nil
		}),
		model.LeadsTo("live", terminated, detected),
		model.Sometimes("detected", detected),
	}
	for _, o := range searches() {
		if r := explore(t, sys, o); r.States != int64(len(known)) || r.Verdict != explorer.Holds {
			t.Errorf("%s: %s in %d states; the specification has %d", o.Search, r.Verdict, r.States, len(known))
		}
	}
}

// The path to a handler that fails names the senders, too.
func TestPathsToFailuresNameHiddenSenders(t *testing.T) {
	fails := func(second func() int) model.System {
		sender := scripted[int, weight]{actions: action("send", func(s int) (int, []model.Message[weight], bool) { return 1, send(3, weight(1)), s == 0 })}
		receiver := scripted[int, weight]{receive: func(s int, _ model.Message[weight]) (int, []model.Message[weight]) {
			if s == 1 {
				return second(), nil
			}
			return s + 1, nil
		}}
		return systemOf(model.Of(sender), model.Of(sender), model.Of(receiver))
	}
	r := explore(t, fails(func() int { panic("two") }), explorer.Options{})
	var senders []model.ID
	for _, step := range r.Violation.Path {
		senders = append(senders, step.From)
	}
	if slices.Sort(senders); !slices.Equal(senders, []model.ID{1, 1, 2, 2}) {
		t.Errorf("the path to the panic is %+v", r.Violation.Path)
	}
	calls := 1
	err := exploreFails(t, fails(func() int { calls++; return calls }), explorer.Options{})
	for _, want := range []string{"agent 1 → agent 3  weight", "agent 2 → agent 3  weight"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not name %s: %s", want, err)
		}
	}
}
