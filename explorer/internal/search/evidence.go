package search

import (
	"maps"

	"github.com/caulk-go/caulk/explorer/internal/property"
)

// Evidence is what one or more searches of a system have exercised: that of the properties, and what the agents have done. The
// caveats of a report follow from it.
type Evidence struct {
	property.Evidence

	Expired     map[Activity]bool // those of the Timers that have expired
	HasEffect   bool              // a message has changed something or, in a system without deliveries, an action
	HasRecorded bool              // the observer has changed
	HasHalted   bool              // an agent has halted
}

// Evidence returns that of a search that is over. It can take a pass, so all processes of a group must call it.
func (s *Search) Evidence() Evidence {
	return Evidence{
		Evidence:    s.Checker.Evidence(),
		Expired:     s.expiredTimers(),
		HasEffect:   !s.Sys.IsIdle(),
		HasRecorded: s.Sys.Observer != nil && len(s.Sys.Observer.States) > 1,
		HasHalted:   s.Halted > 0,
	}
}

// Add adds the evidence of another search.
func (e *Evidence) Add(other Evidence) {
	e.Evidence.Add(other.Evidence)
	if e.Expired == nil {
		e.Expired = map[Activity]bool{}
	}
	maps.Copy(e.Expired, other.Expired)
	e.HasEffect = e.HasEffect || other.HasEffect
	e.HasRecorded = e.HasRecorded || other.HasRecorded
	e.HasHalted = e.HasHalted || other.HasHalted
}
