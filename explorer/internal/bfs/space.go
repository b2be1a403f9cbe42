package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// space expands the states of one layout. When the layout becomes too small, the
// search continues in a new space.
type space struct {
	states

	// Each worker gets a contiguous part of a batch. So the outboxes together contain the successors in
	// the order of the expanded states, for any number of workers.
	workers  []*store.Worker
	outboxes []store.Outbox // of the workers, and for the successors that other processes have found

	// The numbers of states, in all processes, that remain in the level being expanded, and in the
	// growing level.
	left, growing int64

	resolver resolver // of the deferred states

	unevaluated [stateset.Partitions]stateset.Keys // new states in which a property must still be evaluated
}

// states contains the states that were found.
type states struct {
	*base
	*store.Store

	// deferred contains states of the last batch that cannot be expanded yet, because a result is
	// unknown, each followed by its sleep set. Every process has the deferred states of the whole group.
	deferred stateset.Keys

	surveyed int // the number of ranges of states whose networks the Sizes include
}

func (b *base) spaceOf(l *stateset.Layout, dead *reduce.Dead) *space {
	s := &space{states: states{base: b, Store: store.New(b.Sys, b.Checker, l, dead), deferred: stateset.Keys{Width: 2 * l.Words}}}
	s.resolver.s = s
	for i := range s.unevaluated {
		s.unevaluated[i].Width = s.UnevaluatedWidth(len(b.Checker.Properties))
	}
	for range b.Workers {
		w := s.NewWorker()
		if b.Symmetry != nil {
			w.Represent(b.Symmetry.NewPermuter().Represent)
		}
		s.workers, s.outboxes = append(s.workers, w), append(s.outboxes, w.Out)
	}
	if s.Members > 1 {
		for _, w := range s.workers {
			w.Out.Divide(s.Members, s.Self)
			s.outboxes = append(s.outboxes, s.NewOutbox())
		}
	}
	return s
}

func (s *states) depth() int { return s.Levels.Depth() }

// run continues the search. It returns nil if there are no more states, search.ErrCut if the search
// must end, search.ErrOutgrown if the layout is too small, errReduce to look for dead messages, and errCheckRuns to look for fair loops.
func (s *space) run() error {
	if s.States == 0 { // the start states are still in the outboxes
		s.workers[0].Out.Flush()
		if err := s.collect(0); err != nil {
			return err
		}
		if s.Checker.CloseLevel(0); s.IsOver() {
			return search.ErrCut
		}
	}
	s.Set.KeepSleepSets(s.usesSleepSets())
	s.left, s.growing = s.Sum(int64(s.Levels.Left())), s.Sum(int64(stateset.Total(s.Levels.Growing())))
	for {
		if err := s.betweenBatches(); err != nil {
			return err
		}
		if s.deferred.Len() > 0 || s.Symmetry.IsBehind() {
			if err := s.expandDeferred(); err != nil {
				return err
			}
			continue
		}
		if s.left > 0 {
			batch := s.Levels.Take(s.pace.limit(s.batchSize(), s.Levels.Left(), s.Checker.Images))
			s.expand(batch)
			if err := s.collect(stateset.Total(batch)); err != nil {
				return err
			}
			continue
		}
		if more, err := s.nextLevel(); !more {
			return err
		}
	}
}

// betweenBatches checks the limits, and writes checkpoints. All new states have been inserted, so
// the search can end here, and be resumed.
func (s *space) betweenBatches() error {
	depth := s.depth()
	if err := s.CheckLimits(depth, s.left+s.growing); err != nil {
		return err
	}
	if d := s.MaxDepth; d != nil && depth >= *d { // possible in a resumed search
		s.Cut = &search.Cut{Name: search.AtDepth, Limit: *d}
		return search.ErrCut
	}
	if err := s.CheckEndless(); err != nil {
		return err
	}
	s.trim()
	if err := s.checkBatch(); err != nil {
		return err
	}
	if search.Gather(s.Peers, s.keeper.IsDue())[0] {
		s.save(s)
	}
	return nil
}

// The number of states in a batch depends only on the numbers of states, so it is the same on every
// machine that has enough memory. Large batches use the cache well: many states are inserted into a partition while it is
// in the cache. If states are wide, or moves are made one by one, this gains little, and smaller batches use less
// memory for successors.
const (
	fullBatch  = 1 << 20
	leastBatch = 1 << 14
	batchShare = 64
)

// batchSize returns the size of the next batch in this process. Near MaxStates, it is smaller, so that the search
// stops close to this limit.
func (s *space) batchSize() int {
	size := fullBatch
	if s.Layout.Words > 1 || s.Relation.ByList() || s.Checker.Any((*property.Property).ByMove) {
		size = int(min(fullBatch, max(leastBatch, s.States/batchShare)))
	}
	if s.MaxStates > 0 {
		each := max(4, 2*s.effort.emitted/max(1, s.effort.expanded)) // estimated number of new states for each expanded state
		size = min(size, int(max(1, (s.MaxStates-s.States)/each)))
	}
	return max(1, size>>s.halvings/s.Members)
}

