package search

import (
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/pace"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// The complete search and the random executions share the work. Without an effort, the complete search must finish anyway. It has a head
// start then, because it finds the shortest path in a small test. With an effort, the samples come first, because they find most
// bugs sooner (bench/bugs.sh). In the end, they get what the complete search leaves.

// Amounts of work.
const (
	headStart  history.Work = 300_000
	guardWork  history.Work = 30_000    // the least of the samples after a complete search, and in one turn
	beyondWork history.Work = 300_000   // the least after it if a bound has made a difference, or a loop was parked
	chunkWork  history.Work = 1_000_000 // the most samples between two states of the search
)

// completeRatio is the most that the complete search has had at the end of a test without an effort, as a multiple of the samples' work.
const completeRatio = 3

// sampleRatio is the work of the samples as a multiple of that of the complete search, until they have had a third of the effort.
const sampleRatio = 5

// totalWork returns the work of the effort, which is 0 if there is none.
func (s *search) totalWork() history.Work { return s.Unit * history.Work(s.Effort) }

// completeShare returns the most work for the stages of the complete search that Test.Complete does not demand.
// Without an effort, all stages are demanded.
func (s *search) completeShare() history.Work {
	isFirstStage := !s.complete.HasCompletedAStage()
	switch {
	case isFirstStage && s.areSamplesCostly() && s.sampler.Cut > 0: // loops poll, so any stage is probably out of reach
		return s.totalWork() / 15
	case isFirstStage && s.Budget() > 0, s.areSamplesCostly(): // if this is too little, the stages with faults are out of reach
		return s.totalWork() / 5
	}
	return s.totalWork() * 3 / 5
}

// areSamplesCostly reports whether even single executions are costly.
func (s *search) areSamplesCostly() bool {
	costly := history.Work(20_000)
	if s.sampler.Cut > 0 { // the complete search must take the tails, too
		costly /= 4
	}
	const enough = 20 // the first ones have nothing in common with others
	return s.samplerEntry.work > costly*history.Work(max(s.sampler.Started(), enough))
}

// generatorShare divides samplerShare among the strategies that make single executions, and are not done.
func (s *search) generatorShare() history.Work {
	share := s.samplerShare()
	var active history.Work
	for _, e := range s.entries[1:] {
		if e.isDone {
			share -= e.work
		} else {
			active++
		}
	}
	return share / max(active, 1)
}

// samplerShare returns the work that the random executions should have had by now. With 0, the sampler pauses at once.
func (s *search) samplerShare() history.Work {
	o := &s.Options
	searched := s.completeEntry.work
	switch {
	case o.Search == explorer.Random:
		return max(s.totalWork(), s.Unit)
	case !s.Takes(setup.Sampling) || o.Depth != nil:
		return 0
	case !s.completeEntry.isDone:
		return s.samplerShareMeanwhile()
	case s.IsSecondSearch && s.complete.Cut() == nil:
		return 0
	case s.Effort > 0:
		return max(s.totalWork()-searched, s.totalWork()/3)
	case s.complete.Cut() != nil: // the test fails anyway
		return 0
	case s.complete.HasLeftOut():
		return max(beyondWork, searched/completeRatio)
	}
	return max(guardWork, searched/completeRatio)
}

// samplerShareMeanwhile is samplerShare while the complete search goes on.
func (s *search) samplerShareMeanwhile() history.Work {
	o := &s.Options
	wantsStates := o.KeepGoing || o.Graph != explorer.NoGraph || o.Cover // and not just any violation
	searched := s.completeEntry.work
	if wantsStates {
		return 0
	}
	if s.Effort > 0 {
		return min(sampleRatio*searched+guardWork, s.totalWork()/3)
	}
	var sampled history.Work
	for _, e := range s.entries[1:] {
		sampled += e.work
	}
	due := max(min(searched/completeRatio, chunkWork), searched/10) // most samples come later, when a limit of time can do no harm
	if searched < headStart || due <= sampled+guardWork {
		return 0
	}
	return min(due, sampled+chunkWork)
}

// warnIfLarge calls setup.Test.Large when its time has come.
func (s *search) warnIfLarge() {
	if s.Effort == 0 && !s.completeEntry.isDone && s.completeEntry.work > s.Unit && s.Large != nil {
		s.Large()
		s.Large = nil
	}
}

// paceWatcher returns a function to call often from now on. It calls setup.Test.SlowEffort if the work takes far longer than its
// price says. No count can see what a service computes between two calls, as when a client signs its requests.
func (s *search) paceWatcher(now func() time.Time) func() {
	if s.Effort == 0 || s.SlowEffort == nil {
		return func() {}
	}
	usual := time.Duration(s.Effort) * setup.UsualTime
	gauge := pace.Start(int64(s.totalWork()), usual, now)
	before := s.Meter.Work
	return func() {
		estimate, isSlow := gauge.Observe(int64(s.Meter.Work - before))
		if isSlow {
			s.SlowEffort(s.Effort, estimate, usual)
		}
	}
}
