// Package advice explains why a search is large or endless, or why a run does not reach its goal. No verdict depends on it.
package advice

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// An infinite system usually has a counter without a limit, or a message that is sent again and
// again. If a limit ends a search, the report names the quantities that were still growing. So does
// the progress of a long search.

const (
	steady  = 6       // how often in a row a quantity must grow, in steps through the second half of the levels
	scanned = 1 << 17 // maximum number of states to read in each level

	// Until a search has run for long, only piles of messages in a deep search are worth a warning:
	// counters grow in most finite searches, too, and the levels of a shallow one are too large to read that often.
	deepSearch = 64 // levels
)

// quantity is a number in an agent's state, the length of a list or map in it, or the number of
// copies of a message on the network.
type quantity struct {
	agent   int    // -1 for copies
	name    string // of the field
	message uint32

	isCounter bool // its type is model.Counter
}

func (q quantity) isCopies() bool { return q.agent < 0 }

// peak is the maximum of a quantity in a level.
type peak struct {
	n          int
	hasCrashed bool // for copies: their receiver has crashed in a state with so many
}

// Growth returns a sentence for each quantity that was still growing when a limit ended a search.
func Growth(s *search.Search) []string { return growthNotes(s, growingQuantities(s, true)) }

// growingQuantities returns the quantities that keep growing: for the report in the states of all processes, and during the search in
// those of this one.
func growingQuantities(s *search.Search, isReport bool) map[quantity]peak {
	if s.Found == nil || s.Cut != nil && s.Cut.Name == "depth" || s.Deepest < 2*steady {
		return nil
	}
	level := func(i int) map[quantity]peak {
		return quantities(s, s.Deepest-1-(steady-i)*(s.Deepest/2/steady), isReport)
	}
	growing := level(0)
	for i := 0; i < steady && len(growing) > 0; i++ { // the last level is not complete, and not read
		next := level(i + 1)
		for q, before := range growing { //tidy:unordered each one is on its own
			growing[q] = next[q]
			if next[q].n <= before.n {
				delete(growing, q)
			}
		}
	}
	return growing
}

// growthNotes returns a sentence for each growing quantity.
func growthNotes(s *search.Search, growing map[quantity]peak) []string {
	var notes []string
	for q, most := range growing { //tidy:unordered the notes are sorted
		name := q.name + " of " + s.Sys.Model.NameOf(model.ID(q.agent+1))
		remedy := ""
		if q.isCopies() {
			remedy = "; limit how often it is sent"
			if canUseSet(s) {
				remedy += ", or use --network set, which does not count copies"
			} else if canUseTimersLast(s.Sys.Model) {
				remedy += ", or use --timers-last if a timer sends it"
			}
			m := &s.Sys.Messages[q.message]
			name = "the number of copies of " + m.Label
			if m.From != 0 { // its sender is known
				name += " from " + s.Sys.Model.NameOf(m.From)
			}
			name += " to " + s.Sys.Model.NameOf(m.To)
		}
		notes = append(notes, fmt.Sprintf("%s keeps growing (%d so far): if nothing limits it, the search never ends%s", name, most.n, remedy))
	}
	slices.Sort(notes)
	return notes
}

// crashNotes explains why messages to a crashed agent pile up, which the reduction usually prevents; see bfs/piles.go.
func crashNotes(s *search.Search, growing map[quantity]peak) []string {
	const kept = "messages pile up at an agent that has crashed for good; the search keeps them because "
	hasCrashed := false
	for _, most := range growing { //tidy:unordered a disjunction
		hasCrashed = hasCrashed || most.hasCrashed
	}
	switch {
	case !hasCrashed:
		return nil
	case s.ReduceFrom == 0:
		return []string{kept + "of --reduce none"}
	case s.WhyKept != "":
		return []string{kept + s.WhyKept + ": let it read only the states of agents, limit the copies with System.Boundary, or limit the search with --depth"}
	}
	return nil
}

