package explorer

import (
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/symmetry"
)

// symmetryOf returns the group of a search. It is nil without Options.Symmetry, and if the setting leaves no agents
// interchangeable.
func symmetryOf(sys global.System, checker *property.Checker, o Options) (*symmetry.Group, error) {
	if !o.Symmetry {
		return nil, nil
	}
	if o.Search != BFS {
		return nil, errors.New("only a breadth-first search can use symmetry")
	}
	classes, err := symmetry.Classes(sys.Model)
	if err != nil {
		return nil, err
	}
	// A cycle of representatives need not be a cycle of the system, and fairness is about single agents.
	for _, p := range checker.Properties {
		if p.Kind.Liveness() {
			return nil, fmt.Errorf("the property %q is about infinite runs: check it without symmetry, and the others with it", p.Name)
		}
	}
	if err := sys.Model.Portable(); err != nil {
		return nil, errors.New("the states of these agents are objects in memory, in which IDs cannot be exchanged: search without symmetry")
	}
	if classes == nil {
		return nil, nil
	}
	return symmetry.New(sys, classes), nil
}

func addSymmetry(r *reporter, report *Report) {
	report.Symmetry = r.Classes()
	if r.opts.Symmetry && r.Symmetry == nil {
		report.Notes = append(report.Notes, "the search used no symmetry: the interchangeable agents all differ in their faults, starts or cuts, or in whether they are observed")
	}
}

// addGraph adds the data about labels, and the graph of labels or states. The labels of representatives are only some of the system's, so a
// search with symmetry or shifts has no such data, and its diagram is computed again from the start.
func addGraph(r *reporter, report *Report) error {
	d := &drawer{&r.retracer, r.shown}
	if r.Symmetry == nil && !r.HasFolded() {
		return d.addLabels(report)
	}
	if r.opts.Graph == NoGraph {
		return nil
	}
	report.Diagram = d.diagram(report, nil)
	report.Diagram.Failure = failureOf(report)
	if report.Diagram.Note != "" && r.Starts != nil {
		report.Diagram.Note = "Only some states are drawn: a search with symmetry does not keep all."
		if r.HasFolded() {
			report.Diagram.Note = "Only some states are drawn: the counters grow for ever."
		}
	}
	return nil
}
