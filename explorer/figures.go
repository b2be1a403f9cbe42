package explorer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/figure"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// addDrawings adds the data about labels, and the diagram.
func addDrawings(r *reporter, report *Report) error {
	graph := r.opts.Graph
	if graph < DefaultGraph {
		return addGraph(r, report)
	}
	// A halt violates no property, so only the graph of labels shows where it happens.
	showsHalts := graph == DefaultGraph && report.Violation == nil && r.Halted > 0
	var figures []figure.Figure
	if !showsHalts {
		figures = r.figures(report) // before a graph adds transitions to the tables
	}
	labels := *r
	labels.opts.Graph = LabelGraph
	if r.isWithoutLabels() {
		labels.opts.Graph = NoGraph
	}
	if err := addGraph(&labels, report); err != nil {
		return err
	}
	report.Diagram = cmp.Or(report.Diagram, &Diagram{Failure: failureOf(report)})
	report.Diagram.Figures = figures
	return nil
}

func (r *reporter) isWithoutLabels() bool { return r.opts.CheapLabels && r.Halted == 0 }

// figures returns Diagram.Figures.
func (r *reporter) figures(report *Report) []figure.Figure {
	sys := r.Sys.Model
	roles := figure.OfRoles(sys, r.knownAgents())
	roles.Caption = failureOf(report)
	if !report.Complete {
		roles.Legend += " The search has not seen all states, so moves can be missing."
	}
	v := report.Violation
	if v == nil || r.opts.Graph == RoleGraph {
		return []figure.Figure{roles}
	}
	one := *sys
	if r.shown != nil {
		one = sys.At(r.startOf(*r.shown))
	}
	one.Properties = nil                                  // the path can pass the violation of a property that is not checked
	o, _ := trace.Replay(&one, trace.Path{Steps: v.Path}) // the report has repeated the path already
	path := figure.OfReplay(sys, o, v.Property, v.LoopFrom)
	path.Caption = roles.Caption
	return []figure.Figure{path, roles}
}

// knownAgents returns the local states and transitions of the search, with the moves of the violation.
func (r *reporter) knownAgents() []figure.Agent {
	var kinds []string
	for _, m := range r.Sys.Messages {
		kinds = append(kinds, model.MessageKind(r.Sys.Caller.Body(m.Body)))
	}
	path := (&drawer{&r.retracer, r.shown}).pathStates()
	agents := make([]figure.Agent, len(r.Sys.Agents))
	for a := range agents {
		states := r.Sys.Agents[a].States
		agents[a].States = len(states)
		agents[a].Local = func(state int) model.Local { return r.Sys.Caller.Local(model.ID(a+1), states[state].Bytes) }
		for _, start := range r.Starts {
			agents[a].Starts = append(agents[a].Starts, int(start.Agents[a]))
		}
		agents[a].Transitions = func(yield func(figure.Transition)) {
			for state := range states {
				add := func(message int, moves []local.Transition) {
					for _, t := range moves {
						if r.isPossible(t) {
							yield(transitionOf(state, global.Move{Message: message, Transition: t}, kinds, 0))
						}
					}
				}
				add(-1, states[state].Own)
				states[state].Received(func(m uint32, moves []local.Transition) { add(int(m), moves) })
			}
			for i := range len(path) - 1 {
				if m := r.shown.Moves[i]; m.Agent == a && m.Kind.Handler() != "" {
					yield(transitionOf(int(path[i].Agents[a]), m, kinds, i+1))
				}
			}
		}
	}
	return agents
}

// isPossible reports whether the budgets of the system ever permit a transition.
func (r *reporter) isPossible(t local.Transition) bool {
	isEmpty := func(b model.Budget) bool { return r.Sys.Model.Budgets[b] == 0 }
	return !t.Fails && !slices.ContainsFunc(local.Needs(t.Spends).Of(r.Sys.Budgets), isEmpty)
}

// transitionOf describes a move from a local state. kinds contains the kind of each message.
func transitionOf(state int, m global.Move, kinds []string, step int) figure.Transition {
	t := figure.Transition{From: state, To: int(m.Next), Trigger: strings.ToLower(m.Kind.String()), IsFault: m.Fault, Step: step}
	switch m.Kind {
	case model.Deliver:
		t.Trigger = "on " + kinds[m.Message]
	case model.Act:
		t.Trigger = m.Action
	}
	for _, sent := range m.Sent {
		t.Sends = append(t.Sends, kinds[sent])
	}
	return t
}
