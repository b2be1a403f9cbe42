package search

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/agent/audit"
)

// This file contains what a search can know, and say, before it has ended.

// NoPanic is the property that a panicking handler violates.
const NoPanic = audit.NoPanic

// Violated returns the name of a property that the search has found violated so far, also in a level that is not complete; or "".
func (s *Search) Violated() string {
	c := s.Checker
	for i := range c.Properties {
		p := &c.Properties[i]
		if p.IsKnownViolated() && !s.MustRepeatFor(p) {
			return p.Name
		}
	}
	if s.Panic != nil {
		return NoPanic
	}
	return ""
}

// Worst returns the index of the property with the shortest path to a violation, or -1. It stores these paths.
func (s *Search) Worst() int {
	worst := -1
	for i := range s.Checker.Properties {
		if !s.Checker.Properties[i].Violated() {
			continue
		}
		s.Paths[i] = s.PathOf(i)
		if worst < 0 || len(s.Paths[i].Moves) < len(s.Paths[worst].Moves) {
			worst = i
		}
	}
	return worst
}

// FindsNearest reports whether it is certain that no path to a violation of a property, or to a
// panic, is shorter than the one that the search has found. It says nothing about lassos.
//
// A search breadth first completes each level before the next, and neither symmetry nor the removal
// of dead messages changes a distance. But a limit can end it before it has confirmed that they are
// dead, or has made up for a wrong guess. A shift is only tested with some amounts.
func (s *Search) FindsNearest() bool {
	hasGuessed := s.Reduced || s.WrongGuesses > 0
	isUnconfirmed := hasGuessed && s.Cut.IsMidway()
	return s.Found != nil && !isUnconfirmed && s.Shift == nil
}

// MustRepeatFor reports whether the results of a property so far are void, because user code has read a network without dead messages. The
// search will start again with all messages.
func (s *Search) MustRepeatFor(p *property.Property) bool {
	readsNetwork := p.ReadsNetwork || s.Checker.BoundaryReadsNetwork || s.Checker.AssumptionReadsNetwork
	return s.Reduced && readsNetwork
}

// Pile is a loop of moves that leaves more messages in flight than it has found, and changes nothing else.
type Pile struct {
	Loop     []global.Move
	Messages []uint32 // those that become more, in the order of their values

	// IsProved reports that the loop can be repeated for ever, and that the search cannot leave its messages out. So the search ends
	// only at a violation or a limit. Otherwise, this is a suspicion.
	IsProved bool

	IsAtCrashed bool // a receiver has crashed for good
}

// HasFault reports whether the loop needs a fault.
func (p *Pile) HasFault() bool {
	return slices.ContainsFunc(p.Loop, func(m global.Move) bool { return m.Fault })
}

// IsEndless reports whether the search has a proved Pile.
func (s *Search) IsEndless() bool { return s.Pile != nil && s.Pile.IsProved }

// CheckEndless returns ErrCut if the search is endless, and Options.EndsEndless ends it.
func (s *Search) CheckEndless() error {
	if !s.IsEndless() || s.EndsEndless == nil || s.Violated() != "" || !s.EndsEndless() {
		return nil
	}
	if !s.Interrupted() {
		s.cut(EndlessPile)
	}
	return ErrCut
}
