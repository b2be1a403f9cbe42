package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/judge"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// spaceOf is a space with keys of one size.
type spaceOf[K stateset.Words] struct {
	states[K]
	judge    *judge.Judge[K]
	workers  []*worker[K]
	outboxes []*stateset.Outbox[K] // of the workers, and for the successors that other processes have found

	// The numbers of states, in all processes, that remain in the level being expanded, and in the
	// growing level.
	left, growing int64

	unevaluated [stateset.Partitions][]K // new states in which a property must still be evaluated
	moves       []global.Move            // of the last deferred state
}

// states contains the states that were found.
type states[K stateset.Words] struct {
	*base
	set *stateset.Set[K]
	rel *packed.Relation[K]

	// deferred contains states of the last batch that cannot be expanded yet, because a result is
	// unknown. Every process has the deferred states of the whole group.
	deferred []stateset.Successor[K]
}

func newSpaceOf[K stateset.Words](b *base, l *stateset.Layout, dead *reduce.Dead) space {
	s := &spaceOf[K]{states: states[K]{base: b, rel: packed.NewRelation[K](b.Sys, l, dead)}}
	s.judge = judge.New(b.Checker, s.rel)
	s.set = stateset.New[K]()
	for range b.Options.Workers {
		w := newWorker(s)
		s.workers, s.outboxes = append(s.workers, w), append(s.outboxes, w.Out)
	}
	if s.Members > 1 {
		for _, w := range s.workers {
			w.Out.Divide(s.Members, s.Self)
			s.outboxes = append(s.outboxes, &stateset.Outbox[K]{})
		}
	}
	return s
}

func (s *states[K]) depth() int { return s.set.Depth() }

// pack packs a state that must fit into the layout.
func (s *states[K]) pack(f global.State) K {
	k, ok := s.rel.Pack(f)
	if !ok {
		panic("bfs: a layout does not hold a state that it was made for")
	}
	return k
}

