package explorer

import (
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/shift"
)

// folderOf returns the folder of a search. It is nil without Options.Shift.
func folderOf(sys global.System, o Options) (*shift.Folder, error) {
	switch {
	case !o.Shift:
		return nil, nil
	case o.Search != BFS || o.Group != nil:
		return nil, errors.New("only a breadth-first search in one process can use shifts")
	case o.Symmetry || o.Checkpoint != "" || o.Resume != "":
		return nil, errors.New("a search with shifts can use neither symmetry nor checkpoints")
	case len(sys.Model.Fairness) > 0:
		return nil, errors.New("the classes of the system's own fairness can depend on counters: use the default fairness, or search without shifts")
	case sys.Model.Portable() != nil:
		return nil, errors.New("the states of these agents are objects in memory, in which counters cannot be shifted: search without shifts")
	}
	return shift.New(sys), nil
}

func addShifts(r *reporter, report *Report) {
	switch {
	case r.HasFolded():
		report.Assumptions = append(report.Assumptions, shift.Assumption)
	case r.Shift != nil && !report.Complete && report.Violation == nil:
		report.Notes = append(report.Notes, "no state was a shift of another: that needs values of type model.Counter, all of which are positive and grow")
	}
}
