package validate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
)

// In the model, a countdown expires on time. A real node can be paused or dead then. A paused node
// makes the expiry its next step, so that step gets the time at which it was due. A silent node,
// whose incarnation has no further durable step, gets expiries that no trace has: see silence.go.

// timeline is the time of one agent, in microseconds of a clock that all agents share.
type timeline struct {
	now        int64       // of its last durable step
	lag        int64       // how far its own clock is behind, at least
	countdowns []countdown // those that run
	last       *record     // that step
	after      []byte      // the state after it
}

type countdown struct {
	action     string
	due        int64
	isUntraced bool // no trace has its start, so due is 0
}

// timeOf returns the time of a step that is its agent's next. No message arrives before it is sent,
// and no clock runs backwards, so an earlier reading shows that the clock is behind.
func (c *checker) timeOf(r *record) int64 {
	t := &c.cursors[r.Agent].timeline
	at := r.At + t.lag
	if i := t.indexOf(r.Action); i >= 0 && r.tick > 0 && !t.countdowns[i].isUntraced {
		at = min(at, t.countdowns[i].due)
	}
	if r.Message != nil && r.Message.Ref != nil {
		if m := c.network.messages[*r.Message.Ref]; m != nil {
			at = max(at, m.time)
		}
	}
	return max(at, t.now)
}

func (t *timeline) indexOf(action string) int {
	return slices.IndexFunc(t.countdowns, func(c countdown) bool { return c.action == action })
}

// passTime precedes the evaluation of a durable step.
func (c *checker) passTime(r *record, o machine.Outcome) {
	now := c.timeOf(r)
	c.properties.beginBefore(r)
	c.expireUntil(now)
	cur := c.cursors[r.Agent]
	t := &cur.timeline
	if r.Seq == 1 {
		t.countdowns = nil
	} else if cur.executed == 1 {
		t.countdowns = untracedCountdowns(r, cur.segments[cur.index].head.State)
	}
	t.lag = max(t.lag, now-r.At)
	t.now, t.last, t.after = now, r, o.After
	t.apply(o.Timing)
}

// apply starts and stops countdowns at the present time.
func (t *timeline) apply(timing engine.Timing) {
	if timing == (engine.Timing{}) {
		return
	}
	for i, expiry := range model.Countdowns(t.last.machine.Sys.Node(t.last.Agent)) {
		isStarted, isStopped := timing.Started>>i&1 != 0, timing.Stopped>>i&1 != 0
		if at := t.indexOf(expiry.Name); at >= 0 && (isStarted || isStopped) {
			t.countdowns = slices.Delete(t.countdowns, at, at+1)
		}
		if isStarted {
			length := time.Duration(expiry.Ticks) * t.last.tick
			t.countdowns = append(t.countdowns, countdown{action: expiry.Name, due: t.now + length.Microseconds()})
		}
	}
}

// isSilent reports whether a countdown runs after the last durable step of an incarnation.
func (c *cursor) isSilent() bool {
	if len(c.countdowns) == 0 {
		return false
	}
	isOfIncarnation := func(s *segment) bool { return s.head.Incarnation == c.last.Incarnation }
	return c.last.Seq >= c.segments[slices.IndexFunc(c.segments, isOfIncarnation)].durable
}

func byDue(a, b countdown) int { return cmp.Compare(a.due, b.due) }

// expireUntil makes the expiries of the silent nodes that are due up to a time, in their order.
func (c *checker) expireUntil(now int64) {
	p := c.properties
	for p.begun && !p.isStopped {
		cur, next := c.nextOfSilent()
		if cur == nil || next.due > now {
			break
		}
		timing := p.expire(p.silenceOf(cur), next.action)
		cur.now = max(cur.now, next.due)
		cur.apply(timing)
	}
	for _, s := range p.silent { //tidy:unordered each is set by itself
		s.isOver = s.end <= now
	}
}

// nextOfSilent returns the first countdown of all silent nodes, with its agent, or nil.
func (c *checker) nextOfSilent() (of *cursor, first countdown) {
	for _, id := range c.ids {
		cur := c.cursors[id]
		if !cur.isSilent() {
			continue
		}
		if next := slices.MinFunc(cur.countdowns, byDue); of == nil || next.due < first.due {
			of, first = cur, next
		}
	}
	return of, first
}

// noteClocks says that the order of the steps is in doubt, if it has led to a violation.
func (c *checker) noteClocks() {
	for _, id := range c.ids {
		t := c.cursors[id].timeline
		isOfLeases := t.last != nil && t.last.tick > 0
		if c.result.Violation != nil && isOfLeases && t.lag > 0 {
			c.note(clockNote, fmt.Sprintf("the clock of agent %d is behind another by at least %s, so a lease can seem to last longer than it has: synchronize the clocks",
				id, time.Duration(t.lag)*time.Microsecond))
		}
	}
}
