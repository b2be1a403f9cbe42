package explorer_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// reign is the state of a leader or a follower. Lease is a second counter, which no message contains.
type reign struct {
	Term, Lease model.Counter
	IsHit       bool
}

type termTest = func(term model.Counter) bool

// tested says where a system tests a counter. The zero value tests none.
type tested struct {
	handler, secondCounter, nextTerm, lastTerm, action, property, twoAgents, step termTest
}

// system has a leader that begins term after term, a follower, and some agents that multiply the states.
func (at tested) system(bystanders int) model.System {
	type mail = []model.Message[model.Counter]
	is := func(test termTest, term model.Counter) bool { return test != nil && test(term) }
	fresh := func(model.ID, int) (reign, mail) { return reign{Term: 1, Lease: 41}, nil }
	leader := scripted[reign, model.Counter]{fresh: fresh, actions: []model.Action[reign, model.Counter]{
		{Name: "begin", Kind: model.Timer, Do: func(s reign) (reign, mail, bool) {
			return reign{s.Term + 1, s.Lease + 1, is(at.secondCounter, s.Lease)}, send(2, s.Term+1), !is(at.lastTerm, s.Term)
		}},
		{Name: "resign", Kind: model.Timer, Do: func(s reign) (reign, mail, bool) {
			return reign{s.Term, s.Lease, true}, nil, is(at.action, s.Term)
		}},
	}}
	follower := scripted[reign, model.Counter]{fresh: fresh, receive: func(s reign, m model.Message[model.Counter]) (reign, mail) {
		return reign{m.Body, s.Lease + 1, is(at.handler, m.Body) || is(at.nextTerm, m.Body+1)}, nil
	}}
	sys := systemOf(model.Of(leader), model.Of(follower))
	for range bystanders {
		flip := func(on bool) (bool, mail, bool) { return !on, nil, true }
		sys.Agents = append(sys.Agents, model.Of(scripted[bool, model.Counter]{actions: action("flip", flip)}))
	}
	forbid := func(so bool) error {
		if so {
			return errors.New("it is so")
		}
		return nil
	}
	sys.TimersLast = true
	sys.Properties = []model.Property{
		model.Always("never", func(v model.View) error {
			a, b := model.StateOf[reign](v, 1), model.StateOf[reign](v, 2)
			areOn := bystanders > 1 && model.StateOf[bool](v, 3) && model.StateOf[bool](v, 4)
			return forbid(a.IsHit || b.IsHit || is(at.property, b.Term) || areOn && a.Term > b.Term && is(at.twoAgents, a.Term))
		}),
		model.EveryStep("no step", func(_, v model.View) error { return forbid(is(at.step, model.StateOf[reign](v, 2).Term)) }),
	}
	return sys
}

func equals(n model.Counter) termTest { return func(term model.Counter) bool { return term == n } }

func requireShiftIsRefused(t *testing.T, sys model.System) {
	t.Helper()
	err := exploreFails(t, sys, explorer.Options{Shift: true, Workers: 1})
	if !strings.Contains(err.Error(), "the size of counters matters") {
		t.Error(err)
	}
}

// Each of these systems violates its property in some term, or ends there. A search with shifts never gets that far.
func TestShiftsFindConstants(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	tests := map[string]termTest{
		"every 10th":     func(term model.Counter) bool { return term%10 == 0 },
		"above MaxInt/4": func(term model.Counter) bool { return term > min(1<<40, math.MaxInt/4) },
	}
	if longtest.Enabled() {
		tests["every 997th"] = func(term model.Counter) bool { return term%997 == 0 }
		tests["every 2500th"] = func(term model.Counter) bool { return term%2500 == 0 }
		tests["a window"] = func(term model.Counter) bool { return 5000 < term && term < 6000 }
		tests["a bit"] = func(term model.Counter) bool { return term&(1<<28) != 0 && term < 1<<29 }
		for _, n := range []model.Counter{100, 777, 4096, 9999, 10_000, 65535, 50_000, 1_000_000} {
			tests[fmt.Sprint(n)] = equals(n)
		}
	}
	for name, test := range tests {
		for place, at := range map[string]tested{
			"handler": {handler: test}, "next term": {nextTerm: test}, "last term": {lastTerm: test}, "action": {action: test},
			"property": {property: test}, "two agents": {twoAgents: test}, "step": {step: test},
		} {
			t.Run(name+"/"+place, func(t *testing.T) { requireShiftIsRefused(t, at.system(2)) })
		}
	}
	if longtest.Enabled() { // only a search with few states has the budget for these
		t.Run("1234", func(t *testing.T) { requireShiftIsRefused(t, tested{handler: equals(1234)}.system(0)) })
		t.Run("12000", func(t *testing.T) { requireShiftIsRefused(t, tested{handler: equals(12_000)}.system(0)) })
	}
	t.Run("second counter", func(t *testing.T) { requireShiftIsRefused(t, tested{secondCounter: equals(10_000)}.system(0)) })
}

func TestShiftsAcceptSystemWithoutConstants(t *testing.T) {
	longtest.Require(t)
	if r := explore(t, tested{}.system(2), explorer.Options{Shift: true}); r.Verdict != explorer.Holds {
		t.Error(r.Verdict)
	}
}

// The system has thousands of states, so an equal share of the budget would be a few amounts for each.
func TestShiftsFindConstantsInLargeSearches(t *testing.T) {
	longtest.Require(t)
	requireShiftIsRefused(t, tested{handler: equals(50_000)}.system(11))
	requireShiftIsRefused(t, tested{action: equals(777)}.system(11))
}

func BenchmarkShift(b *testing.B) {
	for name, sys := range map[string]model.System{"duel": duel(true), "small": tested{}.system(2), "large": tested{}.system(11)} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := explorer.Explore(b.Context(), sys, explorer.Options{Shift: true, Workers: 1}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
