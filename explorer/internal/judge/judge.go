// Package judge stores the results of properties and the boundary for packed states.
package judge

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Judge evaluates properties, and stores the results. A property is a pure function, so its result
// is stored for the parts of the state that it has read. These have usually far fewer combinations
// than there are states.
type Judge[K stateset.Words] struct {
	// If Frozen is set, the judge evaluates nothing, and returns Unknown instead. Several goroutines can
	// use it then.
	Frozen bool

	checker  *property.Checker
	rel      *packed.Relation[K]
	memos    []stateset.Memo[K] // by property
	steps    []stepMemo[K]      // by property, for properties of moves
	boundary stateset.Memo[K]
	assumed  stateset.Memo[K]
	at, next global.State // buffers
}

// New returns a judge without results.
func New[K stateset.Words](c *property.Checker, rel *packed.Relation[K]) *Judge[K] {
	j := &Judge[K]{checker: c, rel: rel, boundary: stateset.NewMemo[K](), assumed: stateset.NewMemo[K](), steps: make([]stepMemo[K], len(c.Properties))}
	for range c.Properties {
		j.memos = append(j.memos, stateset.NewMemo[K]())
	}
	return j
}

// NewExpander returns an expander that leaves out the faults that the assumptions exclude.
func (j *Judge[K]) NewExpander(out *stateset.Outbox[K]) *packed.Expander[K] {
	x := j.rel.NewExpander(out)
	if j.checker.HasAssumptions() {
		x.Assumed = func(k *K) (holds, known bool) {
			a := j.test(&j.assumed, k, j.checker.Assumed)
			return a == property.Holds, a != property.Unknown
		}
	}
	return x
}

// Recall sets the stored results of a property for several states: each is a property.Answer.
func (j *Judge[K]) Recall(i int, keys []K, answers []uint8) { j.memos[i].GetAll(keys, answers) }

// EvaluateAll sets the answers of all properties for a state. It returns false if one is Unknown.
func (j *Judge[K]) EvaluateAll(k *K, answers []property.Answer) bool {
	once := !j.Frozen && j.isOneAgent()
	if once {
		j.rel.Codec.Unpack(k, &j.at)
	}
	for i := range answers {
		p := &j.checker.Properties[i]
		answers[i] = p.Given()
		switch {
		case answers[i] != property.Unknown:
		case once && !p.Kind.Liveness(): // those are needed again, for the graph
			answers[i], _ = j.checker.Evaluate(i, &j.at)
		default:
			answers[i] = j.Evaluate(i, k)
		}
	}
	return !slices.Contains(answers, property.Unknown)
}

// isOneAgent reports whether a state is nothing but the state of one agent. A stored result would then
// apply to no other state.
func (j *Judge[K]) isOneAgent() bool {
	l := j.rel.Codec.Layout
	return len(l.Agents) == 1 && len(l.Extra) == 0 && l.Messages == 0
}

// Evaluate returns the result of a property for a state.
func (j *Judge[K]) Evaluate(i int, k *K) property.Answer {
	return j.test(&j.memos[i], k, func(f *global.State) (property.Answer, global.Reads) { return j.checker.Evaluate(i, f) })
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
	j.rel.Codec.Unpack(k, &j.at)
	a, reads := evaluate(&j.at)
	mask := j.rel.MaskOf(&reads)
	memo.Put(k, &mask, uint8(a))
	return a
}

// Step returns the result of a property for a move.
func (j *Judge[K]) Step(i int, k, next *K) property.Answer {
	if a := j.steps[i].get(k, next); a != property.Unknown || j.Frozen {
		return a
	}
	j.rel.Codec.Unpack(k, &j.at)
	j.rel.Codec.Unpack(next, &j.next)
	a, before, after := j.checker.EvaluateStep(i, &j.at, &j.next)
	j.steps[i].put(k, next, j.rel.MaskOf(&before), j.rel.MaskOf(&after), a)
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
	bits := &j.rel.Codec.NetworkBits
	for i := range j.memos {
		if j.checker.Properties[i].ReadsNetwork {
			j.memos[i].Read(bits)
			j.steps[i].read(*bits, *bits)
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
	for i := range j.memos {
		need += j.memos[i].Need(fresh, states)
	}
	return need
}

// stepMemo stores the results of a property for moves, like stateset.Memo for states.
type stepMemo[K stateset.Words] struct {
	before, after K // the bits that were read
	answers       map[[2]K]property.Answer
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

func (m *stepMemo[K]) get(k, next *K) property.Answer { return m.answers[m.key(k, next)] }

func (m *stepMemo[K]) put(k, next *K, before, after K, a property.Answer) {
	m.read(before, after)
	if m.answers == nil || len(m.answers) >= mostSteps {
		m.answers = map[[2]K]property.Answer{}
	}
	m.answers[m.key(k, next)] = a
}

// read adds bits to those that are compared; see stateset.Memo.
func (m *stepMemo[K]) read(before, after K) {
	m.before, m.after = stateset.Or(&m.before, &before), stateset.Or(&m.after, &after)
}
