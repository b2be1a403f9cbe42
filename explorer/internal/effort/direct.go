package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/direct"
)

// mostProposals ends the direct walks in a system that behaves differently in them, as one does
// whose observer depends on the order in which a handler has sent to different agents.
const mostProposals = 3

// walkDirectly is the strategy that makes the walks of package direct. It adds no finding but the
// size of its sample, and a violation that a search has repeated.
func (e *Effort) walkDirectly(t *Turn) error {
	if !direct.CanWalk(e.System) {
		return nil
	}
	memoBytes := hunt.MostMemoBytes
	for n := range uint64(mostProposals) {
		proposal, err := e.propose(t, t.Seed<<16+n, &memoBytes)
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

// propose walks until it has a proposal, or returns nil. If a walker ends for lack of memory, another
// follows, with a smaller archive, and a smaller memo or none.
func (e *Effort) propose(t *Turn, seed uint64, memoBytes *int) (proposal *hunt.Proposal, _ error) {
	const leastMemo = 1 << 20 // a smaller one would save few calls
	task := Task{System: e.System, Properties: e.Properties, Seed: seed}
	task.Explore = func(s *search.Search) (err error) {
		proposal, err = hunt.Propose(s, *memoBytes)
		return err
	}
	// Alone, the walks would use up an effort that the memory limit has ended.
	hunts := e.turnOf(schedule.Hunting)
	task.GivesUp = func(s *search.Search) bool { return (hunts != nil && hunts.IsOver) || e.yieldsToFairRuns(s) }
	for {
		s, err := t.Search(task)
		if err != nil {
			return nil, err
		}
		e.add(verdict.Findings{Sample: verdict.Sample{Moves: s.Transitions, Deepest: s.Deepest}})
		if s.Cut == nil || s.Cut.Name != search.OutOfMemory {
			return proposal, nil
		}
		// Without a memo, a new walker is worthwhile only if it has room to get somewhere.
		if *memoBytes == 0 && s.Work() < e.HeadStart {
			return nil, nil
		}
		*memoBytes = min(*memoBytes, int(s.StoredBytes)) / 2
		if *memoBytes < leastMemo {
			*memoBytes = 0
		}
		task.Seed += mostProposals // the seeds between are those of the later proposals
	}
}
