package conform

import (
	"math/rand/v2"
	"time"

	"github.com/caulk-go/caulk/model"
)

// A node can count its retries, or store what its agent ignores. No new transition shows such a
// mistake. So a check ends with longer runs: whole walks, with idle moves in them.

// longerShare is the part of mostCalls and mostEvents that longer runs get in addition, and their part of
// the time that is left before the test's timeout.
const longerShare = 10

// padding draws the idle moves of longer runs.
type padding struct {
	rng  *rand.Rand
	idle []model.Move // in the present state of the walk

	// Each walk has its own mix, because a long burst leaves few events for all else.
	oneIn, longestBurst int
}

func (p *padding) beginWalk() {
	p.idle = nil
	p.oneIn = 1 << p.rng.IntN(3)
	p.longestBurst = 1 << p.rng.IntN(6)
}

// pad notes an idle move, and sometimes adds some of those that the present state has.
func (s *sampler) pad(m model.Move) {
	p := s.padding
	p.idle = append(p.idle, m)
	repeats := s.repeats
	for p.rng.IntN(p.oneIn+1) == 0 {
		burst := 1
		if p.rng.IntN(4) == 0 {
			burst += p.rng.IntN(p.longestBurst)
		}
		for range min(burst, longestRun-len(s.run.moves)) {
			s.add(m)
		}
		m = p.idle[p.rng.IntN(len(p.idle))]
	}
	s.repeats = repeats // the walk must go on, because only a later step may show the damage
}

// sampleLonger returns the first finding in longer runs, or nil.
func (s *sampler) sampleLonger(seed uint64) (*finding, error) {
	s.padding = &padding{rng: rand.New(rand.NewPCG(seed, 2))}
	calls := s.work + s.scaled(mostCalls/longerShare)
	events := s.wholeEvents() + s.scaled(mostEvents/longerShare)
	endAt := time.Now().Add(time.Until(s.stopAt) / longerShare) // later tests need the rest
	// After a deadlock, a right node can fail because its predecessor had no Cleanup.
	for s.work < calls && s.wholeEvents() < events && s.canRun() && !s.bubbles.hasDeadlocked {
		if !s.stopAt.IsZero() && time.Now().After(endAt) {
			s.coverage.isOutOfTime = true
			break
		}
		s.padding.beginWalk()
		s.walk()
		f, err := s.judgeWalk()
		if f != nil || err != nil {
			return f, err
		}
		s.progress()
	}
	return nil, nil
}

// tryWhole compares a whole sequence. It returns no difference that time may have caused: the
// adapter's sleeps add up, and its author cannot know how long a run will be.
func (s *sampler) tryWhole(part sequence) *difference {
	if s.bubbles.hasDeadlocked {
		return nil
	}
	s.coverage.longer++
	part.endsAtStrayTimer = true
	followed, d := s.compare(part)
	if d == nil && followed < len(part.steps) && s.isMistimed(part.steps[followed]) {
		s.coverage.mistimed++
	}
	if d == nil || d.err == errSkips || d.err == errEndsTest && s.bubbles.t.Failed() { // as after a data race
		return d
	}
	d.endsAtStrayTimer = false
	isExcused := s.mayComeFromTime(d) || d.err == nil && s.isLate.Load() // the experiments were cut short
	if !isExcused {
		return d
	}
	if s.coverage.excused == 0 {
		s.coverage.firstExcused = s.command(d.sequence)
	}
	s.coverage.excused++
	return nil
}
