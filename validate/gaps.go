package validate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Traces can lack their beginning, or a later part. The states of the agents are then known again
// as soon as each agent has passed an awaited step. The observer and the network never are.

func comparePoints(a, b tracelog.Point) int {
	return cmp.Or(cmp.Compare(a.Incarnation, b.Incarnation), cmp.Compare(a.Seq, b.Seq))
}

func missingPart(id model.ID) string {
	return fmt.Sprintf("a part of the trace of agent %d is missing", id)
}

// await suspends the evaluation of properties until an agent has made a step, or a later one.
func (c *propertyChecker) await(step tracelog.Point, reason string) {
	if comparePoints(step, c.awaited[step.Agent]) >= 0 {
		c.awaited[step.Agent] = step
	}
	c.result.NotJudged = cmp.Or(c.result.NotJudged, reason)
	c.unknownMemory = cmp.Or(c.unknownMemory, "it reads the observer, and "+reason)
	if c.result.Violation == nil {
		c.noPath = cmp.Or(c.noPath, reason)
	}
}

// arrive reports whether all states are known after a step. If they were not before it, properties
// of moves do not get that step.
func (c *propertyChecker) arrive(t *transition) (areStatesKnown bool) {
	if len(c.awaited) == 0 {
		return true
	}
	if comparePoints(t.Point, c.awaited[t.Agent]) >= 0 {
		delete(c.awaited, t.Agent)
	}
	if len(c.awaited) > 0 {
		return false
	}
	t.isChange = false
	c.result.JudgedFrom = cmp.Or(c.result.JudgedFrom, &t.place)
	return true
}

// awaitSegment precedes one that follows a missing part.
func (c *checker) awaitSegment(s *segment, reason string) {
	c.properties.await(tracelog.Point{Agent: s.head.Agent, Incarnation: s.head.Incarnation, Seq: s.head.Seq + 1}, reason)
}

// awaitSending follows the delivery of a message from a step that no trace has.
func (c *checker) awaitSending(step tracelog.Point) {
	sender := c.cursors[step.Agent]
	if sender == nil || sender.last == nil || comparePoints(sender.last.Point, step) < 0 {
		c.properties.await(step, "the traces do not show who sent a message that was received")
	}
}

// awaitSenders precedes the first step of a segment that follows a missing part. That part can have
// had messages which other agents, by their clocks, send only later.
func (c *checker) awaitSenders(s *segment) {
	const mostSkew = int64(time.Second / time.Microsecond)
	self := s.head.Agent
	for _, id := range c.ids {
		// Nodes deliver in order, so the missing part has had no message after the first traced one.
		first := slices.IndexFunc(s.steps, func(r record) bool { return r.Message != nil && r.Message.Ref != nil && r.Message.From == id })
		ahead := *c.cursors[id]
		for r := ahead.next(); r != nil && id != self && r.At <= s.steps[0].At+mostSkew; r = ahead.next() {
			if first >= 0 && comparePoints(r.Point, s.steps[first].Message.Ref.Point) >= 0 {
				break
			}
			isDurable := r.Seq <= ahead.segments[ahead.index].durable
			if isDurable && slices.ContainsFunc(r.Sent, func(m tracelog.Sent) bool { return m.To == self }) {
				c.properties.await(r.Point, missingPart(self))
			}
			ahead.executed++
		}
	}
}

// awaitExpiries follows a durable step. If an agent's next step can come after an expiry of unknown
// time, its state can show a lease that has ended.
func (c *checker) awaitExpiries(cur *cursor) {
	ahead := *cur
	next := ahead.next()
	if next == nil || len(cur.countdowns) == 0 {
		return
	}
	followsGap := ahead.index > cur.index && ahead.segments[ahead.index].missing
	i := cur.indexOf(next.Action)
	isUntraced := i >= 0 && cur.countdowns[i].isUntraced
	if followsGap || isUntraced {
		c.properties.await(next.Point, missingPart(next.Agent))
	}
}

// untracedCountdowns returns those that run in the state before a step. They can be due at any time.
func untracedCountdowns(r *record, state []byte) (running []countdown) {
	for _, expiry := range model.Countdowns(r.machine.Sys.Node(r.Agent)) {
		if isPossible(r.machine, tracelog.Step{Point: r.Point, Move: tracelog.Act, Action: expiry.Name}, state) {
			running = append(running, countdown{action: expiry.Name, isUntraced: true})
		}
	}
	return running
}