// nextLevel starts the next level. It returns false if the level is empty, or if a limit or a
// violation ends the search.
func (s *space) nextLevel() (more bool, err error) {
	found := s.depth() + 1
	if s.depth() >= 0 {
		if s.Checker.CloseLevel(found); s.IsOver() {
			return false, search.ErrCut
		}
	}
	if d := s.MaxDepth; d != nil && found >= *d {
		s.Cut = &search.Cut{Name: search.AtDepth, Limit: *d}
		return false, nil
	}
	if s.growing == 0 {
		return false, nil
	}
	if s.isCheckOfRunsDue() {
		return false, errCheckRuns
	}
	s.reduction.closeLevel(found, s.Sys.Results)
	if s.reduction.isDue(s.States) {
		return false, errReduce
	}
	if err := s.reduction.advance(); err != nil {
		return false, err
	}
	if s.reduction.Active {
		s.Update()
	}
	foldLevel(&s.states)
	s.Levels.Advance()
	s.Set.KeepSleepSets(s.usesSleepSets())
	for _, o := range s.outboxes {
		o.Shrink()
	}
	s.left, s.growing = s.growing, 0
	s.Charge(search.Level, min(1, narrowLevels(found)))
	s.watchPiles()
	return true, nil
}

// narrowLevels returns how many levels up to a depth count as work of their own. Each level has a fixed cost, which
// matters only in a deep search with few states in each. The prices of the other tasks include that of a usual depth.
func narrowLevels(depth int) int {
	const usualDepth = 256
	return max(0, depth-usualDepth)
}

// usesSleepSets reports whether sleep sets are sound; see package packed. A representative has other moves than the
// successor that it replaces, and a folded state has none.
func (s *space) usesSleepSets() bool {
	return s.Symmetry == nil && s.Shift == nil && s.Relation.MovesSleep() && s.Inconsistent == 0 && !s.Checker.HasBoundary() && !s.Checker.Any((*property.Property).ByMove)
}

// expand expands the states of a batch, in parallel.
func (s *space) expand(batch []stateset.Range) {
	s.Freeze(true)
	stateset.Share(batch, len(s.workers), func(i int, part []stateset.Range) { s.workers[i].ExpandAll(part) })
	s.Freeze(false)
	s.Set.ReleaseSleepSets(batch)
	s.poolDeferred()
	if len(s.Sys.Agents) == 1 {
		// Each state is new to the agent. In this order, its table is read from start to end, and
		// neighbours often have the same successors, which are then in the cache.
		s.deferred.Sort()
	}
}

// progress is what a batch adds to the results of a search, in one process.
type progress struct {
	States, Transitions, Terminal, Beyond int64
	Left, Growing                         int64 // see space
	Tally                                 property.Tally
	NetworkRead                           []*bool
}

// collect inserts the successors into the set, and checks the new states. expanded is the number of
// expanded states, or 0 for deferred states, which have already been counted.
func (s *space) collect(expanded int) error {
	var own progress
	for _, w := range s.workers {
		own.Transitions += w.Transitions
		own.Terminal += w.Terminal
		own.Beyond += w.Beyond
		w.Transitions, w.Terminal, w.Beyond = 0, 0, 0
	}
	s.distribute()
	if expanded > 0 {
		s.effort = effort{expanded: int64(expanded), deferred: int64(s.deferred.Len())}
	}
	var successors int64
	for _, o := range s.outboxes {
		successors += int64(o.Len())
	}
	s.effort.emitted += successors
	var failure, err error
	own.States, failure = s.insertAndCheck(successors)
	s.effort.fresh += own.States
	s.chargeBatch(int(own.Transitions), int(successors), int(own.States))
	if own.Tally, err = s.mergeResults(); err != nil {
		return err
	}
	own.Left, own.Growing = int64(s.Levels.Left()), int64(stateset.Total(s.Levels.Growing()))
	own.NetworkRead = s.Checker.NetworkReaders()
	s.add(search.Gather(s.Peers, own))
	return failure
}

// chargeBatch counts the work of a batch.
func (s *space) chargeBatch(moves, successors, fresh int) {
	if s.Relation.ByList() {
		s.Charge(search.ListedMove, moves)
	} else {
		s.Charge(search.MaskedMove, moves)
	}
	s.Charge(search.Word, successors*s.Layout.Words)
	s.Charge(search.NewState, fresh)
	if s.Symmetry != nil {
		s.Charge(search.Permutation, successors*len(s.Sys.Agents))
	}
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].Kind.Liveness() { // in advance, because they are checked after the search
			s.Charge(search.RunMove, moves)
		}
	}
}

// add adds the results of a batch in all processes.
func (s *space) add(all []progress) {
	total := s.Checker.NewTally()
	s.left, s.growing = 0, 0
	for i := range all {
		p := &all[i]
		if s.States += p.States; p.States > 0 {
			s.Deepest = s.depth() + 1
		}
		s.Transitions += p.Transitions
		s.Terminal += p.Terminal
		s.Beyond += p.Beyond
		s.left += p.Left
		s.growing += p.Growing
		s.Checker.Merge(&total, &p.Tally)
		for j, read := range s.Checker.NetworkReaders() {
			*read = *read || *p.NetworkRead[j]
		}
	}
	s.Checker.Add(&total)
	s.StoredBytes = s.States * int64(8*s.Layout.Words+8)
	if s.Inconsistent += total.Inconsistent; total.Halted > 0 {
		if s.Halted += total.Halted; s.ShortestHalt < 0 {
			s.ShortestHalt = s.depth() + 1
		}
	}
}
