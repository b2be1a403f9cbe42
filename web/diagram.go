package web

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// diagramRequest asks for a diagram. If that of labels is too large to read, the answer is the
// part around the current state.
type diagramRequest struct {
	pathRequest
	Graph string // path, roles or labels; empty: labels
	Part  bool   // the whole diagram of labels is known to be too large
}

type diagramAnswer struct {
	SVG  string
	Part bool
	Ways map[string]way // to the labels; nil if a search is needed to find them
}

// way is a path to a label: the first Keep moves of the current path, and then More.
type way struct {
	Keep int
	More []move
}

// A larger diagram is not drawn whole.
const (
	maxNodes = 80
	maxEdges = 240
)

// maxDiagramMoves limits the moves of the path in a diagram, which is drawn again after each move.
const maxDiagramMoves = 100

func (s *server) diagram(ctx context.Context, q diagramRequest) (*diagramAnswer, error) {
	p, err := s.locate(ctx, q.pathRequest)
	if err != nil {
		return nil, err
	}
	d, ways, err := p.diagram(ctx, q)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	if err := graphviz.WholeSVG(ctx, &b, d); err != nil {
		return nil, err
	}
	return &diagramAnswer{SVG: b.String(), Part: ways != nil, Ways: ways}, nil
}

// diagram returns the requested diagram. If that is a part of the labels, it also returns the ways to them.
func (p *position) diagram(ctx context.Context, q diagramRequest) (*explorer.Diagram, map[string]way, error) {
	switch q.Graph {
	case "", "labels":
		return p.labelsWithPath(ctx, q.Part)
	case figure.PathName:
		d, err := p.pathDiagram()
		return d, nil, err
	case figure.RolesName:
		r, err := search(ctx, p.all, diagramSearch(explorer.RoleGraph))
		if err != nil {
			return nil, nil, err
		}
		return r.Diagram, nil, nil
	}
	return nil, nil, fmt.Errorf("field Graph must be path, roles or labels, not %q", q.Graph)
}

// diagramSearch returns the options of a search for a diagram, which is short because the user waits for it.
func diagramSearch(graph explorer.Graph) explorer.Options {
	return explorer.Options{MaxStates: 20_000, MaxTime: 3 * time.Second, Graph: graph, KeepGoing: true, CheapLabels: graph == explorer.RoleGraph}
}

// pathDiagram returns the picture of the path to the position.
func (p *position) pathDiagram() (*explorer.Diagram, error) {
	o := p.Outcome
	var err error
	if !p.at.IsZero() {
		if o.Failures, err = p.failures(); err != nil {
			return nil, err
		}
	}
	told := walk.OfReplay(&p.sys, o, p.loopFrom())
	if p.run != nil && p.run.Property != told.End.Property {
		told.LoopFrom = nil
	}
	f := figure.OfPath(told)
	f.Caption, err = p.caption()
	return &explorer.Diagram{Figures: []figure.Figure{f}}, err
}

// labelsWithPath returns the result of labels, with the path to the position and its failures.
func (p *position) labelsWithPath(ctx context.Context, tooLarge bool) (*explorer.Diagram, map[string]way, error) {
	d, ways, err := p.labels(ctx, tooLarge)
	if err != nil {
		return nil, nil, err
	}
	d.MarkPath(p.Stepper.Label(p.Start), p.Steps())
	if earlier := len(d.Path) - maxDiagramMoves; earlier > 0 {
		clear(d.Path[:earlier]) // the others keep their numbers
		d.Note = fmt.Sprintf("Only the last %d moves are numbered. ", maxDiagramMoves)
	}
	d.Note += digraph.LabelsNote
	d.Failure, err = p.caption()
	return d, ways, err
}

// caption returns what fails at the position, or "".
func (p *position) caption() (string, error) {
	if p.at.IsZero() {
		return fmt.Sprintf("The handler of move %d panics.", len(p.Made)), nil
	}
	failures, err := p.failures()
	var sentences []string
	for _, f := range failures {
		if f.Property == "" {
			sentences = append(sentences, f.String())
		} else {
			sentences = append(sentences, fmt.Sprintf("The property %q is violated: %s", f.Property, f.Reason))
		}
	}
	return strings.Join(sentences, ". "), err
}

// labels returns the whole diagram or, if that is too large, a part and the ways to its labels.
func (p *position) labels(ctx context.Context, tooLarge bool) (*explorer.Diagram, map[string]way, error) {
	if tooLarge {
		return p.surroundings()
	}
	r, err := search(ctx, p.all, diagramSearch(explorer.LabelGraph))
	if err != nil {
		return nil, nil, err
	}
	d := r.Diagram
	if d == nil || !exhaustive(r) || len(d.Nodes) > maxNodes || len(d.Edges) > maxEdges || p.leaves(d) {
		return p.surroundings()
	}
	for i := range d.Nodes { // the page marks its own path
		d.Nodes[i].OnPath = false
	}
	for i := range d.Edges {
		d.Edges[i].OnPath = false
	}
	return d, nil, nil
}

// leaves reports whether the path has a label that a diagram lacks: users can go on after a
// violation, where the search stops.
func (p *position) leaves(d *explorer.Diagram) bool {
	return slices.ContainsFunc(p.Steps(), func(s trace.Step) bool {
		return s.State != "" && !slices.ContainsFunc(d.Nodes, func(n explorer.Node) bool { return n.Name == s.State })
	})
}

// surroundings returns the part of the diagram with the path and the moves that are
// possible now, and a way to each label. A Stepper makes it, so that states have the same names as
// on the page.
func (p *position) surroundings() (*explorer.Diagram, map[string]way, error) {
	d, ways := &explorer.Diagram{Starts: []int{0}}, map[string]way{}
	visit := func(st stepper.State, w way) int {
		label := p.Stepper.Label(st)
		i := slices.IndexFunc(d.Nodes, func(n explorer.Node) bool { return n.Name == label })
		if i < 0 {
			i = len(d.Nodes)
			d.Nodes = append(d.Nodes, explorer.Node{Name: label, Label: label})
		}
		if i == len(ways) || w.More == nil { // of the path, the last visit counts
			ways[label] = w
		}
		for _, f := range p.Stepper.Failures(st) {
			d.Nodes[i].Halted = d.Nodes[i].Halted || f.Property == ""
			d.Nodes[i].Inconsistent = d.Nodes[i].Inconsistent || f.Property != ""
		}
		return i
	}
	follow := func(from int, c stepper.Choice, w way) int {
		if c.Next.IsZero() { // the handler panics
			return from
		}
		e := explorer.Edge{From: from, To: visit(c.Next, w), Label: c.Label, Kind: c.Move.Kind}
		if e.From != e.To && !slices.Contains(d.Edges, e) {
			d.Edges = append(d.Edges, e)
		}
		return e.To
	}
	first := max(0, len(p.Made)-maxDiagramMoves)
	at := visit(p.State(first), way{Keep: first})
	for i, c := range p.Made[first:] {
		at = follow(at, c, way{Keep: first + i + 1})
	}
	const maxSuccessors = 20
	maxLabels := len(d.Nodes) + maxSuccessors
	choices, err := p.choices()
	for _, c := range choices {
		if len(d.Nodes) < maxLabels {
			follow(at, c, way{len(p.Made), []move{{c.Label, c.Body}}})
		}
	}
	return d, ways, err
}
