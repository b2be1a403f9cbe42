package search

import (
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A job that polls for ever, as for the lock of a crashed process, violates "every job ends" only after hundreds
// of moves, and a round must complete all levels before. So the simplest executions with one fault are first
// followed to their ends. This only finds violations sooner: a round does not rely on it.

type scout struct{ *round }

// run returns the result of such a violation, or nil.
func (r scout) run() (*Result, error) {
	const prefix = 60 // moves before the fault
	var moves []rules.Move
	s := r.start()
	for len(moves) < prefix && s.Failure == nil && !s.Rest.Over && !s.Rest.Idle {
		possible := r.rules.Moves(nil, s)
		for _, m := range possible {
			if m.Kind != rules.Crash && m.Kind != rules.Error {
				continue
			}
			if rest := r.endless(r.rules.Apply(s, m)); rest != nil {
				return r.report(slices.Concat(moves, []rules.Move{m}, rest))
			}
		}
		moves = append(moves, possible[0])
		s = r.rules.Apply(s, possible[0])
	}
	return nil, nil
}

// endless makes the first move in each state while a job is not done. It returns the moves if one never ends.
func (r scout) endless(s *rules.State) (moves []rules.Move) {
	isActive := func(j rules.Job) bool { return j.Phase != rules.Done }
	for s.Failure == nil && !s.Rest.Over && slices.ContainsFunc(s.Jobs, isActive) && !r.isLate() {
		m := r.rules.Moves(nil, s)[0]
		moves = append(moves, m)
		s = r.rules.Apply(s, m)
	}
	if s.Failure == nil || s.Failure.Property != process.Ends {
		return nil
	}
	return moves
}

func (r scout) report(moves []rules.Move) (*Result, error) {
	e, err := r.violates(moves, process.Ends)
	if e == nil || err != nil {
		return nil, err
	}
	report, err := r.explore(explorer.Options{Depth: new(0)})
	if err != nil {
		return nil, err
	}
	report.Bounds = []explorer.Bound{}
	report.States = int64(len(e.moves) + 1)
	return r.result(report, e)
}

// scout scouts before the first round with a clock and a fault, in a search with the usual options.
func (s *search) scout() (*Result, error) {
	o := s.options
	if s.hasScouted || s.rules.Clock == rules.NoClock || s.rules.MaxFaults != 1 || len(s.rules.Ladder) < len(s.Ladder) ||
		o.KeepGoing || o.Search != explorer.BFS || o.Depth != nil || o.Properties != nil || o.Graph != explorer.NoGraph || o.Cover {
		return nil, nil
	}
	s.hasScouted = true
	s.rules.Merge = nil
	defer func() { s.rules.Merge = s.classes.merge }()
	return scout{newRound(s)}.run()
}
