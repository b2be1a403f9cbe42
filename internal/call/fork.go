package call

import (
	"runtime"
	"slices"
	"unsafe"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// If a system permits it, workers call user code ahead of the search, each with a fork of the Caller. The search then takes their
// results in its usual order. It takes only those that are what its own call would have given, with the same check of purity and the
// same Usage. So no result depends on the workers.

// IsCopy reports whether two values without padding have the same bits. Go cannot compare functions, and package reflect does not
// tell two closures of the same code apart.
//
// The permission for concurrent calls must not pass to code that has replaced the permitted code. A function value is a pointer to its
// closure, and System.Concurrent keeps that closure alive, so equal bits mean the same closure. Equal code with other bits only loses
// the permission, which costs time and changes no result.
func IsCopy[T any](a, b T) bool {
	bits := func(p *T) string { return unsafe.String((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }
	return bits(&a) == bits(&b)
}

// IsConcurrent reports whether a system permits concurrent calls of a property.
func IsConcurrent(sys *model.System, p *model.Property) bool {
	return sys.Concurrent != nil && hasCopies(sys.Concurrent.Properties, *p)
}

// CanCallAhead reports whether forks can call the handlers of an agent. They cannot discover constants, nor share the
// instances of an agent with choices, or the objects of a library.
func (c *Caller) CanCallAhead(id model.ID) bool {
	node := c.sys.Node(id)
	isPermitted := c.sys.Concurrent != nil && hasCopies(c.sys.Concurrent.Agents, node)
	return isPermitted && !c.IsBound(id) && choice.PoolOf(node) == nil && !c.ids.HasCopies()
}

// PermitsOtherCallers reports whether several searches of the system, for some of its properties, can run at the same time.
func (c *Caller) PermitsOtherCallers(properties []model.Property) bool {
	sys, code := c.sys, c.sys.Concurrent
	if code == nil || slices.Contains(c.bound, true) {
		return false
	}
	isSameClass := func(a, b model.Fairness) bool { return IsCopy(a.Class, b.Class) }
	return hasCopies(code.Agents, sys.Agents...) &&
		hasCopies(code.Properties, properties...) &&
		hasCopies(code.Assumptions, sys.Assumptions...) &&
		slices.EqualFunc(code.Fairness, sys.Fairness, isSameClass) &&
		IsCopy(code.Observer, sys.Observer) &&
		IsCopy(code.Boundary, sys.Boundary)
}

// hasCopies reports whether a list contains a copy of each value.
func hasCopies[T any](list []T, values ...T) bool {
	for _, v := range values {
		if !slices.ContainsFunc(list, func(element T) bool { return IsCopy(element, v) }) {
			return false
		}
	}
	return true
}

// Fork returns a Caller for another goroutine. It has no Pulse. Use it only for properties, without probes, and for CallAhead.
func (c *Caller) Fork() *Caller {
	ids := c.ids.Fork()
	f := &Caller{Prober: c.Prober, sys: c.sys, nodes: c.nodes, limit: c.limit, bound: c.bound, orders: c.orders}
	f.values = newValues(Codecs{Body: c.body, States: c.states, Memory: c.memory}.With(ids), ids)
	f.signals = c.signals
	f.encoder = encoder{values: &f.values, sys: c.sys}
	return f
}

func newValues(c Codecs, ids *canonical.Identities) values {
	v := values{states: c.States, body: c.Body, memory: c.Memory, ids: ids, flatBody: c.Body.Flat()}
	for _, codec := range c.States {
		v.flat = append(v.flat, codec.Flat())
		v.exact = append(v.exact, codec.Exact())
	}
	return v
}

// Add adds another usage.
func (u *Usage) Add(other Usage) {
	u.Calls += other.Calls
	u.Actions += other.Actions
	u.LibraryCalls += other.LibraryCalls
	u.Bytes += other.Bytes
	u.Evaluations += other.Evaluations
	u.BytesRead += other.BytesRead
}

// Turn is the number of calls so far, which decides whether the purity of the next is checked.
type Turn int

// Turn returns the turn of the next call.
func (c *Caller) Turn() Turn { return Turn(c.calls) }

// Turns returns the turns that a call of Outcomes takes, unless it fails.
func (c *Caller) Turns(k model.MoveKind, id model.ID) Turn {
	isFlat := c.flat[id-1] && c.flatBody
	if !k.IsAction() || isFlat {
		return 1
	}
	return Turn(len(c.nodes[id-1].Actions()))
}

// Ahead is the result of CallAhead.
type Ahead struct {
	outcomes []Outcome
	err      error
	usage    Usage
	from, to Turn

	isValid, isAbandoned bool
}

// Outcomes returns the outcomes, which must only be read.
func (a *Ahead) Outcomes() []Outcome { return a.outcomes }

// Forget makes the result invalid, but keeps its memory.
func (a *Ahead) Forget() { a.isValid = false }

// Abandoned returns the result of a call in a turn that has not returned. Take ends the current Watched with the same error.
func Abandoned(turn Turn, err error) Ahead {
	return Ahead{err: err, from: turn, to: turn, isValid: true, isAbandoned: true}
}

// CallAhead is Outcomes for a fork, without exhausted budgets, in a turn. It reuses the memory of the result.
func (c *Caller) CallAhead(result *Ahead, turn Turn, k model.MoveKind, id model.ID, local string, m *Envelope) {
	c.calls, c.Usage = int(turn), Usage{}
	c.Recycle(result.outcomes)
	*result = Ahead{} // in case the call does not return
	outcomes, err := c.outcomes(k, id, local, m)
	*result = Ahead{outcomes, err, c.Usage, turn, c.Turn(), !c.ids.TakeDoubt(), false}
}

// Take returns a result of CallAhead as that of Outcomes, but it must not be recycled. ok is false if Outcomes must be called instead.
func (c *Caller) Take(a *Ahead) (outcomes []Outcome, ok bool, err error) {
	if !a.isValid || a.from != c.Turn() {
		return nil, false, nil
	}
	c.pulse()
	a.isValid = false
	if a.isAbandoned && c.watch != nil {
		c.watch.exit = a.err
		runtime.Goexit()
	}
	c.calls = int(a.to)
	c.Usage.Add(a.usage)
	return a.outcomes, true, a.err
}
