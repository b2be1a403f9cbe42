package explorer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// observedTransitions is the maximum number of transitions for which labels are collected without a
// request for a diagram.
const observedTransitions = 1_000_000

// drawer adds labels and diagrams to a report.
type drawer struct {
	*retracer
	shown *global.Path // the path to the reported violation, or nil
}

// addLabels adds the data about labels, if they are requested or cheap, and the diagram.
func (r *drawer) addLabels(report *Report) error {
	var seen *observation
	if r.Found != nil && (r.Transitions <= observedTransitions || r.opts.Graph != NoGraph) {
		if o := r.observe(r.Found); !o.short {
			seen = o
			if err := r.addObservation(report, o); err != nil {
				return err
			}
		}
	}
	if r.opts.Graph != NoGraph {
		report.Diagram = r.diagram(report, seen)
	}
	return nil
}

// addObservation adds the data about labels.
func (r *drawer) addObservation(report *Report, o *observation) error {
	wipes := 0
	for e := range o.edges {
		if e.kind == model.Wipe {
			wipes++
		}
	}
	nodes, edges := len(o.nodes), len(o.edges)
	report.LabelNodes, report.LabelEdges, report.LabelWipeEdges = &nodes, &edges, &wipes
	unhandled := []Unhandled{}
	for _, pair := range o.unhandled() {
		h := o.halts[pair]
		path := r.Found.PathTo(h.before, h.depth)
		path.Moves = append(path.Moves, h.fatal)
		steps, _, err := r.retrace(path)
		if err != nil {
			return err
		}
		unhandled = append(unhandled, Unhandled{AgentState: pair.AgentState, Message: pair.Message, Moves: len(steps), Path: steps})
	}
	report.Unhandled = &unhandled
	return nil
}

// diagram returns the diagram for Options.Graph. If it cannot contain all states, it contains a
// vicinity. The observation is nil if labels were not collected.
func (r *drawer) diagram(report *Report, o *observation) *Diagram {
	if r.Starts == nil {
		return &Diagram{Note: "The diagram is empty: there is no start state."}
	}
	var states visited = r.Found
	note := ""
	if len(report.Bounds) > 0 {
		note = "The search ended early: the diagram may be incomplete."
	}
	if why := r.whyPartial(o); why != "" {
		near := r.vicinity(r.shown)
		states, o = near, r.observe(near)
		switch {
		case near.whole:
			note = ""
		case r.shown != nil:
			note = "Only the surroundings of the path to the violation are drawn: " + why + "."
		default:
			note = "Only the surroundings of the start are drawn: " + why + "."
		}
	}
	var d *Diagram
	if r.opts.Graph == StateGraph {
		d = r.stateDiagram(states)
	} else {
		d = o.diagram()
		if r.shown != nil {
			d.MarkPath(r.names.State(r.shown.Start.Agents), report.Violation.Path)
		}
	}
	d.Note = note
	return d
}

// whyPartial returns why a diagram cannot show all states, or "" if it can.
func (r *drawer) whyPartial(o *observation) string {
	const each = 500 // approximate number of bytes of a state or a move in a diagram of states
	states := r.opts.Graph == StateGraph
	switch {
	case r.Found == nil && r.opts.Search == Random:
		return "a random search does not keep its states"
	case r.Found == nil:
		return "a depth-first search does not keep its states"
	case states && (r.States > MaxDrawnStates || r.Reduced):
		return fmt.Sprintf("there are more than %d states", MaxDrawnStates)
	case o == nil || states && !r.Allows(each*(r.States+r.Transitions)):
		return "the memory limit does not allow more"
	}
	return ""
}

// diagram returns the diagram of labels, sorted.
func (o *observation) diagram() *Diagram {
	d := &Diagram{}
	for _, n := range o.nodes {
		d.Nodes = append(d.Nodes, *n)
	}
	slices.SortFunc(d.Nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	index := map[string]int{}
	for i, n := range d.Nodes {
		index[n.Name] = i
	}
	for e := range o.edges { //tidy:unordered sorted below
		d.Edges = append(d.Edges, Edge{From: index[e.from.Name], To: index[e.to.Name], Label: e.label, Kind: e.kind})
	}
	for _, f := range o.r.Starts {
		if i, found := index[o.r.names.State(f.Agents)]; found && !slices.Contains(d.Starts, i) {
			d.Starts = append(d.Starts, i)
		}
	}
	d.sortEdges()
	return d
}

func (d *Diagram) sortEdges() {
	slices.SortFunc(d.Edges, func(a, b Edge) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.Label, b.Label))
	})
}

// MarkPath marks the nodes and edges on a path, as far as the diagram contains them.
func (d *Diagram) MarkPath(start string, path []trace.Step) {
	nodes := map[string]int{}
	for i := range d.Nodes {
		nodes[d.Nodes[i].Name] = i
	}
	pass := func(label string) int {
		i, drawn := nodes[label]
		if !drawn {
			return -1
		}
		d.Nodes[i].OnPath = true
		return i
	}
	from := pass(start)
	for _, step := range path {
		if step.State == "" { // a handler panics there
			return
		}
		to := pass(step.State)
		d.markEdge(from, to, step.Label)
		from = to
	}
}

func (d *Diagram) markEdge(from, to int, label string) {
	for i := range d.Edges {
		if e := &d.Edges[i]; e.From == from && e.To == to && e.Label == label {
			e.OnPath = true
		}
	}
}
