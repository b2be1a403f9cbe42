package search

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// This file contains what a search can know, and say, before it has ended.

// NoPanic is the property that a panicking handler violates.
const NoPanic = "no panic"

// Violated returns the name of a property that the search has found violated so far, also in a level that is not complete; or "".
func (s *Search) Violated() string {
	c := s.Checker
	for i := range c.Properties {
		p := &c.Properties[i]
		readsNetwork := p.ReadsNetwork || c.BoundaryReadsNetwork || c.AssumptionReadsNetwork
		mustRepeat := s.Reduced && readsNetwork // the search will start again with all messages
		if p.IsKnownViolated() && !mustRepeat {
			return p.Name
		}
	}
	if s.Panic != nil {
		return NoPanic
	}
	return ""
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
