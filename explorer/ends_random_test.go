package explorer_test

import (
	"math/rand/v2"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The systems take turns with the provers, the stepper and the searches.
func TestRandomLateEnds(t *testing.T) {
	var efforts effortClaims
	c := newSymbolicClaims()
	provers := []schedule.Kind{schedule.SymbolicSearch, schedule.OnSet, schedule.Sweep, schedule.Skipping, schedule.Skipping, schedule.InOrder, schedule.InOrder}
	n := longtest.Scale[uint64](100, 1000)
	compareMany(t, n, func(t *testing.T, seed uint64) (isSmall bool) {
		sys := drawWithLateEnds(seed)
		ofFirstSmall := func(compare func(model.System) (isSmall bool)) bool { // a prover says nothing about a large one
			for other := seed << 32; !compare(drawWithLateEnds(other)); {
				other++
			}
			return true
		}
		switch way := seed % 20; {
		case way < 7:
			prover := provers[way]
			return ofFirstSmall(func(sys model.System) bool { return c.compareSystem(t, seed, sys, prover) })
		case way < 11:
			return ofFirstSmall(func(sys model.System) bool { return c.compareOnTCP(t, seed, sys) })
		case way < 13:
			compareStepper(t, seed, sys)
		case way == 13:
			compareReplays(t, sys)
		case way == 14 && seed%400 == 14:
			efforts.compareSystem(t, seed, sys, 60)
		case way == 15 && seed%400 == 15:
			return compareSystem(t, seed, sys, 60)
		}
		return compareBreadthFirst(t, sys)
	})
	t.Logf("what was compared: %v", c.counts)
	for _, kind := range []string{"symbolic", "explicit", "skips", "cuts", "countdowns", "timers last", "proved liveness", "violated liveness"} {
		if n >= 1000 && !weakHash && c.counts[kind] == 0 {
			t.Errorf("no system has %q", kind)
		}
	}
}

// drawWithLateEnds draws a system on tcp with any limit, in which no, some or all agents are told of breaks.
func drawWithLateEnds(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 34))
	agents := 2 + r.IntN(6)/5
	for {
		sys, _ := drawAny(r.Uint64())
		if r.IntN(2) == 0 {
			sys = drawInEnvironment(r.Uint64())
		}
		if len(sys.Agents) != agents || sys.Name == "long" {
			continue
		}
		sys.Network = model.TCP
		delete(sys.Budgets, model.Duplicates)
		if r.IntN(3) > 0 { // with fewer kinds of faults, more systems are small
			assumptions := sys.Assumptions
			sys = withoutFaults(sys)
			sys.Assumptions = assumptions
		}
		fault := []model.Budget{model.Disconnects, model.Disconnects, model.Restarts, model.Crashes, model.Drops, model.Partitions}[r.IntN(6)]
		for range 1 + r.IntN(5)/2 {
			sys = withMore(sys, fault)
		}
		if r.IntN(5) == 0 { // a break changes what a cut loses
			sys = withMore(sys, model.Partitions)
		}
		for _, i := range r.Perm(agents)[:r.IntN(4)*2/3] {
			sys.Agents[i] = drawListener(r, &sys, model.ID(i+1))
		}
		sys.MaxBehind = []*int{nil, nil, nil, new(0), new(1), new(2)}[r.IntN(6)]
		if sys.Check() == nil {
			return sys
		}
	}
}
