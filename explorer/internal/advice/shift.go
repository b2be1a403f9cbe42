package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// ObstacleToShifts returns a clause that names a field which keeps the states of a search from folding, or "".
func ObstacleToShifts(s *search.Search) string { return cmp.Or(plainGrowth(s), counterBehind(s)) }

// plainGrowth names the fields that keep growing and are no counters, or returns "".
func plainGrowth(s *search.Search) string {
	var fields []string
	for _, q := range growingQuantities(s, true).of(inAgent) {
		if !q.isCounter {
			fields = append(fields, q.name+" of "+s.Sys.Model.NameOf(model.ID(q.agent+1)))
		}
	}
	if fields == nil {
		return ""
	}
	return slices.Min(fields) + " keeps growing, and its type is not model.Counter"
}

// counterBehind names the counter that is farthest behind another in a state of the last complete level. It returns "" if they differ
// by no more than they do between two elections.
func counterBehind(s *search.Search) (text string) {
	const usualGap = 2
	if s.Found == nil || s.Deepest == 0 {
		return ""
	}
	type field struct {
		name string
		n    int
	}
	widest := usualGap
	s.Found.Level(s.Deepest-1, scanned/16, true, func(f *global.State) {
		var fields []field
		for a, state := range f.Agents {
			measureLocal(s.Sys, a, state, func(name string, n int, isCounter bool) {
				if isCounter && !s.Sys.Agents[a].States[state].Crashed {
					fields = append(fields, field{name + " of " + s.Sys.Model.NameOf(model.ID(a+1)), n})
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
