package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// copySpace copies all states to an empty space with another layout, after a change to
// each. The levels stay the same, and so do the states that have been expanded. The order
// within a level changes, because it depends on the hash. The old space cannot be searched afterwards.
func copySpace(to, from space, change func(*global.State)) {
	from.release()
	sections := from.order().Sections()
	to.order().Rebuild(from.order().Depth(), func(i int) { to.refill(from, sections[i], change) })
	to.deferAll(from.deferredStates())
}

// refilled is the number of states that are copied at a time.
const refilled = 1 << 16

func (s *spaceOf[K]) refill(from space, ranges []stateset.Range, change func(*global.State)) {
	for batch := range s.portions(ranges, refilled) {
		stateset.Share(batch, len(s.workers), func(i int, part []stateset.Range) {
			from.visit(part, func(f *global.State, inconsistent bool) {
				change(f)
				s.workers[i].put(f, inconsistent)
			})
			s.workers[i].Out.Flush()
		})
		s.insert()
		s.trim()
	}
}

// put adds a state to the worker's outbox.
func (w *worker[K]) put(f *global.State, inconsistent bool) {
	k := w.s.pack(*f)
	var awake K
	if w.Out.Emit(&k, &awake); inconsistent {
		w.inconsistent = append(w.inconsistent, k)
	}
	w.Out.ScatterIfFull()
}

func (s *spaceOf[K]) put(f *global.State, inconsistent bool) { s.workers[0].put(f, inconsistent) }

func (s *spaceOf[K]) insert() {
	s.workers[0].Out.Flush()
	var inconsistent []stateset.Successor[K]
	for _, w := range s.workers {
		for _, k := range w.inconsistent {
			inconsistent = append(inconsistent, stateset.Successor[K]{Key: k})
		}
		w.inconsistent = w.inconsistent[:0]
	}
	for _, x := range s.pool(inconsistent) {
		if s.owns(&x.Key) {
			s.set.Exclude(&x.Key)
		}
	}
	s.distribute()
	s.set.Insert(s.outboxes, len(s.workers), nil)
}

func (s *spaceOf[K]) deferAll(states []global.State) {
	for i := range states {
		k, _ := s.rel.Pack(states[i])
		s.deferred = append(s.deferred, stateset.Successor[K]{Key: k})
	}
}
