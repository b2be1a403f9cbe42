package explorer_test

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// If a search claims that it is endless, the reference explorer can repeat its loop with ever more messages, and
// the reduction does not end the search.
func TestRandomEndlessSystems(t *testing.T) {
	var claims atomic.Uint64
	n := longtest.Scale[uint64](12, 400)
	compareMany(t, n, func(t *testing.T, seed uint64) (isFinite bool) {
		sys := drawOnBag(seed)
		o := explorer.Options{KeepGoing: true, MaxStates: 8 << (seed % 4), CheapLabels: true}
		loop, err := explorer.ProvedLoop(t.Context(), sys, o, []int64{1, 1 << 16, 20}[seed%3])
		if err != nil {
			t.Fatal(err)
		}
		if loop == nil {
			return true
		}
		claims.Add(1)
		if !repeatsSomewhere(&sys, loop) {
			t.Errorf("the reference explorer cannot repeat %v", loop)
		}
		o.MaxStates = 1000
		if r := exploreReduced(t, sys, o, 1); !isCutByStates(r) {
			t.Errorf("with the reduction, the search ends after %d states", r.States)
		}
		return false
	})
	if n >= 400 && !weakHash && claims.Load() < n/20 {
		t.Errorf("only %d systems are said to be endless", claims.Load())
	}
}

// drawOnBag draws a system whose messages may pile up, with features that can prevent that.
func drawOnBag(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 85))
	var sys model.System
	switch r.IntN(4) {
	case 0:
		sys, _ = drawDeaf(seed)
	case 1:
		sys = drawInEnvironment(seed)
	default:
		sys = drawChatty(r)
		sys.Network, sys.TimersLast = model.Bag, r.IntN(3) == 0
		sys.Budgets = map[model.Budget]int{}
		if r.IntN(2) == 0 {
			sys.Fairness, sys.Properties = nil, nil
		}
		if r.IntN(3) == 0 { // it loses the messages of the agent to itself
			sys.Wipe = []model.ID{1}
		}
		if r.IntN(6) == 0 {
			sys.Boundary = func(v model.View) bool { return len(v.InFlight()) < 5 }
		}
		if r.IntN(6) == 0 {
			sys.Properties = append(sys.Properties, fewerInFlight(5))
		}
	}
	onBag := sys
	onBag.Network = model.Bag
	if onBag.Check() == nil {
		return onBag
	}
	return sys
}

// repeatsSomewhere reports whether the reference explorer reaches a state from which it can make many rounds of a loop. It is deeper than
// any budget or limit of the random systems.
func repeatsSomewhere(s *model.System, loop []model.Move) (repeats bool) {
	const mostStates, rounds = 2000, 12
	r := &tally{newCounts(), s, never, set{}, set{}, set{}, set{}}
	round := func(w world) (world, bool) {
		for _, wanted := range loop {
			moves := r.visit(w)
			i := slices.IndexFunc(moves, func(m moved) bool { return isSameMove(m, wanted) })
			if i < 0 {
				return w, false
			}
			w = moves[i].next
		}
		return w, true
	}
	rest := func(w world) string {
		w.inFlight, w.known = nil, new("")
		return w.key(s)
	}
	repeatsFrom := func(w world) bool {
		for range rounds {
			next, isPossible := round(w)
			if !isPossible || rest(next) != rest(w) || len(next.inFlight) <= len(w.inFlight) {
				return false
			}
			w = next
		}
		return true
	}
	visited := 0
	traverse(s, func(w world) []moved {
		visited++
		if repeats || visited > mostStates {
			return nil
		}
		repeats = repeatsFrom(w)
		return r.visit(w)
	})
	return repeats
}

func isSameMove(m moved, wanted model.Move) bool {
	if m.Move.Kind != wanted.Kind || m.Move.Action != wanted.Action || m.Move.Choice != wanted.Choice {
		return false
	}
	if m.about == nil {
		return wanted.Kind.Global() || m.id == wanted.To
	}
	return m.id == wanted.To && encode(m.about.Body) == encode(wanted.Body) && (wanted.From == 0 || m.by == wanted.From)
}
