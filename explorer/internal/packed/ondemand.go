package packed

import (
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// This file makes the steps of local.Connections.OnDemand that begin with leaves.

// leaves describes some leaves of one agent. Both masks have a bit for each peer.
type leaves[K stateset.Words] struct {
	agent   int
	peers   uint64 // whose connections it has left; 0: there are no leaves
	current uint64 // those of them whose latest connection it has reached

	states []*K // buffers for the state after each number of leaves
}

// listOnDemand is listMoves for such a search.
func (x *Expander[K]) listOnDemand(k *K) (ok bool) {
	ok = x.listInEnvironment(k) && x.listAfterLeaves(k, 0, 0)
	x.list.leaves.peers, x.list.leaves.current = 0, 0
	return ok
}

// listAfterLeaves makes the steps with further leaves, in a state after a number of them. One order
// of the leaves is enough, so it begins at the index of an end.
func (x *Expander[K]) listAfterLeaves(k *K, made, firstEnd int) (ok bool) {
	r, l, connections := x.r, &x.list.leaves, x.r.sys.Connections
	agent, peers, current := l.agent, l.peers, l.current
	if made == len(l.states) {
		l.states = append(l.states, new(K))
	}
	next := l.states[made]
	for i := firstEnd; i < len(connections.Ends); i++ {
		e := &connections.Ends[i]
		if !e.IsSilent || made > 0 && e.Agent != agent {
			continue
		}
		field := r.queues[e.Queue()]
		content := stateset.Get(k, field)
		marks := r.sys.Queues[e.Queue()].Contents[content].Marks
		if marks == 0 {
			continue
		}
		l.agent, l.peers, l.current = e.Agent, peers|1<<e.Peer, current
		if marks == 1 {
			l.current |= 1 << e.Peer
		}
		stateset.Copy(next, k)
		stateset.Put(next, field, connections.AfterLeave(e, content))
		if !x.listReceived(next) || !x.listOwn(next, e.Agent) || !x.listAfterLeaves(next, made+1, i) {
			return false
		}
	}
	return true
}

// needsLeaves reports whether a move with a message, or with -1, needs all the leaves that have come before it.
func (x *Expander[K]) needsLeaves(message int, tr *local.Transition) bool {
	l := &x.list.leaves
	return l.peers == 0 || l.peers&^x.usedBy(message, tr) == 0
}

// usedBy returns the peers whose ends a move uses.
func (x *Expander[K]) usedBy(message int, tr *local.Transition) (peers uint64) {
	for _, sent := range tr.Sent {
		peers |= 1 << x.r.sys.Receivers[sent]
	}
	peers &= x.list.leaves.current // on an older connection, the message is lost anyway
	if message >= 0 {
		peers |= 1 << (x.r.sys.Messages[message].From - 1)
	}
	return peers
}

// forgetEmpty is global.System.ForgetEmpty for the successor of a move. It returns false if a content is unknown.
func (x *Expander[K]) forgetEmpty(made *Made[K]) (ok bool) {
	r := x.r
	first, end := 0, len(r.sys.Connections.Ends)
	switch {
	case made.CanBreak():
	case made.Message < 0:
		return true
	default: // it can only have emptied the connection of its message
		first = int(r.sys.QueueOf[made.Message])
		end = min(end, first+1)
	}
	for q := first; q < end; q++ {
		content, isKnown := r.sys.Connections.WithoutEmpty(q, stateset.Get(&made.Next, r.queues[q]), r.sys.Pushed)
		if !isKnown || uint64(content) > r.queues[q].Max {
			return false
		}
		stateset.Put(&made.Next, r.queues[q], content)
	}
	return true
}
