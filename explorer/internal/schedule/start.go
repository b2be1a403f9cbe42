package schedule

import "github.com/caulk-go/caulk/explorer/internal/cost"

// The parts of an effort of 1 for which the first strategy runs alone.
const (
	HeadStart        cost.Part = 15  // with stable terms, a part of the whole effort
	SmallerHeadStart cost.Part = 400 // in the effort of a strategy
)

// startOf returns the work of the strategies of a phase before which one waits.
func (s *Schedule) startOf(a *Account) cost.Work {
	if a.isResting {
		return cost.Unlimited
	}
	first := s.first()
	start := s.HeadStart * headStartsBefore(a)
	switch {
	case a.IsNeeded:
		start = s.HeadStart
	case a == first:
		start = 0
	}
	return max(start, s.leadOfList(a, first))
}

// headStartsBefore returns how many head starts a strategy waits for, unless it is the first, or is
// needed.
func headStartsBefore(a *Account) cost.Work {
	switch {
	case a.Kind == Skipping, a.Kind == InOrder, a.Variant == LessRelaxed:
		return 15
	case a.Kind == Sweep:
		return 3
	}
	return 1
}

// first returns the strategy that has the head start, or nil: the search breadth first or, in a
// smaller setting, the last winner.
func (s *Schedule) first() *Account {
	for _, a := range s.accounts {
		if a.HasWonLastRung {
			return a
		}
	}
	return s.find(BreadthFirst)
}

// leadOfList returns the work for which a prover waits for the search breadth first, in a smaller
// setting with notices. There, diagrams pay only in large settings. In small ones, a race costs more
// than the list, and misleads the forecasts.
func (s *Schedule) leadOfList(a, first *Account) cost.Work {
	const lead cost.Part = 6
	isListFirst := first != nil && first.Kind == BreadthFirst
	if s.Aim == AtSmaller && s.HasNotices && isListFirst && a.Kind.Proves() && a != first {
		return lead.Of(s.Unit)
	}
	return 0
}

// IsSweepDue reports whether the sweep should join an effort beside an endless search. The user has
// asked for no effort, and the sweep calls handlers with impossible pairs, so that their assertions
// fire. So it is the last resort: it waits until the others have had an effort of 1, or are over.
func (s *Schedule) IsSweepDue(areOthersOver bool) bool { return areOthersOver || s.Spent() >= s.Unit }
