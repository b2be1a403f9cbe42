// Package judge stores the results of properties and the boundary for packed states.
package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// Judge evaluates properties, and stores the results. A property is a pure function, so its result
// is stored for the parts of the state that it has read. These have usually far fewer combinations
// than there are states.
type Judge[K stateset.Words] struct {
	// If Frozen is set, the judge evaluates nothing, and returns Unknown instead. Several goroutines can
	// use it then.
	Frozen bool

	sys       global.System
	checker   *property.Checker
	rel       *packed.Relation[K]
	results   []results[K]       // by property
	cleared   []results[K]       // the same, for states and moves in which its part holds
	byClasses []stateset.Memo[K] // by property; see classes.go
	boundary  stateset.Memo[K]
	assumed   stateset.Memo[K]
	pairs     clearedPairs
	at, next  lazyState[K]
}

// lazyState is a buffer for a state whose network is unpacked only if it is read.
type lazyState[K stateset.Words] struct {
	key   K
	state global.State
}

// unpack returns a state for an evaluation.
func (j *Judge[K]) unpack(k *K, to *lazyState[K]) *global.State {
	if j.checker.UsesSymmetry() { // its images need all of it
		j.rel.Codec.Unpack(k, &to.state)
		to.state.UnpackNet = nil
		return &to.state
	}
	if to.state.UnpackNet == nil {
		to.state.UnpackNet = func() { j.rel.Codec.UnpackNet(&to.key, &to.state) }
	}
	to.key = *k
	j.rel.Codec.UnpackFields(k, &to.state)
	return &to.state
}

// results contains the results of a property: for states, or for moves.
type results[K stateset.Words] struct {
	states stateset.Memo[K]
	steps  stepMemo[K]
}

// New returns a judge without results.
func New[K stateset.Words](sys global.System, c *property.Checker, rel *packed.Relation[K]) *Judge[K] {
	j := &Judge[K]{sys: sys, checker: c, rel: rel, boundary: stateset.NewMemo[K](), assumed: stateset.NewMemo[K]()}
	for range c.Properties {
		j.results = append(j.results, results[K]{states: stateset.NewMemo[K]()})
		j.byClasses = append(j.byClasses, stateset.NewMemo[K]())
		j.cleared = append(j.cleared, results[K]{states: stateset.NewMemo[K]()})
	}
	return j
}

// NewExpander returns an expander that leaves out the faults that the assumptions exclude.
func (j *Judge[K]) NewExpander(out *stateset.Outbox[K]) *packed.Expander[K] {
	x := j.rel.NewExpander(out)
	if j.checker.HasAssumptions() {
		x.Assumed = func(fault model.MoveKind, k *K) (holds, known bool) {
			a := j.test(&j.assumed, k, j.checker.Assumed)
			if a != property.Unknown {
				j.checker.NoteFault(fault, a == property.Holds)
			}
			return a == property.Holds, a != property.Unknown
		}
	}
	return x
}

// Recall sets the stored results of a property for several states: each is a property.Answer. doubts is the
// result of Doubt.
func (j *Judge[K]) Recall(i int, keys []K, doubts []property.Doubts, answers []uint8) {
	if p := j.projectionOf(i); p != nil {
		j.recallByClasses(i, p, keys, answers)
		return
	}
	if !j.checker.Parts.Has(i) {
		j.results[i].states.GetAll(keys, answers)
		return
	}
	j.cleared[i].states.GetAll(keys, answers)
	for n := range keys {
		if !doubts[n].Clears(i) {
			answers[n] = j.results[i].states.Get(&keys[n])
		}
	}
}

// Complete replaces the answers for a state that are Unknown. The judge must not be frozen.
func (j *Judge[K]) Complete(k *K, answers []property.Answer) {
	once := j.isOneAgent()
	doubts, knowsDoubts := property.Doubts(0), once
	for i, a := range answers {
		switch {
		case a != property.Unknown:
		case once && !j.checker.Properties[i].Kind.Liveness(): // those are needed again, for the graph
			answers[i], _ = j.checker.Evaluate(i, j.unpack(k, &j.at))
		default:
			if !knowsDoubts && j.checker.Parts.Has(i) {
				doubts, knowsDoubts = j.doubtsIn(k), true
			}
			answers[i] = j.evaluate(i, k, doubts)
		}
	}
}

// isOneAgent reports whether a state is nothing but the state of one agent. A stored result would then
// apply to no other state.
func (j *Judge[K]) isOneAgent() bool {
	l := j.rel.Codec.Layout
	return len(l.Agents) == 1 && len(l.Extra) == 0 && l.Messages == 0
}

// Evaluate returns the result of a property for a state.
func (j *Judge[K]) Evaluate(i int, k *K) property.Answer {
	if !j.checker.Parts.Has(i) {
		return j.evaluate(i, k, 0)
	}
	return j.evaluate(i, k, j.doubtsIn(k))
}

