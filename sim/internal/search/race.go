package search

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// A plan has only a rate of preemptions, so its story cannot show which of thousands matters. But most races need only one.

// findRace returns a stack such that the violation also happens if goroutines are preempted only at its line, or nil. It tries the rare
// lines first: a race at a busy line would have been noticed long ago.
func findRace(test Executor, f *Failure, clock *timer) bubble.Stack {
	if f.Plan.Preempt == 0 || f.WasStuck || !clock.allows() {
		return nil
	}
	visits := map[string]int{}
	for _, e := range test.Execute(f.Plan, world.Options{Traces: true}).Trace.Entries {
		visits[e.Line]++
	}
	delete(visits, "")
	lines := slices.Sorted(maps.Keys(visits))
	slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(visits[a], visits[b]) })

	// Without preemptions, the goroutines can arrive at the race in another order. So both kinds of order are tried.
	work := int64(WorkPerEffort / 3)
	for _, shuffles := range []bool{f.Plan.Shuffle, !f.Plan.Shuffle} {
		p := f.Plan
		p.Preempt, p.Shuffle = 0, shuffles
		for _, line := range append([]string{""}, lines...) { // if no preemption is needed, no line is to blame
			p.PreemptAt = line
			r := test.Execute(p, world.Options{})
			clock.observe(r)
			work -= r.Work
			switch {
			case r.Property == f.Property:
				return r.Preempted
			case work <= 0 || r.WasStuck || !clock.allows():
				return nil
			}
		}
	}
	return nil
}
