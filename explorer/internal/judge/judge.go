// Package judge stores the results of properties and the boundary for packed states.
package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Judge evaluates properties, and stores the results. A property is a pure function, so its result
// is stored for the parts of the state that it has read. These have usually far fewer combinations
// than there are states.
//
// Stored results can be read concurrently. Only one goroutine may evaluate.
type Judge[K stateset.Words] struct {
	checker  *property.Checker
	rel      *packed.Relation[K]
	memos    []stateset.Memo[K] // by property
	steps    []stepMemo[K]      // by property, for properties of moves
	boundary stateset.Memo[K]
	assumed  stateset.Memo[K]
}

// New returns a judge without results.
func New[K stateset.Words](c *property.Checker, rel *packed.Relation[K]) *Judge[K] {
	j := &Judge[K]{checker: c, rel: rel, boundary: stateset.NewMemo[K](), assumed: stateset.NewMemo[K](), steps: make([]stepMemo[K], len(c.Properties))}
	for range c.Properties {
		j.memos = append(j.memos, stateset.NewMemo[K]())
	}
	return j
}

// Remembered returns the stored result of a property for a state, or Unknown.
func (j *Judge[K]) Remembered(i int, k *K) property.Answer {
	return property.Answer(j.memos[i].Get(k))
}

// Recall sets the stored answers of all properties for a state. It returns false if one is missing.
func (j *Judge[K]) Recall(k *K, answers []property.Answer) bool {
	for i := range j.memos {
		a := j.checker.Properties[i].Given()
		if a == property.Unknown {
			a = j.Remembered(i, k)
		}
		if answers[i] = a; a == property.Unknown {
			return false
		}
	}
	return true
}

// EvaluateAll sets the answers of all properties for a state.
func (j *Judge[K]) EvaluateAll(k *K, answers []property.Answer) {
	for i := range answers {
		if answers[i] = j.checker.Properties[i].Given(); answers[i] == property.Unknown {
			answers[i] = j.Evaluate(i, k)
		}
	}
}

// Evaluate returns the result of a property for a state.
func (j *Judge[K]) Evaluate(i int, k *K) property.Answer {
	if a := j.Remembered(i, k); a != property.Unknown {
		return a
	}
	var f global.State
	j.rel.Unpack(k, &f)
	a, reads := j.checker.Evaluate(i, &f)
	mask := j.rel.MaskOf(&reads)
	j.memos[i].Put(k, &mask, uint8(a))
	return a
}

// WithinRemembered returns the stored result of the boundary for a state, or Unknown.
func (j *Judge[K]) WithinRemembered(k *K) property.Answer { return property.Answer(j.boundary.Get(k)) }

// Within returns the result of the boundary for a state.
func (j *Judge[K]) Within(k *K) property.Answer { return j.test(&j.boundary, j.checker.Within, k) }

// Assumptions returns a function for packed.Expander.Assumed. Unless evaluate is set, it only reads
// stored results.
func (j *Judge[K]) Assumptions(evaluate bool) func(k *K) (holds, known bool) {
	if !j.checker.HasAssumptions() {
		return nil
	}
	return func(k *K) (holds, known bool) {
		a := property.Answer(j.assumed.Get(k))
		if a == property.Unknown && evaluate {
			a = j.test(&j.assumed, j.checker.Assumed, k)
		}
		return a == property.Holds, a != property.Unknown
	}
}

func (j *Judge[K]) test(memo *stateset.Memo[K], evaluate func(f *global.State) (property.Answer, global.Reads), k *K) property.Answer {
	if a := property.Answer(memo.Get(k)); a != property.Unknown {
		return a
	}
	var f global.State
	j.rel.Unpack(k, &f)
	a, reads := evaluate(&f)
	mask := j.rel.MaskOf(&reads)
	memo.Put(k, &mask, uint8(a))
	return a
}

// StepRemembered returns the stored result of a property for a move, or Unknown.
func (j *Judge[K]) StepRemembered(i int, k, next *K) property.Answer { return j.steps[i].get(k, next) }

// Step evaluates a property for a move.
func (j *Judge[K]) Step(i int, k, next *K) property.Answer {
	var f, g global.State
	j.rel.Unpack(k, &f)
	j.rel.Unpack(next, &g)
	a, before, after := j.checker.EvaluateStep(i, &f, &g)
	j.steps[i].put(k, next, j.rel.MaskOf(&before), j.rel.MaskOf(&after), a)
	return a
}

// Learned must be called after new messages were added to the layout.
func (j *Judge[K]) Learned() {
	bits := &j.rel.NetworkBits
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