func (s *spaceOf[K]) run() error {
	if s.States == 0 { // the start states are still in the outboxes
		s.workers[0].Out.Flush()
		if err := s.collect(0); err != nil {
			return err
		}
		if s.Checker.CloseLevel(0); s.IsOver() {
			return search.ErrCut
		}
	}
	s.set.KeepSleepSets(s.usesSleepSets())
	s.left, s.growing = s.Sum(int64(s.set.Left())), s.Sum(int64(stateset.Total(s.set.Growing())))
	for {
		if err := s.betweenBatches(); err != nil {
			return err
		}
		if len(s.deferred) > 0 {
			if err := s.expandDeferred(); err != nil {
				return err
			}
			continue
		}
		if s.left > 0 {
			batch := s.set.Take(s.batchSize())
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
func (s *spaceOf[K]) betweenBatches() error {
	depth := s.depth()
	if err := s.CheckLimits(depth, s.left+s.growing); err != nil {
		return err
	}
	if d := s.MaxDepth; d != nil && depth >= *d { // possible in a resumed search
		s.Cut = &search.Cut{Name: "depth", Limit: *d}
		return search.ErrCut
	}
	s.trim()
	if err := s.CheckMemory(s.needBatch); err != nil {
		return err
	}
	if search.Gather(s.Peers, s.keeper.IsDue())[0] {
		s.save(s)
	}
	return nil
}

// The number of states in a batch depends only on the numbers of states, so it is the same on every
// machine. Large batches use the cache well: many states are inserted into a partition while it is
// in the cache. If states are wide, or moves are made one by one, this gains little, and smaller batches use less
// memory for successors.
const (
	fullBatch  = 1 << 20
	leastBatch = 1 << 14
	batchShare = 64
)

// batchSize returns the size of the next batch in this process. Near MaxStates, it is smaller, so that the search
// stops close to this limit.
func (s *spaceOf[K]) batchSize() int {
	size := fullBatch
	if s.rel.Words > 1 || s.rel.ByList() || s.Checker.Any((*property.Property).ByMove) {
		size = int(min(fullBatch, max(leastBatch, s.States/batchShare)))
	}
	if s.MaxStates > 0 {
		each := max(4, 2*s.effort.emitted/max(1, s.effort.expanded)) // estimated number of new states for each expanded state
		size = min(size, int(max(1, (s.MaxStates-s.States)/each)))
	}
	return max(1, size/s.Members)
}

// nextLevel starts the next level. It returns false if the level is empty, or if a limit or a
// violation ends the search.
func (s *spaceOf[K]) nextLevel() (more bool, err error) {
	found := s.depth() + 1
	if s.depth() >= 0 {
		if s.Checker.CloseLevel(found); s.IsOver() {
			return false, search.ErrCut
		}
	}
	if d := s.MaxDepth; d != nil && found >= *d {
		s.Cut = &search.Cut{Name: "depth", Limit: *d}
		return false, nil
	}
	if s.growing == 0 {
		return false, nil
	}
	if s.reduction.isDue(s.States) {
		return false, errReduce
	}
	if err := s.reduction.update(); err != nil {
		return false, err
	}
	if s.reduction.Active {
		s.rel.Update()
	}
	s.set.Advance()
	s.set.KeepSleepSets(s.usesSleepSets())
	for _, o := range s.outboxes {
		o.Shrink()
	}
	s.left, s.growing = s.growing, 0
	return true, nil
}

// usesSleepSets reports whether sleep sets are sound; see package packed.
func (s *spaceOf[K]) usesSleepSets() bool {
	return s.rel.MovesSleep() && s.Inconsistent == 0 && !s.Checker.HasBoundary() && !s.Checker.Any((*property.Property).ByMove)
}

// expand expands the states of a batch, in parallel.
func (s *spaceOf[K]) expand(batch []stateset.Range) {
	s.judge.Frozen = true
	stateset.Share(batch, len(s.workers), func(i int, part []stateset.Range) { s.workers[i].expandAll(part) })
	s.judge.Frozen = false
	s.set.ReleaseSleepSets(batch)
	var deferred []stateset.Successor[K]
	for _, w := range s.workers {
		deferred = append(deferred, w.deferred...)
		w.deferred = w.deferred[:0]
	}
	s.deferred = s.pool(deferred)
	if len(s.Sys.Agents) == 1 {
		// Each state is new to the agent. In this order, its table is read from start to end, and
		// neighbours often have the same successors, which are then in the cache.
		slices.SortFunc(s.deferred, func(x, y stateset.Successor[K]) int { return stateset.Compare(x.Key, y.Key) })
	}
}

// progress is what a batch adds to the results of a search, in one process.
type progress struct {
	States, Transitions, Terminal, Beyond int64
	Left, Growing                         int64 // see spaceOf
	Tally                                 property.Tally
	NetworkRead                           []*bool
}

// collect inserts the successors into the set, and checks the new states. expanded is the number of
// expanded states, or 0 for deferred states, which have already been counted.
func (s *spaceOf[K]) collect(expanded int) error {
	var own progress
	for _, w := range s.workers {
		own.Transitions += w.transitions
		own.Terminal += w.terminal
		own.Beyond += w.beyond
		w.transitions, w.terminal, w.beyond = 0, 0, 0
	}
	s.distribute()
	if expanded > 0 {
		s.effort = effort{expanded: int64(expanded), deferred: int64(len(s.deferred))}
	}
	for _, o := range s.outboxes {
		s.effort.emitted += int64(o.Len())
	}
	s.judge.Frozen = true
	own.States = s.set.Insert(s.outboxes, len(s.workers), s.checkFresh)
	s.judge.Frozen = false
	s.effort.fresh += own.States
	var err error
	if own.Tally, err = s.mergeResults(); err != nil {
		return err
	}
	own.Left, own.Growing = int64(s.set.Left()), int64(stateset.Total(s.set.Growing()))
	own.NetworkRead = s.Checker.NetworkReaders()
	s.add(search.Gather(s.Peers, own))
	return nil
}

// add adds the results of a batch in all processes.
func (s *spaceOf[K]) add(all []progress) {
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
	if s.Inconsistent += total.Inconsistent; total.Halted > 0 {
		if s.Halted += total.Halted; s.ShortestHalt < 0 {
			s.ShortestHalt = s.depth() + 1
		}
	}
}
