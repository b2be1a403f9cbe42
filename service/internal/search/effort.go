package search

import (
	"cmp"
	"math"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// The complete search and the random executions share the work. The search has a head start, because it finds the
// shortest path in a small test. From then on the samples keep up with it, and they get what it leaves.

// Amounts of work.
const (
	EffortUnit history.Work = 15_000_000 // an effort of 1
	headStart  history.Work = 300_000
	guardWork  history.Work = 30_000    // the least of the samples after a complete search
	beyondWork history.Work = 300_000   // the same if a bound has made a difference, or a loop was parked
	chunkWork  history.Work = 1_000_000 // the most samples between two states of the search
	shrinkWork history.Work = 1_000_000
	tidyWork   history.Work = 200_000
	stateWork  history.Work = 6
)

// sampleShare is how many times as much work as the samples the complete search gets, at most.
const sampleShare = 3

// effortSamples is the most random executions for an effort of 1. A test in which they are cheap needs no more.
const effortSamples = 10_000

// effort has the methods of a search that divide its work.
type effort struct{ *search }

// stage is a part of the complete search.
type stage struct {
	rules.Budget
	isDemanded bool // it is searched whatever that costs
}

// stages returns the budgets of the complete search, the smallest first.
func (s effort) stages() []stage {
	all := func(from int, f rules.Faults, isDemanded bool) (list []stage) {
		for n := from; n <= s.Budget() && (n <= f.Total() || f == s.Faults); n++ {
			list = append(list, stage{rules.Budget{Faults: f, Together: n}, isDemanded})
		}
		return list
	}
	switch {
	case s.options.Search == explorer.Random:
		return nil
	case s.options.KeepGoing:
		return all(s.Budget(), s.Faults, s.Effort == 0 || s.Complete != nil) // there are no smaller stages
	case s.Effort == 0:
		return all(0, s.Faults, true)
	}
	list := []stage{{isDemanded: s.Complete != nil}}
	if c := s.Complete; c != nil { // the command line can allow fewer faults
		f := rules.Faults{Crashes: min(c.Crashes, s.Faults.Crashes), Timeouts: min(c.Timeouts, s.Faults.Timeouts), Cancels: min(c.Cancels, s.Faults.Cancels)}
		list = append(list, all(1, f, true)...)
	}
	for _, f := range []rules.Faults{{Crashes: s.Faults.Crashes}, {Cancels: s.Faults.Cancels}, {Timeouts: s.Faults.Timeouts}} {
		list = append(list, all(1, f, false)...)
	}
	return append(list, all(2, s.Faults, false)...)
}

// covers reports whether every execution within one budget is within another.
func covers(large, small rules.Budget) bool {
	n := small.Together
	return large.Together >= n && large.Crashes >= min(small.Crashes, n) && large.Timeouts >= min(small.Timeouts, n) && large.Cancels >= min(small.Cancels, n)
}

// searchWork returns the work of the complete search so far.
func (s effort) searchWork() history.Work { return s.Meter.Work - s.startWork - s.sampler.work }

func (s effort) unit() history.Work { return cmp.Or(s.Unit, EffortUnit) }

func (s effort) totalWork() history.Work { return s.unit() * history.Work(s.Effort) }

// growth is how many times as large as the one before a stage is at least.
const growth = 3

// isExhausted reports whether the complete search has used its part of the effort, or could not finish its stage with it.
func (s effort) isExhausted() bool {
	share := s.totalWork() * 3 / 5
	if s.needed == 0 && s.Budget() > 0 || s.sampler.isCostly() { // this is the first stage of several, or the others are too large
		share /= growth
	}
	if s.needed == 0 && s.sampler.hasCostlyLoops() {
		share = s.totalWork() / 15
	}
	return !s.stage.isDemanded && max(s.searchWork(), s.needed) > share
}

// keepUp makes the random executions that are due beside the complete search.
func (s effort) keepUp() {
	work := s.searchWork()
	if s.Effort == 0 && work > s.unit() && s.Large != nil {
		s.Large()
		s.Large = nil
	}
	if work < headStart || !s.samplesMeanwhile() {
		return
	}
	due := max(min(work/sampleShare, chunkWork), work/10, s.totalWork()/6) // most of them come later, when a limit of time can do no harm
	if due > s.sampler.work+guardWork {
		s.sampler.sampleUntil(min(due, s.sampler.work+chunkWork), s.maxSamples())
	}
}

// samplesMeanwhile reports whether the user wants just any violation, and not the work of a certain search.
func (s effort) samplesMeanwhile() bool {
	o := s.options
	return s.takes(Sampling) && !o.KeepGoing && o.Depth == nil && o.Graph == explorer.NoGraph && !o.Cover
}

// sampleRest makes the random executions that follow the complete search.
func (s effort) sampleRest() {
	switch {
	case s.options.Search == explorer.Random:
		s.sampler.sampleUntil(max(s.totalWork(), s.unit()), max(s.Effort, 1)*effortSamples)
	case !s.takes(Sampling) || s.options.Depth != nil:
	case s.Effort > 0:
		s.sampler.sampleUntil(max(s.totalWork()-s.searchWork(), s.totalWork()/3), s.maxSamples())
	case s.reachedBounds() != 0 || s.met&rules.LoopParked != 0:
		s.sampler.sampleUntil(max(beyondWork, s.searchWork()/sampleShare), s.maxSamples())
	default:
		s.sampler.sampleUntil(max(guardWork, s.searchWork()/sampleShare), s.maxSamples())
	}
}

func (s effort) maxSamples() int {
	if s.Effort == 0 {
		return math.MaxInt
	}
	return s.Effort * effortSamples
}
