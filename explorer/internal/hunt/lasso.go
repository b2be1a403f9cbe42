package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// This file confirms and shortens the lassos of trials.

const (
	// testedRounds is the least number of rounds for which a loop with growth is really made. The replay adds one far round.
	testedRounds = 64

	mostToShortenRun search.Work = 1_500_000_000
)

// report records a lasso of a trial as the violation of its goal, if it is confirmed.
func (r *fairRuns) report(t *trial, found *lasso) error {
	return r.regardless(func() error {
		confirmed, err := t.confirm(found)
		if confirmed == nil {
			return err
		}
		defer func() { t.goal.Lasso = confirmed }() // earlier, it would end the search
		r.NoteViolation(t.goal.Name)
		s := &lassoShortener{trial: t, best: found, until: r.Work() + mostToShortenRun}
		removeChunks(s)
		if s.err != nil || s.best == found {
			return s.err
		}
		shorter, err := t.confirm(s.best)
		if shorter != nil {
			confirmed = shorter
		}
		return err
	})
}

// confirm returns a lasso as a violation, or nil if it is none. It can find a violation of another property on the way.
func (t *trial) confirm(l *lasso) (*property.Lasso, error) {
	if l.growth.By > 0 {
		repeats, err := t.repeats(l, testedRounds, t.workToConfirm(l))
		if !repeats {
			return nil, err
		}
	}
	path := t.pathOf(l.stem)
	var from *int
	if len(l.loop) > 0 {
		from = new(len(path.Moves))
	}
	path.Moves = append(path.Moves, l.loop...)
	if !t.isOpenAlong(l.stem.start, path.Moves) {
		return nil, nil
	}
	violation := property.NewLasso(t.Sys, t.goal.Property, path, from, l.due)
	violation.Growth = l.growth.By
	if !t.replays(t.goal.Property, violation) {
		return nil, nil
	}
	return violation, nil
}

// workToConfirm returns for how long a loop with growth must be repeated. If some counters stay, each round widens the gap to them, and an
// agent can wait for any gap: a writer flushes when it is 100 ahead. So such a loop must miss the goal for about as long as the longest run of a stall. That
// run is the loop itself, because a random one would leave a livelock that needs its moves in one order.
func (t *trial) workToConfirm(l *lasso) search.Work {
	if t.comparer.Lags(&l.states[0].State, l.growth) {
		return t.confirmingWork
	}
	return 0
}

// isOpenAlong evaluates all properties on a path, and reports whether a search could make it.
func (h *hunter) isOpenAlong(start int32, moves []global.Move) bool {
	p := h.start(int(start))
	for _, m := range moves {
		if !h.visit(p) {
			return false
		}
		h.advance(p, m)
	}
	return h.visit(p) && !h.IsOver()
}

// replays reports whether package trace, which shares no code with a hunt, finds that a lasso is a fair run that violates a property.
func (h *hunter) replays(p *property.Property, l *property.Lasso) bool {
	h.Charge(search.ReplayedMove, len(l.Moves))
	steps := trace.Path{Property: p.Name, LoopFrom: l.From}
	labels := global.NewLabels(h.Sys)
	for _, m := range l.Moves {
		steps.Steps = append(steps.Steps, labels.Step(m))
	}
	sys := h.Sys.Model.At(slices.IndexFunc(h.Starts, l.Start.Equal))
	sys.Properties = []model.Property{p.Property}
	o, err := trace.Replay(&sys, steps)
	isOfProperty := func(f stepper.Failure) bool { return f.Property == p.Name }
	return err == nil && len(o.Made) == len(l.Moves) && slices.ContainsFunc(o.Failures, isOfProperty)
}

// lassoShortener removes moves from the stem of a lasso. The rest rarely leads to the very same loop, so it may lead to any.
type lassoShortener struct {
	*trial
	best  *lasso
	until search.Work
	err   error
}

func (s *lassoShortener) moves() []global.Move { return s.pathOf(s.best.stem).Moves }
func (s *lassoShortener) canContinue() bool    { return s.err == nil && s.Work() < s.until }

func (s *lassoShortener) take(moves []global.Move) bool {
	for _, attempt := range [][]global.Move{moves, slices.Concat(moves, s.best.loop)} {
		var found *lasso
		found, s.err = s.lassoAfter(attempt)
		if s.err != nil {
			return false
		}
		if found != nil && found.length() < s.best.length() {
			s.best = found
			return true
		}
	}
	return false
}

func (s *lassoShortener) lassoAfter(moves []global.Move) (*lasso, error) {
	t, err := s.follow(s.goal, s.best.stem.start, moves)
	if err != nil {
		return nil, err
	}
	return t.closeWith(s.newRotation(), s.best.length())
}
