package explorer

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// visited is a set of states for a diagram.
type visited interface {
	// Expanded calls f for every expanded state, and Unexpanded for the others, with the distance
	// from the start. f must not keep the state.
	Expanded(f func(state *global.State, depth int, inconsistent bool))
	Unexpanded(f func(state *global.State, depth int, inconsistent bool))
}

// observation collects the labels of states and moves after a search. Their order does not matter.
type observation struct {
	r *drawer

	nodes map[string]*Node
	edges map[edge]bool
	halts map[Pair]*halt
	moves []global.Move // a buffer
	label []byte        // a buffer

	small  bool // memory does not matter
	looked int  // number of nodes and edges at the last check of memory
	short  bool // the observation is empty, because memory was too short or the labels were too many
	many   bool // the latter

	ending search.Ending // unless it is Completed, the observation has only the first states
}

type edge struct {
	from, to *Node
	label    string
	kind     model.MoveKind
}

// halt is a shortest path to an unhandled message.
type halt struct {
	before global.State
	fatal  global.Move
	depth  int // of before
}

// observe collects the labels of some states, with at most some work; 0: any. See search.Search.Pass.
func (r *drawer) observe(all visited, work int64) *observation {
	o := &observation{r: r, nodes: map[string]*Node{}, edges: map[edge]bool{}, halts: map[Pair]*halt{}}
	_, o.small = all.(*vicinity)
	o.ending = r.Pass(work, func() {
		all.Expanded(o.state)
		all.Unexpanded(func(f *global.State, _ int, bad bool) {
			if !o.giveUp() {
				o.mark(*f, bad)
			}
		})
	})
	return o
}

// giveUp reports whether memory is too short to continue, or the labels too many. The report then has no data about labels, and
// the diagram shows a vicinity.
func (o *observation) giveUp() bool {
	const portion = 1 << 10           // number of nodes and edges between two checks
	each := 400 + int64(len(o.label)) // approximate number of bytes of a node or edge
	if !o.small && len(o.nodes) > cheapNodes && o.r.isFrugal() && o.r.Transitions > observedTransitions {
		o.many = true
		o.discard()
	}
	n := len(o.nodes) + len(o.edges)
	if o.short || o.small || n < o.looked+portion {
		return o.short
	}
	o.looked = n
	need := portion * each
	if o.r.opts.Graph == LabelGraph { // they are sorted in slices, with an index
		need += int64(n) * each / 2
	}
	if !o.r.Allows(need) {
		o.discard()
	}
	return o.short
}

func (o *observation) discard() {
	o.short = true
	o.nodes, o.edges, o.halts = nil, nil, nil
	o.r.Abandon()
}

// mark adds a state to the node of its label.
func (o *observation) mark(f global.State, bad bool) *Node {
	node := o.node(f)
	node.Inconsistent = node.Inconsistent || bad
	node.Halted = node.Halted || o.r.Sys.Halted(f)
	return node
}

func (o *observation) state(f *global.State, depth int, bad bool) {
	if o.giveUp() {
		return
	}
	sys := o.r.Sys
	node := o.mark(*f, bad)
	if bad || sys.Halted(*f) || o.r.isBeyond(f) {
		return
	}
	moves, err := sys.MovesInto(o.moves, *f)
	if err != nil {
		return // the search ended before it
	}
	o.r.Spend(workOfMoves(sys, f, len(moves)))
	node.Terminal = node.Terminal || len(moves) == 0
	o.moves = moves
	for _, m := range moves {
		before := f.Agents[m.Agent]
		if m.Next == before {
			continue
		}
		f.Agents[m.Agent] = m.Next // a label depends on nothing else
		to := o.node(*f)
		f.Agents[m.Agent] = before
		if to != node {
			o.edges[edge{node, to, o.r.names.Move(m), m.Kind}] = true
		}
		if m.Message >= 0 && !m.Fault && sys.Agents[m.Agent].States[m.Next].Halted {
			o.halt(*f, m, depth)
		}
	}
}

// isBeyond reports whether a state that the search has taken to expand is outside the boundary.
func (r *retracer) isBeyond(f *global.State) bool {
	if r.Beyond == 0 {
		return false
	}
	r.Spend(workOfCall(f))
	return r.Checker.Beyond(f)
}

// workOfCall estimates the work of user code that reads a state, and workOfMoves that of listing and labelling its moves.
func workOfCall(f *global.State) int { return 400 + 64*f.Net.Total() }

func workOfMoves(sys global.System, f *global.State, moves int) int {
	each := 64 + f.Net.Total()/8
	if len(sys.Model.Assumptions) > 0 {
		each += workOfCall(f)
	}
	return moves * each
}

func (o *observation) node(f global.State) *Node {
	o.label = o.r.names.AppendState(o.label[:0], f.Agents)
	n := o.nodes[string(o.label)]
	if n == nil {
		name := string(o.label)
		n = &Node{Name: name, Label: name}
		o.nodes[name] = n
	}
	return n
}

func (o *observation) halt(f global.State, m global.Move, depth int) {
	sys := o.r.Sys
	pair := Pair{o.r.names.Agent(m.Agent, f.Agents[m.Agent]), sys.Messages[m.Message].Label}
	old := o.halts[pair]
	if old == nil || cmp.Or(cmp.Compare(old.depth, depth), -sys.CompareMoves(old.fatal, m), sys.Compare(old.before, f)) > 0 {
		o.halts[pair] = &halt{f.Clone(), m, depth}
	}
}

// unhandled returns the pairs of an agent state and an unhandled message, sorted.
func (o *observation) unhandled() []Pair { return slices.SortedFunc(maps.Keys(o.halts), Pair.compare) }
