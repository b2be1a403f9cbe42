package search

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// Subtests counts the subtests that the nodes of all executions have started.
type Subtests struct {
	byFunction map[string]Unfinished
}

// Unfinished describes the subtests of one function that were cut off.
type Unfinished struct {
	Name          string // the first of their names in alphabetical order
	CutOff, Ended int    // all subtests with the function
}

func (all *Subtests) add(started []world.Subtest) {
	if all.byFunction == nil {
		all.byFunction = map[string]Unfinished{}
	}
	for _, s := range started {
		u := all.byFunction[s.Function]
		switch {
		case s.HasEnded:
			u.Ended++
		case u.CutOff == 0 || s.Name < u.Name:
			u.Name = s.Name
			u.CutOff++
		default:
			u.CutOff++
		}
		all.byFunction[s.Function] = u
	}
}

// Unfinished returns an entry for each function of which a subtest was cut off, in the order of the
// functions' names.
func (all *Subtests) Unfinished() (list []Unfinished) {
	for _, function := range slices.Sorted(maps.Keys(all.byFunction)) {
		if u := all.byFunction[function]; u.CutOff > 0 {
			list = append(list, u)
		}
	}
	return list
}
