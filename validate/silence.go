package validate

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node is silent from the time at which a countdown is due after the last durable step of an
// incarnation. The model has no such state, and the node's last state can show a lease that has
// ended. So the checker follows two worlds besides the traced one:
//
//   - In the lapsed world, silent nodes lose their leases when these are due: see lapse.go. It can
//     only excuse a failure of the traced world, by the rule in excuses.go.
//   - In the alive world, a node whose trace just ends makes each whole expiry, and its messages are
//     delayed, because the file may be truncated. A property that fails only there is not judged.

// silence is the time in which a node has countdowns that are due, and makes no step.
type silence struct {
	lapse
	mayBeAlive  bool   // its trace just ends: it has not stopped cleanly, and does not come back
	unknownTime string // why the traces do not say when its countdowns are due; empty if they do
	hasSent     bool   // an expiry has removed something, and sent a message
	hasExcused  bool   // its unstored changes have kept a property from failing
	expiries    int
	messages    int             // that were invented for it
	counted     []countedExpiry // those that have changed its state
	move        model.Move      // of the last of these
	effects     []func(*world)  // those that have changed the lapsed world

	end    int64 // when the last countdown is due that ran after the last step
	isOver bool  // that time has passed, so no lease of the traces counts any more
}

// After so many expiries of a silent node, its countdowns are not started again. The second limit
// is for an unknown time, at which all expiries are due at once.
const (
	mostExpiries       = 100_000
	mostExpiriesAtOnce = 100
)

// silenceOf returns the silence of an agent, which it begins if necessary.
func (c *propertyChecker) silenceOf(cur *cursor) *silence {
	if c.lapsed == nil {
		c.lapsed, c.alive = c.traced.clone(), c.traced.clone()
	}
	id := cur.last.Agent
	if c.silent[id] != nil {
		return c.silent[id]
	}
	isStopped, comesBack := cur.ending()
	s := &silence{lapse: newLapse(cur.last, cur.after), mayBeAlive: !isStopped && !comesBack, end: slices.MaxFunc(cur.countdowns, byDue).due}
	switch {
	case cur.last.tick == 0:
		s.unknownTime = "its trace does not say how long a tick lasts"
	case slices.ContainsFunc(cur.countdowns, func(c countdown) bool { return c.isUntraced }):
		s.unknownTime = "a countdown has started in a missing part of its trace"
	}
	c.silent[id] = s
	return s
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
	guess  string // why the node could have done something else; empty if it could not
	isWork bool   // it stores something new
}

// invent makes an expiry in the states of a silence.
func (s *silence) invent(step tracelog.Step) (made invention) {
	var hasChosen bool
	var err error
	made.Outcome, hasChosen, err = s.execute(step, s.alive)
	if err != nil { // whatever the node has in memory can be a lease
		s.alive = s.restarted(s.traced)
		s.lapsed = s.alive
		guess := fmt.Sprintf("%s, and its expiry %q cannot be repeated: %s", s.cause(), step.Action, firstLine(err))
		return invention{Outcome: machine.Outcome{Timing: engine.Timing{Stopped: math.MaxUint16}}, guess: guess}
	}
	made.isWork = s.follow(step.Action, made.After)
	if hasChosen {
		made.guess = s.cause()
	}
	limit := mostExpiries
	if s.unknownTime != "" {
		limit = mostExpiriesAtOnce
		made.guess = s.cause() + ", and " + s.unknownTime
	}
	s.expiries++
	if s.expiries > limit {
		made.Timing = engine.Timing{Stopped: made.Timing.Stopped | made.Timing.Started}
		made.guess = cmp.Or(made.guess, fmt.Sprintf("%s, and it is silent for more than %d expiries", s.cause(), limit))
	}
	return made
}

// expire invents an expiry, and returns what it does to the countdowns of its node.
func (c *propertyChecker) expire(s *silence, action string) engine.Timing {
	step, move := s.expiry(action)
	id, before, previous := step.Agent, c.view(c.alive, c.network.clock-1, nil), s.lapse
	made := s.invent(step)
	hasLapsed := !bytes.Equal(previous.lapsed, s.lapsed)
	s.hasSent = s.hasSent || (hasLapsed && !made.isWork && len(made.Sent) > 0)
	if !bytes.Equal(previous.alive, s.alive) {
		s.counted, s.move = withExpiries(s.counted, countedExpiry{id, action}), move
	}
	var seen []tracelog.Sent // an observer can follow a lease by its messages
	if !made.isWork {
		seen = made.Sent
	}
	c.addGuess(c.lapsed, id, made.guess)
	memory, state := c.lapsed.memory, s.shown()
	show := func(w *world) { c.applyInvented(w, s, move, state, seen) }
	if hasLapsed || !made.isWork {
		show(c.lapsed)
	}
	isObserved := !reflect.DeepEqual(memory, c.lapsed.memory)
	if isObserved {
		c.observed = withExpiries(c.observed, countedExpiry{id, action})
	}
	if isObserved || hasLapsed {
		s.effects = append(s.effects, show)
	}
	if !s.mayBeAlive {
		c.applyInvented(c.alive, s, move, s.unstored(), seen)
		return made.Timing
	}
	c.addGuess(c.alive, id, made.guess)
	c.applyInvented(c.alive, s, move, s.alive, made.Sent)
	c.delay(s, made.Sent)
	c.judgeExpiry(id, before, c.view(c.alive, c.network.clock-1, nil))
	return made.Timing
}

// shown returns the state of the node in the lapsed world.
func (s *silence) shown() []byte {
	if s.hasExcused {
		return s.unstored()
	}
	return s.lapsed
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
	id := s.last.Agent
	after, err := c.adopt(s, state)
	if err != nil {
		c.addGuess(w, id, fmt.Sprintf("%s, and %v", s.cause(), err))
		return
	}
	err = c.apply(w, model.Event{Move: move, Agent: id, After: after}, sent)
	if err != nil {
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

// endSilence precedes a step of an agent. It returns the silence that the step ends, or nil.
func (c *propertyChecker) endSilence(id model.ID) *silence {
	s := c.silent[id]
	if s != nil {
		delete(c.silent, id)
		c.lapsed.guesses[id-1] = ""
	}
	return s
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
