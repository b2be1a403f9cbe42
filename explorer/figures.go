package explorer

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// addDrawings adds the data about labels, and the diagram.
func addDrawings(r *reporter, report *Report) error {
	if r.decision.IsByProof { // no agent halts
		report.Unhandled = &[]Unhandled{}
	}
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
	if r.isFrugal() {
		labels.opts.Graph = NoGraph
	}
	if err := addGraph(&labels, report); err != nil {
		return err
	}
	report.Diagram = cmp.Or(report.Diagram, &Diagram{Failure: failureOf(report)})
	report.Diagram.Figures = figures
	return nil
}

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
	sys, v := r.System(), report.Violation
	showsPath := v != nil && r.opts.Graph != RoleGraph
	work := int64(rolesWork)
	if showsPath { // most callers then draw only the path
		work = observedWork
	}
	roles, ending := r.source().Roles(work)
	roles.Caption = failureOf(report)
	if !r.found.IsComplete {
		roles.Note = "The search has not seen all states, so moves can be missing."
	} else if ending != search.Completed {
		roles.Note = "Faults and timeouts that happen only far from the start can be missing."
	}
	if !showsPath {
		return []figure.Figure{roles}
	}
	return []figure.Figure{pathFigure(sys, report), roles}
}

// pathFigure adds the story to the violation of a report, and returns its picture.
func pathFigure(sys *model.System, report *Report) figure.Figure {
	v := report.Violation
	told := v.tell(sys)
	v.Story = told.Encode()
	path := figure.OfPath(told)
	path.Caption = failureOf(report)
	return path
}

func (v *Violation) tell(sys *model.System) *story.Story {
	return walk.Along(sys, v.Start, trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom}, v.Reason)
}
