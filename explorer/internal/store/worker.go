package store

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Worker expands states, and checks the boundary and the properties. While the store is frozen,
// it uses only stored results, and several workers can run at the same time.
type Worker struct {
	Loops
	Out Outbox // receives the successors

	Transitions, Terminal, Beyond int64
	Tally                         property.Tally
	Deferred                      stateset.Keys // states for which a result is missing, each followed by its sleep set
	Inconsistent                  stateset.Keys // states that the caller must exclude
}

// Loops contains the work that is done for each state.
type Loops interface {
	// ExpandAll expands or defers the states in the ranges, and flushes the outbox.
	ExpandAll(ranges []stateset.Range)

	// Expand expands or defers an element of Deferred.
	Expand(deferred Key)

	// CheckAll counts new states. It appends those for which a result is missing to unevaluated instead.
	CheckAll(fresh stateset.Range, unevaluated *stateset.Keys)

	// Check counts the states that CheckAll has left; see Store.UnevaluatedWidth. The store must not be frozen.
	Check(unevaluated stateset.Keys)

	// CheckEvaluated counts those of these states that have all answers, and removes them.
	CheckEvaluated(unevaluated *stateset.Keys)

	// Put adds a state to the outbox.
	Put(f *global.State, inconsistent bool)

	// PutConverted is Put for a key of another layout.
	PutConverted(c stateset.Converter, k Key, inconsistent bool)

	// Represent makes the outbox store, for each state, what f makes of it. That must fit into the layout, but its
	// messages can be in any order.
	Represent(f func(state *global.State) (changed bool))
}

// worker implements Loops.
type worker[K stateset.Words] struct {
	own Worker
	x   *packed.Expander[K]
	s   *sized[K]

	selective bool           // some states must not be expanded; see admit
	missing   bool           // a result for the current state is missing
	current   property.Tally // for the current state, which can still be deferred

	answers  []property.Answer // a buffer; by property
	recalled [][group]uint8    // a buffer; by property, the stored answers for a group of states
	tested   []uint64          // a buffer; by property, a bit for each state to which it applies

	_ [128]byte // prevents false sharing with the next worker
}

func (s *sized[K]) NewWorker() *Worker {
	c, out := s.checker, s.NewOutbox().(*stateset.Outbox[K])
	w := &worker[K]{s: s, x: s.judge.NewExpander(out), current: c.NewTally()}
	// The additional capacity prevents false sharing between workers.
	w.answers = make([]property.Answer, len(c.Properties), len(c.Properties)+128)
	w.recalled = make([][group]uint8, len(c.Properties), len(c.Properties)+2)
	w.tested = make([]uint64, 0, len(c.Properties)+16)
	w.own = Worker{Loops: w, Out: out, Tally: c.NewTally()}
	w.own.Deferred.Width = 2 * s.rel.Codec.Words
	w.own.Inconsistent.Width = s.rel.Codec.Words
	w.x.Ends = c.Any((*property.Property).ByEnd)
	if c.Any((*property.Property).ByMove) {
		w.x.Step = w.evaluateStep
	}
	return &w.own
}

func (w *worker[K]) Put(f *global.State, inconsistent bool) {
	k := w.s.pack(*f)
	w.put(&k, inconsistent)
}

func (w *worker[K]) PutConverted(c stateset.Converter, from Key, inconsistent bool) {
	var k K
	c.Convert(stateset.KeyOf(&k), from)
	w.put(&k, inconsistent)
}

func (w *worker[K]) put(k *K, inconsistent bool) {
	var awake K
	w.x.Out.Emit(k, &awake)
	w.x.Out.ScatterIfFull()
	if inconsistent {
		w.exclude(*k)
	}
}

func (w *worker[K]) exclude(k K) {
	if w.x.Out.Represent != nil {
		w.x.Out.Represent(&k)
	}
	w.own.Inconsistent.Append(stateset.KeyOf(&k))
}

func (w *worker[K]) Represent(f func(state *global.State) (changed bool)) {
	var state global.State
	w.x.Out.Represent = func(k *K) {
		w.s.rel.Codec.Unpack(k, &state)
		if !f(&state) {
			return
		}
		if w.s.rel.Codec.Sparse() {
			slices.Sort(state.Net)
		}
		*k = w.s.pack(state)
	}
}

func (w *worker[K]) Expand(deferred Key) {
	w.prepare()
	w.expand(stateset.WordsOf[K](deferred), stateset.WordsOf[K](deferred[len(deferred)/2:]))
	w.x.Out.ScatterIfFull()
}

func (w *worker[K]) ExpandAll(ranges []stateset.Range) {
	w.prepare()
	w.s.set.EachRun(ranges, func(keys, sleep []K) {
		var none K
		for i := range keys {
			if sleep != nil {
				w.expand(&keys[i], &sleep[i])
			} else {
				w.expand(&keys[i], &none)
			}
			w.x.Out.ScatterIfFull()
		}
	})
	w.x.Out.Flush()
}

// expand expands a state, or defers it.
func (w *worker[K]) expand(k, sleep *K) {
	if w.selective && !w.admit(k) {
		return
	}
	w.missing = false
	moves, ok := w.x.Expand(k, sleep)
	if ok && w.x.Ends && w.x.IsEnd {
		w.evaluateEnd(k)
	}
	judged := w.x.Ends || w.x.Step != nil
	if !ok || w.missing {
		w.own.deferState(stateset.KeyOf(k), stateset.KeyOf(sleep))
		if judged {
			w.current.Reset()
		}
		return
	}
	if judged {
		w.s.checker.Merge(&w.own.Tally, &w.current)
	}
	w.own.Transitions += int64(moves)
	if moves == 0 {
		w.own.Terminal++
	}
}

// prepare reads what does not change during a batch.
func (w *worker[K]) prepare() {
	s := w.s
	w.selective = s.set.Exclusions() > 0 || s.sys.AnyHalted || s.checker.HasBoundary()
	w.x.Sleepless = !s.set.KeepsSleepSets()
}

// admit reports whether a state is to be expanded: it is consistent, no agent is halted, and it is
// within the boundary. If that is unknown, the state is deferred.
func (w *worker[K]) admit(k *K) bool {
	if w.s.set.Excluded(stateset.KeyOf(k)) || w.s.rel.Halted(k) {
		return false
	}
	within := w.s.judge.Within(k)
	switch within {
	case property.Unknown:
		var awake K
		w.own.deferState(stateset.KeyOf(k), stateset.KeyOf(&awake))
	case property.Fails:
		w.own.Beyond++
	}
	return within == property.Holds
}

// evaluateStep checks the properties of moves for a move.
func (w *worker[K]) evaluateStep(k, next *K) {
	for i := range w.s.checker.Properties {
		if w.s.checker.Properties[i].ByMove() {
			w.count(i, w.s.judge.Step(i, k, next), k, next)
		}
	}
}

// evaluateEnd checks the properties that must hold at the end.
func (w *worker[K]) evaluateEnd(k *K) {
	for i := range w.s.checker.Properties {
		if w.s.checker.Properties[i].ByEnd() {
			w.count(i, w.s.judge.Evaluate(i, k), k, nil)
		}
	}
}

func (w *worker[K]) count(i int, a property.Answer, k, next *K) {
	w.missing = w.missing || a == property.Unknown
	w.s.checker.Count(&w.current, i, a, func() *property.Hit { return w.s.judge.Hit(k, next) })
}

func (w *Worker) deferState(k, sleep Key) {
	w.Deferred.Append(k)
	w.Deferred.Append(sleep)
}
