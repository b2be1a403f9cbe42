package explorer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/drawing"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// Labels need another pass over all states. Without a request for their diagram, it is made only up to a
// number of transitions. After a search that a limit has ended, there is also a limit on its work, of about half a
// second: where messages pile up, a state that takes two words in the search can take thousands in the pass.
const (
	observedTransitions = 1_000_000
	observedWork        = 100_000_000
	cheapNodes          = 1000 // see Options.CheapLabels
)

func (r *reporter) source() drawing.Source {
	return drawing.Source{Search: r.Search, Names: r.names, Shown: r.shown, Numbers: r.numbers}
}

// addGraph adds the data about labels, and the graph of labels or states. The labels of representatives are only some of the system's, so a
// search with symmetry or shifts has no such data, and its diagram is computed again from the start.
func addGraph(r *reporter, report *Report) error {
	if r.Symmetry == nil && !r.HasFolded() {
		return r.addLabels(report)
	}
	if r.opts.Graph == NoGraph {
		return nil
	}
	report.Diagram = r.diagram(report, nil)
	report.Diagram.Failure = failureOf(report)
	if report.Diagram.Note != "" && r.Starts != nil {
		report.Diagram.Note = "Only some states are drawn: a search with symmetry does not keep all."
		if r.HasFolded() {
			report.Diagram.Note = "Only some states are drawn: the counters grow for ever."
		}
	}
	return nil
}

// addLabels adds the data about labels, if they are requested or cheap, and the diagram.
func (r *reporter) addLabels(report *Report) error {
	if r.isFrugal() && r.opts.Graph == NoGraph {
		if r.Found != nil {
			report.Unhandled = &[]Unhandled{}
		}
		return nil
	}
	o := r.observeFound()
	if o != nil && !o.IsDiscarded {
		if err := r.addObservation(report, o); err != nil {
			return err
		}
	}
	if r.opts.Graph != NoGraph {
		report.Diagram = r.diagram(report, o)
		report.Diagram.Failure = failureOf(report)
	}
	return nil
}

// isFrugal reports whether Options.CheapLabels applies.
func (r *reporter) isFrugal() bool { return r.opts.CheapLabels && r.Halted == 0 }

// observeFound returns the labels of the states that the search has found, or nil if they are not worth a pass.
func (r *reporter) observeFound() *drawing.Labels {
	switch {
	case r.Found == nil:
		return nil
	case r.opts.Graph == LabelGraph:
		return r.observe(r.Found, 0)
	case r.Transitions > observedTransitions:
		return nil
	case r.hasEndedEarly():
		return r.observe(r.Found, observedWork)
	}
	return r.observe(r.Found, 0)
}

// observe collects the labels of some states, with at most some work; 0: any.
func (r *reporter) observe(states drawing.Visited, work int64) *drawing.Labels {
	limits := drawing.Limits{Work: work, IsDrawn: r.opts.Graph == LabelGraph}
	if r.isFrugal() && r.Transitions > observedTransitions {
		limits.Nodes = cheapNodes
	}
	return r.source().Labels(states, limits)
}

// hasEndedEarly reports whether a limit or an interrupt has left states unexplored. A depth does not: it defines them.
func (r *retracer) hasEndedEarly() bool { return r.Cut.IsMidway() && r.Left > 0 }

// isUsable reports whether a pass has seen all that the report can be expected to contain. If the search has ended
// early, so can a pass that was requested: both go level by level.
func (r *reporter) isUsable(ending search.Ending) bool {
	mayBePartial := r.opts.Graph == LabelGraph && r.hasEndedEarly()
	return ending == search.Completed || mayBePartial
}

// addObservation adds the data about labels, as far as they are known.
func (r *reporter) addObservation(report *Report, o *drawing.Labels) (err error) {
	if r.decision.IsByProof { // the search has seen only some labels
		return nil
	}
	if o.Ending == search.Completed {
		wipes := 0
		for e := range o.Edges {
			if e.Kind == model.Wipe {
				wipes++
			}
		}
		nodes, edges := len(o.Nodes), len(o.Edges)
		report.LabelNodes, report.LabelEdges, report.LabelWipeEdges = &nodes, &edges, &wipes
	}
	ending := o.Ending
	if r.isUsable(ending) {
		var unhandled []Unhandled
		ending = max(ending, r.Pass(0, func() { unhandled, err = r.unhandledPaths(o) }))
		if r.isUsable(ending) {
			report.Unhandled = &unhandled
		}
	}
	if ending != search.Completed && r.opts.Graph == LabelGraph && r.Halted > 0 {
		report.Notes = append(report.Notes, fmt.Sprintf("%s has ended the search for unhandled messages", r.Cause(ending)))
	}
	return err
}

