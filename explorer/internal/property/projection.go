package property

import (
	"cmp"
	"encoding/binary"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/model"
)

// The check of model.AllAgents sees nothing but a projection of each agent's state. So local states with equal projections form a
// class, and the check has one result for each combination of classes. Like a Part, it is offered to the view, and if it is known to
// hold, the view says so. If it fails or panics, the property is evaluated like any other.

// projector is the check of model.AllAgents.
type projector interface {
	Types() (state, projected reflect.Type)
	Project(id model.ID, state any) any
	HoldsFor(ids []model.ID, states []any) bool
}

// Projection contains the classes and the results of one projector.
type Projection struct {
	Agents []int // those that it projects

	projector projector
	checker   *Checker
	property  *model.Property
	sample    *sample
	codec     *canonical.Codec
	classes   [][]uint32         // by agent and local state: the first state with an equal projection, plus 1; 0: unknown
	firsts    map[encoded][]seen // the first state of each class
	results   map[string]bool    // by the classes of all Agents

	// alone is the answer of the whole property wherever the check holds, if that reads nothing else; otherwise Unknown.
	alone Answer
}

// encoded is an agent's projection, except for what the encoding hides, such as nil or empty, and the sign of a zero.
type encoded struct {
	agent int
	bytes string
}

type seen struct {
	projected any
	state     uint32
}

// mostResults limits the memory of a projection that tells nearly all states apart.
const mostResults = 1 << 20

// newProjection returns nil if equal content does not make projections the same, because they can have pointers.
func newProjection(c *Checker, property int, offered projector) *Projection {
	stateType, projectedType := offered.Types()
	codec, err := canonical.NewTypes().Codec(projectedType)
	if err != nil || codec.HasIdentities() {
		return nil
	}
	p := &Projection{projector: offered, checker: c, property: &c.Properties[property].Property, sample: &c.samples[property], codec: codec}
	p.classes = make([][]uint32, len(c.sys.Agents))
	p.firsts = map[encoded][]seen{}
	p.results = map[string]bool{}
	for a, node := range c.sys.Model.Agents {
		if node.StateType() == stateType {
			p.Agents = append(p.Agents, a)
		}
	}
	return p
}

// Projection returns that of a property, or nil if the property has offered none so far.
func (c *Checker) Projection(i int) *Projection { return c.projections[i] }

// offersProjection is offersPart for a projector.
func (c *Checker) offersProjection(i int, e *evaluation) bool {
	return e.projector != nil && !c.hasProjected[i] && c.Properties[i].Looks.HasRead
}

// Class returns the first local state of an agent that has had the same projection as this one.
func (p *Projection) Class(agent int, state uint32) uint32 {
	if missing := int(state) + 1 - len(p.classes[agent]); missing > 0 {
		p.classes[agent] = append(p.classes[agent], make([]uint32, missing)...)
	}
	if p.classes[agent][state] == 0 {
		p.classes[agent][state] = p.classify(agent, state) + 1
	}
	return p.classes[agent][state] - 1
}

// KnownClass is Class, if that needs no user code. It only reads.
func (p *Projection) KnownClass(agent int, state uint32) (class uint32, isKnown bool) {
	if int(state) >= len(p.classes[agent]) || p.classes[agent][state] == 0 {
		return 0, false
	}
	return p.classes[agent][state] - 1, true
}

// Alone returns the answer of the whole property wherever the check holds, or Unknown if that can depend on more.
func (p *Projection) Alone() Answer { return p.alone }

// classify leaves a state alone in its class if it has no plain projection.
func (p *Projection) classify(agent int, state uint32) uint32 {
	id := model.ID(agent + 1)
	value := p.checker.sys.Value(agent, state)
	var projected any
	if !p.call(func() { projected = p.projector.Project(id, value) }) {
		return state
	}
	p.probe(id, value, projected)
	bytes, err := p.codec.Append(nil, projected)
	if err != nil {
		return state
	}
	key := encoded{agent, string(bytes)}
	i := slices.IndexFunc(p.firsts[key], func(s seen) bool { return clone.AreAlike(s.projected, projected) })
	if i >= 0 {
		return p.firsts[key][i].state
	}
	p.firsts[key] = append(p.firsts[key], seen{projected, state})
	return state
}

