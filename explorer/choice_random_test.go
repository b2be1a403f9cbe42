package explorer_test

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// wavering is a robot or a gossip that chooses in some steps whether to make them, and to whom to send.
type wavering struct {
	model.Node
	chooser model.Chooser
	offers  *[4][4][]whim // by the letter of its label, and by kind of message or action
}

type whim string

const (
	obeys    whim = "obeys"
	ignores  whim = "ignores"
	tellsOne whim = "tells one"
	declines whim = "declines" // an action is not possible, and a delivery sends nothing
)

func (w wavering) vary(state any, kind int, r model.Result) (_ model.Result, enabled bool) {
	label, _ := w.Label(state)
	offer := w.offers[label[0]%4][kind%4]
	if len(offer) == 0 {
		return r, true
	}
	switch chosen := model.Choose(w.chooser, offer...); {
	case chosen == ignores:
		return model.Result{State: state}, true
	case chosen == declines:
		r.Sent = nil
		return r, false
	case chosen == tellsOne && len(r.Sent) > 0:
		r.Sent = []model.Message[any]{model.Choose(w.chooser, r.Sent...)}
	}
	return r, true
}

func (w wavering) Receive(state any, m model.Message[any]) model.Result {
	kind := kindOf(m.Body)
	r, _ := w.vary(state, kind, w.Node.Receive(state, m))
	return r
}

func (w wavering) Actions() []model.NodeAction {
	actions := slices.Clone(w.Node.Actions())
	for i, a := range actions {
		actions[i].Do = func(state any) (model.Result, bool) {
			r, enabled := a.Do(state)
			if !enabled {
				return r, false
			}
			varied, enabled := w.vary(state, i, r)
			if a.Ticks > 0 { // a countdown must expire
				r.Sent = varied.Sent
				return r, true
			}
			return varied, enabled
		}
	}
	return actions
}

// withChoices lets all agents waver in the same way, so that a symmetric system stays so.
func withChoices(seed uint64, sys model.System) model.System {
	r := rand.New(rand.NewPCG(seed, 57))
	var offers [4][4][]whim
	for i := range 16 {
		for range r.IntN(4) {
			offers[i/4][i%4] = append(offers[i/4][i%4], []whim{obeys, obeys, ignores, tellsOne, tellsOne, declines}[r.IntN(6)])
		}
	}
	sys.Agents = slices.Clone(sys.Agents)
	for i, node := range sys.Agents {
		sys.Agents[i] = model.Choosing(func(c model.Chooser) model.Node { return wavering{node, c, &offers} })
	}
	return sys
}

// This covers sleep sets, both orders of search, every network and fault, the environment, and infinite runs.
func TestRandomChoices(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](5, 300), func(t *testing.T, seed uint64) bool {
		sys, small := drawAny(seed)
		if seed%4 == 1 || sys.Name == "long" { // with choices, those take too long
			sys, small = drawInEnvironment(seed), 60
		}
		return compareSystem(t, seed, withChoices(seed, sys), small)
	})
}

func TestRandomChoicesWithoutDeadMessages(t *testing.T) {
	var saved atomic.Uint64
	n := longtest.Scale[uint64](5, 300)
	compareMany(t, n, func(t *testing.T, seed uint64) bool {
		sys, _ := drawDeaf(seed)
		sys = withChoices(seed, sys)
		if isCutByStates(explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: 100, Workers: 1, NoReduction: true})) {
			return false
		}
		want, isSmall := smallReference(sys, false)
		if isSmall && compareWithoutDead(t, seed, sys, 1+int64(seed%3), want).States < int64(want.States) {
			saved.Add(1)
		}
		return isSmall
	})
	if saved.Load() < n/50 {
		t.Errorf("only %d of %d systems have fewer states", saved.Load(), n)
	}
}

// This also resumes checkpoints, and searches with two processes.
func TestRandomChoicesWithSymmetry(t *testing.T) {
	longtest.Require(t)
	compareMany(t, longtest.Scale[uint64](4, 150), func(t *testing.T, seed uint64) bool {
		g := drawGossips(seed + 1) // the first is large
		g.System = withChoices(seed, g.System)
		return slices.Contains(compareGossips(t, seed+1, g), "fewer states")
	})
}

// A replay has its own test of fairness, which must accept the runs that the search finds.
func TestRandomChoicesReplay(t *testing.T) {
	for seed := range longtest.Scale[uint64](10, 200) {
		sys := withChoices(seed, drawBusy(seed))
		v := explore(t, sys, explorer.Options{Workers: 1}).Violation
		if v == nil {
			continue
		}
		o, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom})
		if err != nil || o.Verdict != trace.StillFails {
			t.Errorf("seed %d: %v, %v", seed, o, err)
		}
	}
}

func TestRandomChoicesAndRefinementsWithAnEffort(t *testing.T) {
	var c effortClaims
	n := longtest.Scale[uint64](4, 300)
	compareMany(t, n, func(t *testing.T, seed uint64) bool {
		sys, _ := drawAny(seed)
		sys = withChoices(seed, sys)
		if seed%2 == 1 {
			sys.Properties = []model.Property{drawSpec(seed, &sys).property()}
		}
		return c.compareSystem(t, seed, sys, 60)
	})
	t.Logf("%d properties were proved on a set; %d violations were found there, and %d by a hunt", c.proved.Load(), c.onSet.Load(), c.hunted.Load())
	if n >= 300 && !weakHash && min(c.proved.Load(), c.onSet.Load(), c.hunted.Load()) == 0 {
		t.Error("that is too few to show much")
	}
}
