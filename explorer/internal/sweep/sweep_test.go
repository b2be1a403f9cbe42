package sweep

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

func newSearch(t testing.TB, sys model.System, workers int, limit time.Duration) *search.Search {
	caller, err := call.New(&sys, limit)
	if err != nil {
		t.Fatal(err)
	}
	system := global.System{Table: local.NewTable(&sys, caller)}
	checker, err := property.NewChecker(system, nil)
	if err != nil {
		t.Fatal(err)
	}
	return search.New(t.Context(), system, checker, search.Options{Workers: workers})
}

func sweepOf(t testing.TB, sys model.System, o Options) (Result, *search.Search) {
	s := newSearch(t, sys, 1, 0)
	r, err := Explore(s, o)
	if err != nil {
		t.Fatal(err)
	}
	return r, s
}

func raftOf(t testing.TB, name string, agents int, params map[string]int) model.System {
	algorithm, err := model.FindAlgorithm(raft.Algorithms(), name)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := algorithm.System(model.Config{Agents: agents, Params: params})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

func TestRaft(t *testing.T) {
	figure8 := map[string]int{"rivals": 1, "terms": 4, "entries": 1}
	for _, c := range []struct {
		name   string
		agents int
		params map[string]int
		want   Ending
	}{
		{"raft", 3, figure8, Proved},
		{"raft-oldterm", 3, figure8, Violated},
		{"raft-oldterm", 3, map[string]int{"terms": 3}, Proved},
		{"raft-oldterm", 5, figure8, Violated},
	} {
		if r, _ := sweepOf(t, raftOf(t, c.name, c.agents, c.params), Options{}); r.Ending != c.want {
			t.Errorf("%s with %d servers and %v: %+v, want the ending %d", c.name, c.agents, c.params, r, c.want)
		}
	}
}

func TestRaftWithRivalLeaders(t *testing.T) {
	longtest.Require(t)
	sys := raftOf(t, "raft", 5, map[string]int{"candidates": 3, "rivals": 3, "terms": 3})
	sys.Restart = sys.Population()
	r, s := sweepOf(t, sys, Options{})
	t.Logf("%d phases, %d vectors of classes, %d units of work", r.Phases, s.States, s.Work())
	if r.Ending != Proved {
		t.Errorf("the result is %+v", r)
	}
}

// It shows what merging and fusing save, in the work that an effort counts.
func BenchmarkReductions(b *testing.B) {
	sys := raftOf(b, "raft", 5, map[string]int{"candidates": 3, "rivals": 3, "terms": 3})
	for name, o := range map[string]Options{"all": {}, "no fusing": {NoFusing: true}, "no merging": {NoMerging: true}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				r, s := sweepOf(b, sys, o)
				if r.Ending != Proved {
					b.Fatalf("%+v", r)
				}
				b.ReportMetric(float64(s.Work())/1e9, "Gwork")
			}
		})
	}
}

func TestTheWorkDoesNotDependOnTheWorkers(t *testing.T) {
	var results []string
	for _, workers := range []int{1, 3} {
		sys := raftOf(t, "raft", 3, nil)
		sys.AllowConcurrentCalls()
		s := newSearch(t, sys, workers, 0)
		r, err := Explore(s, Options{})
		if err != nil || r.Ending != Proved || !s.Sys.Caller.CanCallAhead(1) {
			t.Fatalf("with %d workers: %+v, %v", workers, r, err)
		}
		results = append(results, fmt.Sprint(s.Work(), s.States, r.Phases))
	}
	if results[0] != results[1] {
		t.Errorf("the work, the states and the phases are %q", results)
	}
}

// The chooser sends one of two words. The closed table has the pair of a listener that has heard one, and the other word; no path has.
type (
	chooser  struct{ sendsBoth bool }
	listener struct{ mixed func(s heard) heard }

	heard struct {
		Words  map[string]bool
		IsLost bool
	}
	word = model.Message[string]
)

func (chooser) Fresh(model.ID, []model.ID, int) (bool, []word) { return false, nil }
func (chooser) Receive(s bool, _ word) (bool, []word)          { return s, nil }

func (c chooser) Actions() (actions []model.Action[bool, string]) {
	for _, text := range []string{"yes", "no"} {
		actions = append(actions, model.Action[bool, string]{Name: text, Do: func(hasSent bool) (bool, []word, bool) {
			return true, []word{{To: 2, Body: text}}, !hasSent || c.sendsBoth
		}})
	}
	return actions
}

func (listener) Fresh(model.ID, []model.ID, int) (heard, []word) { return heard{}, nil }

func (l listener) Receive(s heard, m word) (heard, []word) {
	if len(s.Words) > 0 && !s.Words[m.Body] {
		return l.mixed(s), nil
	}
	s.Words = map[string]bool{m.Body: true}
	return s, nil
}

func (listener) Halted(s heard) bool { return s.Words["halt"] }

func (listener) Actions() []model.Action[heard, string] {
	return []model.Action[heard, string]{{Name: "gives up", Kind: model.Timer, Do: func(s heard) (heard, []word, bool) { return s, nil, s.IsLost }}}
}

