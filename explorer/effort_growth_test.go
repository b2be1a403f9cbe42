package explorer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// bidder outbids its rival. It keeps an old term, as a log does.
type bidder struct {
	Term, Old model.Counter
	HasWon    bool
}

type bid struct{ Term model.Counter }

func (bid) Kind() string { return "Bid" }

// bidding is a system of bidders. After each bid, react can change a bidder, and so make it win.
func bidding(agents int, network model.Network, react func(b bidder, got model.Counter) bidder) model.System {
	var nodes []model.Node
	for _, id := range model.IDs(agents) {
		rival := id%model.ID(agents) + 1
		nodes = append(nodes, printed(scripted[bidder, bid]{
			fresh: func(model.ID, int) (bidder, []model.Message[bid]) { return bidder{Term: 2, Old: 1}, nil },
			receive: func(b bidder, m model.Message[bid]) (bidder, []model.Message[bid]) {
				b = react(b, m.Body.Term)
				b.Term = max(b.Term, m.Body.Term)
				return b, nil
			},
			actions: []model.Action[bidder, bid]{{Name: "bid", Kind: model.Timer, Fair: true, Do: func(b bidder) (bidder, []model.Message[bid], bool) {
				b.Term++
				return b, send(rival, bid{b.Term}), !b.HasWon
			}}},
		}))
	}
	sys := systemOf(nodes...)
	sys.Network, sys.TimersLast = network, true
	sys.Properties = []model.Property{model.Eventually("won", func(v model.View) bool {
		for _, b := range model.StatesOf[bidder](v) {
			if b.HasWon {
				return true
			}
		}
		return false
	})}
	return sys
}

func keepsBidding(b bidder, _ model.Counter) bidder { return b }

func TestAHuntClosesALoopInWhichOldCountersStay(t *testing.T) {
	longtest.Require(t)
	sys := bidding(3, model.Bag, keepsBidding)
	r := hunted(t, sys, explorer.Options{Shift: true})
	if r.Violation == nil || !strings.Contains(r.Violation.Reason, "counters that grow") || len(r.Assumptions) < 2 {
		t.Fatalf("%s, with %+v, assuming %q", r.Verdict, r.Violation, r.Assumptions)
	}
	if err := goesOn(&sys, r.Violation); err != nil {
		t.Error(err)
	}
}

// The loop can go on for ever, but it is not fair any more when the gap is wide.
func TestAWideGapEnablesAFairAction(t *testing.T) {
	longtest.Require(t)
	for _, gap := range []model.Counter{50, 200} {
		tick := func(b bidder) (bidder, []model.Message[bid], bool) {
			return bidder{b.Term + 1, b.Old, false}, nil, !b.HasWon
		}
		win := func(b bidder) (bidder, []model.Message[bid], bool) {
			return bidder{b.Term, b.Old, true}, nil, b.Term-b.Old >= gap
		}
		sys := bidding(1, model.Bag, keepsBidding)
		sys.TimersLast = false
		sys.Agents[0] = printed(scripted[bidder, bid]{
			fresh:   func(model.ID, int) (bidder, []model.Message[bid]) { return bidder{Term: 2, Old: 1}, nil },
			actions: []model.Action[bidder, bid]{{Name: "tick", Fair: true, Do: tick}, {Name: "win", Fair: true, Do: win}},
		})
		if r := hunted(t, sys, explorer.Options{Shift: true}); r.Verdict != explorer.Incomplete || r.Effort.Stalls != nil {
			t.Errorf("with a gap of %d: %s, with %+v", gap, r.Verdict, r.Effort.Stalls)
		}
	}
}

func TestASearchNamesTheFieldThatPreventsFolding(t *testing.T) {
	plain := countingTo(-1)
	for want, sys := range map[string]model.System{
		"Old of agent 1 stays at 1": bidding(2, model.Fifo, keepsBidding),
		"the state of agent 1 keeps growing, and its type is not model.Counter": plain,
	} {
		r := explore(t, sys, explorer.Options{Shift: true, MaxStates: 300})
		if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, want) {
			t.Errorf("the notes do not say %q:\n%s", want, notes)
		}
	}
}

