package local

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// A silent end leaves a broken connection in a move of its own, which changes no agent and which no observer sees. So each late
// end can double the states. With Connections.OnDemand, a search makes that move only as the first part of a step that needs it.
//
// A leave commutes with every move but three, which are all of its own agent: one with a message or a signal of that end, one that
// sends on the latest connection of that end, and one that replaces the process, and so clears the end. No timer waits for it
// unless timers expire last. So each leave of a path can be postponed until directly before such a move, or be left out. The agents, the
// observer and the budgets then go through the same values. The messages in flight do not, nor the ends of runs, nor their fairness.
//
// A silent end also cannot tell how many empty connections it is behind, so the search forgets them: it keeps one mark if it would have
// none. Two states that differ only in this have the same steps, with more or fewer leaves, to states that again differ only in this.
// That is not so if a limit counts the marks.

// mostPeers is the number of agents that fit into a mask.
const mostPeers = 64

// CanBeOnDemand reports whether OnDemand may be set, and would change anything, if only properties of states and moves are checked. c can be nil.
func (c *Connections) CanBeOnDemand() bool {
	if c == nil || c.Rules.Limit == 0 || c.Rules.TimersLast || len(c.table.Agents) > mostPeers {
		return false
	}
	return slices.ContainsFunc(c.Ends, func(e End) bool { return e.IsSilent })
}

// IsOnDemand returns OnDemand. c can be nil.
func (c *Connections) IsOnDemand() bool { return c != nil && c.OnDemand }

// IsSilentLeave reports whether a move with a message, or with -1, is the leave of a silent end.
func (c *Connections) IsSilentLeave(k model.MoveKind, message int) bool {
	return k == model.Reconnect && c.byQueue[c.table.QueueOf[message]].IsSilent && c.SignalOf(uint32(message)) == connection.Leave
}

// LeaveOf returns the message of an end's leave.
func (e *End) LeaveOf() uint32 { return e.signals[connection.Leave] }

// WithoutEmpty returns the content of a queue without the empty connections that the search forgets. push appends a message to a
// content, or fails.
func (c *Connections) WithoutEmpty(queue int, content uint32, push func(content, message uint32) (uint32, bool)) (_ uint32, ok bool) {
	t := c.table
	contents := t.Queues[queue].Contents
	if contents[content].Marks < 2 || c.Rules.IsBinding || !c.byQueue[queue].IsSilent {
		return content, true
	}
	kept, isEmpty, hasMark := uint32(0), true, false
	for ; content != 0; content = contents[content].Rest {
		first := &contents[content]
		isMark := t.IsSignal(first.First)
		isOnlyMark := !hasMark && first.Marks == 1
		if isMark && isEmpty && !isOnlyMark {
			continue
		}
		if kept, ok = push(kept, first.First); !ok {
			return 0, false
		}
		isEmpty, hasMark = isMark, hasMark || isMark
	}
	return kept, true
}
