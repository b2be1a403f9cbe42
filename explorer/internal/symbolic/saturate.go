package symbolic

import (
	"cmp"
	"container/heap"
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A node is saturated if the moves of the agents at its level and below lead to no vector that it does not cover. The search builds
// only such nodes, from the bottom up. So the saturated node at the top is the set of all reachable states.

// saturator builds such nodes for one layout. Its user supplies the moves.
type saturator struct {
	*search.Search
	*diagram
	*layout
	routes routes

	isExact     bool // no state covers another
	coversLinks bool // a link covers one with fewer messages

	// keepsSent is set for Options.Skips if ends can be late. Queues then have no marks, and lose their
	// messages only with the process of their receiver. Skipping stands for all other losses.
	keepsSent bool

	contents    *contents
	edits       []edit // by chain, its first
	chains      map[edit]chain
	places      [][]place    // by agent and local state
	saturations []saturation // by agent

	makeMoves func(w *saturation, state uint32) // calls arrive for all moves of an agent in a local state
	afterTurn func(top *saturation)             // is called whenever the first agent has made those of one state
	observed  func(seen, before uint32) uint32  // the next state of the observer, or impossible
	hasMoves  func(agent int) bool
	phase     uint32 // it changes when the moves do

	// No collection frees these.
	kept           []node
	held           []*node
	nextCollection int
}

func newSaturator(m *meter, known routes, o Options) *saturator {
	s := &saturator{Search: m.search, routes: known, contents: newContents(), edits: []edit{{}}, chains: map[edit]chain{}}
	s.isExact = o.KeepsCovered || needsAllStates(s.Search)
	seesIdleBreaks := s.Sys.Observer != nil && s.Sys.Model.Budgets[model.Disconnects] > 0
	switch {
	case known.connections == nil:
	case o.Skips && !s.isExact && !call.HasNotices(s.Sys.Model) && !seesIdleBreaks:
		s.routes.connections, s.keepsSent = nil, true
	default: // only an empty queue is idle, so none covers another
		s.contents.flags |= connectionFlags
		o.Skips = false
	}
	s.layout = newLayout(s.routes, known.order(beginners(s.Sys, s.Starts[0])))
	s.coversLinks = !s.isExact && (o.Skips || !s.Sys.Model.Network.Ordered())
	below := make([]func(v, w uint32) bool, len(s.levels)+1)
	for at, lv := range s.levels {
		switch {
		case lv.kind == ofLink && s.coversLinks && s.Sys.Model.Network.Ordered():
			below[at] = s.isSubsequence
		case lv.kind == ofLink && s.coversLinks:
			below[at] = s.contents.isBelow
		case lv.kind == ofBudget && !s.isExact:
			below[at] = cmp.Less[uint32]
		}
	}
	s.diagram = newDiagram(below, m)
	s.places = make([][]place, len(s.Sys.Agents))
	for a, at := range s.agentLevel {
		s.saturations = append(s.saturations, saturation{level: at, agent: a})
	}
	s.nextCollection = cmp.Or(o.FirstCollection, 1<<22)
	return s
}

// needsAllStates reports whether a state with fewer messages or less budget can matter. A message
// can keep a timer waiting, a state from being an end, or a run from being fair. The evidence about
// assumptions also needs the faults that only lose something.
func needsAllStates(s *search.Search) bool {
	sys := s.Sys.Model
	return sys.TimersLast || len(sys.Assumptions) > 0 || s.Checker.Any(isOfRuns) || s.Checker.Any((*property.Property).ByEnd)
}

// place is what the search knows about a local state.
type place struct {
	moves []uint32 // indexes in space.moves: first without a message, and then by the rank of the message

	// depth estimates the longest path to the state. The shallowest place is taken first, so most have all their arrivals by then.
	depth uint32

	// These belong to the current call of saturate for the agent. There is only one, because calls lead only downwards.
	reached  node      // the vectors below the agent's level that occur with this state
	arrivals []arrival // still to be added
}

// arrival stands for the vectors after a chain of edits.
type arrival struct {
	rest   chain
	before node
}

// saturation is a call of saturate.
type saturation struct {
	level, agent int
	states       []uint32 // those that are reached
	waiting      queue    // those with arrivals
}

var errHalted = errors.New("an agent halts")

// saturateAll saturates any node, from the bottom up. No collection may free that node.
func (s *saturator) saturateAll(at int, n node) node {
	if at > s.lastAgent {
		return n
	}
	if result, ok := s.recall(opSaturate, uint32(n), s.phase); ok {
		return node(result)
	}
	base := len(s.stack)
	for _, e := range s.edges(n) {
		s.push(e.value, s.saturateAll(at+1, e.child))
	}
	var result node
	if lv := s.levels[at]; lv.kind == ofAgent && s.hasMoves(lv.index) {
		result = s.saturate(at, base)
	} else {
		result = s.popAnyLike(at, base, n)
	}
	s.remember(opSaturate, uint32(n), s.phase, uint32(result))
	s.remember(opSaturate, uint32(result), s.phase, uint32(result))
	return result
}

// fire returns the vectors of a saturated node after a chain of edits, and saturates them again.
//
// That is needless below the last agent that the chain wakes. Each move of such an agent was possible before the edits, too, and
// commutes with them: it can only add to the links that they use. So its result is the edited form of a vector that the node covers.
func (s *saturator) fire(at int, n node, c chain) node {
	if c == 0 {
		return n
	}
	if result, ok := s.recall(opFire, uint32(n), uint32(c)); ok {
		return node(result)
	}
	first := &s.edits[c]
	base := len(s.stack)
	for _, e := range s.edges(n) {
		if first.level != at {
			s.push(e.value, s.fire(at+1, e.child, c))
		} else if value := s.edited(c, e.value); value != impossible {
			s.push(value, s.fire(at+1, e.child, first.next))
		}
	}
	var result node
	switch {
	case s.popIfSame(base, n):
		result = n
	case s.levels[at].kind != ofAgent:
		result = s.popAny(at, base)
	case at <= first.wakes:
		result = s.saturate(at, base)
	default:
		result = s.pop(base)
	}
	s.remember(opFire, uint32(n), uint32(c), uint32(result))
	return result
}

// saturate is pop for edges at the level of an agent, whose children are saturated. It makes the agent's moves until they add nothing.
func (s *saturator) saturate(at, base int) node {
	w := &s.saturations[s.levels[at].index]
	for _, e := range s.stack[base:] {
		s.arrive(w, e.value, arrival{before: e.child}, 0)
	}
	s.stack = s.stack[:base]
	for len(w.waiting) > 0 {
		s.collectIfDue()
		state := w.waiting.pop()
		if s.addArrivals(w, state) {
			s.makeMoves(w, state)
		}
		if at == s.top {
			s.afterTurn(w)
		}
	}
	result := s.reachedBy(w)
	for _, state := range w.states {
		s.places[w.agent][state].reached = empty
	}
	w.states = w.states[:0]
	return result
}

// arrive notes that some vectors occur with a local state.
func (s *saturator) arrive(w *saturation, state uint32, a arrival, depth uint32) {
	s.places[w.agent] = extended(s.places[w.agent], state)
	p := &s.places[w.agent][state]
	p.depth = max(p.depth, depth)
	if len(p.arrivals) == 0 {
		w.waiting.push(p.depth, state)
	}
	i := slices.IndexFunc(p.arrivals, func(other arrival) bool { return other.rest == a.rest })
	if i < 0 {
		p.arrivals = append(p.arrivals, a)
		return
	}
	p.arrivals[i].before = s.union(w.level+1, p.arrivals[i].before, a.before)
}

// addArrivals adds those of a local state, and reports whether any vector is new.
func (s *saturator) addArrivals(w *saturation, state uint32) bool {
	p := &s.places[w.agent][state]
	before := p.reached
	hasGrown := false
	for _, a := range p.arrivals {
		after := s.fire(w.level+1, a.before, a.rest)
		all := s.union(w.level+1, p.reached, after)
		hasGrown = hasGrown || all != p.reached
		p.reached = all
	}
	p.arrivals = p.arrivals[:0]
	if before == empty && hasGrown {
		w.states = append(w.states, state)
	}
	return hasGrown
}

// expand makes all moves of an agent in a local state.
func (s *space) expand(w *saturation, state uint32) {
	reached := s.places[w.agent][state].reached
	for _, message := range s.contents.lists[s.deliverable(w.level+1, reached, w.agent)] {
		s.makeAll(w, reached, s.movesOf(input{w.agent, state, int(message)}))
	}
	s.makeAll(w, reached, s.movesOf(input{w.agent, state, noMessage}))
}

func (s *space) makeAll(w *saturation, reached node, moves []move) {
	s.meter.lookups++
	for i := range moves {
		m := &moves[i]
		if !s.isInner(m) {
			continue
		}
		taken := s.fire(w.level+1, reached, m.take)
		if !m.hasHappened {
			possible := s.fire(w.level+1, taken, m.guard)
			if possible == empty {
				continue
			}
			s.noteFirst(m)
		}
		rest := s.restIn(w.level+1, taken, m)
		isCovered := rest == 0 && m.Next == m.from && s.coversLinks
		if m.Fails || isCovered {
			continue
		}
		depth := uint32(0)
		if m.Next != m.from && !m.Fault { // faults mostly lead back
			depth = s.places[w.agent][m.from].depth + 1
		}
		s.arrive(w, m.Next, arrival{rest, taken}, depth)
	}
}

// noteFirst records that a move has happened for the first time.
func (s *space) noteFirst(m *move) {
	m.hasHappened = true
	if m.Fails {
		s.panicked = m
		return
	}
	s.NoteMove(m.Move)
	s.hasEffect = s.hasEffect || s.Sys.HasEffect(m.from, &m.Transition)
	s.noteGoals(m.from, m.Move)
	if m.Next == m.from {
		return
	}
	s.changes = append(s.changes, m)
	if s.Sys.Agents[m.Agent].States[m.Next].Halted { // the others must make no move from there
		StopAt(errHalted)
	}
}

// reachedBy returns the node with all that a saturation has reached so far.
func (s *saturator) reachedBy(w *saturation) node {
	base := len(s.stack)
	slices.Sort(w.states)
	for _, state := range w.states {
		s.push(state, s.places[w.agent][state].reached)
	}
	return s.pop(base)
}

// hold keeps collections from freeing the nodes in some variables, until release is called.
func (s *saturator) hold(variables ...*node) (release func()) {
	before := len(s.held)
	s.held = append(s.held, variables...)
	return func() { s.held = s.held[:before] }
}

// collectIfDue frees the nodes that are no longer needed, if they have become many. That empties the cache, so it is seldom done.
//
// It is called only between two turns of saturate, and between two steps of hull. Every node that an
// unfinished call still needs is then held, is on the stack, or is part of a place: fire is given a
// part of an arrival.
func (s *saturator) collectIfDue() {
	if s.nodes < s.nextCollection {
		return
	}
	roots := slices.Clone(s.kept)
	for _, n := range s.held {
		roots = append(roots, *n)
	}
	for _, places := range s.places {
		for i := range places {
			roots = append(roots, places[i].reached)
			for _, a := range places[i].arrivals {
				roots = append(roots, a.before)
			}
		}
	}
	s.collect(roots)
	s.nextCollection = max(s.nextCollection, 4*s.nodes)
}

// queue is a heap of local states, each after its depth.
type queue []uint64

func (q *queue) push(depth, state uint32) {
	*q = append(*q, uint64(depth)<<32|uint64(state))
	heap.Fix(q, len(*q)-1)
}

func (q *queue) pop() (state uint32) {
	state = uint32((*q)[0])
	heap.Pop(q)
	return state
}

// These implement heap.Interface. No element passes through Push and Pop, because each would be allocated.

func (q *queue) Len() int           { return len(*q) }
func (q *queue) Less(i, j int) bool { return (*q)[i] < (*q)[j] }
func (q *queue) Swap(i, j int)      { (*q)[i], (*q)[j] = (*q)[j], (*q)[i] }
func (q *queue) Push(any)           {}

func (q *queue) Pop() any {
	*q = (*q)[:len(*q)-1]
	return nil
}
