package schedule

import (
	"iter"

	"github.com/caulk-go/caulk/explorer/internal/cost"
)

// This file has the phases of a fixed twin, in their order. explorer.ExploreTwins promises them.

// Extensions returns the phases with which the effort begins. The first has its work. Each further
// one adds as much, and is for a fix that has no proof in any setting yet.
func (s *Schedule) Extensions() []Phase {
	phases := []Phase{Until(s.Work)}
	for limit := 2 * s.Work; limit <= s.Limit; limit += s.Work {
		phases = append(phases, Until(limit))
	}
	return phases
}

// BetterProofs yields the phases that give the rest of the allowance to a fix that has some proof.
// unpaid is as for HasReached.
//
// The smallest setting first gets its faults back. Then the whole setting gets what is left, unless even
// its low forecast needs more. That forecast is only as good as the settings which the ladder has
// measured, so the cheap ones come before it, as extra work.
//
// Rows: twins/snapshot is proved without faults if the first phase is left out. Without the second,
// twins/dbft spends two efforts on the whole setting, and is proved with four agents in place of five.
func (s *Schedule) BetterProofs(unpaid func() cost.Work) iter.Seq[Phase] {
	return func(yield func(Phase) bool) {
		left := func() cost.Work { return s.Limit - s.Spent() + unpaid() }
		if left() <= 0 || !yield(s.climb(left(), func(l *Ladder) bool { return l.LacksBasics })) || left() <= 0 {
			return
		}
		whole := provers()
		whole.limit = s.spentBy(whole) + left()
		whole.isPointless = func(f Facts) bool {
			return f.Ladder != nil && f.Ladder.OfWhole-f.Ladder.Done > float64(whole.limit-s.spentBy(whole))
		}
		const measuring cost.Part = 2
		if yield(s.climb(measuring.Of(s.Work), anyStep)) {
			yield(whole)
		}
	}
}

// climb returns a phase with some more work for the ladder of a fix. It lasts while the next step is
// wanted, and its whole forecast fits into the rest of that work. The part that is done counts, too,
// because the forecast for a search that has overrun it says only that the search is not over.
func (s *Schedule) climb(work cost.Work, isWanted func(*Ladder) bool) Phase {
	ladder := s.find(SmallerFixes)
	p := alone(ladder, ladder.Work+work)
	p.isPointless = func(f Facts) bool {
		l := f.Ladder
		return l == nil || !l.HasStep || l.OfStep > float64(p.limit-ladder.Work) || !isWanted(l)
	}
	return p
}

func anyStep(*Ladder) bool { return true }

// provers returns a phase for those of the whole setting, whose limit is for their own work.
func provers() Phase {
	return Phase{includes: func(a *Account) bool { return a.Kind.Proves() }, countsOwn: true}
}

// LeastSample returns the phase with the hunts that no time limit may shorten.
func (s *Schedule) LeastSample() Phase {
	const least cost.Part = 3
	return s.enoughHunts(least.Of(s.Work))
}

// SampleOfFix returns the phases in which each sampler gets the work that it has if a test wants no
// violation in a large system. A proof in a smaller setting cannot replace them: a wrong fix can fail
// only in a larger one.
func (s *Schedule) SampleOfFix() (phases []Phase) {
	if walks := s.find(DirectWalks); walks != nil {
		p := alone(walks, s.Work*3/5)
		p.IsSample = true
		phases = append(phases, p)
	}
	return append(phases, s.enoughHunts(s.Work))
}

// LargerProofs returns the phase for a fix that does less than the broken twin in the setting of its proof.
// The smaller settings get another effort.
func (s *Schedule) LargerProofs() Phase {
	return s.climb(s.Work, anyStep)
}

// RefundOfProvers returns the phase for a fix that still has no proof. Its smallest setting can be harder
// than the whole one, as when a budget replaces any number of faults. So the provers of the whole setting
// get back the slices that they have given up without a forecast.
func (s *Schedule) RefundOfProvers() Phase {
	p := provers()
	p.limit = s.spentBy(p) + s.advanced
	return p
}

// LastProof returns the phase for a test that would fail without a proof of the whole setting. Its
// provers then get the whole allowance for themselves, whatever the forecast says.
func (s *Schedule) LastProof() Phase {
	p := provers()
	p.limit = s.Limit
	return p
}
