package search

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// explore expands the states of a round in the order in which it has reached them, up to the first violation. So the path to
// that is a shortest one, and of these the one in which the first jobs move first.
func (r *round) explore() {
	g := r.graph
	g.add(none, r.start())
	depth, levelEnd := 0, 1
	for ; r.next < len(g.vertices) && (g.violating == none || r.options.KeepGoing); r.next++ {
		if r.next == levelEnd {
			depth++
			levelEnd = len(g.vertices)
		}
		effort{r.search}.keepUp()
		r.showProgress(depth, len(g.vertices)-r.next)
		r.cut = r.limitAt(depth)
		if r.cut != nil {
			r.cut.Cut = int64(len(g.vertices) - r.next)
			return
		}
		if r.isVoid() {
			return
		}
		r.expand(uint32(r.next))
	}
}

func (r *round) start() *rules.State {
	r.classes.InState(&rules.State{})
	return r.rules.Start()
}

// isVoid reports whether the rest of a round would be of no use.
func (r *round) isVoid() bool {
	return r.rules.Table.Err() != nil || r.Host.Err() != nil || r.isOutdated() || r.needsClock() || r.sampler.isDone()
}

// limitAt returns the limit that keeps the next state from being expanded, or nil.
func (r *round) limitAt(depth int) *explorer.Bound {
	o := r.options
	switch v := r.graph.vertices[r.next]; {
	case len(v.Failures) > 0 || v.state.Failure != nil:
		return nil
	case o.Depth != nil && depth >= *o.Depth && r.hasMoves(v.state):
		return &explorer.Bound{Name: depthBound, Limit: *o.Depth}
	case (effort{r.search}).isExhausted():
		return &explorer.Bound{Name: EffortBound, Limit: r.Effort}
	}
	return cmp.Or(r.limit(), r.limitOfSize(len(r.graph.vertices), r.next))
}

func (r *round) hasMoves(s *rules.State) bool {
	r.classes.InState(s)
	return len(r.rules.Moves(nil, s)) > 0
}

func (r *round) expand(n uint32) {
	g := r.graph
	v := g.vertices[n]
	g.vertices[n].state = nil
	if len(v.Failures) > 0 {
		return
	}
	r.states++
	r.Meter.Work += stateWork
	before := r.counts.transitions
	r.successors(v.state, r.path[:0], func(_ []rules.Move, next *rules.State) {
		r.counts.transitions++
		g.add(n, next)
	})
	if r.counts.transitions == before {
		r.counts.terminal++
	}
}

// saw is the judge.Observer of the graph.
func (r *round) saw(property int, isReached bool) {
	r.tested[property]++
	if isReached && r.reached[property] == none {
		r.reached[property] = uint32(len(r.graph.vertices))
	}
}
