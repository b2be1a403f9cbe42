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
		case m.Message >= sys.Signals:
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

// Growing contains the quantities that keep growing in a run, by their names.
type Growing map[string]amount

// amount is the maximum of a quantity in a state.
type amount struct {
	n                    int
	isCounter, isNetwork bool
}

// GrowingIn returns the quantities that grow from each of the last states of a list to the next.
func GrowingIn(sys global.System, states []global.State) Growing {
	growing := quantitiesIn(sys, states[max(0, len(states)-steady-1)])
	for _, f := range states[max(1, len(states)-steady):] {
		next := quantitiesIn(sys, f)
		maps.DeleteFunc(next, func(name string, now amount) bool {
			before, hasGrown := growing[name]
			return !hasGrown || now.n <= before.n
		})
		growing = next
	}
	return growing
}

// Names returns the names of the quantities in order. The list is not nil.
func (g Growing) Names() []string { return append([]string{}, slices.Sorted(maps.Keys(g))...) }

// Cure returns a sentence that says how shifts could close a loop despite the growth, or "".
func (g Growing) Cure(hasShifts bool) string {
	hasCounter := false
	for _, name := range g.Names() {
		if !g[name].isCounter && !g[name].isNetwork {
			cure := fmt.Sprintf("If only differences of a number such as %s matter, give it the type model.Counter", name)
			if hasShifts {
				return cure + "."
			}
			return cure + ", and search with shifts."
		}
		hasCounter = hasCounter || g[name].isCounter
	}
	if hasCounter && !hasShifts {
		return "The growing fields have the type model.Counter, so a search with shifts may close a loop."
	}
	return ""
}

// quantitiesIn returns the quantities in a state, by their names.
func quantitiesIn(sys global.System, f global.State) map[string]amount {
	most := map[string]amount{}
	for a, state := range f.Agents {
		measureLocal(sys, a, state, func(field string, n int, isCounter bool) {
			name := fmt.Sprintf("%s of %s", field, sys.Model.NameOf(model.ID(a+1)))
			most[name] = amount{n: max(most[name].n, n), isCounter: isCounter}
		})
	}
	for _, copies := range sys.Network(f) {
		name := "the number of messages to " + sys.Model.NameOf(sys.Messages[copies.Message()].To)
		most[name] = amount{n: most[name].n + copies.Count(), isNetwork: true}
	}
	return most
}
