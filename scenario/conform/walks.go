package conform

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/direct"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// The work of an effort of 1. It ends at the first of these limits.
const (
	mostCalls  = 1_000_000 // of the model's handlers in walks
	mostEvents = 50_000    // of nodes; the crashes between writes get as many again
	patience   = 30_000    // calls without anything new, besides as many as came before
)

// longestRun is the most moves of a walk.
const longestRun = 200

// After so many calls without a new transition, these count as rare.
const lull = 5_000

// sampler makes walks of the model, and compares the parts of them that have something new. It is
// the direct.Guide of its walker.
type sampler struct {
	*checker
	walker  *direct.Walker
	padding *padding // nil until the longer runs begin

	// The present walk.
	run     run // also with the idle moves that are new
	known   int // the moves of the walker that run has
	parts   map[model.ID]*part
	made    map[*result]bool
	repeats int // the last steps that the walk had made before

	pairs       map[[2]*transition]bool // that a node has made in a row
	walks, work int
	lastNews    int // the work at the last sequence
	lastGrowth  int // and at the last one with a new transition
	tornEvents  int
}

// part is a sequence that grows with its walk.
type part struct {
	sequence
	isOver bool // a node would not follow the walk any further
}

// sample returns the first finding, or nil.
func (c *checker) sample(seed uint64) (f *finding, err error) {
	s := &sampler{checker: c, pairs: map[[2]*transition]bool{}}
	c.coverage.ofOthers = map[string]bool{}
	err = call.Watched(call.DefaultLimit, func(watch *call.Watch) (err error) {
		s.walker, err = direct.New(c.sys, c.sys.AllProperties(), watch, direct.Options{Seed: seed, Guide: s})
		if err != nil {
			return err
		}
		for f == nil && err == nil && !s.isDone() && c.canRun() {
			s.walk()
			f, err = s.judgeWalk()
			c.progress()
		}
		c.coverage.isStopped = c.isLate.Load()
		c.coverage.isGrowing = s.lastGrowth > s.work*9/10 || s.tornEvents >= s.scaled(mostEvents)/2
		if f == nil && err == nil {
			f, err = s.sampleLonger(seed)
		}
		return err
	})
	return f, err
}

func (s *sampler) wholeEvents() int { return s.coverage.events - s.tornEvents }

func (s *sampler) isDone() bool {
	return s.work >= min(s.scaled(mostCalls), 2*s.lastNews+s.scaled(patience)) || s.wholeEvents() >= s.scaled(mostEvents)
}

func (s *sampler) walk() {
	w := s.walker
	w.Step()
	s.walks++
	s.run, s.known = run{start: w.Start}, 0
	s.parts, s.made, s.repeats = map[model.ID]*part{}, map[*result]bool{}, 0
	for _, id := range s.agents {
		s.parts[id] = &part{sequence: s.begin(id, w.Start)}
	}
	for w.Status == direct.Walking && len(w.Moves) < longestRun && s.err == nil {
		w.Step()
		s.catchUp()
		if s.goesInCircles() && w.Status == direct.Walking {
			w.Status = direct.Ended
		}
	}
	s.catchUp()
	if len(w.Moves) >= longestRun && w.Status == direct.Walking {
		w.Status = direct.Ended
		s.coverage.isCut = s.coverage.isCut || s.repeats == 0
	}
	s.work += w.Usage.Calls + 1
	w.Usage = direct.Usage{}
}

// goesInCircles reports whether the walk should end. On a set, it could repeat itself for ever. But
// a peer can also count its retries, so a few walks may repeat much more.
func (s *sampler) goesInCircles() bool {
	most := 4
	for n := s.walks; n%4 == 0; n /= 4 { // a quarter of them get twice as much, and so on
		most *= 2
	}
	return s.repeats > most
}

func (s *sampler) catchUp() {
	for _, n := range s.walker.Moves[s.known:] {
		s.add(s.walker.Move(n))
		if s.padding != nil {
			s.padding.idle = nil
		}
	}
	s.known = len(s.walker.Moves)
}

func (s *sampler) add(m model.Move) {
	s.run.moves = append(s.run.moves, m)
	if m.Kind == model.Deliver && s.parts[m.To] == nil {
		s.coverage.ofOthers[model.MessageKind(m.Body)] = true
	}
	p, next, isPossible := s.preview(m)
	switch {
	case p == nil:
	case isPossible && !next.isDeclined():
		next.end = len(s.run.moves)
		p.steps = append(p.steps, next)
		s.repeats++
		if !s.made[next.taken] {
			s.made[next.taken], s.repeats = true, 0
		}
	default:
		p.isOver = true
	}
}

// preview returns the part that a move concerns, or nil, and whether a node would follow the move.
func (s *sampler) preview(m model.Move) (p *part, next step, isPossible bool) {
	p = s.parts[m.To]
	if p == nil || p.isOver || !isEventOf(p.agent, m) {
		return nil, step{}, false
	}
	if isInterruption(m.Kind) && !s.canInterrupt {
		return p, step{}, false
	}
	next, isPossible = s.stepOf(p.last().taken.to, m)
	return p, next, isPossible && !next.taken.isAvoided
}

