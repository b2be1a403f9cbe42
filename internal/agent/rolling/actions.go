package rolling

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// mostCountdowns is the number of bits in a model.Timing.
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
	for _, own := range s.Actions() {
		if s.isOld {
			own.Name = n.r.newerName(n.id, own.Name)
		}
		a := n.actionFor(own)
		otherwise := a.Do
		a.Do = func(state any) (model.Result, bool) {
			if version.IsOld(state) != s.isOld {
				return otherwise(state)
			}
			r, isEnabled := own.Do(version.Own(state))
			if !isEnabled {
				return model.Result{}, false
			}
			return n.result(s, r), true
		}
		if own.Ticks > 0 {
			s.countdowns = append(s.countdowns, indexOf(model.Countdowns(n), a.Name))
		}
	}
}

// actionFor returns the action of the node that stands for one of a version. If there is none, it
// adds one that is never possible.
func (n *node) actionFor(own model.NodeAction) *model.NodeAction {
	if i := indexOf(n.actions, own.Name); i >= 0 {
		a := &n.actions[i]
		if a.Kind == own.Kind && a.Fair == own.Fair && a.Ticks == own.Ticks {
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

// newerName returns the name that an older action of an agent has in the rolling system.
func (r *rollout) newerName(id model.ID, action string) string {
	if indexOf(r.newer.Sys.Node(id).Actions(), action) >= 0 { // other agents can have renamed it
		return action
	}
	return cmp.Or(r.Actions[action], action)
}

// lostActions returns the names of the actions that only the older version of an agent has.
func (r *rollout) lostActions(id model.ID) (names []string) {
	for _, a := range r.older.Sys.Node(id).Actions() {
		if indexOf(r.newer.Sys.Node(id).Actions(), a.Name) < 0 {
			names = append(names, a.Name)
		}
	}
	return names
}

// checkActions returns an error for a mistake in Options.Actions.
func (r *rollout) checkActions() error {
	unused := maps.Clone(r.Actions)
	for _, id := range r.older.members {
		var taken []string
		for _, a := range r.older.Sys.Node(id).Actions() {
			name := r.newerName(id, a.Name)
			if slices.Contains(taken, name) { // a path could not tell their moves apart
				return fmt.Errorf(`two older actions of %s would have the name %q: map one of them to "" in Rollout.Actions`, r.older.Sys.NameOf(id), name)
			}
			taken = append(taken, name)
		}
		for _, name := range r.lostActions(id) {
			if r.Actions[name] == "" || indexOf(r.newer.Sys.Node(id).Actions(), r.Actions[name]) >= 0 {
				delete(unused, name)
			}
		}
	}
	if len(unused) > 0 {
		name := slices.Min(slices.Collect(maps.Keys(unused)))
		return fmt.Errorf("Rollout.Actions maps %q to %q, but no agent has lost the first action and has the second: correct the names", name, unused[name])
	}
	return nil
}

// Check refuses a system whose functions could get the name of an action that the newer version
// lacks. They would pass over it without a sign: an observer would miss what old agents do.
func (n *node) Check(sys *model.System) error {
	isObserved := sys.Observer != nil && sys.Observer.Sees(n.id)
	hasStop := slices.ContainsFunc(sys.Properties, func(p model.Property) bool { return p.Stop != nil })
	readsNames := isObserved || hasStop || len(sys.Fairness) > 0
	if !readsNames || !n.first.isOld {
		return nil
	}
	for _, name := range n.r.lostActions(n.id) {
		if _, isDeclared := n.r.Actions[name]; !isDeclared {
			return fmt.Errorf("only the older version of %s has the action %q, which an observer, a fairness class or AssumingStop may not know: "+
				`map it to its newer name in Rollout.Actions, or to "" if it has none`, n.name(), name)
		}
	}
	return nil
}

func indexOf(actions []model.NodeAction, name string) int {
	return slices.IndexFunc(actions, func(a model.NodeAction) bool { return a.Name == name })
}

// timing returns what a step of this version does to the countdowns of the node.
func (s *side) timing(t model.Timing) model.Timing {
	return model.Timing{Started: s.renumbered(t.Started), Stopped: s.renumbered(t.Stopped) | s.others}
}

// renumbered returns a set of this version's countdowns as one of the node's.
func (s *side) renumbered(own uint16) (set uint16) {
	for i, index := range s.countdowns {
		set |= own >> i & 1 << index
	}
	return set
}
