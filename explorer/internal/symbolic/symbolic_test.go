package symbolic

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Package explorer compares this search with the reference explorer, on random systems.

// systemOf returns an algorithm with its properties of safety.
func systemOf(t testing.TB, name string, c model.Config) model.System {
	algorithm, err := model.FindAlgorithm(algos.All(), name)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := algorithm.System(c)
	if err != nil {
		t.Fatal(err)
	}
	sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool {
		return p.Kind != model.KindAlways && p.Kind != model.KindStep
	})
	return sys
}

func with(name string, value int) model.Config {
	return model.Config{Params: map[string]int{name: value}}
}

func searchOf(t testing.TB, ctx context.Context, sys model.System, o search.Options) *search.Search {
	caller, err := call.New(&sys, call.DefaultLimit)
	if err != nil {
		t.Fatal(err)
	}
	system := global.System{Table: local.NewTable(&sys, caller)}
	checker, err := property.NewChecker(system, nil)
	if err != nil {
		t.Fatal(err)
	}
	o.Workers = 1
	return search.New(ctx, system, checker, o)
}

func run(t testing.TB, s *search.Search, o Options) Result {
	r, err := Explore(s, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestCountsAreThoseOfTheExplicitSearch(t *testing.T) {
	raft := systemOf(t, "raft", with("terms", 1))
	raft.Restart, raft.Crash = raft.Population(), raft.Population()
	raft.Budgets = map[model.Budget]int{model.Restarts: 1, model.Crashes: 1}
	onBag := systemOf(t, "twophase", with("managers", 3))
	onBag.Network = model.Bag
	for _, sys := range []model.System{raft, onBag, systemOf(t, "paxossynod", with("ballots", 2))} {
		explicit := searchOf(t, t.Context(), sys, search.Options{})
		if err := bfs.Explore(explicit); err != nil {
			t.Fatal(err)
		}
		for _, o := range []Options{{KeepsCovered: true}, {KeepsCovered: true, FirstCollection: 50}} {
			s := searchOf(t, t.Context(), sys, search.Options{})
			if r := run(t, s, o); r.Ending != Proved || s.States != explicit.States {
				t.Errorf("%s, %+v: %+v in %d states, want a proof in %d", sys.Name, o, r, s.States, explicit.States)
			}
		}
	}
}

func TestManyStatesTakeLittleWork(t *testing.T) {
	longtest.Require(t)
	// The limit is too low for a diagram with the coordinator, which is the last agent, at the bottom.
	s := searchOf(t, t.Context(), systemOf(t, "twophase", with("managers", 12)), search.Options{MaxWork: 3_000_000_000})
	if r := run(t, s, Options{}); r.Ending != Proved || s.States != 260_921_937 {
		t.Errorf("%+v in %d states", r, s.States)
	}
}

func TestHintLeadsToTheViolation(t *testing.T) {
	s := searchOf(t, t.Context(), systemOf(t, "raft-oldterm", model.Config{}), search.Options{})
	r := run(t, s, Options{})
	if r.Ending != Violated || len(r.Hints) != 1 {
		t.Fatalf("%+v", r)
	}
	f := s.Starts[0]
	for _, m := range r.Hints[0] {
		possible, err := s.Sys.Moves(f)
		if err != nil || !slices.Contains(possible, m) {
			t.Fatalf("%+v is not possible: %v", m.Name(), err)
		}
		f = s.Sys.After(f, m)
	}
	if !s.Checker.IsInconsistent(&f) {
		t.Errorf("the path violates nothing, although %q is violated", r.Property)
	}
}

// starter takes a step after it was started, or panics then.
type starter struct{ panics bool }

func (starter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (starter) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }
func (starter) Start(int, string) (int, []model.Message[int])                   { return 1, nil }

func (s starter) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "step", Do: func(n int) (int, []model.Message[int], bool) {
		if n == 1 && s.panics {
			panic("it was started")
		}
		return 2, nil, n == 1
	}}}
}

func TestAMoveThatOnlyALaterStartHas(t *testing.T) {
	grows := model.EachChange("grows", func(_ model.ID, before, after int) error {
		if after < before {
			return errors.New("it shrinks")
		}
		return nil
	})
	for panics, want := range map[bool]Ending{false: Proved, true: Violated} {
		sys := model.System{
			Agents:  []model.Node{model.Of(starter{}), model.Of(starter{panics})},
			Network: model.Set, OtherStarts: []map[model.ID]string{{1: "", 2: ""}}, Properties: []model.Property{grows},
		}
		if r := run(t, searchOf(t, t.Context(), sys, search.Options{}), Options{}); r.Ending != want {
			t.Errorf("with a panic: %t; %+v", panics, r)
		}
	}
}

func TestLimitsEndTheSearch(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	limits := map[string]search.Options{search.OutOfWork: {MaxWork: 20_000_000}, search.OutOfMemory: {MaxMemory: 1}, search.OutOfTime: {MaxTime: 1}, search.Interrupt: {}}
	for _, name := range slices.Sorted(maps.Keys(limits)) {
		ctx := t.Context()
		if name == search.Interrupt {
			ctx = interrupted
		}
		s := searchOf(t, ctx, systemOf(t, "raft", model.Config{Agents: 7}), limits[name])
		if r := run(t, s, Options{}); r.Ending != Unfinished || s.Cut == nil || s.Cut.Name != name || s.Work() > 40_000_000 {
			t.Errorf("%s: %+v at %+v, after a work of %d", name, r, s.Cut, s.Work())
		}
	}
}

// BenchmarkProofs also reports the nanoseconds for each unit of work. The prices in package search should make that about 1.
func BenchmarkProofs(b *testing.B) {
	raft := systemOf(b, "raft", model.Config{Agents: 5})
	raft.Restart = raft.Population()
	for _, sys := range []model.System{raft, systemOf(b, "twophase", with("managers", 12)), systemOf(b, "paxossynod", with("acceptors", 6))} {
		b.Run(sys.Name, func(b *testing.B) {
			var work search.Work
			for b.Loop() {
				s := searchOf(b, b.Context(), sys, search.Options{})
				if r := run(b, s, Options{}); r.Ending != Proved {
					b.Fatalf("%+v", r)
				}
				work += s.Work()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(work), "ns/work")
		})
	}
}
