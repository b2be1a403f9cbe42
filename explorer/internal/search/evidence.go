package search

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
)

// Evidence is what one or more searches of a system have exercised: that of the properties, and what the agents have done. The
// caveats of a report follow from it.
type Evidence struct {
	property.Evidence

	Expired     map[Activity]bool // it contains those of the Timers that have expired
	HasEffect   bool              // a message has changed something or, in a system without deliveries, an action
	HasRecorded bool              // the observer has changed
	HasHalted   bool              // an agent has halted
	Rollout     Rollout
	HasNoticed  bool // the method Disconnected was called

	// Possible contains the names of the actions that some local state permits. It is empty for a
	// system without countdowns and without TimersLast, where no timer has to wait for its turn.
	Possible map[string]bool

	// sentByTimers contains the kinds of messages that timers have sent. It is nil if only the table
	// can tell, which also has the expiries that never happen. Add leaves it out.
	sentByTimers map[string]bool
}

// Evidence returns that of a search that is over. It can take a pass, so all processes of a group must call it.
func (s *Search) Evidence() Evidence {
	e := s.EvidenceSoFar()
	e.Expired, e.sentByTimers = s.expiredTimers()
	s.AddRemarks(&e.Rollout)
	return e
}

// EvidenceSoFar is Evidence for a search that is paused. It takes no pass, so it knows only of the timers that NoteMove has seen expire.
func (s *Search) EvidenceSoFar() Evidence {
	expired := map[Activity]bool{}
	for a := range s.acted { //tidy:unordered it fills a set
		expired[Activity{Agent: firstPeer(s.Sys.Model, int(a.Agent-1)), Action: a.Action}] = true
	}
	return Evidence{
		Evidence:    s.Checker.Evidence(),
		Expired:     expired,
		HasEffect:   !s.Sys.IsIdle(),
		HasRecorded: s.Sys.Observer != nil && len(s.Sys.Observer.States) > 1,
		HasHalted:   s.Halted > 0,
		Rollout:     s.rolloutSoFar(),
		HasNoticed:  s.Sys.HasNoticed(),
		Possible:    s.possibleActions(),
	}
}

// possibleActions returns Evidence.Possible.
func (s *Search) possibleActions() map[string]bool {
	if !s.Sys.Model.HasCountdowns() && !s.Sys.Model.TimersLast {
		return nil
	}
	possible := map[string]bool{}
	for a := range s.Sys.Agents {
		states := s.Sys.Agents[a].States
		for i := range states {
			for _, tr := range states[i].Own {
				possible[tr.Action] = true
			}
		}
	}
	return possible
}

// IsIdle reports whether nothing has happened that could violate a property. It can take a pass, like Evidence.
func (s *Search) IsIdle() bool {
	switch {
	case s.Sys.HasEffectiveDelivery():
		return false
	case s.Sys.IsIdle():
		return true
	case !s.IsComplete() || s.Found == nil:
		return false
	}
	// The table also contains actions whose turn never comes, for lack of time or of a budget. Only the states can tell.
	var moves []global.Move
	return !s.Found.Any(func(f *global.State) bool {
		moves, _ = s.Sys.MovesInto(moves, *f) // the search has made this call without an error
		return slices.ContainsFunc(moves, func(m global.Move) bool { return s.Sys.HasEffect(f.Agents[m.Agent], &m.Transition) })
	})
}

// Add adds the evidence of another search.
func (e *Evidence) Add(other Evidence) {
	e.Evidence.Add(other.Evidence)
	if e.Expired == nil {
		e.Expired = map[Activity]bool{}
	}
	maps.Copy(e.Expired, other.Expired)
	if e.Possible == nil {
		e.Possible = map[string]bool{}
	}
	maps.Copy(e.Possible, other.Possible)
	e.HasEffect = e.HasEffect || other.HasEffect
	e.HasRecorded = e.HasRecorded || other.HasRecorded
	e.HasHalted = e.HasHalted || other.HasHalted
	e.Rollout.Add(other.Rollout)
	e.HasNoticed = e.HasNoticed || other.HasNoticed
}
