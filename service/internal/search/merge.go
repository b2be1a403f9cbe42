package search

import (
	"fmt"
	"math/bits"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Five steps of "skip it if it is done" make 32 histories with the same future, and a job that keeps
// nothing in memory starts alike after every failure. Memory cannot be inspected to see this. So a round
// guesses that histories which look alike are a class, and continues only the first of each, its
// representative. This makes the process an automaton: the classes are its states, and the inputs that the
// round has given to their representatives are its edges.
//
// After the round, verify runs the process alone along every path of the automaton. If it has the
// automaton's status everywhere, the guess is proved: by induction, each real execution gives its
// processes only inputs along such paths, and so is one that the round has explored. The work is the
// sum of the histories of the processes, where a search without merging has their product.

// classes merges histories.
type classes struct {
	rules   *rules.Rules
	enabled bool
	probes  bool   // plans can be samples
	sampled bool   // the last one was, and functions of calls have seen data in it
	edges   []edge // by the ID of a child of a representative, or of a root
	known   map[look]*history.Node

	// apart contains the places at which a guess was wrong.
	apart       map[string]strictness
	memories    map[memoryStep]int
	refinements int

	// The context of the next calls of merge.
	level  int          // the faults so far that processes can notice
	faulty *rules.State // if the move is such a fault, the state before it
}

// strictness is by what histories are told apart at a place.
type strictness uint8

const (
	byLook    strictness = iota
	byInputs             // also by when they have entered such places, and by their inputs since, but not their times
	byHistory            // they are never merged
)

// edge is an input of a class.
type edge struct {
	to   *history.Node // the representative of the next class; nil: this is no edge
	look look

	// A bit for each level at which the edge was used: as the first input of a fault, and otherwise. They
	// keep verify from paths with more faults than the test allows.
	asFault, asStep uint64
}

// look is what histories must share to be merged. Only the status is essential. The rest avoids guesses
// that are often wrong, and cycles.
type look struct {
	status   *process.Status
	origin   int   // a hash of the process, and of the messages that it has received
	memory   int   // see strictness
	attempts int32 // without retries, which the budget of faults limits
	repeats  int32 // earlier occurrences of the status since the last Begin
}

func newClasses(r *rules.Rules, enabled, probes bool) *classes {
	c := &classes{rules: r, probes: probes, apart: map[string]strictness{}, enabled: enabled && r.Faults.Total() < maxLevel}
	c.reset()
	return c
}

const maxLevel = 63

func (c *classes) reset() {
	c.edges = nil
	c.memories = map[memoryStep]int{}
	c.known = map[look]*history.Node{}
}

// inState sets the context for inputs in a state.
func (c *classes) inState(s *rules.State) {
	c.level = min(s.Used.Timeouts+s.Used.Cancels, maxLevel-1)
	c.faulty = nil
}

// inMove sets the context for the inputs of a move.
func (c *classes) inMove(s *rules.State, m rules.Move) {
	c.inState(s)
	if m.Kind.IsFault() && m.Kind != rules.Crash {
		c.level++
		c.faulty = s
	}
}

// merge returns the representative of a history whose parent is a representative.
func (c *classes) merge(n *history.Node) *history.Node {
	if n.ID >= len(c.edges) {
		c.edges = append(c.edges, make([]edge, n.ID+1-len(c.edges))...)
	}
	e := &c.edges[n.ID]
	if e.to == nil {
		e.look = c.lookOf(n)
		e.to = c.representative(n, e.look)
	}
	switch {
	case n.Input.Kind == process.LateEffect: // one evaluation serves all levels
		e.asStep = 1 << maxLevel
	case c.startsFault(n):
		e.asFault |= 1 << c.level
	default:
		e.asStep |= 1 << c.level
	}
	return e.to
}

func (c *classes) startsFault(n *history.Node) bool {
	for i := 0; c.faulty != nil && i < len(c.faulty.Processes); i++ {
		if c.faulty.Processes[i].Node == n.Parent {
			return true
		}
	}
	return false
}

func (c *classes) representative(n *history.Node, l look) *history.Node {
	if !c.enabled {
		return n
	}
	if c.known[l] == nil {
		c.known[l] = n
	}
	return c.known[l]
}

func (c *classes) lookOf(n *history.Node) look {
	in := n.Input
	if n.Parent == nil {
		l := look{status: n.Status, origin: in.Job<<16 | in.Life}
		l.memory = c.memory(n, l)
		return l
	}
	l := c.edges[n.Parent.ID].look
	l.status = n.Status
	l.repeats = 0
	if in.Kind == process.Begin && !in.Retry {
		l.attempts++
	}
	if in.Answer != nil && in.Call.Traits.Has(fake.Receives) {
		l.origin = l.origin*1_000_003 + in.Answer.ID
	}
	for a := n; a.Parent != nil && a.Now == n.Now && a.Input.Kind != process.Begin; a = a.Parent {
		if a.Parent.Status == n.Status {
			l.repeats++
		}
	}
	l.memory = c.memory(n, l)
	return l
}

// memory returns the memory of a history's look, given the rest of it and the memory of its parent.
func (c *classes) memory(n *history.Node, l look) int {
	if len(c.apart) == 0 {
		return 0
	}
	switch c.apart[c.place(l)] {
	case byLook:
		return 0
	case byHistory:
		return -n.ID
	}
	step := memoryStep{l.memory, n.Input}
	step.input.Retry = false
	if l.memory == 0 || n.Input.Kind == process.Begin {
		step.input.Time = n.Now
	} else if n.Quiet {
		return l.memory
	}
	if c.memories[step] == 0 {
		c.memories[step] = len(c.memories) + 1
	}
	return c.memories[step]
}

type memoryStep struct {
	memory int
	input  process.Input
}

// place describes where in its code a process is, without times.
func (c *classes) place(l look) string {
	var text []byte
	for _, o := range l.status.Calls {
		what := o.Method // arguments can contain the time
		if c.rules.Clock != rules.FineClock {
			what = o.Key
		}
		text = fmt.Append(text, o.Job, o.Fake, what)
	}
	for _, a := range l.status.Jobs {
		text = fmt.Append(text, a.Running, a.Result != nil)
	}
	return string(text)
}

// follow returns the class to which an edge leads from a level, and the lowest level after it. It returns
// nil if no execution has used the edge from there.
func (c *classes) follow(n *history.Node, level int) (*history.Node, int) {
	if n.ID >= len(c.edges) {
		return nil, 0
	}
	e := &c.edges[n.ID]
	levels := e.asStep>>level<<level | e.asFault>>(level+1)<<(level+1)
	if levels == 0 {
		return nil, 0
	}
	return e.to, bits.TrailingZeros64(levels)
}
