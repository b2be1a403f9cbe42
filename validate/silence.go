package validate

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node is silent from the time at which a countdown is due after the last durable step of an
// incarnation. The model has no such state, and the node's last state can show a lease that has
// ended. So the checker follows several worlds:
//
//   - The traced world has only the steps in the traces.
//   - In the lapsed world, silent nodes also lose their leases when these are due: see lapse.go. They
//     store nothing new, and no message of theirs is in flight. The observer sees these steps.
//   - The present world is the same, but its observer has not seen those of nodes that are back.
//   - The alive world is like the lapsed one, except for the nodes whose traces just end. Such a file
//     may be truncated, so the node makes each whole expiry there, and its messages are delayed.
//
// A property is violated if it fails in the traced world, and in the lapsed or the present one. So no
// invented step causes a violation. The present world keeps an invented step from hiding what a
// restart has lost. It does not count for a property that a lease has made fail before, because its
// observer can remember that for ever. A property that fails only in the alive world is not judged.
// The same goes for a Sometimes that is reached. A failure that only the lapsed world removes is named
// in the report.

// silence is the time in which a node has countdowns that are due, and makes no step.
type silence struct {
	lapse
	mayBeAlive bool // its trace just ends: it has not stopped cleanly, and does not come back
	hasTick    bool // its trace says how long a tick lasts
	expiries   int
	messages   int             // that were invented for it
	counted    []countedExpiry // those that have changed its lapsed state

	end    int64 // when the last countdown is due that ran after the last step
	isOver bool  // that time has passed, so no lease of the traces counts any more
}

// After so many expiries of a silent node, its countdowns are not started again. The second limit
// is for traces without the length of a tick, in which all expiries are due at once.
const (
	mostExpiries       = 100_000
	mostExpiriesAtOnce = 100
)

// mostFutures limits the worlds that wait for the return of a silent node. Beyond it, an observer
// keeps what it has seen of a silence.
const mostFutures = 32

// future is a world that becomes the present one when some silent nodes have come back. So it has no
// invented steps of these.
type future struct {
	*world
	without model.IDSet
}

// present returns the present world.
func (c *propertyChecker) present() *world { return c.futures[0].world }

// silenceOf returns the silence of an agent, which it begins if necessary.
func (c *propertyChecker) silenceOf(cur *cursor) *silence {
	if c.lapsed == nil {
		c.lapsed, c.alive = c.traced.clone(), c.traced.clone()
		c.futures = []future{{world: c.traced.clone()}}
	}
	id := cur.last.Agent
	if c.silent[id] != nil {
		return c.silent[id]
	}
	isStopped, comesBack := cur.ending()
	c.silent[id] = &silence{
		lapse: newLapse(cur.last, cur.after), mayBeAlive: !isStopped && !comesBack, hasTick: cur.last.tick > 0,
		end: slices.MaxFunc(cur.countdowns, byDue).due,
	}
	if comesBack && c.isObserved(id) && len(c.futures) < mostFutures {
		for _, f := range c.futures {
			c.futures = append(c.futures, future{f.clone(), f.without.With(id)})
		}
	}
	return c.silent[id]
}

// ending reports whether the incarnation of the agent's last durable step has stopped cleanly, and
// whether the traces have a durable step of the next one.
func (c *cursor) ending() (isStopped, comesBack bool) {
	for _, s := range c.segments {
		switch {
		case s.head.Incarnation < c.last.Incarnation:
		case s.head.Incarnation == c.last.Incarnation:
			isStopped = s.stopped
		case s.missing:
			return isStopped, false
		case s.durable > 0 && s.step(1) != nil:
			return isStopped, true
		}
	}
	return isStopped, false
}

// invention is an expiry that no trace has.
type invention struct {
	machine.Outcome
	guess   string // why the node could have done something else; empty if it could not
	isWhole bool   // the lapsed state has all its changes
}

// invent makes an expiry in the states of a silence.
func (s *silence) invent(step tracelog.Step) (made invention) {
	var hasChosen bool
	var err error
	made.Outcome, hasChosen, err = s.execute(step, s.alive)
	if err == nil {
		made.isWhole, err = s.follow(step.Action, made.Outcome)
	}
	if err != nil { // whatever the node has in memory can be a lease
		s.alive = s.restarted(s.traced)
		s.lapsed = s.alive
		guess := fmt.Sprintf("%s, and its expiry %q cannot be repeated: %s", s.cause(), step.Action, firstLine(err))
		return invention{Outcome: machine.Outcome{Timing: model.Timing{Stopped: math.MaxUint16}}, guess: guess}
	}
	if hasChosen {
		made.guess = s.cause()
	}
	limit := mostExpiries
	if !s.hasTick {
		limit = mostExpiriesAtOnce
		made.guess = s.cause() + ", and its trace does not say how long a tick lasts"
	}
	s.expiries++
	if s.expiries > limit {
		made.Timing = model.Timing{Stopped: made.Timing.Stopped | made.Timing.Started}
		made.guess = cmp.Or(made.guess, fmt.Sprintf("%s, and it is silent for more than %d expiries", s.cause(), limit))
	}
	return made
}

