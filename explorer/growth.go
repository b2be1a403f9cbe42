package explorer

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/internal/timeouts"
	"github.com/caulk-go/caulk/model"
)

// An infinite system usually has a counter without a limit, or a message that is sent again and
// again. If a limit ends a search, the report names the quantities that were still growing. So does
// the progress of a long search.

const (
	steady  = 6       // how often in a row a quantity must grow, in steps through the second half of the levels
	scanned = 1 << 17 // maximum number of states to read in each level
)

// quantity is a number in an agent's state, the length of a list or map in it, or the number of
// copies of a message on the network.
type quantity struct {
	agent   int    // -1 for copies
	name    string // of the field
	message uint32
}

// growth returns a sentence for each quantity that keeps growing, in the states of all processes or only in those
// of this one.
func (r *reporter) growth(all bool) []string {
	if r.Found == nil || r.Cut != nil && r.Cut.Name == "depth" || r.Deepest < 2*steady {
		return nil
	}
	level := func(i int) map[quantity]int { return r.quantities(r.Deepest-1-(steady-i)*(r.Deepest/2/steady), all) }
	growing := level(0)
	for i := range steady { // the last level is not complete, and not read
		next := level(i + 1)
		for q, n := range growing { //tidy:unordered each one is on its own
			if growing[q] = next[q]; next[q] <= n {
				delete(growing, q)
			}
		}
	}
	var notes []string
	for q, n := range growing { //tidy:unordered the notes are sorted
		name := q.name + " of " + r.Sys.Model.NameOf(model.ID(q.agent+1))
		remedy := ""
		if q.agent < 0 {
			remedy = "; limit how often it is sent"
			if canUseSet(r) {
				remedy += ", or use --network set, which does not count copies"
			} else if canUseTimersLast(r.Sys.Model) {
				remedy += ", or use --timers-last if a timer sends it"
			}
			m := &r.Sys.Messages[q.message]
			name = "the number of copies of " + m.Label
			if m.From != 0 { // its sender is known
				name += " from " + r.Sys.Model.NameOf(m.From)
			}
			name += " to " + r.Sys.Model.NameOf(m.To)
		}
		notes = append(notes, fmt.Sprintf("%s keeps growing (%d so far): if nothing limits it, the search never ends%s", name, n, remedy))
	}
	slices.Sort(notes)
	return notes
}

// canUseSet reports whether to suggest a set. Its messages never leave, so they renew countdowns, keep timers waiting
// and keep runs going where real ones cannot.
func canUseSet(r *reporter) bool {
	return r.Sys.Env == nil && !r.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() || p.ByEnd() })
}

func canUseTimersLast(sys *model.System) bool {
	return !sys.TimersLast && slices.ContainsFunc(sys.Agents, timeouts.HasTimer)
}

// progress returns a function that calls Options.Progress, or nil. In a long search, it looks for
// quantities that keep growing after 5, 10, 20 seconds and so on, until it finds some.
func (r *reporter) progress() func(search.Progress) {
	if r.opts.Progress == nil {
		return nil
	}
	next := 5 * time.Second
	return func(p search.Progress) {
		var growing []string
		if next > 0 && p.Elapsed >= next {
			next *= 2
			if growing = r.growth(false); len(growing) > 0 {
				next = 0
			}
		}
		r.opts.Progress(Progress{p.States, p.Depth, p.Frontier, p.Memory, p.Elapsed, growing, checkpointError(r.opts.Checkpoint, p.Unsaved)})
	}
}

// quantities returns the maximum of each quantity in a level.
func (r *reporter) quantities(level int, all bool) map[quantity]int {
	most := map[quantity]int{}
	seen := make([]map[uint32]bool, len(r.Sys.Agents))
	for a := range seen {
		seen[a] = map[uint32]bool{}
	}
	r.Found.Level(level, scanned, all, func(f *global.State) {
		for a, state := range f.Agents {
			if !seen[a][state] {
				seen[a][state] = true
				measureLocal(r.Sys, a, state, func(name string, n int) {
					q := quantity{agent: a, name: name}
					most[q] = max(most[q], n)
				})
			}
		}
		for _, c := range f.Net {
			if c.Count() > 1 {
				q := quantity{agent: -1, message: c.Message()}
				most[q] = max(most[q], c.Count())
			}
		}
	})
	return most
}

// measureLocal calls f for each quantity in a state of an agent.
func measureLocal(sys global.System, a int, state uint32, f func(name string, n int)) {
	value := sys.Value(a, state)
	if _, bound := value.(model.Bound); !bound {
		measure(reflect.ValueOf(value), "the state", f)
		return
	}
	for _, part := range canonical.Brief(sys.Caller.Present(model.ID(a+1), sys.Agents[a].States[state].Bytes)) {
		if n, err := strconv.Atoi(part.Text); err == nil {
			f(part.Name, n)
		}
	}
}

// measure calls f for each number in a value, and for the length of each list and map, with the
// name of the field.
func measure(v reflect.Value, name string, f func(name string, n int)) {
	switch {
	case v.CanInt():
		f(name, int(v.Int()))
	case v.CanUint():
		f(name, int(v.Uint()))
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Array, v.Kind() == reflect.Map:
		f("the length of "+name, v.Len())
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
