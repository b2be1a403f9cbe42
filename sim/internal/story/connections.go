package story

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/network"
)

// Aftermath is how long after the end of a fault nodes still react to it.
const Aftermath = 2 * time.Second

// changeText returns what the host of a change does.
func changeText(c network.Change) string {
	formats := [...]string{
		network.Dials:     "dials %[2]s (connection %[1]d)",
		network.Accepts:   "accepts connection %d from %s",
		network.Closes:    "closes connection %d with %s",
		network.SeesClose: "finds connection %d closed by %s",
		network.IsReset:   "gets a reset of connection %d with %s",
		network.IsRefused: "is refused by %[2]s (connection %[1]d)",
		network.TimesOut:  "gives up connection %d with %s after a timeout",
	}
	return fmt.Sprintf(formats[c.Kind], c.Connection, Name(c.Peer))
}

// connections chooses the changes of connections that a story shows. Its numbers are indexes of events.
type connections struct {
	events  []Event
	dials   map[int]int // by the number of a connection
	accepts map[int]int // likewise
}

// markConnections sets the relevance of the changes of connections.
func markConnections(events []Event) {
	c := connections{events, map[int]int{}, map[int]int{}}
	for i, e := range events {
		switch {
		case e.Kind != Connection:
		case e.Change.Kind == network.Dials:
			c.dials[e.Change.Connection] = i
		case e.Change.Kind == network.Accepts:
			c.accepts[e.Change.Connection] = i
		}
	}
	for i, e := range events {
		switch {
		case e.Kind == Crash || e.Disturbs > 0:
			c.markAfterFault(i)
		case e.Kind == Violation:
			c.markBeforeViolation(i)
		}
	}
}

func (c connections) mark(i int, r relevance) { c.events[i].relevance = max(c.events[i].relevance, r) }

// markAfterFault marks, for each peer of a fault's node, the first end of an old connection and the first new connection. Of the old
// connections that break only after that, it marks the first and the last, because programs often take such an end for that of the new one.
func (c connections) markAfterFault(at int) {
	fault := c.events[at]
	hasEnded := map[int]bool{}  // by peer
	renewed := map[int]int{}    // by peer: the accept of its first new connection
	lateEnds := map[int][]int{} // by peer
	for i := at + 1; i < len(c.events); i++ {
		e := c.events[i]
		if e.Kind == Crash && e.Node == fault.Node {
			break
		}
		peer := e.Change.Peer
		if peer == fault.Node {
			peer = e.Node
		} else if e.Kind != Connection || e.Node != fault.Node {
			continue
		}
		dial := c.dials[e.Change.Connection]
		_, wasAccepted := c.accepts[e.Change.Connection]
		isNear := fault.Kind == Crash || e.At <= fault.At+fault.Disturbs
		diesWithProcess := fault.Kind == Crash && e.Node == fault.Node
		endsOld := e.Change.Kind.IsEnd() && dial < at && wasAccepted && !diesWithProcess
		breaks := e.Change.Kind == network.IsReset || e.Change.Kind == network.TimesOut
		_, isRenewed := renewed[peer]
		switch {
		case e.Change.Kind == network.Accepts && dial > at && isNear && !isRenewed:
			renewed[peer] = i
			c.mark(dial, routine)
			c.mark(i, routine)
		case endsOld && isRenewed && (breaks || fault.Kind == Crash):
			hasEnded[peer] = true
			lateEnds[peer] = append(lateEnds[peer], i)
		case endsOld && (isNear || breaks) && !hasEnded[peer]:
			hasEnded[peer] = true
			c.mark(i, routine)
		}
	}
	for peer, ends := range lateEnds { //tidy:unordered each has its own events
		c.markLateEnd(ends[0], renewed[peer])
		c.markLateEnd(ends[len(ends)-1], renewed[peer])
	}
}

func (c connections) markLateEnd(end, accept int) {
	c.mark(accept, indirect)
	c.mark(end, indirect)
	c.events[end].Text = fmt.Sprintf(": this old connection ends after the new connection %d was accepted", c.events[accept].Change.Connection)
}

// markBeforeViolation marks the last change that the node of a violation has seen, if that is recent.
func (c connections) markBeforeViolation(at int) {
	violation := c.events[at]
	for i, e := range slices.Backward(c.events[:at]) {
		if e.At < violation.At-recent {
			return
		}
		if e.Kind == Connection && e.Node == violation.Node {
			c.mark(i, nearby)
			return
		}
	}
}
