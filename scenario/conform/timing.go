package conform

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/model"
)

// The model has no clock, but time passes for a node whenever its adapter sleeps. This file finds
// out whether that can be the cause of a difference.

// clock is what has happened to the time of a node, up to its last event.
type clock struct {
	now     time.Duration
	due     []time.Duration // of its timers
	longest time.Duration   // of its events, apart from the actions of timers

	hasMoved bool
	movedIn  int // the first event in which time has passed
	strayIn  int // the last event other than a timer's action in which an older timer was due, or 0
	sharedIn int // the last event in which several older timers were due, or 0

	couldRefire bool // a timer that was due in the last event had the time to fire again
}

// after returns the clock after the step at an index. Call it in the node's bubble.
func (k clock) after(i int, isTimer, canReadTimers bool) *clock {
	now := bubble.Offset(time.Now())
	if now > k.now && !k.hasMoved {
		k.hasMoved, k.movedIn = true, i
	}
	due, _ := slices.BinarySearch(k.due, now+1)
	k.couldRefire = due > 0 && now-k.due[0] >= k.due[0]-k.now
	if due > 0 && !isTimer {
		k.strayIn = i
	}
	if due > 1 {
		k.sharedIn = i
	}
	if !isTimer {
		k.longest = max(k.longest, now-k.now)
	}
	k.now = now
	isKnown := false
	if canReadTimers {
		k.due, isKnown = bubble.Timers()
	}
	if !isKnown { // to assume the worst avoids false alarms
		k.due = []time.Duration{now + 1}
	}
	return &k
}

// isNearTimer reports whether a timer is due within the time that an event has taken before.
func (k clock) isNearTimer() bool { return len(k.due) > 0 && k.due[0] <= k.now+k.longest }

// hasStrayTimer reports whether a timer was due in an event that does not stand for it.
func (k clock) hasStrayTimer() bool { return k.strayIn > 0 || k.sharedIn > 0 }

func (t *table) isTimer(e event) bool {
	isIt := func(a model.NodeAction) bool { return a.Name == e.Action && a.Kind == model.Timer }
	return e.Kind == model.Act && slices.ContainsFunc(t.sys.Node(e.To).Actions(), isIt)
}

// isMistimed reports whether a timer has fired during an event that does not stand for it, or would
// probably do so in the next step. That timer could be a watchdog, whose failure no check can excuse.
func (c *comparer) isMistimed(next step) bool {
	k := c.clock.Load()
	return k.strayIn > 0 || k.isNearTimer() && !c.isTimer(next.event)
}

// mayComeFromTime reports whether a right node can have a difference, because of when it got its events.
func (c *checker) mayComeFromTime(d *difference) bool {
	if d.err == errNoCleanup {
		s := d.sequence
		s.lingers = true
		_, again := c.compare(s)
		return again == nil
	}
	return d.clock.hasStrayTimer() || d.clock.couldRefire || c.fitsWithTimers(d) || c.helpfulPause(d) != pause{}
}

// timeHint returns whole lines if time can explain a difference. New runs of a node are evidence only if the difference always repeats.
func (c *checker) timeHint(d *difference, isRepeatable bool) (lines string) {
	const cure = ": if that is the cause, sleep less in Do, make the timer longer, fire it through a fake clock, or call conform.Decline\n"
	var p pause
	if isRepeatable {
		p = c.helpfulPause(d)
	}
	if p.afterLast > 0 {
		lines = fmt.Sprintf("the difference goes away %v later: if the node may take that long, sleep in Do before it returns\n", p.afterLast)
	}
	switch {
	case d.clock.strayIn > 0:
		lines += fmt.Sprintf("a timer of an earlier event was due in event %d, and has probably fired there", d.clock.strayIn) + cure
	case d.clock.hasStrayTimer():
		lines += fmt.Sprintf("several timers were due in event %d, so another one has probably fired there, too", d.clock.sharedIn) + cure
	case isRepeatable && c.fitsWithTimers(d):
		lines += fmt.Sprintf("%v has passed for the node, and it is right if a timer has fired during another event", d.clock.now) + cure
	case p.between > 0: // it comes last, because such a pause also moves a timer out of the way
		lines += fmt.Sprintf("the difference goes away if %v passes between events: if the node needs a clock that moves, sleep in Do\n", p.between)
	}
	return lines
}

// fitsWithTimers reports whether a node follows a sequence if its agent's timers may fire in any event, once time has passed. That
// also finds a deadline that is only compared with time.Now.
func (c *checker) fitsWithTimers(d *difference) bool {
	if !d.clock.hasMoved || d.err != nil || !c.canRun() {
		return false
	}
	earlierErr := c.err
	s := d.sequence
	s.steps = slices.Clone(s.steps)
	for i := max(1, d.clock.movedIn); i < len(s.steps); i++ {
		e := s.steps[i].event
		e.hasTimers = true
		s.steps[i].transition = c.transition(s.steps[i].from, e)
	}
	followed, other := c.compare(s)
	c.err = earlierErr // the model may fail in states that no run has
	return other == nil && followed == len(s.steps)
}

