package search

import (
	"math"
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// none is no vertex.
const none = math.MaxUint32

// graph numbers the states of a test as they are reached, and has them judged.
type graph struct {
	monitor *judge.Monitor
	keys    *keyer
	saw     judge.Observer // is called before a vertex is added

	numbers   map[string]uint32
	vertices  []vertex
	violating uint32 // the first vertex that violates a property, or none
}

// vertex is a state, with what the properties say of it.
type vertex struct {
	judge.Point
	state  *rules.State // nil after it has been expanded
	parent uint32       // from which it was first reached
	isEnd  bool
}

func newGraph(m *judge.Monitor, keys *keyer, saw judge.Observer) *graph {
	return &graph{monitor: m, keys: keys, saw: saw, numbers: map[string]uint32{}, violating: none}
}

// enter returns the key of a successor of a vertex, or of the start, and the part of its Point that is in the key.
func (g *graph) enter(from uint32, s *rules.State, saw judge.Observer) (key []byte, at judge.Point) {
	if from != none {
		at = g.vertices[from].Point
	}
	at = g.monitor.Enter(at, s, saw)
	key = append(g.keys.of(s), at.Due...)
	for _, f := range at.Failures {
		key = append(key, f.Property...)
	}
	return key, at
}

// find returns the vertex of a successor, or none.
func (g *graph) find(from uint32, s *rules.State) uint32 {
	key, _ := g.enter(from, s, func(int, bool) {})
	n, isKnown := g.numbers[string(key)]
	if !isKnown {
		return none
	}
	return n
}

// add returns the vertex of a successor, or of the start.
func (g *graph) add(from uint32, s *rules.State) uint32 {
	key, at := g.enter(from, s, g.saw)
	n, isKnown := g.numbers[string(key)]
	if isKnown {
		return n
	}
	n = uint32(len(g.vertices))
	g.numbers[string(key)] = n
	at = g.monitor.Check(at, s, g.saw)
	if len(at.Failures) > 0 {
		g.violating = min(g.violating, n)
	}
	if len(g.vertices) == cap(g.vertices) {
		g.vertices = slices.Grow(g.vertices, len(g.vertices)) // append alone would copy them four times as much
	}
	g.vertices = append(g.vertices, vertex{at, s.Clone(), from, s.Pause.Over})
	return n
}

// path returns the vertices after each step of the path on which a vertex was first reached.
func (g *graph) path(n uint32) (vertices []uint32) {
	for ; n > 0; n = g.vertices[n].parent {
		vertices = append(vertices, n)
	}
	slices.Reverse(vertices)
	return vertices
}
