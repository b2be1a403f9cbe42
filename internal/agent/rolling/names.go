package rolling

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Observers, fairness classes and AssumingStop are written for the newer version, and can test the
// name of an action. They would pass over an older name without a sign, so that an observer would
// miss what old agents do. This file gives them the newer names.

// naming is the name that an older action has in the rolling system.
type naming struct {
	name      string
	older     string // the name in the older version
	isUnknown bool   // the newer version of the agent has no such action
	isRemoved bool   // Options.Action says so
}

// nameActions sets r.names.
func (r *rollout) nameActions() error {
	r.names = map[model.ID][]naming{}
	for _, id := range r.older.members {
		for _, a := range r.older.Sys.Node(id).Actions() {
			given := a.Name
			if r.Action != nil {
				given = r.Action(id, a.Name)
			}
			n := naming{name: given, older: a.Name, isRemoved: given == ""}
			n.isUnknown = indexOf(r.newer.Sys.Node(id).Actions(), given) < 0
			if n.isRemoved { // the newer version can use the name for something else
				n.name = a.Name + " (removed)"
			} else if n.isUnknown && given != a.Name {
				return fmt.Errorf(`Rollout.Action renames %q of %s to %q: return an action that its newer version has, or ""`,
					a.Name, r.older.Sys.NameOf(id), given)
			}
			r.names[id] = append(r.names[id], n)
		}
	}
	return nil
}

// namesReadBy returns the names of the agent's older actions that the functions of a system can get.
func (n *node) namesReadBy(sys *model.System) []naming {
	isObserved := sys.Observer != nil && sys.Observer.Sees(n.id)
	hasStop := slices.ContainsFunc(sys.Properties, func(p model.Property) bool {
		return p.Stop != nil && p.Stop.Name != "" // that of a refinement has no name, and reads no move
	})
	if isObserved || hasStop || len(sys.Fairness) > 0 {
		return n.r.names[n.id]
	}
	return nil
}

// premise returns what a verdict assumes if the functions of its system get this name.
func (a naming) premise() string {
	switch {
	case a.isUnknown:
		return fmt.Sprintf("the functions that test the names of actions are right for the action %q", a.name)
	case a.name != a.older:
		return fmt.Sprintf("the older action %q means the same as the newer %q", a.older, a.name)
	}
	return "actions of the same name mean the same in both versions"
}

func (n *node) Check(sys *model.System) error {
	for _, a := range n.namesReadBy(sys) {
		if a.isUnknown && !a.isRemoved {
			return fmt.Errorf("only the older version of %s has the action %q, which an observer, a fairness class or AssumingStop may not know: "+
				`let Rollout.Action return its newer name, or "" if it has none`, n.name(), a.name)
		}
	}
	return nil
}
