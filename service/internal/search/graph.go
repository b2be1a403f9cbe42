package search

import (
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/trace"
)

// successorFunc receives a successor of a state, with the moves that lead to it. It must keep neither.
type successorFunc func(moves []rules.Move, next *rules.State)

// graph numbers the states of a test as they are reached. To the explorer, it is one agent whose state
// is such a number.
type graph struct {
	rules  *rules.Rules
	keys   *keyer
	expand func(s *rules.State, yield successorFunc)
	named  bool // states and moves have names for people, which costs time and memory

	// ordered expands the first vertices in the order of their numbers, instead of the explorer's. Of equally
	// short paths, it then shows the one in which the first jobs move first.
	ordered bool

	mu        sync.Mutex
	numbers   map[string]uint32
	vertices  []vertex
	snapshots map[string]*snapshot
	labels    []string            // of the vertices, if named
	names     map[uint32][]string // of the edges of each vertex, if named
	unforced  map[string]bool     // names of edges that a run need not take
}

// vertex is a state.
type vertex struct {
	state     *rules.State // nil after it has been expanded
	edges     []uint32
	snapshot  *snapshot
	failure   *process.Failure
	succeeded uint64 // a bit for each job
	over      bool
}

func newGraph(r *rules.Rules, keys *keyer, expand func(*rules.State, successorFunc), named bool) *graph {
	return &graph{
		rules: r, keys: keys, expand: expand, named: named,
		numbers: map[string]uint32{}, snapshots: map[string]*snapshot{}, names: map[uint32][]string{}, unforced: map[string]bool{},
	}
}

// add returns the number of a state.
func (g *graph) add(s *rules.State) uint32 {
	key := g.keys.of(s)
	if n, known := g.numbers[string(key)]; known {
		return n
	}
	n := uint32(len(g.vertices))
	g.numbers[string(key)] = n
	s = s.Clone()
	v := vertex{state: s, failure: s.Failure, over: s.Rest.Over}
	key = g.keys.appendSnapshot(key[:0], s)
	v.snapshot = g.snapshots[string(key)]
	if v.snapshot == nil {
		v.snapshot = &snapshot{data: s.Data, jobs: s.Jobs}
		g.snapshots[string(key)] = v.snapshot
	}
	for j, job := range s.Jobs {
		if job.Succeeded() {
			v.succeeded |= 1 << j
		}
	}
	g.vertices = append(g.vertices, v)
	if g.named {
		g.labels = append(g.labels, story.Label(g.rules, s))
	}
	return n
}

// edges returns the successors of a vertex, each once.
func (g *graph) edges(n uint32) []uint32 {
	s := g.vertices[n].state
	if s == nil {
		return g.vertices[n].edges
	}
	const first = 128
	if g.ordered && n > 0 && n < first {
		g.edges(n - 1)
	}
	edges := make([]uint32, 0, 4)
	g.expand(s, func(moves []rules.Move, next *rules.State) {
		to := g.add(next)
		if g.named {
			g.addName(n, story.Name(g.rules, s, moves[0], next))
		}
		if g.named || !slices.Contains(edges, to) {
			edges = append(edges, to)
		}
	})
	g.vertices[n].state = nil
	g.vertices[n].edges = edges
	return edges
}

func (g *graph) addName(n uint32, name string) {
	unique := name
	for k := 2; slices.Contains(g.names[n], unique); k++ {
		unique = fmt.Sprintf("%s (case %d)", name, k)
	}
	g.names[n] = append(g.names[n], unique)
}

// name returns the name of an edge.
func (g *graph) name(n uint32, edge int) string {
	name := strconv.Itoa(edge)
	if g.named {
		name = g.names[n][edge]
	}
	if g.vertices[n].over { // a run can stop there, and nowhere else
		name += ", after the end"
		g.unforced[name] = true
	}
	return name
}

// follow returns the vertices after each step of one of the explorer's paths.
func (g *graph) follow(path []trace.Step) (vertices []uint32) {
	at := uint32(0)
	for _, step := range path {
		for i, to := range g.vertices[at].edges {
			if g.name(at, i) == step.Move {
				vertices = append(vertices, to)
				at = to
				break
			}
		}
	}
	return vertices
}

func (g *graph) vertexOf(v model.View) vertex {
	n := v.State(1).(uint32)
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.vertices[n]
}

// system returns the graph as a system. Its start is the first state that was added.
func (g *graph) system(j *judge) model.System {
	class := func(m model.Move) string {
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.unforced[m.Action] {
			return ""
		}
		return "any move"
	}
	return model.System{
		Agents:     []model.Node{node{model.Named("service", model.Of(agent{g})), g}},
		Properties: j.properties(g),
		Fairness:   []model.Fairness{{Class: class}},
	}
}

// agent has the methods that every agent needs.
type agent struct{ g *graph }

type messages = []model.Message[struct{}]

func (agent) Fresh(model.ID, []model.ID, int) (uint32, messages) { return 0, nil }

func (agent) Receive(n uint32, _ model.Message[struct{}]) (uint32, messages) { return n, nil }

// Actions only announces that there are some: node lists them.
func (agent) Actions() []model.Action[uint32, struct{}] {
	return []model.Action[uint32, struct{}]{{Name: "move", Do: func(n uint32) (uint32, messages, bool) { return n, nil, false }}}
}

func (a agent) Label(n uint32) string {
	if !a.g.named {
		return ""
	}
	a.g.mu.Lock()
	defer a.g.mu.Unlock()
	return a.g.labels[n]
}

// Present returns the data of the fakes, by their names.
func (a agent) Present(n uint32) any {
	a.g.mu.Lock()
	defer a.g.mu.Unlock()
	data := map[string]any{}
	for i, f := range a.g.rules.Table.Host.Fakes {
		data[f.Name] = f.Present(a.g.vertices[n].snapshot.data[i].Value)
	}
	return data
}

// node is the agent with its moves.
type node struct {
	model.Node
	g *graph
}

// ListOutcomes is called by package model in place of the actions.
func (n node) ListOutcomes(at model.Site, l model.Local) []model.Outcome {
	n.g.mu.Lock()
	defer n.g.mu.Unlock()
	from := l.State.(uint32)
	outcomes := at.Buffer[:0]
	for i, to := range n.g.edges(from) {
		move := model.Move{Kind: model.Act, Action: n.g.name(from, i), From: at.Self, To: at.Self}
		outcomes = append(outcomes, model.Outcome{Move: move, Next: model.Local{State: to}})
	}
	return outcomes
}
