package search

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// Subtests counts the subtests that the nodes of all executions have started.
type Subtests struct {
	counts     map[world.Subtest]int
	executions int // those with a subtest
}

func (all *Subtests) add(started []world.Subtest) {
	if len(started) == 0 {
		return
	}
	if all.counts == nil {
		all.counts = map[world.Subtest]int{}
	}
	all.executions++
	for _, s := range started {
		all.counts[s]++
	}
}

// Unfinished describes the subtests of one function that were cut off.
type Unfinished struct {
	Name          string // of one of them
	CutOff, Ended int    // all subtests with the function

	// NeverEnds says that no subtest with the function has ended, or none with this name. A name can be
	// new in each execution, so it counts only if it occurs in at least half of them.
	NeverEnds bool
}

// Unfinished returns an entry for each function of which a subtest was cut off, in the order of the
// functions' names.
func (all *Subtests) Unfinished() (list []Unfinished) {
	cutNames, ended := map[string][]string{}, map[string]int{}
	for s, n := range all.counts { //tidy:unordered the names are sorted below
		if s.HasEnded {
			ended[s.Function] += n
		} else {
			cutNames[s.Function] = append(cutNames[s.Function], s.Name)
		}
	}
	for _, function := range slices.Sorted(maps.Keys(cutNames)) {
		names := slices.Sorted(slices.Values(cutNames[function]))
		u := Unfinished{Name: names[0], Ended: ended[function], NeverEnds: ended[function] == 0}
		for _, name := range names {
			cutOff := all.counts[world.Subtest{Function: function, Name: name}]
			hasEnded := all.counts[world.Subtest{Function: function, Name: name, HasEnded: true}] > 0
			isUsual := cutOff > 1 && 2*cutOff >= all.executions
			if isUsual && !hasEnded && !u.NeverEnds {
				u.Name, u.NeverEnds = name, true
			}
			u.CutOff += cutOff
		}
		list = append(list, u)
	}
	return list
}
