package explorer

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/figure"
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
		figures = r.figures(report)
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

// rolesWork limits the pass that collects the moves for the roles to some seconds, because it has only one goroutine.
const rolesWork = 10 * observedWork

// madeFor returns search.Options.Made.
func madeFor(sys *model.System, o Options) global.Made {
	if o.Graph < DefaultGraph {
		return nil
	}
	return global.NewMade(len(sys.Agents))
}

// figures returns Diagram.Figures.
func (r *reporter) figures(report *Report) []figure.Figure {
	sys, v := r.Sys.Model, report.Violation
	showsPath := v != nil && r.opts.Graph != RoleGraph
	work := int64(rolesWork)
	if showsPath { // most callers then draw only the path
		work = observedWork
	}
	ending := r.Pass(work, r.addFoundMoves)
	if ending != search.Completed {
		r.addCertainMoves()
	}
	roles := figure.OfRoles(sys, r.knownAgents())
	roles.Caption = failureOf(report)
	if !report.Complete {
		roles.Note = "The search has not seen all states, so moves can be missing."
	} else if ending != search.Completed {
		roles.Note = "Faults and timeouts that happen only far from the start can be missing."
	}
	if !showsPath {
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

// addFoundMoves adds the moves of the expanded states to Made. The breadth-first search does not record them, to stay fast.
func (r *reporter) addFoundMoves() {
	if r.Found == nil {
		return
	}
	var moves []global.Move
	r.Found.Expanded(func(f *global.State, _ int, isInconsistent bool) {
		if isInconsistent || r.isBeyond(f) {
			return
		}
		moves, _ = r.Sys.MovesInto(moves, *f) // after an error, the search has made no move either
		r.Spend(workOfMoves(r.Sys, f, len(moves)))
		for _, m := range moves {
			r.Made.Add(f, m)
		}
	})
}

// addCertainMoves adds the local transitions that nothing can prevent. The search has computed them for a state that it
// expanded, so it has made them. They show what happens far from the start, where a pass that has ended early has not been.
func (r *reporter) addCertainMoves() {
	at := &global.State{Agents: make([]uint32, len(r.Sys.Agents))}
	for a := range r.Sys.Agents {
		add := func(message int, moves []local.Transition) {
			for _, t := range moves {
				if !t.Fault && t.Spends == 0 && t.Needs == 0 {
					r.Made.Add(at, global.Move{Agent: a, Message: message, Transition: t})
				}
			}
		}
		for i := range r.Sys.Agents[a].States {
			state := &r.Sys.Agents[a].States[i]
			at.Agents[a] = uint32(i)
			add(-1, state.Own)
			state.Received(func(m uint32, moves []local.Transition) { add(int(m), moves) })
		}
	}
}

// knownAgents returns the local states and the moves of the search, with the moves of the violation.
func (r *reporter) knownAgents() []figure.Agent {
	var kinds []string
	for _, m := range r.Sys.Messages {
		kinds = append(kinds, model.MessageKind(r.Sys.Caller.Body(m.Body)))
	}
	path := (&drawer{&r.retracer, r.shown}).pathStates()
	agents := make([]figure.Agent, len(r.Sys.Agents))
	for a := range agents {
		states := r.Sys.Agents[a].States
		agents[a].Local = func(state int) model.Local { return r.Sys.Caller.Local(model.ID(a+1), states[state].Bytes) }
		for _, start := range r.Starts {
			agents[a].Starts = append(agents[a].Starts, int(start.Agents[a]))
		}
		agents[a].Transitions = func(yield func(figure.Transition) bool) {
			for from, m := range r.Made.Of(a) {
				if !yield(transitionOf(int(from), m, kinds, 0)) {
					return
				}
			}
			for i := range len(path) - 1 {
				m := r.shown.Moves[i]
				isOwn := m.Agent == a && m.Kind.Handler() != ""
				if isOwn && !yield(transitionOf(int(path[i].Agents[a]), m, kinds, i+1)) {
					return
				}
			}
		}
	}
	return agents
}

// transitionOf describes a move from a local state. kinds contains the kind of each message.
func transitionOf(state int, m global.Move, kinds []string, step int) figure.Transition {
	message := ""
	if m.Message >= 0 {
		message = kinds[m.Message]
	}
	t := figure.Transition{From: state, To: int(m.Next), Trigger: figure.Trigger(m.Kind, message, m.Action), IsFault: m.Fault, Step: step}
	for _, sent := range m.Sent {
		t.Sends = append(t.Sends, kinds[sent])
	}
	return t
}