// withTimers returns the results of an event, before and after which one of the agent's timers may fire.
func (t *table) withTimers(from *state, e event) (all []*result) {
	e.hasTimers = false
	firings := func(from *state) []*result {
		results := []*result{{to: from}}
		for _, a := range t.sys.Node(e.To).Actions() {
			if a.Kind == model.Timer {
				firing := event{Move: model.Move{Kind: model.Act, From: e.To, To: e.To, Action: a.Name}}
				results = append(results, t.transition(from, firing).results...)
			}
		}
		return results
	}
	for _, before := range firings(from) {
		for _, own := range t.transition(before.to, e).results {
			for _, after := range firings(own.to) {
				r := &result{move: own.move, to: after.to}
				r.sent, r.envelopes, _ = t.inOrder(slices.Concat(before.sent, own.sent, after.sent)) // each has been encoded before
				all = append(all, r)
			}
		}
	}
	return all
}

// pause is time that passes for a node, besides the sleeps of its adapter.
type pause struct{ between, afterLast time.Duration }

// helpfulPause returns a pause with which a difference goes away, or zero.
func (c *checker) helpfulPause(d *difference) pause {
	_, isPanic := d.err.(panicError)
	isAssertion := isPanic || d.err == errEndsTest // as when a rate limit refuses a burst of events
	if d.err != nil && !isAssertion || d.last().isTorn || !c.canRun() {
		return pause{}
	}
	next := c.stepAfter(d.sequence)
	if c.fitsWith(pause{}, d.sequence, next) { // the next event hides the difference
		return pause{}
	}
	// Each length is twice the last, so one of them lets a periodic timer fire exactly once.
	for length := time.Millisecond; length < 2*time.Minute; length *= 2 {
		for _, p := range []pause{{afterLast: length}, {between: length}} {
			if p.between < 2*time.Second && c.fitsWith(p, d.sequence, next) { // longer ones add up to many ticks of a ticker
				return p
			}
		}
	}
	return pause{}
}

// fitsWith reports whether the last step of a sequence has a right result on a node that gets a pause. Only Do returns messages,
// so the node then gets the next step, unless that is nil.
func (c *checker) fitsWith(p pause, s sequence, next *step) bool {
	if !c.canRun() {
		return false
	}
	wait := func(length time.Duration) {
		if length > 0 {
			time.Sleep(length)
			synctest.Wait()
		}
	}
	fits := false
	err := c.bubbles.run(c.command(s), func(t *testing.T) {
		node := c.subject.create(t, s.agent)
		var sent, more []message
		for i, at := range s.steps {
			c.bubbles.event.Store(int64(i))
			wait(p.between)
			var isMade bool
			sent, isMade = c.give(node, at)
			if !isMade {
				return
			}
		}
		wait(p.afterLast)
		got := c.read(node, s.last().results)
		right := slices.DeleteFunc(slices.Clone(s.last().results), func(r *result) bool { return !c.isState(c.completed(got, r.to.value), r.to) })
		if next != nil && len(right) > 0 {
			late, _ := c.give(node, *next)
			sent, more = slices.Concat(sent, late), next.taken.sent
		}
		fits = slices.ContainsFunc(right, func(r *result) bool {
			rest := c.without(sent, r.sent) // some messages of the next step can be late, too
			return c.isPart(rest, more) && slices.Equal(c.envelopesOf(sent), c.envelopesOf(slices.Concat(r.sent, rest)))
		})
	})
	c.bubbles.stopAfter(err)
	return err == nil && fits
}

// stepAfter returns a step that can follow a sequence in some run, or nil. A fault is the last resort, because it can lose messages.
func (c *checker) stepAfter(s sequence) (next *step) {
	const mostMoves = 20
	p, err := c.replayer.repeat(s.run)
	for i := 0; err == nil && i < mostMoves; i++ {
		if goesOn, _ := c.replayer.goesOn(p.end()); !goesOn {
			break
		}
		choices, _ := c.replayer.Moves(p.end()) // an error leaves none
		var others []int
		for n, choice := range choices {
			m := moveOf(choice)
			switch {
			case choice.Panic != nil || isInterruption(m.Kind):
			case isEventOf(s.agent, m):
				at, isPossible := c.stepOf(s.last().taken.to, m)
				if isPossible && (next == nil || !m.Kind.Fault()) {
					next = &at
				}
				if isPossible && m.Kind == model.Deliver {
					return next
				}
			case !m.Kind.Fault():
				others = append(others, n)
			}
		}
		if len(others) == 0 {
			break
		}
		p.add(choices[others[i%len(others)]]) // the first could be idle for ever
	}
	return next
}