// Permits implements direct.Guide.
func (s *sampler) Permits(m model.Move) bool {
	hasAlternatives, isHeld := m.Kind.Fault() || m.Choice != "", m.To == s.held()
	if !hasAlternatives && !isHeld {
		return true
	}
	s.catchUp()
	p, next, isPossible := s.preview(m)
	if !isPossible {
		return p == nil
	}
	return !isHeld || !next.taken.isCompared
}

// held returns the agent that may now make only new steps, or 0. Every second walk has one, from
// some move on. So an early state meets late messages; see TestTheWalksCoverRaft.
func (s *sampler) held() model.ID {
	const latest = 17     // a prime, so that each agent is held from each move
	if s.sys.TimersLast { // a timer would overtake the message that is held back
		return 0
	}
	if s.padding != nil || s.walks%2 == 0 || len(s.walker.Moves) <= s.walks%latest {
		return 0
	}
	return s.agents[s.walks/2%len(s.agents)]
}

// SeeIdle implements direct.Guide. A node must also ignore what its agent ignores.
func (s *sampler) SeeIdle(m model.Move) {
	s.catchUp()
	p, next, isPossible := s.preview(m)
	switch {
	case !isPossible || next.isDeclined():
	case s.padding != nil:
		s.pad(m)
	case !s.made[next.taken] && s.isNew(p.last(), next):
		s.add(m)
	}
}

// StateOf implements direct.Guide.
func (s *sampler) StateOf(id model.ID) int {
	s.catchUp()
	if p := s.parts[id]; p != nil {
		return p.last().taken.to.number
	}
	return 0
}

// isNew reports whether a step is worth a node. A mistake in what Read cannot see shows only in a
// later step. So once new transitions are rare, a new pair counts too, unless it changes nothing.
func (s *sampler) isNew(before, next step) bool {
	wantsPair := s.work-s.lastGrowth > lull && before.from != next.taken.to
	isNewPair := wantsPair && !s.pairs[[2]*transition{before.transition, next.transition}]
	return !next.taken.isCompared || isNewPair
}

// onlySeemsToEnd reports whether a held agent can be why a property of ends fails. That is too
// frequent for the stepper, and the other walks find real violations.
func (s *sampler) onlySeemsToEnd() bool {
	isOfEnds := func(p model.Property) bool { return p.Kind == model.KindAtEnd }
	return s.held() != 0 && slices.ContainsFunc(s.sys.AllProperties(), isOfEnds)
}

func (s *sampler) judgeWalk() (*finding, error) {
	isSuspect := s.walker.Status == direct.Suspect && !s.onlySeemsToEnd()
	if isSuspect || s.err != nil {
		f, err := s.violationOn(s.run)
		if f != nil || err != nil || s.err != nil {
			return f, err
		}
	}
	for _, id := range s.agents {
		if !s.canRun() {
			break
		}
		part := s.parts[id].sequence
		part.run = s.run
		if d := s.tryPart(part); d != nil {
			return s.explain(d)
		}
	}
	return nil, nil
}

// tryPart compares a sequence up to its last new step.
func (s *sampler) tryPart(part sequence) *difference {
	if part.steps[0].isDeclined() {
		return nil
	}
	if s.padding != nil {
		return s.tryWhole(part)
	}
	end := len(part.steps) - 1
	for end > 0 && !s.isNew(part.steps[end-1], part.steps[end]) {
		end--
	}
	if end == 0 && part.steps[0].isCompared {
		return s.probeWrites(part)
	}
	s.lastNews = s.work
	before := len(s.coverage.compared)
	declined := s.coverage.declined
	followed, d := s.compare(part.upTo(end))
	if d != nil {
		return d
	}
	if len(s.coverage.compared) > before {
		s.lastGrowth = s.work
	}
	if followed <= end && s.coverage.declined == declined {
		s.avoid(part.steps[:followed+1])
	}
	if followed == 0 {
		return nil
	}
	for i := 1; i < followed; i++ {
		s.pairs[[2]*transition{part.steps[i-1].transition, part.steps[i].transition}] = true
	}
	return s.probeWrites(part.upTo(followed - 1))
}

// avoid lets later walks avoid the last alternative in some steps that a node has not followed.
// Otherwise few sequences would get past several choices.
func (s *sampler) avoid(steps []step) {
	s.coverage.diverged++
	for _, at := range slices.Backward(steps) {
		if len(at.results) == 1 {
			continue
		}
		hasOther := slices.ContainsFunc(at.results, func(r *result) bool { return r != at.taken && !r.isAvoided })
		for _, r := range at.results {
			r.isAvoided = r.isAvoided && hasOther // a node can choose at random
		}
		at.taken.isAvoided = true
		return
	}
}

// probeWrites lets nodes crash at each write of the steps for which that has not been done.
func (s *sampler) probeWrites(part sequence) *difference {
	if !s.canInterrupt || !slices.Contains(s.sys.Restart, part.agent) {
		return nil
	}
	for i, at := range part.steps {
		limit := s.scaled(mostEvents)
		if at.taken.to == at.from { // there are many such steps, and few of them write
			limit /= 2
		}
		isDue := at.canTear() && !at.isProbed && s.tornEvents < limit && s.canRun()
		if !isDue || !s.canRestartAfter(part.upTo(i)) {
			continue
		}
		at.isProbed = true
		before := s.coverage.events
		if d := s.tear(part.upTo(i)); d != nil {
			return d
		}
		s.tornEvents += s.coverage.events - before
	}
	return nil
}
