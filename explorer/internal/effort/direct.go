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
	memoBytes := hunt.MostMemoBytes

	// Alone, the walks would use up an effort that the memory limit has ended.
	hunts := e.turnOf(schedule.Hunting)
	givesUp := func(*search.Search) bool { return (hunts != nil && hunts.IsOver) || e.lacksOnlyLiveness() }
	for n := range uint64(mostProposals) {
		var proposal *hunt.Proposal
		task := Task{System: e.System, Properties: e.Properties, Seed: t.Seed<<16 + n, GivesUp: givesUp}
		task.Explore = func(s *search.Search) (err error) {
			proposal, err = hunt.Propose(s, memoBytes)
			return err
		}
		err := e.walkWithinMemory(t, task, &memoBytes)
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

// walkWithinMemory runs the task of a walker, which reads memoBytes. If the walker ends for lack of
// memory, another follows, with a smaller memo or with none.
func (e *Effort) walkWithinMemory(t *Turn, task Task, memoBytes *int) error {
	const leastMemo = 1 << 20 // a smaller one would save few calls
	for {
		s, err := t.Search(task)
		if err != nil || s.Cut == nil || s.Cut.Name != search.OutOfMemory {
			return err
		}
		// Without a memo, a new walker is worthwhile only if it has room to get somewhere.
		if *memoBytes == 0 && s.Work() < e.HeadStart {
			return nil
		}
		*memoBytes = min(*memoBytes, int(s.StoredBytes)) / 2
		if *memoBytes < leastMemo {
			*memoBytes = 0
		}
		task.Seed += mostProposals // the seeds between are those of the later proposals
	}
}