// The owner can crash. A shift that left its term behind would overtake it, which no run does.
func TestAPropertyCanCompareTheCounterOfACrashedAgent(t *testing.T) {
	longtest.Require(t)
	type term struct {
		N       model.Counter
		IsOwner bool
	}
	owner := func(self model.ID, rival model.ID) model.Node {
		return model.Of(scripted[term, bid]{
			fresh:   func(model.ID, int) (term, []model.Message[bid]) { return term{1, self == 1}, nil },
			receive: func(_ term, m model.Message[bid]) (term, []model.Message[bid]) { return term{m.Body.Term, true}, nil },
			actions: action("pass", func(s term) (term, []model.Message[bid], bool) {
				return term{s.N + 1, false}, send(rival, bid{s.N + 1}), s.IsOwner
			}),
		})
	}
	sys := systemOf(owner(1, 2), owner(2, 1))
	sys.Crash = []model.ID{2}
	sys.Properties = []model.Property{model.EachPair("nobody overtakes an owner", func(_ model.ID, s term, _ model.ID, other term) error {
		return errorIf(s.IsOwner && other.N > s.N)
	})}
	for _, o := range []explorer.Options{{Shift: true}, {Shift: true, Effort: 1}} {
		if r := explore(t, sys, o); r.Verdict != explorer.Holds {
			t.Errorf("%s: %+v", r.Verdict, r.Violation)
		}
	}
}

// Each system has a way to treat its old counter. Some ways break the assumption of the loop, so that the bidding ends after many rounds.
func TestRandomLoopsWithGrowth(t *testing.T) {
	var loops, escapes atomic.Int64
	n := longtest.Scale[uint64](6, 300)
	compareMany(t, n, func(t *testing.T, seed uint64) bool {
		rng := rand.New(rand.NewPCG(seed, 4))
		k := model.Counter(2 + rng.IntN(60))
		reactions := []func(b bidder, got model.Counter) bidder{
			keepsBidding,
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, got, false} },
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, b.Old, got < b.Old} },
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, b.Old, b.HasWon || got-b.Old == k} },
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, b.Old, got-b.Old > 100*k} },
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, b.Old + 1, b.Old == k} },
			func(b bidder, got model.Counter) bidder { return bidder{b.Term, b.Old, b.HasWon || got%k == 0} },
		}
		which := rng.IntN(len(reactions))
		sys := bidding(1+rng.IntN(3), []model.Network{model.Bag, model.Fifo, model.TCP}[rng.IntN(3)], reactions[which])
		if rng.IntN(2) == 0 {
			sys.Crash, sys.Budgets = sys.Population(), map[model.Budget]int{model.Crashes: 1}
		}
		r := spend(t, sys, explorer.Options{Shift: true, Seed: seed}, 12_000_000, only(schedule.Hunting))
		if r.Violation == nil {
			escapes.Add(1)
			return false
		}
		loops.Add(1)
		if err := goesOn(&sys, r.Violation); err != nil {
			t.Errorf("reaction %d with %d: %v", which, k, err)
		}
		return true
	})
	t.Logf("%d systems have a violation, and %d have none", loops.Load(), escapes.Load())
}

// goesOn lets the reference explorer repeat the loop of a violation for many rounds. It returns an error if a move is not possible, if
// the goal is reached, or if the last round leaves out a move that is possible all the time.
func goesOn(s *model.System, v *explorer.Violation) error {
	const rounds = 200
	states, moves, err := walk(s, s.Starts, v.Path)
	if err != nil {
		return err
	}
	w := states[len(states)-1]
	if v.LoopFrom == nil {
		return isLasso(s, s.Properties[0], v, states, moves)
	}
	var seen [][]classed
	done := set{}
	for round := range rounds {
		seen, done = nil, set{}
		for _, like := range moves[*v.LoopFrom:] {
			w.inFlight = slices.DeleteFunc(slices.Clone(w.inFlight), func(m model.Message[any]) bool { return w.agents[m.To-1].Crashed })
			w.known = new("")
			all, classes := w.classedMoves(s)
			i := slices.IndexFunc(all, func(m moved) bool {
				return m.id == like.id && m.Move.Kind == like.Move.Kind && m.Move.From == like.Move.From
			})
			if i < 0 || s.Properties[0].Check(view{s: s, w: w}) == nil {
				return fmt.Errorf("the loop ends in round %d", round)
			}
			seen = append(seen, classes)
			done.addAll(classes[i].classes)
			w = all[i].next
		}
	}
	if owed := owes(seen, done); owed != nil {
		return fmt.Errorf("the loop is not fair to %q", owed)
	}
	return nil
}
