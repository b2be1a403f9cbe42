package explorer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/shift"
	"github.com/caulk-go/caulk/model"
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
	obstacle := cmp.Or(plainGrowth(r), counterBehind(r))
	switch {
	case !r.HasFolded():
		report.Notes = append(report.Notes, "no state was a shift of another: "+cmp.Or(obstacle, "that needs values of type model.Counter, all of which are positive and grow"))
	case obstacle != "":
		report.Notes = append(report.Notes, "some states are no shift of an earlier one: "+obstacle)
	}
}

// plainGrowth names the fields that keep growing and are no counters, or returns "".
func plainGrowth(r *reporter) string {
	var fields []string
	for q := range growingQuantities(r, true) { //tidy:unordered the names are sorted
		if !q.isCopies() && !q.isCounter {
			fields = append(fields, q.name+" of "+r.Sys.Model.NameOf(model.ID(q.agent+1)))
		}
	}
	if fields == nil {
		return ""
	}
	return slices.Min(fields) + " keeps growing, and its type is not model.Counter"
}

// counterBehind names the counter that is farthest behind another in a state of the last complete level. It returns "" if they differ
// by no more than they do between two elections.
func counterBehind(r *reporter) (text string) {
	const usualGap = 2
	if r.Found == nil || r.Deepest == 0 {
		return ""
	}
	type field struct {
		name string
		n    int
	}
	widest := usualGap
	r.Found.Level(r.Deepest-1, scanned/16, true, func(f *global.State) {
		var fields []field
		for a, state := range f.Agents {
			measureLocal(r.Sys, a, state, func(name string, n int, isCounter bool) {
				if isCounter && !r.Sys.Agents[a].States[state].Crashed {
					fields = append(fields, field{name + " of " + r.Sys.Model.NameOf(model.ID(a+1)), n})
				}
			})
		}
		slices.SortFunc(fields, func(a, b field) int { return cmp.Or(a.n-b.n, strings.Compare(a.name, b.name)) })
		if len(fields) == 0 || fields[len(fields)-1].n-fields[0].n <= widest {
			return
		}
		low, high := fields[0], fields[len(fields)-1]
		widest = high.n - low.n
		text = fmt.Sprintf("%s stays at %d while %s reaches %d; such states are never folded, but an effort looks for loops among them", low.name, low.n, high.name, high.n)
	})
	return text
}
