package smaller

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Search searches a smaller system within a limit. It returns what that has cost, in the unit of the limit, and whether
// the search has ended by itself. An error ends the climb.
type Search func(setting Setting, sys *model.System, limit int64) (cost int64, hasEnded bool, err error)

// Climb searches the smallest setting, and then raises one value at a time, until a total cost is spent or every further
// step is too large. It never searches the system itself.
//
// It always takes the step that multiplies the cost least. One expensive step, such as one more agent, would otherwise use
// up what several others need together. To save searches, it assumes that a step costs the same factor as the last one on its axis,
// until that step is the next to be taken.
func (s *Space) Climb(total int64, search Search) error {
	c := &climb{Space: s, search: search, left: total, most: total / searchesAtLimit, at: make([]int, len(s.axes))}
	cost, fits, err := c.try(c.at)
	var steps []*step
	for i := range s.axes {
		steps = append(steps, &step{axis: i})
	}
	for fits && err == nil && len(steps) > 0 && c.left > 0 {
		next := slices.MinFunc(steps, func(a, b *step) int { return cmp.Compare(a.factor, b.factor) })
		to := slices.Clone(c.at)
		to[next.axis]++
		isOpen := true
		if next.cost == 0 {
			next.cost, isOpen, err = c.try(to)
			next.factor = float64(next.cost) / float64(cost)
		} else {
			c.at, cost = to, next.cost
			isOpen = c.at[next.axis] < len(s.axes[next.axis].values)
			for _, other := range steps {
				other.cost = 0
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
	cost   int64   // of the setting after the step; 0 if that is not yet searched
	factor float64 // by which it multiplies the cost, as last measured; 0 at first
}

// try searches a setting, and reports whether it is small enough. The cost is at least 1. An invalid setting costs no more, so
// the climb passes it.
func (c *climb) try(at []int) (cost int64, fits bool, err error) {
	setting := Setting{}
	for i, a := range c.axes {
		if at[i] < len(a.values) {
			setting[a.name] = a.values[at[i]]
		}
	}
	if len(setting) == 0 {
		return 1, false, nil
	}
	sys, err := c.System(setting)
	if err != nil {
		return 1, true, nil
	}
	cost, fits, err = c.search(setting, &sys, max(1, min(c.left, c.most)))
	c.left -= cost
	return max(1, cost), fits, err
}