// probe sets the checker's error if a state has its projection only because it is a copy.
func (p *Projection) probe(id model.ID, value, projected any) {
	c := p.checker
	prober := c.sys.Caller.Prober
	if !prober.CanTellAgent(id) || !prober.IsDue(p.property.Name, false) {
		return
	}
	err := prober.Check(p.where, nil, func() (bool, error) {
		var again any
		other := prober.State(id, value)
		hasReturned := p.call(func() { again = p.projector.Project(id, other) })
		return hasReturned && reflect.DeepEqual(again, projected), nil
	})
	c.Err = cmp.Or(c.Err, err)
}

func (p *Projection) where() call.Site { return siteOf(p.property) }

// call calls user code, and reports whether that has returned.
func (p *Projection) call(f func()) bool {
	c := p.checker
	c.sys.Caller.Usage.Evaluations++
	hasReturned, err := call.Within(c.sys.Caller, func(w *call.Watch) (bool, error) { return w.Call(p.where, f) == nil, nil })
	c.Err = cmp.Or(c.Err, err)
	return err == nil && hasReturned
}

// appendKey appends the classes of the local states of all agents, if they are known.
func (p *Projection) appendKey(key []byte, locals []uint32) (_ []byte, isKnown bool) {
	for _, a := range p.Agents {
		class, isKnown := p.KnownClass(a, locals[a])
		if !isKnown {
			return nil, false
		}
		key = binary.AppendUvarint(key, uint64(class))
	}
	return key, true
}

// recall is Holds, if that needs no user code. It only reads.
func (p *Projection) recall(locals []uint32) (holds, isKnown bool) {
	var buffer [64]byte
	key, isKnown := p.appendKey(buffer[:0], locals)
	if !isKnown {
		return false, false
	}
	holds, isKnown = p.results[string(key)]
	return holds, isKnown
}

// Holds reports whether the check holds for the local states of all agents. It is false if one that it needs is global.Unset.
func (p *Projection) Holds(locals []uint32) bool {
	for _, a := range p.Agents {
		if locals[a] == global.Unset {
			return false
		}
		p.Class(a, locals[a])
	}
	if holds, isKnown := p.recall(locals); isKnown {
		return holds
	}
	ids := make([]model.ID, len(p.Agents))
	states := make([]any, len(p.Agents))
	for i, a := range p.Agents {
		ids[i] = model.ID(a + 1)
		states[i] = p.checker.sys.Value(a, locals[a])
	}
	var result bool
	hasReturned := p.call(func() { result = p.projector.HoldsFor(ids, states) })
	holds := hasReturned && result
	if holds && p.sample.takesNext() {
		p.checker.keepCheck(p.sample, p.property, func() bool { return p.projector.HoldsFor(ids, states) })
	}
	if len(p.results) == mostResults {
		clear(p.results)
	}
	key, _ := p.appendKey(nil, locals)
	p.results[string(key)] = holds
	return holds
}

// addReads records that a result rests on the projected agents.
func (p *Projection) addReads(reads *global.Reads) {
	for _, a := range p.Agents {
		reads.Agents[a] = true
	}
}

// evaluateProjected is evaluateOne for a state in which the check of the property's projection holds.
func (c *Checker) evaluateProjected(i int, f *global.State) (a Answer, reads global.Reads) {
	p := c.projections[i]
	if p.alone != Unknown && c.idle != nil {
		c.idle.before.Reset(f)
		p.addReads(&c.idle.before.Reads)
		return p.alone, c.idle.before.Reads
	}
	a, reads, _ = c.evaluateWith(i, p.projector, f, nil)
	if c.idle != nil && c.idle.reads() == 0 {
		p.alone = a
	}
	p.addReads(&reads)
	return a, reads
}
