package effort

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// A set never forgets a message, so it has far fewer states than a bag or queues, which remember what is still to come. And agents
// can do on a set all that they can do there.
//
// Take a path of the system, leave out the losses, duplications and disconnections, and make the other moves on a set without
// these faults. By induction, the agents, their countdowns, the observer and the other budgets are the same after each move, and
// every message in flight in the system is on the set: a delivery leaves it there, and a restart or crash removes only the
// messages of the agent to itself, which every network loses then. So the next move is possible on the set, too.
//
// Hence every combination of local states that the system reaches, and every change from one to the next, also occurs on the set. If
// a property of states or moves that reads nothing else holds there, it holds in the system; and if no handler panics there, none
// does in the system. Likewise, the system cannot reach a sometimes property that the set does not. isSimulatedBySet,
// carriesOver and isRefuted list what would break this argument.
//
// Nothing else carries over. The set has more paths, so a violation or a sometimes property counts only if its path is possible in
// the system, and a property must have been tested in the system. The set has other ends and other fair runs.

// isSimulatedBySet reports whether the argument above applies to a system.
func isSimulatedBySet(sys *model.System) bool {
	hasFaultsOfMessages := slices.ContainsFunc(model.Faults(), func(f model.Fault) bool {
		return slices.Contains(faultsOfMessages, f.Budget) && f.Allowed(sys)
	})
	switch {
	case sys.Network == model.Set:
	case sys.Observer != nil && hasFaultsOfMessages: // it sees the moves that are left out
	case sys.TimersLast: // timers would wait for messages that only the set still has
	case sys.Boundary != nil: // a verdict within a boundary is about the paths that stay inside
	case len(sys.AllCuts()) > 0 || sys.SlowRestarts: // messages are lost in moves of their own, where a set keeps them
	default:
		return true
	}
	return false
}

var faultsOfMessages = []model.Budget{model.Drops, model.Duplicates, model.Disconnects}

// carriesOver reports whether a property holds in the system, given the search on a set.
func carriesOver(s *search.Search, p *property.Property) bool {
	// A halt is no violation, but the report names it, and it is not known whether the system has one.
	return holds(s, p) && isSafety(p.Property) && !p.ReadsNetwork && !s.Checker.AssumptionReadsNetwork && s.Halted == 0
}

// isRefuted reports whether the system cannot reach a sometimes property, given the search on a set.
func isRefuted(s *search.Search, p *property.Property) bool {
	isWhole := s.IsComplete() && !isViolated(s)
	return isWhole && p.Kind == model.KindSometimes && !p.Reached() && !p.ReadsNetwork && !s.Checker.AssumptionReadsNetwork
}

func isSafety(p model.Property) bool { return p.Kind == model.KindAlways || p.Kind == model.KindStep }

// onSet returns the system on a set.
func onSet(sys model.System) *model.System {
	sys.Network, sys.Lossy, sys.Budgets = model.Set, false, maps.Clone(sys.Budgets)
	for _, b := range faultsOfMessages {
		delete(sys.Budgets, b)
	}
	return &sys
}

func (e *effort) proveOnSet(work search.Work) error {
	canDecide := func(p model.Property) bool {
		return isSafety(p) || (p.Kind == model.KindSometimes && e.Witnesses[p.Name] == nil)
	}
	if e.Shift || !isSimulatedBySet(e.System) || !slices.ContainsFunc(e.Properties, canDecide) {
		return nil
	}
	properties := slices.DeleteFunc(slices.Clone(e.Properties), func(p model.Property) bool {
		return !isSafety(p) && p.Kind != model.KindSometimes
	})
	s, err := e.searchEach(Task{System: onSet(*e.System), Properties: properties, Work: work},
		func(_ *search.Search, _ string, script hunt.Script) error { return e.confirm(script) })
	if s == nil {
		return nil
	}
	if err != nil || !s.IsComplete() {
		return err
	}
	e.OnSet = s
	for i, p := range s.Checker.Properties {
		e.Refuted[p.Name] = isRefuted(s, &p)
		if p.Reached() && e.Witnesses[p.Name] == nil {
			if err := e.confirm(hunt.ScriptOf(s, i)); err != nil {
				return err
			}
		}
	}
	e.concludeFromSet()
	if e.IsProved {
		return errDone
	}
	return nil
}

// concludeFromSet updates Proved and IsProved.
func (e *effort) concludeFromSet() {
	if e.OnSet == nil || !e.hasDelivered {
		return
	}
	for i := range e.OnSet.Checker.Properties {
		p := &e.OnSet.Checker.Properties[i]
		isTested := e.Tested[p.Name] > 0 && !e.Evidence.Properties[p.Name].IsMistaken()
		if carriesOver(e.OnSet, p) && isTested {
			e.Proved[p.Name] = true
		}
	}
	// A fault that is possible only deep in the system can be excluded there, although no search of the system has met it.
	faults := property.Evidence{Permitted: e.Evidence.Permitted, Excluded: e.Evidence.Excluded | e.OnSet.Checker.Evidence().Excluded}
	isOpen := func(p model.Property) bool { return !e.Proved[p.Name] && e.Witnesses[p.Name] == nil }
	e.IsProved = len(e.OnSet.Checker.Properties) == len(e.Properties) && !slices.ContainsFunc(e.Properties, isOpen) && !faults.PreventsAll()
	if e.IsProved {
		e.Evidence.Excluded = faults.Excluded
	}
}
