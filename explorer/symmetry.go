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
	if r.opts.Symmetry && r.Symmetry == nil {
		report.Notes = append(report.Notes, "the search used no symmetry: the interchangeable agents all differ in their faults, starts or cuts, or in whether they are observed")
	}
}
