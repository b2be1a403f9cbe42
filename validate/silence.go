package validate

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node is silent from the time at which a countdown is due after the last durable step of an
// incarnation. The model has no such state, and the node's last state can show a lease that has
// ended. So the checker follows three worlds:
//
//   - The traced world has only the steps in the traces.
//   - In the alive world, a silent node makes each expiry. Its messages are delayed, and after a
//     clean stop there are none.
//   - In the restarted world, it restarts in place of its first expiry: see restart.go.
//
// The last two are the ways in which the model explains a silence. The rule is that a property is
// violated if it fails in the traced world, and in at least one explanation. Likewise, a Sometimes
// is reached.
//
// An invented step cannot cause a violation, because the traced world has none. A lease that has
// ended cannot cause one, because a proved property holds in both explanations, unless it relies on
// a message that a node which is down has really not sent. And an expiry cannot hide one, unless a
// restart would remove it too: the restarted world has the disk that the traces show, and no expiry
// except that of a lease on disk. What both remove is, for all that validate can tell, a lease.
//
// If a trace just ends, its file may be truncated and the node alive. A property that fails only in
// the alive world is then not judged. After a clean stop, or before a traced restart, the node was
// down, so such a failure means nothing.

// silence is the time in which a node has countdowns that are due, and makes no step.
type silence struct {
	outage
	last           *record // its last durable step
	durable, state []byte  // before and after the expiries, in the types of its own machine
	expiries       int
	messages       int // that were invented for it

	restart     *earlyRestart // nil if it cannot restart
	isRestarted bool          // the restarted world has made that step; otherwise it makes the expiries

	end    int64 // when the last countdown is due that ran after the last step
	isOver bool  // that time has passed, so no lease of the traces counts any more
}

// mayBeAlive reports whether the node can have made steps that its trace lacks.
func (s *silence) mayBeAlive() bool { return !s.isStopped && s.next == nil }

// After so many expiries of a silent node, its countdowns are not started again. The second limit
// is for traces without the length of a tick, in which all expiries are due at once.
const (
	mostExpiries       = 100_000
	mostExpiriesAtOnce = 100
)

// silenceOf returns the silence of an agent, which it begins if necessary.
func (c *propertyChecker) silenceOf(cur *cursor) *silence {
	if c.alive == nil {
		c.alive, c.restarted = c.traced.clone(), c.traced.clone()
	}
	id := cur.last.Agent
	if c.silent[id] == nil {
		s := &silence{outage: cur.outage(), last: cur.last, durable: cur.after, state: cur.after}
		s.end = slices.MaxFunc(cur.countdowns, byDue).due
		c.silent[id] = s
		c.restartEarly(s, cur.countdowns)
	}
	return c.silent[id]
}

// expire invents an expiry, and returns what it does to the countdowns of its node.
func (c *propertyChecker) expire(s *silence, action string) model.Timing {
	id := s.last.Agent
	step, err := c.invent(s, s.last.machine, s.expiry(action), s.state)
	if err != nil {
		reason := fmt.Sprintf("%s, and its expiry %q cannot be repeated: %s", s.cause(), action, firstLine(err))
		for _, w := range c.worldsOfExpiries(s) {
			c.weaken(w, id, weakness{guess: reason, doubt: reason})
		}
		return model.Timing{Stopped: math.MaxUint16}
	}
	s.state = step.After
	s.expiries++
	limit := mostExpiries
	if s.last.tick == 0 {
		limit = mostExpiriesAtOnce
		step.guess = s.cause() + ", and its trace does not say how long a tick lasts"
	}
	if s.expiries > limit {
		step.Timing = model.Timing{Stopped: step.Timing.Stopped | step.Timing.Started}
		step.guess = cmp.Or(step.guess, fmt.Sprintf("%s, and it is silent for more than %d expiries", s.cause(), limit))
	}
	if s.isStopped {
		step.Sent = nil
	}
	before := c.view(c.alive, c.network.clock-1, nil)
	for _, w := range c.worldsOfExpiries(s) {
		c.applyInvented(w, s, step)
	}
	if s.mayBeAlive() {
		c.judgeExpiry(id, before, c.view(c.alive, c.network.clock-1, nil))
	}
	return step.Timing
}

