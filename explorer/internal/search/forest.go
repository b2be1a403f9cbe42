package search

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A late end matters only if news of a break can reach it in another way than by the next connection. That takes a cycle of
// agents that talk to each other; see local.Talks. Where they form a forest, a search with the limit 0 stands for one with any limit.
//
// Take a path of the system, and keep only this order: that of each agent's moves; a message is sent before it arrives; and a break comes
// after all that either end does on the old connection, and before all that they do on the new one. A cycle in that order would have to
// cross some connection from the new side of a break to the old side. In a forest, it could only do that by way of the same pair, where no
// message goes back to an older connection. So the moves can be sorted in that order. No end is then late, each agent makes the same
// moves, and the last state has the same agents. The path has no further moves, and lacks the reconnects.
//
// The search with the limit 0 finds all pairs: the argument applies to the path before the first move that adds another one. So
// the search reaches the local state in which that move is made, and for a notice it needs no more.
//
// The states on the way differ, and so does the order of the moves of different agents. Nothing may see or restrict that order.

// ErrNoForest means that a search with the limit 0 cannot stand for its system, which must be searched in its place.
var ErrNoForest = errors.New("the system needs its late ends")

// CanBeForest reports whether a system has late ends, and whether its setting and some properties let a search with the limit 0 try to stand for it.
func CanBeForest(sys *model.System, properties []model.Property) bool {
	hasTime := sys.TimersLast || sys.HasCountdowns()
	seesOrder := sys.Observer != nil || sys.Boundary != nil || len(sys.Assumptions) > 0
	cutsSeveralPairs := sys.Budgets[model.Partitions] > 0 && len(sys.Agents) > 2
	isLost := func(p model.Property) bool { return !isKeptInForest(sys, p) }
	return call.HasLateEnds(sys) && !hasTime && !seesOrder && !cutsSeveralPairs && !slices.ContainsFunc(properties, isLost)
}

// isKeptInForest reports whether the kind of a property lets the argument apply.
func isKeptInForest(sys *model.System, p model.Property) bool {
	if p.Kind != model.KindEventuallyAlways {
		return !p.Kind.Liveness()
	}
	// After the last break, a fair run has no late end. The argument applies to the path up to there.
	unlimited := *sys
	unlimited.MaxBehind = nil
	_, breaksForEver := unlimited.Behind()
	return !breaksForEver && p.Stop == nil && len(sys.Fairness) == 0
}

// AtOnce returns a system with the limit 0.
func AtOnce(sys model.System) *model.System {
	sys.MaxBehind = new(0)
	return &sys
}

// forest is what a search with the limit 0 knows of the system for which it stands.
type forest struct {
	exact      *model.System
	hasChecked bool // the setting, and the properties of moves
}

// StandFor declares that the search, whose agents have not started, is one of AtOnce of a system. Its
// caller must call ConfirmForest when it is over.
func (s *Search) StandFor(exact *model.System) {
	s.forest, s.Sys.Talks = &forest{exact: exact}, local.NewTalks(exact, s.Classes())
}

// IsForest reports whether StandFor was called.
func (s *Search) IsForest() bool { return s.forest != nil }

// System returns the system that the results of the search are about. Its paths are those of Sys.Model.
func (s *Search) System() *model.System {
	if s.forest != nil {
		return s.forest.exact
	}
	return s.Sys.Model
}

// isForestSoFar reports whether nothing is known yet that breaks the argument.
func (s *Search) isForestSoFar() bool {
	if s.Starts != nil && !s.forest.hasChecked {
		if !CanBeForest(s.forest.exact, s.Checker.Checked()) { // a resumed search can have new code
			return false
		}
		for i := range s.Checker.Properties {
			if s.Checker.Properties[i].ByMove() && !s.Checker.IsEachChange(i, &s.Starts[0]) {
				return false
			}
		}
		s.forest.hasChecked = true
	}
	if s.Starts != nil {
		s.Sys.AskListeners()
	}
	return !s.Sys.Talks.HasCycle && !s.Sys.AnyHalted && !s.Checker.Any(readsNetwork) // a halt ends the moves of all agents
}

// ConfirmForest returns ErrNoForest if a search that is over cannot stand for its system. One that a limit has left with open
// states claims nothing about what it has not seen.
func (s *Search) ConfirmForest() error {
	isOpen := s.Cut != nil && s.Left > 0 && !s.Checker.Any(readsNetwork)
	if s.forest == nil || isOpen || s.isForestSoFar() {
		return nil
	}
	return ErrNoForest
}

// readsNetwork reports whether a property can see that the limit 0 loses messages earlier than the system does.
func readsNetwork(p *property.Property) bool { return p.ReadsNetwork }
