package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// If a number grows in a stuck system, no state comes twice, and nothing proves that the goal stays away for ever. Such a stall
// is only suspected. A suspicion fails a test, so it needs runs that are far longer than any that has reached the goal.

// probes is the number of fair runs that tell whether a state is stuck, each as long as the patience.
const probes = 6

// longRuns contains the work of the runs that confirm a stall. The last makes about 100,000 moves if every state is new.
var longRuns = [...]search.Work{150_000_000, 150_000_000, 150_000_000, 1_000_000_000}

// suspect records a stall if no fair run reaches the goal after some moves.
func (r *fairRuns) suspect(g *goal, start int32, moves []global.Move) error {
	return r.regardless(func() error {
		s := &stallShortener{fairRuns: r, goal: g, start: start, until: r.Work() + mostToShortenRun}
		if !s.take(moves) {
			return s.err
		}
		// The first long run is short. Most false suspicions end there, and then nothing was shortened in vain.
		stall, err := s.runFor(longRuns[0], r.newLottery(0))
		if stall == nil {
			return err
		}
		removeChunks(s)
		if s.err == nil {
			stall, s.err = s.runFor(longRuns[0], &seniority{fairRuns: r, since: map[int32]int{}})
		}
		for i := 0; i < len(longRuns) && s.err == nil && stall != nil; i++ {
			stall, s.err = s.runFor(longRuns[i], r.newLottery(i))
		}
		if s.err == nil && stall != nil && r.isOpenAlong(start, s.best) {
			g.Stall, g.isSuspected = stall, true
		}
		return s.err
	})
}

// stallShortener removes moves from a path after which the system is stuck. So its last move is the one before which the goal was
// still within reach.
type stallShortener struct {
	*fairRuns
	goal  *goal
	start int32
	best  []global.Move
	until search.Work
	err   error
}

func (s *stallShortener) moves() []global.Move { return s.best }
func (s *stallShortener) canContinue() bool    { return s.err == nil && s.Work() < s.until }

func (s *stallShortener) take(moves []global.Move) bool {
	var made []global.Move
	for i := range probes {
		var t *trial
		t, s.err = s.probeAfter(moves)
		if s.err != nil {
			return false
		}
		made = s.pathOf(t.at.trail).Moves
		var hasStopped bool
		hasStopped, s.err = t.proceed(s.newLottery(i), s.goal.patience)
		if s.err != nil || hasStopped || !t.isPending() {
			return false
		}
	}
	s.best = made
	return true
}

// probeAfter returns a trial that only asks whether the system is stuck after some moves.
//
// If the goal assumes that some moves stop, a run is stuck only if it does without them. A schedule cannot leave them out, because its
// run could then be unfair. So they get half of the patience to end by themselves, and a later one counts like the goal.
func (s *stallShortener) probeAfter(moves []global.Move) (*trial, error) {
	t, err := s.follow(s.goal, s.start, moves)
	t.forgets = true
	t.stopsAfter = t.length() + s.goal.patience/2
	return t, err
}

// runFor makes a fair run for an amount of work. It returns the stall if the goal is still pending then, and otherwise nil.
func (s *stallShortener) runFor(work search.Work, run schedule) (*property.Stall, error) {
	const (
		leastLength = 8    // times the patience, however much work that is
		mostRecent  = 1000 // moves that show what repeats
	)
	t, err := s.probeAfter(s.best)
	if err != nil {
		return nil, err
	}
	stall := &property.Stall{Path: s.pathOf(t.at.trail)}
	for until := s.Work() + work; s.Work() < until || stall.Moves < leastLength*s.goal.patience; {
		hasStopped, err := t.proceed(run, max(s.goal.patience, stall.Moves/4))
		stall.Moves = t.length() - len(stall.Path.Moves)
		if err != nil {
			return nil, err
		}
		if hasStopped || !t.isPending() {
			return nil, s.conclude(t, hasStopped, stall.Moves)
		}
		stall.Later = append(stall.Later, t.at.Clone())
	}
	for at := t.at.trail; len(stall.Recent) < min(mostRecent, stall.Moves/2); at = at.before {
		stall.Recent = append(stall.Recent, at.move)
	}
	slices.Reverse(stall.Recent)
	return stall, nil
}

// conclude learns from a long run that has ended after some moves.
func (s *stallShortener) conclude(t *trial, hasStopped bool, moves int) error {
	s.goal.patience = max(s.goal.patience, 2*moves)
	if !hasStopped {
		return nil
	}
	found, err := t.findLasso(true)
	if found == nil {
		return err
	}
	found.due = t.due
	return s.report(t, found)
}
