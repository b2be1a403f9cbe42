package effort

import (
	"math"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// A search breadth first proves nothing unless it ends. Its levels tell early whether it can: their sizes mostly form a bell.
// So it gets more than its share if that lets it end. But the levels of a tree, such as that of all logs of some length, grow until
// they end at once. So a search gives up before its share only if a symbolic search has found the system too large, too.

// forecasted returns a task that searches breadth first with a share of the work. It can take up to two thirds of what is left.
func (e *effort) forecasted(t Task, share search.Work) Task {
	most := e.mostFor(share)
	t.Work = most
	next := share / 4 // earlier levels tell too little
	t.GivesUp = func(s *search.Search) bool {
		if e.isLastTurn || s.Work() < next {
			return false
		}
		next = s.Work() + s.Work()/8
		keepsShare := s.Work() < share && !e.isTooLarge
		return !keepsShare && needOf(s) > float64(most)
	}
	return t
}

func (e *effort) mostFor(share search.Work) search.Work { return max(1, share, (e.Work-e.Spent)/3*2) }

// needOf estimates the work of a whole search from its levels so far.
func needOf(s *search.Search) float64 {
	if s.Found == nil {
		return float64(s.Work())
	}
	return float64(s.Work()) * growthAhead(s.Found.LevelSizes())
}

// growthAhead estimates the ratio of all states of a search to those of its levels so far, of which the last is still growing.
//
// In a bell, the logarithm of the ratio of two levels falls by the same amount with each level. The last half of the levels gives
// that amount. If it is small, the estimate assumes that the levels stop growing at one and a half times the depth.
func growthAhead(sizes []int64) float64 {
	depth := len(sizes) - 2 // of the last whole level
	span := depth / 4
	if span < 1 {
		return 1
	}
	rateUpTo := func(d int) float64 {
		return math.Log(float64(max(1, sizes[d]))/float64(max(1, sizes[d-span]))) / float64(span)
	}
	rate := rateUpTo(depth)
	fall := max((rateUpTo(depth-span)-rate)/float64(span), 2*rate/float64(depth), 1/float64(depth*depth))
	rate -= fall * float64(span-1) / 2 // it was that of the middle of the span

	var found, all float64
	for _, n := range sizes {
		found += float64(n)
	}
	all = found - float64(sizes[depth+1])
	for size := float64(sizes[depth]); size >= 1 && !math.IsInf(all, 1); {
		rate -= fall
		size *= math.Exp(rate)
		all += size
	}
	return max(1, all/found)
}
