// Package graph decides when two states of a test are the same, and numbers the different ones as they are reached. It does not
// know which moves are tried, or in which order.
package graph

import (
	"math"
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// None is no vertex.
const None = math.MaxUint32

// Graph numbers the states of a test as they are reached, and has them judged.
type Graph struct {
	Monitor *judge.Monitor
	Keys    *Keys
	saw     judge.Observer // is called before a vertex is added

	numbers   map[string]uint32
	Vertices  []Vertex
	Violating uint32 // the first vertex that violates a property, or None
}

// Vertex is a state, with what the properties say of it.
type Vertex struct {
	judge.Point
	State  *rules.State // nil after it has been expanded
	parent uint32       // from which it was first reached
	IsEnd  bool
}

// New returns an empty graph.
func New(m *judge.Monitor, keys *Keys, saw judge.Observer) *Graph {
	return &Graph{Monitor: m, Keys: keys, saw: saw, numbers: map[string]uint32{}, Violating: None}
}

// enter returns the key of a successor of a vertex, or of the start, and the part of its Point that is in the key.
func (g *Graph) enter(from uint32, s *rules.State, saw judge.Observer) (key []byte, at judge.Point) {
	if from != None {
		at = g.Vertices[from].Point
	}
	at = g.Monitor.Enter(at, s, saw)
	key = append(g.Keys.Of(s), at.Due...)
	for _, f := range at.Failures {
		key = append(key, f.Property...)
	}
	return key, at
}

// Find returns the vertex of a successor, or None.
func (g *Graph) Find(from uint32, s *rules.State) uint32 {
	key, _ := g.enter(from, s, func(int, bool) {})
	n, isKnown := g.numbers[string(key)]
	if !isKnown {
		return None
	}
	return n
}

// Add returns the vertex of a successor, or of the start.
func (g *Graph) Add(from uint32, s *rules.State) uint32 {
	key, at := g.enter(from, s, g.saw)
	n, isKnown := g.numbers[string(key)]
	if isKnown {
		return n
	}
	n = uint32(len(g.Vertices))
	g.numbers[string(key)] = n
	at = g.Monitor.Check(at, s, g.saw)
	if len(at.Failures) > 0 {
		g.Violating = min(g.Violating, n)
	}
	if len(g.Vertices) == cap(g.Vertices) {
		g.Vertices = slices.Grow(g.Vertices, len(g.Vertices)) // append alone would copy them four times as much
	}
	g.Vertices = append(g.Vertices, Vertex{at, s.Clone(), from, s.Pause.Over})
	return n
}

// Path returns the vertices after each step of the path on which a vertex was first reached.
func (g *Graph) Path(n uint32) (vertices []uint32) {
	for ; n > 0; n = g.Vertices[n].parent {
		vertices = append(vertices, n)
	}
	slices.Reverse(vertices)
	return vertices
}
