package validate

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// This file checks the contract of model.Break. Traces have the notices, but not the breaks. An
// agent with the method Disconnected uses one connection from one notice to the next. So all its
// messages in that period belong to one period of its peer, and only the last ones can be lost.

// period is the part of an incarnation between two notices about a peer.
type period struct {
	agent, peer          model.ID
	incarnation, notices int

	listens     bool // the agent has the method; a local parameter can decide that
	hasProtocol bool // some agent of its node's system has it
}

func (p period) isFirst() bool { return p.incarnation == 0 && p.notices == 0 }

// connections follows the periods of all agents.
type connections struct {
	notices  map[period]int      // by the first period of each incarnation
	totals   map[[2]model.ID]int // the notices of all incarnations, by agent and peer
	partners map[period]period   // with which the period of an agent that listens has shared a message

	// hasBroken says that a connection with such an agent has broken. From then on, the traces do
	// not show which messages are in flight, and which notices wait.
	hasBroken bool
}

const hiddenBreaks = "no trace shows when a connection has broken, and which messages that has lost"

func newConnections() *connections {
	return &connections{notices: map[period]int{}, totals: map[[2]model.ID]int{}, partners: map[period]period{}}
}

func firstPeriod(r *record, peer model.ID) period {
	return period{agent: r.Agent, peer: peer, incarnation: r.Incarnation, listens: model.Notice.Concerns(r.machine.Sys, r.Agent), hasProtocol: r.hasNotices}
}

// periodOf returns the period of the present step.
func (c *connections) periodOf(r *record, peer model.ID) period {
	p := firstPeriod(r, peer)
	p.notices = c.notices[p]
	return p
}

// step takes a durable step, before its messages are sent.
func (c *connections) step(r *record) {
	switch r.Move {
	case machine.NoticeMove:
		c.notices[firstPeriod(r, r.Message.From)]++
		c.totals[[2]model.ID{r.Agent, r.Message.From}]++
		c.hasBroken = true
	case tracelog.Restart, tracelog.Wipe:
		c.hasBroken = c.hasBroken || r.hasNotices
	}
}

// isWatched reports whether the nodes of a delivered message keep the contract for its connection.
func (m *message) isWatched() bool {
	hasListener := m.sentIn.listens || m.receivedIn.listens
	return hasListener && m.sentIn.hasProtocol && m.receivedIn.hasProtocol && m.from != m.to
}

// check returns an error if a notice is missing before a delivery, or rules it out. previous is the
// last message that was delivered in this direction, or nil, and lost has those in between.
func (c *connections) check(m, previous *message, lost []*message) error {
	for _, ends := range [][2]period{{m.receivedIn, m.sentIn}, {m.sentIn, m.receivedIn}} {
		own, other := ends[0], ends[1]
		if !own.listens {
			continue
		}
		partner, isKnown := c.partners[own]
		hasOtherPartner := isKnown && partner != other
		missesFirstBreak := own.isFirst() && !other.isFirst()
		if hasOtherPartner || missesFirstBreak {
			return fmt.Errorf("the message crosses a break: agent %d is on another connection, and agent %d has not been told", other.agent, own.agent)
		}
		c.partners[own] = other
	}
	if len(lost) == 0 {
		return nil
	}
	const untold = "an earlier message to the same agent was lost, and agent %d has not been told of a break in between"
	continues := previous != nil && previous.receivedIn == m.receivedIn
	isUnbroken := continues || m.receivedIn.isFirst()
	switch {
	case m.receivedIn.listens && isUnbroken:
		return fmt.Errorf(untold, m.to)
	case m.sentIn.listens && lost[len(lost)-1].sentIn == m.sentIn:
		return fmt.Errorf(untold, m.from)
	}
	return nil
}

// noteBreaks compares the notices with the most that the faults of the system can cause.
func (c *checker) noteBreaks() {
	if !call.HasNotices(c.Sys) || unchecked.AllowsLoss(c.Sys) {
		return
	}
	disconnects := -c.Sys.Budgets[model.Drops]
	population := c.Sys.Population()
	for i, a := range population {
		for _, b := range population[:i] {
			disconnects += max(0, c.unexplainedNotices(a, b), c.unexplainedNotices(b, a))
		}
	}
	if disconnects > c.Sys.Budgets[model.Disconnects] {
		c.note(breakNote, fmt.Sprintf("the agents were told of more broken connections than the checked system allows: check it with --max-disconnects %d in a search", disconnects))
	}
}

// unexplainedNotices counts the notices that no partition and no fault of the peer explains.
func (c *checker) unexplainedNotices(agent, peer model.ID) int {
	count := c.network.connections.totals[[2]model.ID{agent, peer}] - 2*unchecked.PartitionsOf(c.Sys, agent, peer)
	if c.network.outside[peer] {
		return count
	}
	cur := c.cursors[peer]
	if cur == nil || cur.gap || cur.segments[0].head.Version != 0 { // the traces can lack restarts
		return 0
	}
	restarts := len(cur.segments) - 1
	canBeGone := unchecked.AllowsSlowRestart(c.Sys, peer) || unchecked.AllowsCrash(c.Sys, peer) || unchecked.PartitionsOf(c.Sys, agent, peer) > 0
	if own := c.cursors[agent]; own != nil && canBeGone { // each new process is told again
		count -= len(own.segments) - 1
	}
	switch {
	case unchecked.AllowsSlowRestart(c.Sys, peer):
		return count - 2*restarts - 1 // the last one need not have ended
	case unchecked.AllowsCrash(c.Sys, peer):
		return count - restarts - 1
	}
	return count - restarts
}
