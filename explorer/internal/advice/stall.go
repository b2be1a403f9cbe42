package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// KindsOfMoves returns the kinds of some moves, the most frequent first: "Vote to server 2".
func KindsOfMoves(sys global.System, moves []global.Move) []string {
	counts := map[string]int{}
	for _, m := range moves {
		agent := sys.Model.NameOf(model.ID(m.Agent + 1))
		switch {
		case m.Message >= 0:
			kind, _, _ := strings.Cut(sys.Messages[m.Message].Label, " ")
			counts[kind+" to "+agent]++
		case m.Kind == model.Act:
			counts[m.Action+" of "+agent]++
		default:
			counts[m.Kind.String()]++
		}
	}
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
}

// GrowingIn returns the quantities that grow from each of the last states of a list to the next.
func GrowingIn(sys global.System, states []global.State) []string {
	growing := quantitiesIn(sys, states[max(0, len(states)-steady-1)])
	for _, f := range states[max(1, len(states)-steady):] {
		next := quantitiesIn(sys, f)
		maps.DeleteFunc(next, func(name string, n int) bool {
			before, hasGrown := growing[name]
			return !hasGrown || n <= before
		})
		growing = next
	}
	return append([]string{}, slices.Sorted(maps.Keys(growing))...)
}

// quantitiesIn returns the maximum of each quantity in a state, by its name.
func quantitiesIn(sys global.System, f global.State) map[string]int {
	most := map[string]int{}
	for a, state := range f.Agents {
		measureLocal(sys, a, state, func(field string, n int, _ bool) {
			name := fmt.Sprintf("%s of %s", field, sys.Model.NameOf(model.ID(a+1)))
			most[name] = max(most[name], n)
		})
	}
	for _, copies := range sys.Network(f) {
		most["the number of messages to "+sys.Model.NameOf(sys.Messages[copies.Message()].To)] += copies.Count()
	}
	return most
}
