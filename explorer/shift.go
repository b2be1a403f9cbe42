package explorer

import (
	"cmp"
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/shift"
)

// folderOf returns the folder of a search. It is nil without Options.Shift.
func folderOf(sys global.System, checker *property.Checker, o Options) (*shift.Folder, error) {
	switch {
	case !o.Shift:
		return nil, nil
	case o.Search != BFS || o.Group != nil:
		return nil, errors.New("only a breadth-first search in one process can use shifts")
	case o.Symmetry || o.Checkpoint != "" || o.Resume != "":
		return nil, errors.New("a search with shifts can use neither symmetry nor checkpoints")
	case len(sys.Model.Fairness) > 0:
		return nil, errors.New("the classes of the system's own fairness can depend on counters: use the default fairness, or search without shifts")
	case checker.Any(func(p *property.Property) bool { return p.Stop != nil }):
		return nil, errors.New("which moves must stop, or are fair steps of a specification, can depend on counters: search without shifts")
	case sys.Model.Portable() != nil:
		return nil, errors.New("the states of these agents are objects in memory, in which counters cannot be shifted: search without shifts")
	}
	return shift.New(sys), nil
}

func addShifts(r *reporter, report *Report) {
	hasGrowingLoop := r.Checker.Any(func(p *property.Property) bool { return p.Lasso != nil && p.Lasso.Growth > 0 })
	if r.HasFolded() || hasGrowingLoop {
		report.Assumptions = append(report.Assumptions, shift.Assumption)
	}
	if r.Shift == nil || report.Complete || report.Violation != nil {
		return
	}
	obstacle := advice.ObstacleToShifts(r.Search)
	switch {
	case !r.HasFolded():
		report.Notes = append(report.Notes, "no state was a shift of another: "+cmp.Or(obstacle, "that needs values of type model.Counter, all of which are positive and grow"))
	case obstacle != "":
		report.Notes = append(report.Notes, "some states are no shift of an earlier one: "+obstacle)
	}
}
