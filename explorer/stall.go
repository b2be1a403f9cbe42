package explorer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Stall is a suspected violation of a property of infinite runs. After its path, several long fair runs have all missed the goal. No
// state has come twice in a fair loop, so nothing proves that they would miss it for ever.
type Stall struct {
	Property string              `json:"property"`
	Start    map[model.ID]string `json:"start,omitzero"` // as in a Violation

	// Path is shortened, so that the goal was still within reach, or not yet due, before its last move. It can be empty.
	Path []trace.Step `json:"path"`

	Moves   int      `json:"moves"`   // of the longest of these runs
	Repeats []string `json:"repeats"` // the kinds of moves at its end, the most frequent first: "Vote to server 2"
	Growing []string `json:"growing"` // what keeps growing in it: "Term of server 2"
}

// stallsOf returns the stalls of an effort, in the order of the properties.
func (x *spender) stallsOf(a *effort.Answer, r *Report) (stalls []Stall, err error) {
	for _, q := range r.Properties {
		s := a.Stalls[q.Name]
		if s == nil {
			continue
		}
		i := slices.IndexFunc(s.Checker.Properties, func(p property.Property) bool { return p.Name == q.Name })
		found := s.Checker.Properties[i].Stall
		rep := &reporter{retracer: retracer{Search: s, opts: x.opts, names: global.NewLabels(s.Sys)}}
		path, _, err := rep.retrace(found.Path)
		if err != nil {
			return nil, err
		}
		stalls = append(stalls, Stall{
			Property: q.Name, Start: rep.startShown(found.Path), Path: path,
			Moves: found.Moves, Repeats: kindsOfMoves(s.Sys, found.Recent), Growing: growingIn(s.Sys, found.Later),
		})
	}
	return stalls, nil
}

// kindsOfMoves returns Stall.Repeats.
func kindsOfMoves(sys global.System, moves []global.Move) []string {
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

// growingIn returns the quantities that grow from each of the last states of a list to the next.
func growingIn(sys global.System, states []global.State) []string {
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
