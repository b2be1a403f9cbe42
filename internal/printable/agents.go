package printable

import (
	"slices"
	"strconv"
)

// OnlyOf returns the remark that follows the name of a fault which only some of all agents can
// have: " (only of agents 1 and 3)". It returns "" if all can.
func OnlyOf[ID ~int](some []ID, all int) string {
	var names []string
	for _, id := range slices.Compact(slices.Sorted(slices.Values(some))) {
		names = append(names, strconv.Itoa(int(id)))
	}
	switch {
	case len(names) == 0 || len(names) >= all:
		return ""
	case len(names) == 1:
		return " (only of agent " + names[0] + ")"
	}
	return " (only of agents " + Enumerate(names, "and") + ")"
}
