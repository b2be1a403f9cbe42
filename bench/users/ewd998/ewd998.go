// Package ewd998 is a specification of TLA+, ported as one agent.
package ewd998

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/caulk-go/caulk/model"
)

// state contains the variables of the specification EWD998PCal in tlaplus/Examples, for three
// nodes and counters below 3. It detects that a distributed computation has terminated, after
// Dijkstra's EWD998.
type state struct {
	Active, Black    [3]bool
	Counter, Pending [3]int8
	Token            struct {
		At, Sum int8
		Black   bool
	}
}

// System returns the complete specification as one agent, as it would be translated from TLA+.
// Every state of the system is then a new state of the agent.
func System() model.System {
	var actions []model.Action[state, none]
	add := func(name string, node int, do func(s *state) (enabled bool)) {
		actions = append(actions, model.Action[state, none]{Name: fmt.Sprint(name, " ", node), Do: func(s state) (state, []model.Message[none], bool) {
			enabled := do(&s)
			return s, nil, enabled
		}})
	}
	for i := range 3 {
		for j := range 3 {
			if i != j {
				add(fmt.Sprint("send to ", j, " from"), i, func(s *state) bool {
					s.Counter[i]++
					s.Pending[j]++
					return s.Active[i] && s.Counter[i] < 3
				})
			}
		}
		add("receive at", i, func(s *state) bool {
			s.Pending[i]--
			s.Counter[i]--
			s.Active[i], s.Black[i] = true, true
			return s.Pending[i] >= 0
		})
		add("become idle at", i, func(s *state) bool {
			s.Active[i] = false
			return true
		})
	}
	add("initiate the probe at", 0, func(s *state) bool {
		enabled := s.Token.At == 0 && (s.Black[0] || s.Token.Black || s.Token.Sum+s.Counter[0] != 0)
		s.Token.At, s.Token.Sum, s.Token.Black, s.Black[0] = 2, 0, false, false
		return enabled
	})
	for i := 1; i < 3; i++ {
		add("pass the token from", i, func(s *state) bool {
			t := &s.Token
			enabled := int(t.At) == i && !s.Active[i]
			t.At, t.Sum, t.Black, s.Black[i] = t.At-1, t.Sum+s.Counter[i], t.Black || s.Black[i], false
			return enabled
		})
	}
	sys := model.System{
		Agents: []model.Node{model.Of(specification{actions})},
		Starts: map[model.ID]string{1: "0"},
		Properties: []model.Property{model.Always("only a terminated computation is detected", func(v model.View) error {
			s := model.StateOf[state](v, 1)
			detected := s.Token.At == 0 && !s.Token.Black && !s.Black[0] && !s.Active[0] && s.Token.Sum+s.Counter[0] == 0 && s.Pending[0] == 0
			if detected && (s.Active != [3]bool{} || s.Pending != [3]int8{}) {
				return errors.New("a node is active, or a message is pending")
			}
			return nil
		})},
	}
	for n := 1; n < 8; n++ {
		sys.OtherStarts = append(sys.OtherStarts, map[model.ID]string{1: strconv.Itoa(n)})
	}
	return sys
}

// none is the type of the messages, which are never sent.
type none struct{}

type specification struct{ actions []model.Action[state, none] }

func (specification) Fresh(model.ID, []model.ID, int) (state, []model.Message[none]) {
	return state{}, nil
}

// Start takes the set of the active nodes, as a decimal bit mask.
func (specification) Start(s state, active string) (state, []model.Message[none]) {
	n, _ := strconv.Atoi(active)
	s.Active = [3]bool{n&1 != 0, n&2 != 0, n&4 != 0}
	s.Black = [3]bool{true, true, true}
	s.Token.Black = true
	return s, nil
}

func (specification) Receive(s state, _ model.Message[none]) (state, []model.Message[none]) {
	return s, nil
}

func (a specification) Actions() []model.Action[state, none] { return a.actions }
