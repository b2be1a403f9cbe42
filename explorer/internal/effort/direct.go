package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/direct"
)

// mostProposals ends the direct walks in a system that behaves differently in them, as one does
// whose properties depend on the order of the messages in a bag.
const mostProposals = 3

// walkDirectly is the strategy that makes the walks of package direct. It adds no finding but a
// violation that a search has repeated.
func (e *Effort) walkDirectly(t *Turn) error {
	if !direct.CanWalk(e.System) {
		return nil
	}
	// Alone, the walks would use up an effort that the memory limit has ended.
	hunts := e.turnOf(Hunting)
	haveHuntsEnded := func(*search.Search) bool { return hunts != nil && hunts.isOver }
	for n := range uint64(mostProposals) {
		var proposal *hunt.Proposal
		task := Task{System: e.System, Properties: e.Properties, Seed: t.Seed<<16 + n, GivesUp: haveHuntsEnded}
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

// huntsOrWalks returns the strategy that gets the next slice of the hunts. Where their table answers
// nearly everything, a walk would only repeat its calls, which can be slow. So the walks get as much
// work as the hunts have spent on filling it.
func (e *Effort) huntsOrWalks(hunts *Turn) *Turn {
	walks := e.turnOf(DirectWalks)
	if walks == nil || walks.isOver || walks.work >= hunts.ofCalls {
		return hunts
	}
	return walks
}

// repayHunts gives the hunts the work of the other searches for violations in the system. A test
// that wants a violation can rely on a hunt that needs nearly all of its allowance.
func (e *Effort) repayHunts() {
	hunts := e.turnOf(Hunting)
	if hunts == nil {
		return
	}
	until := hunts.work
	for _, t := range e.loop.turns {
		if t.kind == DirectWalks || t.kind == WithoutFaults {
			until += t.work
		}
	}
	e.run(loop{[]*Turn{hunts}}, func() bool { return hunts.work >= until })
}
