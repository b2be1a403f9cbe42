package digraph

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
)

// withPath returns the picture of a diagram in which each move of the path has an edge of its own,
// even if it stays in its node or repeats an earlier move.
func withPath(d *explorer.Diagram) *picture {
	p := &picture{Diagram: *d, numbers: map[int]int{}}
	p.Edges = slices.Clone(d.Edges)
	nodes := map[string]int{}
	for i, n := range d.Nodes {
		if n.OnPath {
			nodes[n.Name] = i
		}
	}
	unnumbered := map[explorer.Edge]int{}
	for i, e := range d.Edges {
		if e.OnPath {
			unnumbered[explorer.Edge{From: e.From, To: e.To, Label: e.Label}] = i
		}
	}
	for i, m := range d.Path {
		from, begins := nodes[m.From]
		to, ends := nodes[m.To]
		if !begins || !ends { // the caller has left out a part of the path
			continue
		}
		e := explorer.Edge{From: from, To: to, Label: m.Label}
		at, exists := unnumbered[e]
		delete(unnumbered, e)
		if !exists {
			at = len(p.Edges)
			p.Edges = append(p.Edges, explorer.Edge{From: from, To: to, Label: m.Label, Kind: m.Kind, OnPath: true})
		}
		p.numbers[at] = i + 1
	}
	p.nodeIs, p.edgeIs = make([]mark, len(p.Nodes)), make([]mark, len(p.Edges))
	return p
}

// pictureOf is withPath for drawing. The numbers are in the labels, because Graphviz reserves no
// space for an xlabel.
func pictureOf(d *explorer.Diagram) *picture {
	p := withPath(d)
	for i, e := range p.Edges {
		if number := p.numbers[i]; number > 0 {
			p.Edges[i].Label = fmt.Sprintf("%d. %s%s", number, e.Label, p.content(number))
		}
	}
	p.faded = len(p.numbers) > 0
	p.numbers = nil
	return p
}

// content returns the text to append to the move of the path with a number, or "".
func (p *picture) content(number int) string {
	if content := p.Path[number-1].Content; content != "" {
		return " " + content
	}
	return ""
}

// fade makes an arrow translucent, so that the labels of the path stay readable where it crosses
// them. Graphviz does not route arrows around the label of a loop.
func fade(a attributes, e *explorer.Edge) {
	a["color"], a["fontcolor"] = `"#00000048"`, "gray40"
	if e.Kind.Fault() {
		a["color"], a["fontcolor"] = `"#cd000048"`, "indianred"
	}
}