// canUseSet reports whether to suggest a set. Its messages never leave, so they renew countdowns, keep timers waiting
// and keep runs going where real ones cannot.
func canUseSet(s *search.Search) bool {
	return s.Sys.Env == nil && !s.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() || p.ByEnd() })
}

func canUseTimersLast(sys *model.System) bool {
	return !sys.TimersLast && slices.ContainsFunc(sys.Agents, timeouts.HasTimer)
}

// Warnings returns a sentence for each quantity that keeps growing in a search that is still running.
func Warnings(s *search.Search, isLong bool) []string {
	if !isLong && s.Deepest < deepSearch {
		return nil
	}
	growing := growingQuantities(s, false)
	hasPile := false
	for q := range growing { //tidy:unordered a disjunction
		hasPile = hasPile || q.isCopies()
	}
	if !isLong && !hasPile {
		return nil
	}
	return append(growthNotes(s, growing), crashNotes(s, growing)...)
}

// quantities returns the maximum of each quantity in a level.
func quantities(s *search.Search, level int, isReport bool) map[quantity]peak {
	most := map[quantity]peak{}
	seen := make([][]bool, len(s.Sys.Agents))
	for a := range seen {
		seen[a] = make([]bool, len(s.Sys.Agents[a].States))
	}
	s.Found.Level(level, scanned, isReport, func(f *global.State) {
		for a, state := range f.Agents {
			if !seen[a][state] {
				seen[a][state] = true
				measureLocal(s.Sys, a, state, func(name string, n int, isCounter bool) {
					q := quantity{agent: a, name: name, isCounter: isCounter}
					most[q] = peak{n: max(most[q].n, n)}
				})
			}
		}
		net := f.Net
		if !isReport && len(s.Sys.Queues) > 0 { // a report does not name the messages in queues
			queued := s.Sys.InFlight(*f)
			slices.Sort(queued)
			net = net.AppendList(queued)
		}
		for _, c := range net {
			q := quantity{agent: -1, message: c.Message()}
			if c.Count() < 2 || c.Count() < most[q].n {
				continue
			}
			to := s.Sys.Receivers[c.Message()]
			hasCrashed := s.Sys.Agents[to].States[f.Agents[to]].Crashed
			if c.Count() > most[q].n || hasCrashed {
				most[q] = peak{c.Count(), hasCrashed}
			}
		}
	})
	return most
}

// measureLocal calls f for each quantity in a state of an agent.
func measureLocal(sys global.System, a int, state uint32, f func(name string, n int, isCounter bool)) {
	value := sys.Value(a, state)
	if _, bound := value.(model.Bound); !bound {
		measure(reflect.ValueOf(value), "the state", f)
		return
	}
	for _, part := range canonical.Brief(sys.Caller.Present(model.ID(a+1), sys.Agents[a].States[state].Bytes)) {
		if n, err := strconv.Atoi(part.Text); err == nil {
			f(part.Name, n, false)
		}
	}
}

// measure calls f for each number in a value, and for the length of each list and map, with the
// name of the field.
func measure(v reflect.Value, name string, f func(name string, n int, isCounter bool)) {
	v = canonical.AsGoMap(v)
	switch {
	case v.CanInt():
		f(name, int(v.Int()), v.Type() == reflect.TypeFor[model.Counter]())
	case v.CanUint():
		f(name, int(v.Uint()), false)
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Array, v.Kind() == reflect.Map:
		f("the length of "+name, v.Len(), false)
		for _, element := range v.Seq2() { //tidy:unordered only the maximum matters
			measure(element, name+"[]", f)
		}
	case v.Kind() == reflect.Pointer, v.Kind() == reflect.Interface:
		measure(v.Elem(), name, f)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			measure(v.Field(i), strings.TrimPrefix(name+"."+v.Type().Field(i).Name, "the state."), f)
		}
	}
}
