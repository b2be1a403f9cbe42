package explorer_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

func TestAMessageThatOnlyRestartsACountdownHasAnEffect(t *testing.T) {
	type member struct{ Silence model.Countdown }
	listener := scripted[member, int]{
		fresh: func(model.ID, int) (s member, _ []model.Message[int]) {
			s.Silence.Start()
			return s, nil
		},
		receive: func(s member, _ model.Message[int]) (member, []model.Message[int]) {
			s.Silence.Start()
			return s, nil
		},
		actions: []model.Action[member, int]{model.Expiry[member, int]("take over", 2, func(s *member) *model.Countdown { return &s.Silence }, nil)},
	}
	sys := withProperties(systemOf(model.Of(listener), sending(1, 1)), neverIn(func(member) bool { return false }))
	sys.TimersLast = true
	if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Holds {
		t.Errorf("%s: %s", r.Verdict, r.WhyUntested())
	}
}

// Any of the entries violates the property, so the order of the map could choose the path.
func TestTheOrderOfAMapChangesNoReport(t *testing.T) {
	longtest.RequireOrRace(t)
	type outbox struct{ Unsent map[int]bool }
	sender := scripted[outbox, int]{
		fresh: func(model.ID, int) (outbox, []model.Message[int]) { return outbox{map[int]bool{1: true, 2: true}}, nil },
		actions: action("flush", func(s outbox) (_ outbox, sent []model.Message[int], _ bool) {
			for n := range maps.Keys(s.Unsent) {
				sent = append(sent, send(2, n)...)
			}
			return outbox{}, sent, sent != nil
		}),
	}
	keeper := scripted[int, int]{receive: func(_ int, m model.Message[int]) (int, []model.Message[int]) { return m.Body, nil }}
	for _, network := range []model.Network{model.Bag, model.Set} {
		sys := withProperties(systemOf(model.Of(sender), model.Of(keeper)), neverIn(func(n int) bool { return n > 0 }))
		sys.Network = network
		first := render(t, explore(t, sys, explorer.Options{Graph: explorer.DefaultGraph}))
		for range 100 {
			if d := cmp.Diff(first, render(t, explore(t, sys, explorer.Options{Graph: explorer.DefaultGraph}))); d != "" {
				t.Fatalf("%s:\n%s", network, d)
			}
		}
	}
}

func TestAPropertyThatReadsAnAgentByItsIDDoesNotSkipIt(t *testing.T) {
	for _, wallets := range []int{1, 2} {
		sys := spending()
		first := model.ID(len(sys.Agents) + 1)
		sys.Agents = append(sys.Agents, slices.Repeat([]model.Node{model.Of(scripted[wallet, int]{})}, wallets)...)
		sys.Properties = []model.Property{always(func(v model.View) bool { return !hasNo[purse](v) && model.StateOf[wallet](v, first) == wallet{} })}
		wantCaveats(t, explore(t, sys, explorer.Options{}), kindIf(wallets > 1, explorer.CaveatSkippedAgent)...)
	}
}

type passive struct{}

func (passive) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (passive) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

type misspelt struct{ passive }

func (misspelt) Action() []model.Action[int, int] { return countTo[int](1) }

type composed struct{ misspelt }

func (c composed) Actions() []model.Action[int, int] { return c.Action() }

func TestActionsUnderAnotherName(t *testing.T) {
	for name, c := range map[string]struct {
		node      model.Node
		isIgnored bool
	}{
		"none":           {model.Of(passive{}), false},
		"misspelt":       {model.Of(misspelt{}), true},
		"with a role":    {model.Named("client", model.Of(&misspelt{})), true},
		"beside Actions": {model.Of(composed{}), false},
	} {
		t.Run(name, func(t *testing.T) {
			sys := spending(always(func(v model.View) bool { return coins(v) < 2 }))
			sys.Agents = append(sys.Agents, c.node)
			wantCaveats(t, explore(t, sys, explorer.Options{}), kindIf(c.isIgnored, explorer.CaveatIgnoredActions)...)
		})
	}
}

func TestLivenessOnASetAssumesArrivals(t *testing.T) {
	isSpent := func(v model.View) bool { return coins(v) < 0 }
	for _, c := range []struct {
		network  model.Network
		property model.Property
		assumes  bool
	}{
		{model.Set, model.Eventually("p", isSpent), true},
		{model.Bag, model.Eventually("p", isSpent), false},
		{model.Set, model.Sometimes("p", isSpent), false},
	} {
		sys := spending(c.property)
		sys.Network = c.network
		r := explore(t, sys, explorer.Options{Depth: new(3)})
		if slices.Contains(r.Assumptions, "every message arrives in the end") != c.assumes {
			t.Errorf("%s, %s: %q", c.network, c.property.Kind, r.Assumptions)
		}
	}
}

