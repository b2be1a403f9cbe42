package bfs

import (
	"time"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/sys/memory"
)

// These functions estimate how much additional memory the next step needs, in bytes. The estimates
// are rather too high: a search that ends early can be resumed with more memory, but a process that
// the system kills cannot.

// effort contains the numbers of expanded and deferred states in a batch, of their successors, and
// of new states among these.
type effort struct{ expanded, deferred, emitted, fresh int64 }

// scaled estimates the effort of a batch with this number of states, with a reserve of a quarter.
func (e effort) scaled(states int64) effort {
	if e.expanded == 0 {
		return effort{states, states, states, states}
	}
	scale := func(n int64) int64 { return n*states/e.expanded*5/4 + 16 }
	return effort{states, min(states, scale(e.deferred)), scale(e.emitted), scale(e.fresh)}
}

// checkBatch returns search.ErrCut if there is no memory for the next batch. The estimate can be gigabytes
// too high, so it tries smaller batches first.
func (s *space) checkBatch() error {
	const mostHalvings = 8
	for ; s.halvings < mostHalvings; s.halvings += 2 {
		if s.Allows(s.needBatch()) {
			return nil
		}
	}
	return s.CheckMemory(s.needBatch())
}

// needBatch estimates the memory for expanding the deferred states and the next batch.
func (s *space) needBatch() int64 {
	size := int64(8 * s.Layout.Words)
	waiting := s.Levels.Left()
	if waiting == 0 {
		waiting = stateset.Total(s.Levels.Growing())
	}
	batch := s.effort.scaled(int64(min(waiting, s.batchSize())))
	deferred := s.effort.scaled(int64(s.deferred.Len()))
	fresh := batch.fresh + deferred.fresh
	need := s.Need(fresh, s.States)
	need += 6 * batch.deferred * size // the lists of the workers and the space, which are copied when they grow
	need += 3 * (size + 8) * fresh    // the states in which properties must be evaluated, likewise
	for i, w := range s.workers {
		emitted := batch.emitted / int64(len(s.workers))
		if i == 0 { // it expands small batches and the deferred states
			emitted = max(emitted, min(batch.emitted, 32*stateset.Small), deferred.emitted)
		}
		need += w.Out.Need(emitted)
	}
	return need + 4*(size+8)*fresh*s.Inconsistent/max(1, s.States)
}

// trim collects garbage early, unless the search is small. Finding out whether there is any takes longer than a level of
// a narrow search, so it does that at most once in a millisecond.
func (b *base) trim() {
	if b.States > leastBatch && time.Since(b.trimmed) >= time.Millisecond {
		memory.Trim()
		b.trimmed = time.Now()
	}
}