func talk(sendsBoth bool, mixed func(s heard) heard) model.System {
	keepsWords := model.EachChange("keeps words", func(_ model.ID, before, after heard) error {
		if len(after.Words) < len(before.Words) {
			return errors.New("it forgets")
		}
		return nil
	})
	agents := []model.Node{model.Of(chooser{sendsBoth}), model.Of(listener{mixed})}
	return model.System{Agents: agents, Network: model.Set, Properties: []model.Property{keepsWords}}
}

func TestAFailureCountsOnlyIfItIsReached(t *testing.T) {
	calls := 0
	for name, c := range map[string]struct {
		mixed    func(s heard) heard
		ending   Ending
		property string
	}{
		"a panic":            {func(heard) heard { panic("both") }, Violated, search.NoPanic},
		"a halt":             {func(heard) heard { return heard{Words: map[string]bool{"halt": true}} }, Halted, ""},
		"a forbidden change": {func(heard) heard { return heard{} }, Violated, "keeps words"},
		"another result in each second call": {func(s heard) heard {
			calls++
			s.IsLost = calls%2 == 0
			return s
		}, Violated, search.NoPanic},
		"a modified state": {func(s heard) heard {
			s.Words["more"] = true
			return s
		}, Violated, search.NoPanic},
	} {
		if r, _ := sweepOf(t, talk(false, c.mixed), Options{}); r.Ending != Proved {
			t.Errorf("%s that is not reached: %+v", name, r)
		}
		if r, _ := sweepOf(t, talk(true, c.mixed), Options{}); r.Ending != c.ending || r.Property != c.property {
			t.Errorf("%s that is reached: %+v", name, r)
		}
	}
}

func TestACallThatDoesNotReturn(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	s := newSearch(t, talk(false, func(s heard) heard {
		<-release
		return s
	}), 1, 200*time.Millisecond)
	r, err := Explore(s, Options{})
	if _, isTimeout := errors.AsType[*call.TimeoutError](err); !isTimeout || r.Ending != Unfinished {
		t.Errorf("the result is %+v, with the error %v", r, err)
	}
}

func TestOnlyReachedStepsAreEvidence(t *testing.T) {
	timer := search.Activity{Agent: 2, Action: "gives up"}
	for _, sendsBoth := range []bool{false, true} {
		r, _ := sweepOf(t, talk(sendsBoth, func(s heard) heard { return heard{s.Words, true} }), Options{WantsActivities: true})
		if r.Ending != Proved || r.Evidence.Expired[timer] != sendsBoth || r.Activities[timer] != sendsBoth {
			t.Errorf("the timer can expire: %t, but the result is %+v", sendsBoth, r)
		}
		if !r.Evidence.Properties["keeps words"].HasRead {
			t.Error("the property has seen no change")
		}
	}
}

func TestAPropertyIsMistakenOnlyInAReachedState(t *testing.T) {
	for _, sendsBoth := range []bool{false, true} {
		sys := talk(sendsBoth, func(s heard) heard { return heard{s.Words, true} })
		sys.Properties = []model.Property{model.Always("wrong type", func(v model.View) error {
			if model.StateOf[heard](v, 2).IsLost {
				for range model.StatesOf[*heard](v) {
					return errors.New("there is one")
				}
			}
			return nil
		})}
		if r, _ := sweepOf(t, sys, Options{}); r.Ending != Proved || r.Evidence.Properties["wrong type"].IsMistaken() != sendsBoth {
			t.Errorf("the mistake is reached: %t, but the result is %+v", sendsBoth, r)
		}
	}
}

func TestATableThatDoesNotClose(t *testing.T) {
	sys := talk(false, func(s heard) heard {
		words := maps.Clone(s.Words)
		words[fmt.Sprint(len(words))] = true
		return heard{Words: words}
	})
	if r, _ := sweepOf(t, sys, Options{MostBytes: 50_000}); r.Ending != TooLarge {
		t.Errorf("the result is %+v", r)
	}
}

func TestAPropertyOfManyAgentsNeedsAProjection(t *testing.T) {
	sys := raftOf(t, "raft", 4, nil)
	termOf := func(_ model.ID, s raft.Server) int { return s.CurrentTerm }
	sys.Properties = []model.Property{model.Always("loop", func(v model.View) error {
		for range model.StatesOf[raft.Server](v) {
		}
		return nil
	})}
	if r, _ := sweepOf(t, sys, Options{}); r.Ending != Unclassified || r.Property != "loop" {
		t.Errorf("without a projection: %+v", r)
	}
	var latest int
	sys.Properties = []model.Property{model.AllAgents("loop", termOf, func(terms iter.Seq2[model.ID, int]) error {
		latest = max(latest, slices.Max(slices.Collect(maps.Values(maps.Collect(terms)))))
		return nil
	})}
	if r, _ := sweepOf(t, sys, Options{}); r.Ending != Proved || latest != 2 {
		t.Errorf("with a projection: %+v, and the latest term is %d", r, latest)
	}
}
