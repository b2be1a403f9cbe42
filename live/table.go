package live

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// input is an input of an object, and a part of its history.
type input struct {
	cause cause
	index int      // the index of an action or of a step of the loop
	self  model.ID // the agent, if its object is created or receives a message
	count int      // the size of the population, if an object is created
	from  model.ID // the sender of the message
	body  string   // the encoded body of the message

	writes int // the object crashes after this number of writes; 0: never
}

type cause uint8

const (
	begins cause = iota
	losesPower
	restarts
	receives
	acts
	loops // a step of a split loop
)

// transition is an input in a state.
type transition[N any] struct {
	state State[N]
	input input
}

// entry describes an identity. Its history is that of parent, followed by input.
type entry[N any] struct {
	state        State[N]
	parent       *entry[N] // nil for a new object
	input        input
	position     position
	alternatives []*entry[N] // other histories that lead to the same identity
	inputs       []input     // all inputs that were tried in this state

	object *N // for reading; nil if it must be created again
	reads  int
}

// maxKept is the maximum number of objects in memory. Others are created again when they are read.
const maxKept = 1 << 14

// keep stores an object in an entry. It must not change afterwards.
func (n *Nodes[N, M]) keep(e *entry[N], object *N) {
	e.object, e.reads = object, 0
	if n.recent = append(n.recent, e); len(n.recent) > maxKept {
		n.recent[0].object = nil
		n.recent = n.recent[1:]
	}
}

// find returns the entry of a state.
func (n *Nodes[N, M]) find(s State[N]) *entry[N] {
	e := n.table[s]
	if e == nil {
		panic("live: this state belongs to other Nodes, or to another process")
	}
	return e
}

// Of returns the object of a state, such as Before or After of a model.Event. The caller must not
// change it.
func (n *Nodes[N, M]) Of(state any) *N {
	s, ok := state.(State[N])
	if !ok {
		panic(fmt.Sprintf("live: a value of type %T is not a state of these agents", state))
	}
	n.running.Lock()
	defer n.running.Unlock()
	return n.read(n.find(s))
}

// read returns the object of an entry for reading. Sometimes it checks that earlier readers have
// not changed the object: at the second call, and then less and less often.
func (n *Nodes[N, M]) read(e *entry[N]) *N {
	n.panicIfFailed()
	if e.object == nil {
		n.keep(e, n.replay(e))
	}
	e.reads++
	if e.reads == 2 || e.reads == 16 || e.reads%256 == 0 {
		if id, err := n.identity(e.object); err != nil || id != n.digestOf(e) {
			n.fail(&call.ImpureError{
				Why:     "a property, an observer, When, Label or Show has modified an object that it must only read",
				Changes: n.walker.Diff(n.replay(e), e.object),
				Advice:  "Use only methods that do not modify the object. If the field makes no difference, name it in Ignore, as Type.field.",
			})
		}
	}
	return e.object
}

// present returns the value that is shown for a state. It works also after the search has failed.
func (n *Nodes[N, M]) present(s State[N]) any {
	n.running.Lock()
	e := n.find(s)
	if e.object == nil {
		n.keep(e, n.build(e))
	}
	object := e.object
	n.running.Unlock()
	if n.adapter.Show != nil {
		return n.adapter.Show(object)
	}
	parts := n.walker.Parts(object)
	if n.adapter.Loop.Split {
		parts = append(parts, canonical.Field{Name: "next step", Text: n.adapter.Loop.Steps[s.Step].Name})
	}
	return parts
}

// fail ends the search. Later calls panic too, because a panic in a property would only count as a
// violation.
func (n *Nodes[N, M]) fail(err *call.ImpureError) {
	n.failure = err
	panic(err)
}

func (n *Nodes[N, M]) failNondeterministic(first, second *N) {
	err := &call.ImpureError{Why: "the same inputs lead to a different object", Changes: n.walker.Diff(first, second), Advice: nondeterminismAdvice}
	if n.generator.isSeeded && len(err.Changes) == 0 {
		err.Advice = disturbedGeneratorAdvice
	}
	n.fail(err)
}

const nondeterminismAdvice = `An object must not depend on random numbers, clocks or package variables.
  - Random numbers: give each object its own generator or, if the library uses crypto/rand, set rand.Reader = live.Zeros{} before the search.
  - A field that decides nothing, such as a time for logs: name it in Ignore, as Type.field.
  - time.Now decides something: give the library a clock that stands still, and make each timeout an action of kind model.Timer that calls its handler.
    If the library takes no clock, replace time.Now in a copy of its file, and build with go test -overlay.
  - Durations matter, as in a lease: write that part as an agent with a model.Countdown, and state the drift in System.Drift.`

func (n *Nodes[N, M]) panicIfFailed() {
	if n.failure != nil {
		panic(n.failure)
	}
}

// replay creates an object with the history of an entry, and checks that it has the same identity
// as before.
func (n *Nodes[N, M]) replay(e *entry[N]) *N {
	object := n.build(e)
	if id, err := n.identity(object); err != nil || id != n.digestOf(e) {
		first := e.object
		if first == nil {
			first = n.build(e)
		}
		n.failNondeterministic(first, object)
	}
	return object
}

func (n *Nodes[N, M]) build(e *entry[N]) (object *N) {
	if e.parent != nil {
		object = n.build(e.parent)
	}
	return n.apply(object, e.input, func(model.ID, M) {})
}