func (j *Judge[K]) evaluate(i int, k *K, doubts property.Doubts) property.Answer {
	if a := j.evaluateByClasses(i, k); a != property.Unknown {
		return a
	}
	isCleared := j.checker.Parts.Has(i) && doubts.Clears(i)
	return j.test(&j.resultsOf(i, isCleared).states, k, func(f *global.State) (property.Answer, global.Reads) {
		a, reads, _ := j.checker.EvaluateGiven(i, isCleared, f, nil)
		return a, reads
	})
}

func (j *Judge[K]) resultsOf(i int, isCleared bool) *results[K] {
	if isCleared {
		return &j.cleared[i]
	}
	return &j.results[i]
}

// Within returns the result of the boundary for a state; Holds if there is none.
func (j *Judge[K]) Within(k *K) property.Answer {
	if !j.checker.HasBoundary() {
		return property.Holds
	}
	return j.test(&j.boundary, k, j.checker.Within)
}

func (j *Judge[K]) test(memo *stateset.Memo[K], k *K, evaluate func(f *global.State) (property.Answer, global.Reads)) property.Answer {
	if a := property.Answer(memo.Get(k)); a != property.Unknown || j.Frozen {
		return a
	}
	a, reads := evaluate(j.unpack(k, &j.at))
	mask := j.rel.MaskOf(&reads)
	memo.Put(k, &mask, uint8(a))
	return a
}

// Step returns the result of a property for a move.
func (j *Judge[K]) Step(i int, k, next *K) property.Answer {
	isCleared := j.checker.Parts.Has(i) && j.doubtsAbout(k, next).Clears(i)
	steps := &j.resultsOf(i, isCleared).steps
	if a := steps.get(k, next); a != property.Unknown || j.Frozen {
		return a
	}
	a, before, after := j.checker.EvaluateGiven(i, isCleared, j.unpack(k, &j.at), j.unpack(next, &j.next))
	steps.put(k, next, j.rel.MaskOf(&before), j.rel.MaskOf(&after), a)
	return a
}

// Hit returns a state, or the move from it to next if that is not nil.
func (j *Judge[K]) Hit(k, next *K) *property.Hit {
	h := &property.Hit{}
	if j.rel.Codec.Unpack(k, &h.At); next != nil {
		h.To = &global.State{}
		j.rel.Codec.Unpack(next, h.To)
	}
	return h
}

// Learned must be called after new messages were added to the layout.
func (j *Judge[K]) Learned() {
	bits := &j.rel.Codec.MessageBits // the other bits of the network are fixed in a layout
	for i := range j.results {
		if !j.checker.Properties[i].ReadsNetwork {
			continue
		}
		for _, r := range [...]*results[K]{&j.results[i], &j.cleared[i]} {
			r.states.Read(bits)
			r.steps.read(*bits, *bits)
		}
	}
	if j.checker.BoundaryReadsNetwork {
		j.boundary.Read(bits)
	}
	if j.checker.AssumptionReadsNetwork {
		j.assumed.Read(bits)
	}
}

// Need returns the number of additional bytes that the results need for this number of new states.
func (j *Judge[K]) Need(fresh, states int64) (need int64) {
	for i := range j.results {
		need += j.results[i].states.Need(fresh, states) + j.cleared[i].states.Need(fresh, states) + j.byClasses[i].Need(fresh, states)
	}
	return need + j.checker.Parts.Need(fresh, states)
}

// stepMemo stores the results of a property for moves, like stateset.Memo for states.
type stepMemo[K stateset.Words] struct {
	before, after K // the bits that were read
	answers       map[[2]K]property.Answer
	only          property.Answer // the result for all moves, as long as nothing was read
}

// mostSteps limits the results in a stepMemo, because a property that reads all agents has one for
// each move. They are needed only until the current state is expanded.
const mostSteps = 1 << 16

func (m *stepMemo[K]) key(k, next *K) [2]K {
	key := [2]K{*k, *next}
	for i := 0; i < len(*k); i++ {
		key[0][i] &= m.before[i]
		key[1][i] &= m.after[i]
	}
	return key
}

func (m *stepMemo[K]) get(k, next *K) property.Answer {
	if m.only != property.Unknown {
		return m.only
	}
	return m.answers[m.key(k, next)]
}

func (m *stepMemo[K]) put(k, next *K, before, after K, a property.Answer) {
	m.read(before, after)
	if m.answers == nil || len(m.answers) >= mostSteps {
		m.answers = map[[2]K]property.Answer{}
	}
	m.answers[m.key(k, next)] = a
	var none K
	if m.before == none && m.after == none {
		m.only = a
	}
}

// read adds bits to those that are compared; see stateset.Memo.
func (m *stepMemo[K]) read(before, after K) {
	m.before, m.after = stateset.Or(&m.before, &before), stateset.Or(&m.after, &after)
	m.only = property.Unknown
}
