package digraph

import (
	"fmt"
	"slices"
	"strings"
)

// part returns the most important part of a picture, with limited numbers of nodes and edges, or p
// itself if it is small enough. It keeps the violating path, from its end back to the start, and
// then the successors of kept nodes, nearest first. Without a path, it begins at the first start
// state, and continues with the next if there are no more successors. For the edges, see subset.
//
// Note describes what is missing, and More marks nodes with missing successors. There is at least
// one node, and as much of the violating path as the limit for nodes permits, even if there are
// then too many edges.
func (p *picture) part(nodes, edges int) *picture {
	if len(p.Nodes) <= nodes && len(p.Edges) <= edges {
		return p
	}
	focus := p.focus()
	kept := p.candidates(focus)
	rank := map[int]int{}
	for r, i := range kept {
		rank[i] = r + 1
	}
	brought := make([]int, len(kept)) // the number of edges between each node and earlier ones
	for _, e := range p.Edges {
		if from, to := rank[e.From], rank[e.To]; from > 0 && to > 0 {
			brought[max(from, to)-1]++
		}
	}
	size, sum := 1, brought[0]
	for size < min(nodes, len(kept)) && (size < len(focus) || sum+brought[size] <= edges) {
		sum += brought[size]
		size++
	}
	part := p.subset(kept[:size])
	part.Note = strings.TrimSpace(p.omittedNote(size, len(focus)) + " " + p.Note)
	return part
}

// omittedNote describes what is missing in a part with size nodes, of which focus nodes are the
// focus.
func (p *picture) omittedNote(size, focus int) string {
	near := "the bold path and its surroundings"
	switch {
	case focus == 0:
		near = "the start and its successors"
	case p.compared:
		near = "the path to the nearest difference and its surroundings"
	case focus > size:
		near = "the end of the bold path"
	case focus == size:
		near = "the bold path"
	}
	return fmt.Sprintf("The diagram shows %d of %d boxes: %s. A box whose label ends in → has more outgoing arrows. The DOT output contains all %[2]d boxes.", size, len(p.Nodes), near)
}

// subset returns the picture with some of the nodes. Only a path can have more than maxNodes. It
// keeps no other edges then, because their layout could take hours.
func (p *picture) subset(kept []int) *picture {
	part := &picture{compared: p.compared, faded: p.faded}
	part.Failure = p.Failure
	index := map[int]int{}
	for _, i := range slices.Sorted(slices.Values(kept)) {
		index[i] = len(part.Nodes)
		part.Nodes = append(part.Nodes, p.Nodes[i])
		part.nodeIs = append(part.nodeIs, p.nodeIs[i])
	}
	for _, i := range p.Starts {
		if start, ok := index[i]; ok {
			part.Starts = append(part.Starts, start)
		}
	}
	for i, e := range p.Edges {
		from, begins := index[e.From]
		to, ends := index[e.To]
		switch {
		case begins && ends && (e.OnPath || len(kept) <= maxNodes):
			e.From, e.To = from, to
			part.Edges = append(part.Edges, e)
			part.edgeIs = append(part.edgeIs, p.edgeIs[i])
		case begins:
			part.Nodes[from].More = true
		}
	}
	return part
}

// candidates returns the nodes that a part can contain, the most important first.
func (p *picture) candidates(focus []int) []int {
	next := p.successors(false)
	listed := make([]bool, len(p.Nodes))
	kept := reachable(focus, next, listed)
	if len(kept) > 0 {
		return kept
	}
	for _, i := range order(&p.Diagram) {
		kept = append(kept, reachable([]int{i}, next, listed)...)
	}
	return kept
}

// focus returns the most important nodes, from the end back to the start: the violating path or, in
// a comparison, the path to the worst change. It can be empty.
func (p *picture) focus() []int {
	if p.compared {
		return p.pathToChange()
	}
	starts := slices.DeleteFunc(slices.Clone(p.Starts), func(i int) bool { return !p.Nodes[i].OnPath })
	path := reachable(starts, p.successors(true), make([]bool, len(p.Nodes)))
	slices.Reverse(path)
	return path
}

// successors returns the successors of each node, or only those on the violating path.
func (p *picture) successors(onPath bool) [][]int {
	next := make([][]int, len(p.Nodes))
	for _, e := range p.Edges {
		if e.OnPath || !onPath {
			next[e.From] = append(next[e.From], e.To)
		}
	}
	return next
}

// reachable returns the nodes that can be reached from some nodes, nearest first, except those
// already listed.
func reachable(from []int, next [][]int, listed []bool) []int {
	var queue []int
	add := func(nodes []int) {
		for _, i := range nodes {
			if !listed[i] {
				listed[i] = true
				queue = append(queue, i)
			}
		}
	}
	add(from)
	for at := 0; at < len(queue); at++ {
		add(next[queue[at]])
	}
	return queue
}

const (
	maxLabels  = 4  // maximum number of moves in the label of an arrow that is not on the path
	labelWidth = 48 // maximum number of characters in a line of a label
)

// mergeArrows returns the picture with one arrow for all moves between the same two nodes that look
// the same. Long labels are split into lines.
func (p *picture) mergeArrows() *picture {
	type look struct {
		from, to      int
		fault, onPath bool
		is            mark
	}
	m := &picture{Diagram: p.Diagram, compared: p.compared, faded: p.faded, nodeIs: p.nodeIs}
	m.Nodes, m.Edges = slices.Clone(p.Nodes), nil
	for i := range m.Nodes {
		m.Nodes[i].Label = wrapText(m.Nodes[i].Label, labelWidth)
	}
	index := map[look]int{}
	labels := [][]string{}
	for i, e := range p.Edges {
		l := look{e.From, e.To, e.Kind.Fault(), e.OnPath, p.edgeIs[i]}
		at, known := index[l]
		if !known {
			at = len(m.Edges)
			index[l] = at
			m.Edges = append(m.Edges, e)
			m.edgeIs = append(m.edgeIs, l.is)
			labels = append(labels, nil)
		}
		labels[at] = append(labels[at], wrapText(e.Label, labelWidth))
	}
	for i, list := range labels {
		if more := len(list) - maxLabels; more > 1 && !m.Edges[i].OnPath {
			list = append(list[:maxLabels], fmt.Sprintf("and %d more", more))
		}
		m.Edges[i].Label = strings.Join(list, "\n")
	}
	return m
}