func (s *silence) expiry(action string) tracelog.Step {
	return tracelog.Step{Point: s.last.Point, Move: tracelog.Act, Action: action}
}

func (c *propertyChecker) worldsOfExpiries(s *silence) []*world {
	if s.isRestarted {
		return []*world{c.alive}
	}
	return []*world{c.alive, c.restarted}
}

// invention is a step that the traces do not have, or not at this time.
type invention struct {
	machine.Outcome
	weakness
	move  model.Move
	state any // after it, as properties read it
}

// invent calls the handler of a step. If that makes choices which the step lacks, it takes the
// first alternatives.
func (c *propertyChecker) invent(s *silence, m *machine.Machine, step tracelog.Step, before []byte) (invention, error) {
	var made invention
	id := step.Agent
	o, err := m.Execute(&step, before)
	if len(o.Chosen.Indexes) > len(step.Choices) {
		step.Choices, made.guess = o.Chosen.Indexes, s.cause()
		o, err = m.Execute(&step, before)
	}
	if err != nil {
		return made, err
	}
	state, err := c.Adopt(id, o.After, m)
	if err != nil {
		return made, err
	}
	made.Outcome, made.move = o, c.move(&record{Step: step}, o.Chosen.Text)
	made.state = c.States[id-1].MustDecode(string(state))
	return made, nil
}

// mostDelayed limits the invented messages, because each reading of the network decodes them all.
const mostDelayed = 1000

// applyInvented makes a step of a silent node in an explanation. Its messages stay in flight.
func (c *propertyChecker) applyInvented(w *world, s *silence, step invention) {
	id := s.last.Agent
	for _, m := range step.Sent {
		switch {
		case m.To < 1 || int(m.To) > len(c.Sys.Agents): // it is for a client
		case len(w.delayed) == mostDelayed:
			w.networkGuess = s.cause()
		default:
			ref := tracelog.Ref{Point: s.last.Point, Index: s.messages}
			w.delayed = append(w.delayed, &message{ref: ref, to: m.To, body: m.Body, sentAt: math.MaxInt})
			s.messages++
		}
	}
	c.weaken(w, id, step.weakness)
	c.apply(w, model.Event{Move: step.move, Agent: id, After: step.state}, step.Sent)
}

// endSilence precedes a step of an agent, and returns the silence that the step ends, or nil.
func (c *propertyChecker) endSilence(id model.ID) *silence {
	s := c.silent[id]
	if s == nil {
		return nil
	}
	delete(c.silent, id)
	isItsOwn := func(m *message) bool { return m.ref.Agent == id }
	for _, w := range []*world{c.alive, c.restarted} {
		w.delayed = slices.DeleteFunc(slices.Clone(w.delayed), isItsOwn) // views share the list
		w.weaknesses[id-1] = weakness{}
		if len(w.delayed) == 0 {
			w.networkGuess = ""
		}
	}
	return s
}

// isWrite reports whether a restart would find another disk after a state than after the last step.
func (s *silence) isWrite(state []byte) bool {
	m, id := s.last.machine, s.last.Agent
	if !m.Sys.Node(id).Persists() {
		return false
	}
	before, err := m.Kept(id, s.durable)
	after, otherErr := m.Kept(id, state)
	return cmp.Or(err, otherErr) != nil || !bytes.Equal(before, after)
}

// cause begins the reason why a property is not judged because of the silence.
func (s *silence) cause() string {
	if s.mayBeAlive() {
		return whenDead(s.last.Agent)
	}
	return fmt.Sprintf("it depends on a countdown that is due while agent %d is down", s.last.Agent)
}

func whenDead(id model.ID) string {
	return fmt.Sprintf("it depends on when agent %d has ended, which no trace shows", id)
}
