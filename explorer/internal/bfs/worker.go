package bfs

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/call"
)

// worker expands states, and checks the boundary, properties of moves, and properties of ends. It
// uses only stored results, and defers a state if one is missing. Later, the first worker expands
// the deferred states, and can evaluate properties.
//
// Each worker gets a contiguous part of a batch. So the outboxes together contain the successors in
// the order of the expanded states, for any number of workers.
type worker[K stateset.Words] struct {
	*packed.Expander[K]
	s *spaceOf[K]

	transitions, terminal, beyond int64
	tally                         property.Tally
	deferred                      []stateset.Successor[K]

	selective bool           // some states must not be expanded; see admit
	missing   bool           // a result for the current state is missing
	current   property.Tally // for the current state, which can still be deferred

	fresh[K]
	_ [128]byte // prevents false sharing with the next worker
}

func newWorker[K stateset.Words](s *spaceOf[K]) *worker[K] {
	w := &worker[K]{s: s, Expander: s.judge.NewExpander(&stateset.Outbox[K]{}), tally: s.Checker.NewTally(), current: s.Checker.NewTally()}
	w.fresh = fresh[K]{answers: make([]property.Answer, len(s.Checker.Properties))}
	w.Ends = s.Checker.Any((*property.Property).ByEnd)
	if s.Checker.Any((*property.Property).ByMove) {
		w.Step = w.evaluateStep
	}
	return w
}

// expandAll expands the states in the ranges.
func (w *worker[K]) expandAll(ranges []stateset.Range) {
	w.selective = w.s.isSelective()
	w.s.set.EachRun(ranges, func(keys, sleep []K) {
		var none K
		for i := range keys {
			if sleep != nil {
				w.expand(&keys[i], &sleep[i])
			} else {
				w.expand(&keys[i], &none)
			}
			w.Out.ScatterIfFull()
		}
	})
	w.Out.Flush()
}

// expand expands a state, or defers it.
func (w *worker[K]) expand(k, sleep *K) {
	if w.selective && !w.admit(k) {
		return
	}
	w.missing = false
	moves, ok := w.Expand(k, sleep)
	if ok && w.Ends && w.IsEnd {
		w.evaluateEnd(k)
	}
	judged := w.Ends || w.Step != nil
	if !ok || w.missing {
		w.deferred = append(w.deferred, stateset.Successor[K]{Key: *k, Sleep: *sleep})
		if judged {
			w.current.Reset()
		}
		return
	}
	if judged {
		w.s.Checker.Merge(&w.tally, &w.current)
	}
	w.transitions += int64(moves)
	if moves == 0 {
		w.terminal++
	}
}

func (s *spaceOf[K]) isSelective() bool {
	return s.set.Exclusions() > 0 || s.Sys.AnyHalted || s.Checker.HasBoundary()
}

// admit reports whether a state is to be expanded: it is consistent, no agent is halted, and it is
// within the boundary. If that is unknown, the state is deferred.
func (w *worker[K]) admit(k *K) bool {
	if w.s.set.Excluded(k) || w.s.rel.Halted(k) {
		return false
	}
	within := w.s.judge.Within(k)
	switch within {
	case property.Unknown:
		w.deferred = append(w.deferred, stateset.Successor[K]{Key: *k})
	case property.Fails:
		w.beyond++
	}
	return within == property.Holds
}

// evaluateStep checks the properties of moves for a move.
func (w *worker[K]) evaluateStep(k, next *K) {
	for i := range w.s.Checker.Properties {
		if w.s.Checker.Properties[i].ByMove() {
			w.count(i, w.s.judge.Step(i, k, next), k, next)
		}
	}
}

// evaluateEnd checks the properties that must hold at the end.
func (w *worker[K]) evaluateEnd(k *K) {
	for i := range w.s.Checker.Properties {
		if w.s.Checker.Properties[i].ByEnd() {
			w.count(i, w.s.judge.Evaluate(i, k), k, nil)
		}
	}
}

func (w *worker[K]) count(i int, a property.Answer, k, next *K) {
	w.missing = w.missing || a == property.Unknown
	w.s.Checker.Count(&w.current, i, a, func() *property.Hit { return w.s.judge.Hit(k, next) })
}

// expandDeferred computes everything that the deferred states need, and expands them.
func (s *spaceOf[K]) expandDeferred() error {
	if err := s.resolve(); err != nil {
		return err
	}
	if !s.rel.Fits(s.Demand()) {
		return search.ErrOutgrown
	}
	if err := s.CheckMemory(s.rel.NeedUpdate); err != nil {
		return err
	}
	s.rel.Update()
	s.judge.Learned()
	again := s.deferred
	s.deferred = nil
	w := s.workers[0]
	w.selective = s.isSelective()
	err := s.Sys.Caller.Watched(func() error {
		for i := range again {
			if !s.owns(&again[i].Key) {
				continue
			}
			if w.expand(&again[i].Key, &again[i].Sleep); s.Checker.Err != nil {
				return s.Checker.Err
			}
			w.Out.ScatterIfFull()
		}
		return nil
	})
	if err != nil {
		return err
	}
	w.Out.Flush()
	s.deferred = s.pool(slices.Clone(w.deferred))
	w.deferred = w.deferred[:0]
	if len(s.deferred) > 0 {
		if err := s.demandSuccessors(s.deferred); err != nil {
			return err
		}
	}
	return s.collect(0)
}

// demandSuccessors handles states that are still deferred. Their successors have more copies of a
// message, or more messages in flight, than the layout can represent.
func (s *spaceOf[K]) demandSuccessors(deferred []stateset.Successor[K]) error {
	var f global.State
	for i := range deferred {
		s.rel.Unpack(&deferred[i].Key, &f)
		if err := s.DemandMoves(f); err != nil {
			return err
		}
	}
	if s.rel.Fits(s.Demand()) {
		panic("bfs: a state is deferred, and nothing is missing")
	}
	return nil
}

// resolve calls the handlers for all deferred states, in order.
func (s *spaceOf[K]) resolve() error {
	const portion = 128 // number of results between two checks of the memory limit
	for i := 0; i < len(s.deferred); {
		var f global.State
		err := s.Sys.Caller.Watched(func() error {
			for next := s.Sys.Results + portion; i < len(s.deferred) && s.Sys.Results < next; i++ {
				if s.Members == 1 && s.Interrupted() {
					return search.ErrCut
				}
				s.rel.Unpack(&s.deferred[i].Key, &f)
				if err := s.resolveState(&s.deferred[i].Key, f); err != nil {
					return err
				}
			}
			return nil
		})
		switch err.(type) {
		case *call.TimeoutError, *call.PanicError: // they do not contain the state
			err = s.Blame(err, f, s.depth())
		}
		if err := s.compareOutcomes(err, s.depth()); err != nil {
			return err
		}
		s.Interrupted()
		if err := cmp.Or(s.Agree(), s.CheckMemory(func() int64 { return 0 })); err != nil {
			return err
		}
	}
	return nil
}

func (s *spaceOf[K]) resolveState(k *K, f global.State) error {
	if s.judge.Within(k) != property.Holds {
		return nil // outside the boundary, no handlers are called
	}
	moves, err := s.Sys.AllMoves(s.moves, f)
	if err != nil {
		return s.Blame(err, f, s.depth())
	}
	s.moves = moves
	if len(s.Sys.Queues) > 0 {
		for _, m := range moves {
			s.Sys.After(f, m) // assigns numbers to new contents of queues
		}
	}
	s.rel.Learned(&f)
	return nil
}
