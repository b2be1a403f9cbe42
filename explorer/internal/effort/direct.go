package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/direct"
)

// mostProposals ends the direct walks in a system that behaves differently in them, as one does
// whose observer depends on the order in which a handler has sent to different agents.
const mostProposals = 3

// walkDirectly is the strategy that makes the walks of package direct. It adds no finding but a
// violation that a search has repeated.
func (e *Effort) walkDirectly(t *Turn) error {
	if !direct.CanWalk(e.System) {
		return nil
	}
	// Alone, the walks would use up an effort that the memory limit has ended.
	hunts := e.turnOf(schedule.Hunting)
	givesUp := func(*search.Search) bool { return (hunts != nil && hunts.IsOver) || e.lacksOnlyLiveness() }
	for n := range uint64(mostProposals) {
		var proposal *hunt.Proposal
		task := Task{System: e.System, Properties: e.Properties, Seed: t.Seed<<16 + n, GivesUp: givesUp}
		task.Explore = func(s *search.Search) (err error) {
			proposal, err = hunt.Propose(s)
			return err
		}
		_, err := t.Search(task)
		if err != nil || proposal == nil {
			return err
		}
		s, err := t.FollowWithin(Unit, e.System, e.Properties, proposal.Script)
		if err != nil {
			return err
		}
		if s.Violated() != "" {
			e.learnFromPath(t, s)
			return nil
		}
		if proposal.Err != nil { // the call can still keep a core busy
			return e.Excuse(t, proposal.Err)
		}
	}
	return nil
}
