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

// counterBehind names the counter that is farthest behind another in a state of the last complete
// level. It returns "" if they differ by no more than they do between two elections, or than they did
// at half the depth.
func counterBehind(s *search.Search) string {
	const usualGap = 2
	if s.Found == nil || s.Deepest == 0 {
		return ""
	}
	earlier, last := widestGap(s, (s.Deepest-1)/2), widestGap(s, s.Deepest-1)
	if last.width() <= max(usualGap, earlier.width()) {
		return ""
	}
	verb := "is only at"
	if last.low == earlier.low {
		verb = "stays at"
	}
	return fmt.Sprintf("%s %s %d while %s reaches %d; such states are never folded, but an effort looks for loops among them",
		last.low.name, verb, last.low.n, last.high.name, last.high.n)
}

// counter is a field of the type model.Counter, with its value.
type counter struct {
	name string
	n    int
}

// gap contains the lowest and the highest counter of a state.
type gap struct{ low, high counter }

func (g gap) width() int { return g.high.n - g.low.n }

// widestGap returns the widest gap among the agents that run, in the first states of a level.
func widestGap(s *search.Search, level int) (widest gap) {
	s.Found.Level(level, scanned/16, true, func(f *global.State) {
		var counters []counter
		for a, state := range f.Agents {
			measureLocal(s.Sys, a, state, func(name string, n int, isCounter bool) {
				if isCounter && !s.Sys.Agents[a].States[state].Crashed {
					counters = append(counters, counter{name + " of " + s.Sys.Model.NameOf(model.ID(a+1)), n})
				}
			})
		}
		if len(counters) == 0 {
			return
		}
		slices.SortFunc(counters, func(a, b counter) int { return cmp.Or(a.n-b.n, strings.Compare(a.name, b.name)) })
		g := gap{counters[0], counters[len(counters)-1]}
		if g.width() > widest.width() {
			widest = g
		}
	})
	return widest
}
