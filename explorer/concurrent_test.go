package explorer_test

import (
	"errors"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// score is a state that is not flat, so each call decodes its own.
type score struct {
	N    int
	From map[model.ID]int
}

// scorers returns three agents with many states, and properties that need many evaluations. They call a function in
// each call of a handler, and another in each evaluation.
func scorers(inHandler func(s score), inProperty func(sum int)) model.System {
	const most = 9
	var sys model.System
	for _, id := range model.IDs(3) {
		sys.Agents = append(sys.Agents, model.Of(scripted[score, ticket]{
			actions: action("count", func(s score) (score, []model.Message[ticket], bool) {
				inHandler(s)
				s.N++
				return s, send(id%3+1, ticket{s.N}), s.N <= most
			}),
			receive: func(s score, m model.Message[ticket]) (score, []model.Message[ticket]) {
				inHandler(s)
				s.From = maps.Clone(s.From)
				s.From[m.From] = s.From[m.From]*10 + s.N
				return s, nil
			},
		}))
	}
	sumOf := func(v model.View) (sum int) {
		for _, s := range model.StatesOf[score](v) {
			sum += s.N
		}
		inProperty(sum)
		return sum
	}
	sys.Network = model.Fifo
	sys.Properties = []model.Property{
		model.Always("limited", func(v model.View) error {
			if sumOf(v) > 3*most {
				return errors.New("too many")
			}
			return nil
		}),
		model.EachPair("pairs", func(_ model.ID, s score, _ model.ID, t score) error {
			inProperty(s.N + t.N)
			return nil
		}),
		// It reads the network only in late states, so its memo must then compare more.
		model.Sometimes("a long queue", func(v model.View) bool { return sumOf(v) > 9 && len(v.InFlight()) == 10 }),
		model.LeadsTo("all count", func(v model.View) bool { return sumOf(v) == 9 }, func(v model.View) bool { return sumOf(v) == 12 }),
	}
	return sys
}

func ignore[T any](T) {}

func permitted(sys model.System) model.System {
	sys.AllowConcurrentCalls()
	return sys
}

var shallow = explorer.Options{Depth: new(11), KeepGoing: true}

func withWorkers(o explorer.Options, workers int) explorer.Options {
	o.Workers = workers
	return o
}

// overlaps records whether user code runs on several goroutines at once.
type overlaps struct {
	running atomic.Int32
	found   atomic.Bool
}

func watching[T any](o *overlaps) func(T) {
	return func(T) {
		if o.running.Add(1) > 1 {
			o.found.Store(true)
		}
		if !o.found.Load() {
			runtime.Gosched() // so another call can begin, even with one core
		}
		o.running.Add(-1)
	}
}

func TestOnlyPermittedCodeIsConcurrent(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, c := range []struct {
		name                 string
		change               func(sys, other *model.System)
		handlers, properties bool
	}{
		{"no permission", func(sys, _ *model.System) { sys.Concurrent = nil }, false, false},
		{"all code", func(_, _ *model.System) {}, true, true},
		{"other agents", func(sys, other *model.System) { sys.Agents = other.Agents }, false, true},
		{"other properties", func(sys, other *model.System) { sys.Properties = other.Properties }, true, false},
	} {
		var handlers, properties overlaps
		build := func() model.System { return scorers(watching[score](&handlers), watching[int](&properties)) }
		sys, other := permitted(build()), build()
		c.change(&sys, &other)
		explore(t, sys, explorer.Options{Depth: new(10), Workers: 4})
		if handlers.found.Load() != c.handlers || properties.found.Load() != c.properties {
			t.Errorf("%s: handlers overlap: %t; properties overlap: %t", c.name, handlers.found.Load(), properties.found.Load())
		}
	}
}

func TestPermissionChangesNoReport(t *testing.T) {
	longtest.Require(t)
	sys := scorers(ignore, ignore)
	want := render(t, explore(t, sys, withWorkers(shallow, 1)))
	for _, workers := range []int{1, 3} {
		if got := render(t, explore(t, permitted(sys), withWorkers(shallow, workers))); got != want {
			t.Errorf("with %d workers, the report is\n%s\nand not\n%s", workers, got, want)
		}
	}
}

// A worker cannot decide a property that reads pointers. An evaluation that the search repeats would use up an effort sooner.
func TestPermissionRepeatsNoEvaluation(t *testing.T) {
	longtest.Require(t)
	type marked struct {
		N    int
		Mark *int
	}
	count := action("count", func(s marked) (marked, []model.Message[int], bool) {
		return marked{s.N + 1, new(s.N)}, nil, s.N < 24
	})
	var evaluations atomic.Int64
	sys := systemOf(slices.Repeat([]model.Node{printed(scripted[marked, int]{actions: count})}, 3)...)
	sys.Properties = []model.Property{model.Always("positive", func(v model.View) error {
		evaluations.Add(1)
		sum := 0
		for _, s := range model.StatesOf[marked](v) {
			sum += s.N
		}
		return errorIf(sum < 0)
	})}
	explore(t, sys, explorer.Options{})
	without := evaluations.Swap(0)
	explore(t, permitted(sys), explorer.Options{})
	if with := evaluations.Load(); with != without {
		t.Errorf("%d evaluations with the permission, and %d without", with, without)
	}
}

// What goes wrong on a worker is reported as if the search had made the call.
func TestFailuresOnWorkers(t *testing.T) {
	longtest.RequireOrRace(t)
	isLate := func(s score) bool { return s.N == 4 && slices.Contains(slices.Collect(maps.Values(s.From)), 13) }
	when := func(f func(s score)) func(score) {
		return func(s score) {
			if isLate(s) {
				f(s)
			}
		}
	}
	late := func(f func()) func(int) {
		return func(sum int) {
			if sum == 10 {
				f()
			}
		}
	}
	for _, c := range []struct {
		want string
		sys  model.System
	}{
		{"a bad state", scorers(when(func(score) { panic("a bad state") }), ignore)},
		{"modifies the state", scorers(when(func(s score) { s.From[9] = 1 }), ignore)},
		{"Goexit was called", scorers(when(func(score) { runtime.Goexit() }), ignore)},
		{"a bad sum", scorers(ignore, late(func() { panic("a bad sum") }))},
		{"Goexit was called", scorers(ignore, late(runtime.Goexit))},
	} {
		outcome := func(sys model.System, workers int) string {
			r, err := explorer.Explore(t.Context(), sys, withWorkers(shallow, workers))
			if err != nil {
				return err.Error()
			}
			return render(t, r)
		}
		serial, parallel := outcome(c.sys, 1), outcome(permitted(c.sys), 3)
		if !strings.Contains(serial, c.want) || parallel != serial {
			t.Errorf("%s: one worker gives\n%s\nand three give\n%s", c.want, serial, parallel)
		}
	}
}