// unhandledPaths returns the unhandled messages with their paths, until the current pass ends.
func (r *reporter) unhandledPaths(o *drawing.Labels) ([]Unhandled, error) {
	unhandled := []Unhandled{}
	levels := r.Found.LevelSizes()
	for _, h := range o.Halts() {
		work := int64(0)
		for _, states := range levels[:h.Depth] { // PathTo reads them all
			work += states + workOfRetracing
		}
		if !r.Spend(int(min(work, math.MaxInt32))) {
			break
		}
		path := r.Sys.Before(r.Found.PathTo(h.Before, h.Depth), h.Fatal)
		path.Moves = append(path.Moves, h.Fatal)
		steps, _, err := r.retrace(path)
		if err != nil {
			return nil, err
		}
		unhandled = append(unhandled, Unhandled{AgentState: h.AgentState, Message: h.Message, Moves: len(steps), Path: steps})
	}
	return unhandled, nil
}

// diagram returns the diagram for Options.Graph. If it cannot contain all states, it contains a
// vicinity. The observation is nil if labels were not collected.
func (r *reporter) diagram(report *Report, o *drawing.Labels) *Diagram {
	if r.Starts == nil {
		return &Diagram{Note: "The diagram is empty: there is no start state."}
	}
	var states drawing.Visited = r.Found
	note := ""
	if len(report.Bounds) > 0 || r.decision.IsByProof {
		note = "The search ended early: the diagram may be incomplete."
	}
	if why := r.whyPartial(o); why != "" {
		near := r.source().Vicinity(r.opts.Depth)
		states, o = near, r.observe(near, 0)
		switch {
		case near.IsWhole:
			note = ""
		case r.shown != nil:
			note = "Only the surroundings of the path to the violation are drawn: " + why + "."
		default:
			note = "Only the surroundings of the start are drawn: " + why + "."
		}
	}
	var d *Diagram
	if r.opts.Graph != LabelGraph {
		d = r.stateDiagram(states, report.Violation)
	} else {
		d = r.labelDiagram(o, report.Violation)
	}
	d.Note = note
	return d
}

// labelDiagram returns the diagram of labels, with the path to the violation, if there is one.
func (r *reporter) labelDiagram(o *drawing.Labels, v *Violation) *Diagram {
	var names []string
	for i, st := range r.source().PathStates() {
		for i > 0 && len(names) < r.source().NumberOf(i-1) { // a reconnect changes no label
			names = append(names, names[len(names)-1])
		}
		names = append(names, o.NodeOf(st.State).Name)
	}
	d := r.sortedLabels(o)
	if names != nil {
		d.markPath(names, v.Path)
	}
	return d
}

// failureOf returns Diagram.Failure.
func failureOf(report *Report) string {
	v := report.Violation
	if v == nil {
		var sentences []string
		for _, p := range report.Properties {
			if p.Verdict == NotReached {
				sentences = append(sentences, fmt.Sprintf("The property %q is not reached in any state.", p.Name))
			}
		}
		return strings.Join(sentences, " ")
	}
	when := fmt.Sprintf("after move %d", len(v.Path))
	switch {
	case len(v.Path) == 0:
		when = "at the start"
	case v.LoopFrom != nil:
		when = "by an infinite run" // the reason says which moves repeat
	}
	reason, _, _ := strings.Cut(v.Reason, "\n")
	reason += timeouts.Clause(report.TimeoutLimit, true, knob.Command)
	return fmt.Sprintf("The property %q is violated %s: %s", v.Property, when, reason)
}

// whyPartial returns why a diagram cannot show all states, or "" if it can.
func (r *reporter) whyPartial(o *drawing.Labels) string {
	const each = 500 // approximate number of bytes of a state or a move in a diagram of states
	states := r.opts.Graph != LabelGraph
	switch {
	case r.Found == nil && r.opts.Search == Random:
		return "a random search does not keep its states"
	case r.Found == nil:
		return "a depth-first search does not keep its states"
	case r.Symmetry != nil:
		return "a search with symmetry does not keep all states"
	case states && (r.States > MaxDrawnStates || r.Reduced):
		return fmt.Sprintf("there are more than %d states", MaxDrawnStates)
	case !states && o != nil && o.AreTooMany:
		return fmt.Sprintf("there are more than %d labels", cheapNodes)
	case states && !r.Allows(each*(r.States+r.Transitions)), !states && (o == nil || o.IsDiscarded):
		return "the memory limit does not allow more"
	case !states && !r.isUsable(o.Ending):
		return fmt.Sprintf("%s has left no time for more", r.Cause(o.Ending))
	}
	return ""
}

// sortedLabels returns the diagram of labels, without a path.
func (r *reporter) sortedLabels(o *drawing.Labels) *Diagram {
	d := &Diagram{}
	for _, n := range o.Nodes {
		d.Nodes = append(d.Nodes, Node{Name: n.Name, Label: n.Name, Halted: n.Halted, Inconsistent: n.Inconsistent, Terminal: n.Terminal})
	}
	slices.SortFunc(d.Nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	index := map[string]int{}
	for i, n := range d.Nodes {
		index[n.Name] = i
	}
	for e := range o.Edges { //tidy:unordered sorted below
		d.Edges = append(d.Edges, Edge{From: index[e.From.Name], To: index[e.To.Name], Label: e.Label, Kind: e.Kind})
	}
	for _, f := range r.Starts {
		if i, found := index[r.names.State(f.Agents)]; found && !slices.Contains(d.Starts, i) {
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
