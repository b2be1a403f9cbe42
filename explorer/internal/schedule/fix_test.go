package schedule

import (
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/cost"
)

// simulateFix returns the effort of a fixed twin that must be proved. It has a ladder, one prover, and
// some other strategies.
func simulateFix(others ...Kind) *simulation {
	terms := level(AtProof)
	terms.IsFix = true
	s := simulate(terms, append([]Kind{BreadthFirst, SmallerFixes}, others...)...)
	s.facts.Ladder = &Ladder{Account: s.find(SmallerFixes), IsOfFix: true}
	return s
}

// improve runs the phases of BetterProofs, and counts their slices. Unlike run, it brings the prover
// closer to its forecast, as an effort does.
func (s *simulation) improve() map[Kind]int {
	got := map[Kind]int{}
	for p := range s.BetterProofs(func() cost.Work { return 0 }) {
		for !s.HasReached(p, 0) {
			next, exists := s.Next(p, s.facts)
			if !exists {
				break
			}
			next.Runner.Work += slice
			next.Settle()
			got[next.Runner.Kind]++
			if next.Runner.Kind.Proves() {
				s.facts.Ladder.Done += float64(slice)
			}
		}
	}
	return got
}

func TestTheFloorGoesFirstOnlyWhileTheFixLacksAProof(t *testing.T) {
	s := simulateFix()
	l := s.facts.Ladder
	l.Price = float64(unit)
	l.OfWhole = l.Price / 2 // by the forecasts, the system itself would go first
	l.HasStep = true
	l.LacksProof = true
	wantSlices(t, "without a proof", s.runFor(800), map[Kind]int{BreadthFirst: 25, SmallerFixes: 775}, 6)
	l.LacksProof = false
	wantSlices(t, "with a proof", s.runFor(800), map[Kind]int{BreadthFirst: 200, SmallerFixes: 600}, 1)
	l.LacksProof = true
	l.HasStep = false
	wantSlices(t, "without a smaller setting", s.runFor(800), map[Kind]int{BreadthFirst: 200, SmallerFixes: 600}, 1)
}

func TestProversGiveToTheDescentWhileAProofIsLackingAndCostly(t *testing.T) {
	for name, c := range map[string]struct {
		lacksProof bool
		ofStep     cost.Work
		gives      bool
	}{
		"a costly floor": {true, 10 * unit, true},
		"a cheap floor":  {true, slice, false},
		"with a proof":   {false, 10 * unit, false},
	} {
		s := simulateFix(SmallerFailures)
		s.facts.Ladder.HasStep = true
		s.facts.Ladder.LacksProof = c.lacksProof
		s.facts.Ladder.OfStep = float64(c.ofStep)
		s.runFor(1000)
		received := s.find(SmallerFailures).received
		if gives := received > s.find(BreadthFirst).Work; gives != c.gives || (!gives && received > 0) {
			t.Errorf("%s: the descent has received %d slices", name, received/slice)
		}
	}
}

func TestAWholeProofGetsWorkOnlyIfItIsInReach(t *testing.T) {
	for name, c := range map[string]struct {
		ofWhole, done cost.Work
		want          int
	}{
		"hopeless":          {100 * unit, 0, 0},
		"just out of reach": {2*unit + slice, 0, 0},
		"in reach":          {2 * unit, 0, 2000},
		"partly done":       {2*unit + unit/4, unit / 2, 2000},
	} {
		s := simulateFix(Hunting)
		s.run(s.Extensions()[0])
		s.facts.Ladder.OfWhole = float64(c.ofWhole)
		s.facts.Ladder.Done = float64(c.done)
		wantSlices(t, name, s.improve(), map[Kind]int{BreadthFirst: c.want}, 0)
	}
}

func TestTheFaultsComeBackBeforeTheWholeProof(t *testing.T) {
	for name, c := range map[string]struct {
		lacksBasics bool
		ofStep      cost.Work
		want        map[Kind]int
	}{
		"faults in reach":     {true, 1, map[Kind]int{SmallerFixes: 2000}},
		"faults out of reach": {true, 3 * unit, map[Kind]int{BreadthFirst: 2000}},
		"a cheap size":        {false, 1, map[Kind]int{SmallerFixes: 500, BreadthFirst: 2000}},
		"a costly size":       {false, unit, map[Kind]int{BreadthFirst: 2000}},
	} {
		s := simulateFix()
		s.run(s.Extensions()[0])
		s.facts.Ladder.HasStep = true
		s.facts.Ladder.LacksBasics = c.lacksBasics
		s.facts.Ladder.OfStep = float64(c.ofStep)
		wantSlices(t, name, s.improve(), c.want, 0)
	}
}

func TestTheSamplersOfAFixGetTheirAmounts(t *testing.T) {
	s := simulateFix(Hunting, DirectWalks)
	s.run(alone(s.find(SmallerFixes), s.Limit)) // the proofs must not cost the sample
	s.run(alone(s.find(Hunting), 100*slice))    // an earlier sample counts
	for _, p := range s.SampleOfFix() {
		if !p.IsSample {
			t.Error("a phase would go on after a final verdict")
		}
		s.run(p)
	}
	wantSlices(t, "in all", s.slices(), map[Kind]int{SmallerFixes: 3000, Hunting: 667, DirectWalks: 600}, 1)
}

func TestTheLastProofIgnoresTheForecast(t *testing.T) {
	s := simulateFix(Hunting)
	s.facts.Ladder.OfWhole = float64(100 * unit)
	s.run(alone(s.find(SmallerFixes), s.Limit))
	s.run(alone(s.find(BreadthFirst), 100*slice))
	wantSlices(t, "at last", s.run(s.LastProof()), map[Kind]int{BreadthFirst: 2900}, 0)
}