func TestLivenessOnALossySetAssumesRepetitions(t *testing.T) {
	// Nobody retries, so only a repetition can give the agent its third message.
	counter := scripted[int, int]{
		fresh: func(self model.ID, _ int) (int, []model.Message[int]) {
			return 0, slices.Concat(send(self, 0), send(self, 1))
		},
		receive: func(s int, _ model.Message[int]) (int, []model.Message[int]) { return min(s+1, 3), nil },
	}
	hasThree := func(v model.View) bool { return model.StateOf[int](v, 1) == 3 }
	for _, c := range []struct {
		network model.Network
		budgets map[model.Budget]int
		verdict explorer.Verdict
	}{
		{model.Set, map[model.Budget]int{model.Drops: 1}, explorer.Holds},
		{model.Set, nil, explorer.Violated},
		{model.Bag, map[model.Budget]int{model.Drops: 1}, explorer.Violated},
	} {
		r := explore(t, model.System{
			Agents: []model.Node{model.Of(counter)}, Network: c.network, Lossy: true, Budgets: c.budgets,
			Properties: []model.Property{model.Eventually("three", hasThree)},
		}, explorer.Options{})
		assumes := slices.Contains(r.Assumptions, "the network repeats every message that it has not lost")
		if r.Verdict != c.verdict || assumes != (c.verdict == explorer.Holds) {
			t.Errorf("%s, %v: %s, assuming %q", c.network, c.budgets, r.Verdict, r.Assumptions)
		}
	}
}

func TestALoopNamesTheTimerThatItStarves(t *testing.T) {
	echo := scripted[string, int]{
		fresh:   func(self model.ID, _ int) (string, []model.Message[int]) { return "", send(self, 0) },
		receive: func(s string, m model.Message[int]) (string, []model.Message[int]) { return s, send(m.To, 1-m.Body) },
	}
	for _, c := range []struct {
		isFair  bool
		at      int
		isNamed bool
	}{{true, 0, true}, {false, 0, false}, {true, 7, false}} {
		retry := timerAt("retry", c.at)
		retry.Fair = c.isFair
		sys := systemOf(model.Of(scripted[int, int]{actions: []model.Action[int, int]{retry}}), model.Of(echo))
		sys.TimersLast, sys.Properties = true, []model.Property{model.Eventually("done", func(v model.View) bool { return floorOf(v) > 0 })}
		r := explore(t, sys, explorer.Options{})
		if r.Violation == nil || strings.Contains(strings.Join(r.Notes, "\n"), `"retry" of agent 1`) != c.isNamed {
			t.Errorf("%+v: %s, with the notes %q", c, r.Verdict, r.Notes)
		}
	}
}

func TestAnOpenPropertySaysWhatHasStoppedItsProof(t *testing.T) {
	longtest.RequireOrRace(t)
	isFine := func(v model.View) bool { return coins(v) < 2 }
	with := func(change func(*model.System)) model.System {
		sys := spending(always(isFine))
		change(&sys)
		return endless(sys)
	}
	for want, sys := range map[string]model.System{
		"a property of infinite runs": with(func(sys *model.System) { sys.Properties[0] = model.EventuallyAlways("p", isFine) }),
		"reads the messages in flight": with(func(sys *model.System) {
			sys.Properties[0] = always(func(v model.View) bool { return len(v.InFlight()) < 9 })
		}),
		"keep reaching new states": with(func(*model.System) {}),
		"no search has reached it": with(func(sys *model.System) {
			sys.Properties[0] = model.Sometimes("p", func(v model.View) bool { return !isFine(v) })
		}),
	} {
		r := spend(t, sys, explorer.Options{}, 4*littleWork, only(schedule.Hunting, schedule.SymbolicSearch))
		if got := r.Properties[0].WhyOpen; !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", r.Verdict, got, want)
		}
	}
}

func TestStrongFairnessIsAnAssumption(t *testing.T) {
	for _, isStrong := range []bool{false, true} {
		sys := spending(model.Eventually("p", func(v model.View) bool { return coins(v) < 0 }))
		sys.Fairness = []model.Fairness{{Strong: isStrong, Class: model.Move.Label}}
		r := explore(t, sys, explorer.Options{})
		if strings.Contains(strings.Join(r.Assumptions, "\n"), "strong fairness") != isStrong {
			t.Errorf("strong %t: %q", isStrong, r.Assumptions)
		}
	}
}
