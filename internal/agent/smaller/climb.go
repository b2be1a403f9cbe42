package smaller

import (
	"cmp"
	"math"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Search searches a smaller system within a limit. An error ends the climb.
type Search func(setting Setting, sys *model.System, limit int64) (Result, error)

// Result describes the search of a setting.
type Result struct {
	Cost     int64 // in the unit of the limit
	HasEnded bool  // by itself
	Lacks    int   // the number of things that happen in the system, but not in this setting
}

// Invalid is the result of a setting that cannot be searched.
var Invalid = Result{Cost: 1, HasEnded: true, Lacks: math.MaxInt}

// Climb searches the smallest setting, and then raises one value at a time, until a total cost is spent or every further
// step is too large. It never searches the system itself.
//
// It first takes the steps after which the setting lacks less, because a proof without crashes says little about a system with them.
// Otherwise, it takes the step that multiplies the cost least. One expensive step, such as one more agent, would otherwise use
// up what several others need together. To save searches, it assumes that a step costs the same factor as the last one on its axis,
// until that step is the next to be taken.
func (s *Space) Climb(total int64, search Search) error {
	c := &climb{Space: s, search: search, left: total, most: total / searchesAtLimit, at: make([]int, len(s.axes))}
	current, err := c.try(c.at)
	var steps []*step
	for i := range s.axes {
		steps = append(steps, &step{axis: i})
	}
	for current.HasEnded && err == nil && len(steps) > 0 && c.left > 0 {
		next := slices.MinFunc(steps, func(a, b *step) int { return cmp.Compare(a.factor, b.factor) })
		to := slices.Clone(c.at)
		to[next.axis]++
		isOpen := true
		if next.result.Cost == 0 {
			next.result, err = c.try(to)
			isOpen = next.result.HasEnded
			next.factor = float64(next.result.Cost) / float64(current.Cost)
			if next.result.Lacks < current.Lacks {
				next.factor = -1 / next.factor
			}
		} else {
			c.at, current = to, next.result
			next.factor = max(0, next.factor)
			isOpen = c.at[next.axis] < len(s.axes[next.axis].values)
			for _, other := range steps {
				other.result = Result{}
			}
		}
		if !isOpen {
			steps = slices.DeleteFunc(steps, func(other *step) bool { return other == next })
		}
	}
	return err
}

// searchesAtLimit is the number of searches that a climb can afford to be too large.
const searchesAtLimit = 3

type climb struct {
	*Space
	search     Search
	left, most int64 // the cost that remains, and the limit of one search
	at         []int // by axis, the index of the value; beyond the last, that of the system
}

// step raises a value of the current setting.
type step struct {
	axis   int
	result Result  // of the setting after the step; zero if that is not yet searched
	factor float64 // by which it multiplies the cost, as last measured; 0 at first, and negative if the setting then lacks less
}

// try searches a setting. The cost is at least 1. An invalid setting costs no more, so the climb passes it.
func (c *climb) try(at []int) (Result, error) {
	setting := Setting{}
	for i, a := range c.axes {
		if at[i] < len(a.values) {
			setting[a.name] = a.values[at[i]]
		}
	}
	if len(setting) == 0 {
		return Result{Cost: 1}, nil
	}
	sys, err := c.System(setting)
	if err != nil {
		return Invalid, nil
	}
	r, err := c.search(setting, &sys, max(1, min(c.left, c.most)))
	c.left -= r.Cost
	r.Cost = max(1, r.Cost)
	return r, err
}
