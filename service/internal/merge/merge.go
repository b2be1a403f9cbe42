// Package merge lets the complete search of a service treat histories with the same future as one.
//
// Five steps of "skip it if it is done" make 32 histories with the same future, and a job that keeps
// nothing in memory starts alike after every failure. Memory cannot be inspected to see this. So a round
// guesses that histories with the same signature are a class, and continues only the first of each, its
// representative. This makes the process an automaton: the classes are its states, and the inputs that the
// round has given to their representatives are its edges.
//
// After the round, Verify runs the process alone along every path of the automaton (but see plan.go). If it has the
// automaton's status everywhere, the guess is proved: by induction, each real execution gives its
// processes only inputs along such paths, and so is one that the round has explored. The work is the
// sum of the histories of the processes, where a search without merging has their product. If the paths are
// too many, Verify runs only a sample of them (plan.go). That proves nothing, and the verdict says so.
//
// The package knows neither the properties nor the order of the search.
package merge

import (
	"math/bits"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Classes merges histories. It is a rules.Machine with the clock of the bounds.
type Classes struct {
	rules   *bounds.Rules
	enabled bool
	probes  bool   // random walks can stand in for all paths
	Walked  bool   // they have
	edges   []edge // by the ID of a child of a representative, or of a root
	known   map[signature]*history.Node

	// apart contains the places at which a guess was wrong.
	apart       map[string]strictness
	memories    map[memoryStep]int
	memorySteps []memoryStep    // of each memory from 1 on
	aged        map[string]bool // places at which signature.since counts
	byStart     bool            // signature.start counts
	refinements int

	// The context of the next calls of merge.
	level  int          // the preemptions so far, and the faults that processes can notice
	faulty *rules.State // if the move is such a fault, the state before it
}

// edge is an input of a class.
type edge struct {
	to        *history.Node // the representative of the next class; nil: this is no edge
	signature signature

	// A bit for each level at which the edge was used: as the first input of a fault, and otherwise. They
	// keep verify from paths with more faults than the test allows.
	asFault, asStep uint64
}

// New returns classes that merge nothing unless they are enabled. probes lets Verify take random walks.
func New(r *bounds.Rules, enabled, probes bool) *Classes {
	c := &Classes{rules: r, probes: probes, aged: map[string]bool{}, apart: map[string]strictness{}, enabled: enabled && r.Faults.Total()+r.Preemptions < maxLevel}
	c.reset()
	return c
}

const maxLevel = 63

func (c *Classes) reset() {
	c.edges = nil
	c.memorySteps = nil
	c.memories = map[memoryStep]int{}
	c.known = map[signature]*history.Node{}
}

// InState sets the context for inputs in a state.
func (c *Classes) InState(s *rules.State) {
	c.level = min(s.Used.Timeouts+s.Used.Cancels+s.Preempted, maxLevel-1)
	c.faulty = nil
}

// InMove sets the context for the inputs of a move.
func (c *Classes) InMove(s *rules.State, m rules.Move) {
	c.InState(s)
	if m.Kind.IsFault() && m.Kind.Cost().Crashes == 0 || s.Costs(m) {
		c.level++
		c.faulty = s
	}
}

// Clock implements rules.Machine.
func (c *Classes) Clock(t time.Duration) time.Duration { return c.rules.Clock.Shows(t) }

// MustWait implements rules.Machine.
func (c *Classes) MustWait(n *history.Node, call *process.Call, data *fake.Data, now time.Duration) bool {
	return c.rules.Table.MustWait(n, call, data, now)
}

// Step implements rules.Machine.
func (c *Classes) Step(n *history.Node, in process.Input, around ...*fake.Data) *history.Node {
	table := c.rules.Table
	if in.Kind == process.Boot && !table.Host.Features().Identity { // nothing in a process depends on these numbers then
		in.Job = c.rules.Jobs[in.Job].Group
		in.Life = 0
	}
	return c.merge(table.Step(n, in, around...))
}

// merge returns the representative of a history whose parent is a representative.
func (c *Classes) merge(n *history.Node) *history.Node {
	if n.ID >= len(c.edges) {
		c.edges = append(c.edges, make([]edge, n.ID+1-len(c.edges))...)
	}
	e := &c.edges[n.ID]
	if e.to == nil {
		e.signature = c.signatureOf(n)
		e.to = c.representative(n, e.signature)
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

func (c *Classes) startsFault(n *history.Node) bool {
	for i := 0; c.faulty != nil && i < len(c.faulty.Processes); i++ {
		if c.faulty.Processes[i].Node == n.Parent {
			return true
		}
	}
	return false
}

func (c *Classes) representative(n *history.Node, sig signature) *history.Node {
	if !c.enabled {
		return n
	}
	if c.known[sig] == nil {
		c.known[sig] = n
	}
	return c.known[sig]
}

// follow returns the class to which an edge leads from a level, and the lowest level after it. It returns
// nil if no execution has used the edge from there.
func (c *Classes) follow(n *history.Node, level int) (*history.Node, int) {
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

// MergeStrays makes a call the same stray, however long it has waited before it was abandoned: it drops the quiet inputs at the
// end of its history. The function runs after their time anyway. With the fine clock, the signature after such inputs contains the
// signature before them, so all members of the later class have passed through the earlier one.
func (c *Classes) MergeStrays(before, s *rules.State) {
	if s.Abandoned == before.Abandoned || !c.enabled || c.rules.Clock != bounds.FineClock {
		return
	}
	s.Strays = slices.Clone(s.Strays)
	for i, stray := range s.Strays {
		active := LastActive(stray.Node)
		if !stray.Call.Traits.Has(fake.Exact) && active.Input.Kind != process.Effect { // except for the data that a function has seen
			s.Strays[i].Node = active
		}
	}
}
