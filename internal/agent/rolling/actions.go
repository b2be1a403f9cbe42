package rolling

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// mostCountdowns is the number of bits in an engine.Timing.
const mostCountdowns = 16

// joinActions gives the node the actions of both versions. Two actions become one if they differ
// only in their handlers. Each is possible only in a version that has it.
func (n *node) joinActions() {
	n.addActions(n.newer)
	if n.first.isOld {
		n.addActions(n.first)
	}
	all := uint16(1)<<len(model.Countdowns(n)) - 1
	for _, s := range []*side{n.first, n.newer} {
		s.others = all &^ s.renumbered(all)
	}
}

func (n *node) addActions(s *side) {
	var taken []string // several older actions can have one newer name
	for i, own := range s.Actions() {
		if s.isOld {
			own.Name = n.r.names[n.id][i].name
		}
		a := n.actionFor(own, taken)
		taken = append(taken, a.Name)
		otherwise := a.Do
		a.Do = func(state any) (model.Result, bool) {
			if version.IsOld(state) != s.isOld {
				return otherwise(state)
			}
			r, isEnabled := own.Do(version.Own(state))
			if !isEnabled {
				return model.Result{}, false
			}
			return n.result(s, r, occasion{state: state, repeat: takes(own.Name)}), true
		}
		if own.Ticks > 0 {
			s.countdowns = append(s.countdowns, indexOf(model.Countdowns(n), a.Name))
		}
	}
}

// takes returns a function with which an agent takes the action of a name, if it can.
func takes(name string) func(agent model.Node, state any) model.Result {
	return func(agent model.Node, state any) model.Result {
		actions := agent.Actions()
		if i := indexOf(actions, name); i >= 0 {
			if r, isEnabled := actions[i].Do(state); isEnabled {
				return r
			}
		}
		return model.Result{}
	}
}

// actionFor returns the action of the node that stands for one of a version, and is not taken. If
// there is none, it adds one that is never possible.
func (n *node) actionFor(own model.NodeAction, taken []string) *model.NodeAction {
	for indexOf(n.actions, own.Name) >= 0 {
		a := &n.actions[indexOf(n.actions, own.Name)]
		isAlike := a.Kind == own.Kind && a.Fair == own.Fair && a.Ticks == own.Ticks
		if isAlike && !slices.Contains(taken, a.Name) {
			return a
		}
		own.Name += version.OldSuffix
	}
	if own.Ticks > 0 {
		own = own.AsCountdown(len(model.Countdowns(n)))
	}
	own.Do = func(any) (model.Result, bool) { return model.Result{}, false }
	own.Awaits = nil // only nodes call it
	n.actions = append(n.actions, own)
	return &n.actions[len(n.actions)-1]
}

func indexOf(actions []model.NodeAction, name string) int {
	return slices.IndexFunc(actions, func(a model.NodeAction) bool { return a.Name == name })
}

// timing returns what a step of this version does to the countdowns of the node.
func (s *side) timing(t engine.Timing) engine.Timing {
	return engine.Timing{Started: s.renumbered(t.Started), Stopped: s.renumbered(t.Stopped) | s.others}
}

// renumbered returns a set of this version's countdowns as one of the node's.
func (s *side) renumbered(own uint16) (set uint16) {
	for i, index := range s.countdowns {
		set |= own >> i & 1 << index
	}
	return set
}
