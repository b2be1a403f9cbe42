package drawing

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// Labels contains the labels of states and moves. Their order does not matter.
type Labels struct {
	Nodes map[string]*Node // by their names
	Edges map[Edge]bool

	IsDiscarded bool // all is empty, because memory was too short or the labels were too many
	AreTooMany  bool // the latter

	Ending search.Ending // unless it is Completed, only the first states were seen

	s      Source
	limits Limits
	halts  map[Pair]*Halt
	small  bool // memory does not matter
	looked int  // number of nodes and edges at the last check of memory

	// Buffers.
	moves []global.Move
	label []byte
}

// Node stands for all states with a label; see explorer.Node.
type Node struct {
	Name                           string
	Halted, Inconsistent, Terminal bool
}

// Edge stands for the moves with a label between two nodes.
type Edge struct {
	From, To *Node
	Label    string
	Kind     model.MoveKind
}

// Pair contains the labels of a local state and of a message.
type Pair struct{ AgentState, Message string }

// Halt is the end of a shortest path to an unhandled message.
type Halt struct {
	Pair
	Before global.State
	Fatal  global.Move
	Depth  int // of Before
}

// Limits says how much collecting labels may cost. The labels of a Vicinity are never discarded.
type Limits struct {
	Work    int64 // 0: any; see search.Search.Pass
	Nodes   int   // 0: any
	IsDrawn bool  // the memory must suffice for a diagram, too
}

// Labels collects the labels of some states.
func (s Source) Labels(all Visited, limits Limits) *Labels {
	l := &Labels{s: s, limits: limits, Nodes: map[string]*Node{}, Edges: map[Edge]bool{}, halts: map[Pair]*Halt{}}
	_, l.small = all.(*Vicinity)
	l.Ending = s.Pass(limits.Work, func() {
		all.Expanded(l.state)
		all.Unexpanded(func(f *global.State, _ int, bad bool) {
			if !l.giveUp() {
				l.mark(*f, bad)
			}
		})
	})
	return l
}

// giveUp reports whether memory is too short to continue, or the labels too many. The report then has no data about labels, and
// the diagram shows a vicinity.
func (l *Labels) giveUp() bool {
	const portion = 1 << 10           // number of nodes and edges between two checks
	each := 400 + int64(len(l.label)) // approximate number of bytes of a node or edge
	if !l.small && l.limits.Nodes > 0 && len(l.Nodes) > l.limits.Nodes {
		l.AreTooMany = true
		l.discard()
	}
	n := len(l.Nodes) + len(l.Edges)
	if l.IsDiscarded || l.small || n < l.looked+portion {
		return l.IsDiscarded
	}
	l.looked = n
	need := portion * each
	if l.limits.IsDrawn { // they are sorted in slices, with an index
		need += int64(n) * each / 2
	}
	if !l.s.Allows(need) {
		l.discard()
	}
	return l.IsDiscarded
}

func (l *Labels) discard() {
	l.IsDiscarded = true
	l.Nodes, l.Edges, l.halts = nil, nil, nil
	l.s.Abandon()
}

// mark adds a state to the node of its label.
func (l *Labels) mark(f global.State, bad bool) *Node {
	node := l.NodeOf(f)
	node.Inconsistent = node.Inconsistent || bad
	node.Halted = node.Halted || l.s.Sys.Halted(f)
	return node
}

func (l *Labels) state(f *global.State, depth int, bad bool) {
	if l.giveUp() {
		return
	}
	sys := l.s.Sys
	node := l.mark(*f, bad)
	if bad || sys.Halted(*f) || l.s.IsBeyond(f) {
		return
	}
	moves, err := sys.MovesOfSteps(l.moves, *f)
	if err != nil {
		return // the search ended before it
	}
	l.s.SpendOnMoves(f, len(moves))
	node.Terminal = node.Terminal || len(moves) == 0
	l.moves = moves
	for _, m := range moves {
		before := f.Agents[m.Agent]
		if m.Next == before {
			continue
		}
		f.Agents[m.Agent] = m.Next // a label depends on nothing else
		to := l.NodeOf(*f)
		f.Agents[m.Agent] = before
		if to != node {
			l.Edges[Edge{node, to, l.s.Names.Move(m), m.Kind}] = true
		}
		if m.Message >= 0 && !m.Fault && sys.Agents[m.Agent].States[m.Next].Halted {
			l.halt(*f, m, depth)
		}
	}
}

// NodeOf returns the node of a state, and adds it if it is new.
func (l *Labels) NodeOf(f global.State) *Node {
	l.label = l.s.Names.AppendState(l.label[:0], f.Agents)
	n := l.Nodes[string(l.label)]
	if n == nil {
		name := string(l.label)
		n = &Node{Name: name}
		l.Nodes[name] = n
	}
	return n
}

func (l *Labels) halt(f global.State, m global.Move, depth int) {
	sys := l.s.Sys
	pair := Pair{l.s.Names.Agent(m.Agent, f.Agents[m.Agent]), sys.Messages[m.Message].Label}
	old := l.halts[pair]
	if old == nil || cmp.Or(cmp.Compare(old.Depth, depth), -sys.CompareMoves(old.Fatal, m), sys.Compare(old.Before, f)) > 0 {
		l.halts[pair] = &Halt{pair, f.Clone(), m, depth}
	}
}

// Halts returns the unhandled messages, sorted by their pairs.
func (l *Labels) Halts() []*Halt {
	return slices.SortedFunc(maps.Values(l.halts), func(a, b *Halt) int {
		return cmp.Or(cmp.Compare(a.AgentState, b.AgentState), cmp.Compare(a.Message, b.Message))
	})
}
