package search

import (
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
)

// retracer has the methods of a round that turn its vertices into moves.
type retracer struct{ *round }

// unfold returns moves that lead to a vertex in a direct execution. The graph keeps only one of several
// symmetric states, so it looks for the moves anew.
func (r retracer) unfold(n uint32) (all []rules.Move, last *rules.State) {
	g := r.graph
	last = r.start()
	at := uint32(0)
	for _, to := range g.path(n) {
		from := last
		r.successors(from, nil, func(moves []rules.Move, next *rules.State) {
			if last == from && g.find(at, next) == to {
				all = append(all, moves...)
				last = next.Clone()
			}
		})
		at = to
	}
	return r.withAllDelays(r.rules.Delays, all, last), last
}

// confirm executes the path to the first violation directly. It returns nil if there is none, or nothing is violated then.
func (r retracer) confirm() (*judge.Execution, error) {
	n := r.graph.violating
	if n == none {
		return nil, nil
	}
	r.foundAt = r.Meter.Work
	moves, _ := r.unfold(n)
	e, err := r.execute(moves, r.graph.vertices[n].Failures[0].Property)
	if err != nil || e.Violated() == "" {
		return nil, err
	}
	e = sample.Tidy(e, r.isDoneShrinking(e, tidyWork))
	return e, r.refusalOf(e)
}

// witness returns moves that reach a Sometimes property. A job can have succeeded in the place of a symmetric one.
func (r retracer) witness(property int) (moves []rules.Move, isReached bool) {
	job := r.judge.All[property].Job
	isAlike := func(other int) bool {
		return r.keys.symmetric && min(job, other) >= 0 && r.Jobs[other].Group == r.Jobs[job].Group
	}
	n := r.reached[property]
	for i, p := range r.judge.All {
		if isAlike(p.Job) {
			n = min(n, r.reached[i])
		}
	}
	if n == none {
		return nil, false
	}
	moves, last := r.unfold(n)
	for other := range r.Jobs {
		if isAlike(other) && !last.Jobs[job].Succeeded() && last.Jobs[other].Succeeded() {
			exchange(moves, job, other)
			break
		}
	}
	return moves, true
}

// exchange exchanges two symmetric processes in some moves.
func exchange(moves []rules.Move, a, b int) {
	for i := range moves {
		m := &moves[i]
		if m.Process == a || m.Process == b {
			m.Process = a + b - m.Process
		}
		if m.Kind.IsOfJob() && (m.Job == a || m.Job == b) {
			m.Job = a + b - m.Job
		}
	}
}