// expire invents an expiry, and returns what it does to the countdowns of its node.
func (c *propertyChecker) expire(s *silence, action string) model.Timing {
	step, move := s.expiry(action)
	id, before, lapsed := step.Agent, c.view(c.alive, c.network.clock-1, nil), s.lapsed
	made := s.invent(step)
	worlds := []*world{c.lapsed}
	for _, f := range c.futures {
		if !f.without[id] {
			worlds = append(worlds, f.world)
		}
	}
	if !s.mayBeAlive {
		worlds = append(worlds, c.alive)
	}
	c.addGuess(c.lapsed, id, made.guess)
	memory := c.lapsed.memory
	for _, w := range worlds {
		switch {
		case made.isWhole: // an observer can follow a lease by its messages
			c.applyInvented(w, s, move, s.lapsed, made.Sent)
		case !bytes.Equal(lapsed, s.lapsed):
			c.applyInvented(w, s, move, s.lapsed, nil)
		}
	}
	if !bytes.Equal(lapsed, s.lapsed) {
		s.counted = withExpiry(s.counted, countedExpiry{id, action})
	}
	if !reflect.DeepEqual(memory, c.lapsed.memory) {
		c.observed = withExpiry(c.observed, countedExpiry{id, action})
	}
	if s.mayBeAlive {
		c.addGuess(c.alive, id, made.guess)
		c.applyInvented(c.alive, s, move, s.alive, made.Sent)
		c.delay(s, made.Sent)
		c.judgeExpiry(id, before, c.view(c.alive, c.network.clock-1, nil))
	}
	return made.Timing
}

// adopt returns a state of a silence as properties read it.
func (c *propertyChecker) adopt(s *silence, state []byte) (any, error) {
	id := s.last.Agent
	adopted, err := c.Adopt(id, state, s.m)
	if err != nil {
		return nil, err
	}
	return c.States[id-1].MustDecode(string(adopted)), nil
}

// applyInvented gives a silent node a state in a world, and shows that step to the observer.
func (c *propertyChecker) applyInvented(w *world, s *silence, move model.Move, state []byte, sent []tracelog.Sent) {
	after, err := c.adopt(s, state)
	if err != nil {
		c.addGuess(w, move.From, fmt.Sprintf("%s, and %v", s.cause(), err))
		return
	}
	if c.apply(w, model.Event{Move: move, Agent: move.From, After: after}, sent) != nil {
		w.memoryGuess = cmp.Or(w.memoryGuess, s.cause())
	}
}

// mostDelayed limits the invented messages, because each reading of the network decodes them all.
const mostDelayed = 1000

// delay adds the messages of an expiry to the network of the alive world.
func (c *propertyChecker) delay(s *silence, sent []tracelog.Sent) {
	w := c.alive
	for _, m := range sent {
		switch {
		case m.To < 1 || int(m.To) > len(c.Sys.Agents): // it is for a client
		case len(w.delayed) == mostDelayed:
			w.networkGuess = s.cause()
		default:
			ref := tracelog.Ref{Point: s.last, Index: s.messages}
			w.delayed = append(w.delayed, &message{ref: ref, to: m.To, body: m.Body, sentAt: math.MaxInt})
			s.messages++
		}
	}
}

// endSilence precedes a step of an agent. If that ends a silence, it is a restart or a wipe. What the
// expiries have gained in memory could hide what that step forgets, so the step follows on the traced
// state, without what they have taken away. In the present world, that does not include what they
// have sent away, because they have not.
func (c *propertyChecker) endSilence(id model.ID) {
	s := c.silent[id]
	c.returned = s
	if s == nil {
		return
	}
	delete(c.silent, id)
	isDue := func(f future) bool { return f.without[id] }
	if slices.ContainsFunc(c.futures, isDue) {
		c.futures = slices.DeleteFunc(c.futures, func(f future) bool { return !isDue(f) })
	}
	for i, f := range c.futures {
		c.futures[i].without = f.without.Without(id)
		c.setBare(f.world, s, s.quiet)
	}
	c.setBare(c.lapsed, s, s.lapsed)
	c.setBare(c.alive, s, s.lapsed)
}

// setBare gives a silent node in a world the result of lapse.bare, or else its traced state.
func (c *propertyChecker) setBare(w *world, s *silence, lost []byte) {
	id := s.last.Agent
	w.states[id-1], w.guesses[id-1] = c.traced.states[id-1], ""
	bare, err := s.bare(lost)
	if err != nil {
		return
	}
	if state, err := c.adopt(s, bare); err == nil {
		w.states[id-1] = state
	}
}

// doubtAboutLeases returns a sentence for a violation that may be due to a lease which has not ended,
// or "".
func (c *propertyChecker) doubtAboutLeases() string {
	for _, id := range slices.Sorted(maps.Keys(c.silent)) {
		if work := c.silent[id].work; len(work) > 0 {
			return fmt.Sprintf("agent %d is down, so its expiry %q has not happened, which would store a new value: "+
				"if that expiry ends a lease, let the property ask whether its countdown is Running", id, work[0])
		}
	}
	return ""
}

// cause begins the reason why a property is not judged because of the silence.
func (s *silence) cause() string {
	if s.mayBeAlive {
		return whenDead(s.last.Agent)
	}
	return fmt.Sprintf("it depends on a countdown that is due while agent %d is down", s.last.Agent)
}

func whenDead(id model.ID) string {
	return fmt.Sprintf("it depends on when agent %d has ended, which no trace shows", id)
}
