package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Most results are needed only while the search is near the states for which they were computed, so a new layout begins without them.
// But the check of infinite runs returns to all states: without their results, the model "election" of bench/users takes 1.3 times as long.

// Legacy contains the results that a judge passes to that of the next layout.
type Legacy struct {
	layout  *stateset.Layout
	results []stateset.Results
}

// Legacy returns the results that the check of infinite runs will need.
func (j *Judge[K]) Legacy() Legacy {
	l := Legacy{layout: j.rel.Codec.Layout}
	for _, m := range j.lasting() {
		l.results = append(l.results, m.Results())
	}
	return l
}

// Inherit adds the results of a judge with the same checker. Those that depend on the network are left out.
func (j *Judge[K]) Inherit(l Legacy) {
	for i, m := range j.lasting() {
		m.Inherit(l.results[i], l.layout, j.rel.Codec.Layout, j.rel.QueuesAt())
	}
}

func (j *Judge[K]) lasting() (memos []*stateset.Memo[K]) {
	c := j.checker
	if !c.Any(func(p *property.Property) bool { return p.Kind.Liveness() }) {
		return nil
	}
	for i := range c.Properties {
		if p := &c.Properties[i]; p.Kind.Liveness() && !p.ReadsNetwork {
			memos = append(memos, &j.results[i].states, &j.cleared[i].states)
		}
	}
	if !c.BoundaryReadsNetwork {
		memos = append(memos, &j.boundary)
	}
	if !c.AssumptionReadsNetwork {
		memos = append(memos, &j.assumed)
	}
	return memos
}
