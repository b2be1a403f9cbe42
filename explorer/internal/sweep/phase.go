package sweep

import "slices"

// A step depends on the steps that produce its first state, or a message of its guard. A phase is a set of steps that depend on no step
// outside it. Every path can be sorted so that they come first; README.md says why. So they are made in all states, and then never again.

// graph has a vertex for each message, label, local state and step. Each has an edge to what it depends on directly.
type graph struct {
	edges     [][]int32
	firstStep int32 // the steps are the last vertices

	// Of Tarjan's algorithm for strongly connected components.
	stack []int32
	low   []int32 // 0 before the visit, and finished after its component

	isLate  []bool // it depends on a step outside its component
	hasStep []bool // it is late, or its component has a step
}

const finished = 1<<31 - 1

// takePhase removes the steps that depend only on steps which depend on them, too, and returns them by agent.
func (t *table) takePhase() [][]step {
	g := t.dependencies()
	phase := make([][]step, len(t.steps))
	vertex := g.firstStep
	for a, steps := range t.steps {
		t.steps[a] = steps[:0]
		for _, s := range steps {
			if g.low[vertex] == 0 {
				g.visit(vertex)
			}
			if g.isLate[vertex] {
				t.steps[a] = append(t.steps[a], s)
			} else {
				phase[a] = append(phase[a], s)
			}
			vertex++
		}
	}
	return phase
}

func (t *table) dependencies() *graph {
	g := &graph{edges: make([][]int32, len(t.links))}
	add := func(vertices int) (first int32) {
		g.edges = append(g.edges, make([][]int32, vertices)...)
		return int32(len(g.edges) - vertices)
	}
	labels := map[list]int32{}
	t.update(func(s *step) {
		for _, label := range t.items[s.needs] {
			if _, isKnown := labels[label]; isKnown {
				continue
			}
			vertex := add(1)
			labels[label] = vertex
			for _, m := range t.items[label] {
				g.edges[vertex] = append(g.edges[vertex], int32(m))
			}
		}
	})
	var firstState []int32
	for _, classes := range t.class {
		firstState = append(firstState, add(len(classes)))
	}
	g.firstStep = int32(len(g.edges))
	for a, steps := range t.steps {
		for _, s := range steps {
			t.spend(2 * ofLookup)
			vertex := add(1)
			g.edges[vertex] = []int32{firstState[a] + int32(s.from)}
			for _, label := range t.items[s.needs] {
				g.edges[vertex] = append(g.edges[vertex], labels[label])
			}
			to := firstState[a] + int32(s.to)
			g.edges[to] = append(g.edges[to], vertex)
			for _, m := range t.items[s.sends] {
				g.edges[m] = append(g.edges[m], vertex)
			}
		}
	}
	g.low, g.isLate, g.hasStep = make([]int32, len(g.edges)), make([]bool, len(g.edges)), make([]bool, len(g.edges))
	return g
}

func (g *graph) visit(v int32) {
	g.stack = append(g.stack, v)
	position := int32(len(g.stack))
	g.low[v] = position
	for _, next := range g.edges[v] {
		if g.low[next] == 0 {
			g.visit(next)
		}
		g.low[v] = min(g.low[v], g.low[next])
		g.isLate[v] = g.isLate[v] || g.hasStep[next] // only a finished vertex has that
	}
	if g.low[v] < position {
		return
	}
	component := g.stack[position-1:]
	isLate := slices.ContainsFunc(component, func(u int32) bool { return g.isLate[u] })
	hasStep := isLate || slices.Max(component) >= g.firstStep
	for _, u := range component {
		g.low[u], g.isLate[u], g.hasStep[u] = finished, isLate, hasStep
	}
	g.stack = g.stack[:position-1]
}
