package runner

import (
	"errors"
	"net"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// This file makes packets behave as the messages of the model: none arrives twice, and none is lost unnoticed.
//
// A link sends one packet at a time, and repeats it under the same number until it is accepted. The receiver ignores a number
// that it has seen. If it has forgotten the numbers, it drops each packet that an earlier run can have had.

// ownLinkHead returns the fields that describe this node.
func (n *Node) ownLinkHead() wire.LinkHead {
	h := wire.LinkHead{Tick: n.tick}
	if known := n.births.load(); known != nil {
		h.IsRestart, h.Births = known.isRestart, known.births
	}
	return h
}

// meet takes what a peer says about itself, in a packet or a response.
func (n *Node) meet(peer model.ID, h wire.LinkHead) {
	n.reports.Add(reports.Drift, unchecked.Drift(&n.c.System, unchecked.Clock{Agent: n.c.Self, Tick: n.tick}, unchecked.Clock{Agent: peer, Tick: h.Tick}))
	if isClockBehind := n.births.learn(peer, h.Births); isClockBehind {
		n.reports.CheckLoss("the clock was set back since an earlier start, so the peers have dropped messages")
	}
}

// isUndelivered reports whether an error of Transport.Send proves that the packet has not arrived.
func isUndelivered(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	failsToConnect := isOfNetwork && failure.Op == "dial"
	return failsToConnect || errors.Is(err, ErrStopped)
}

// arrival is a packet as its receiver sees it.
type arrival struct {
	wire.Head
	isToThisRun bool // it was made after the sender had heard of this run
	mayBeSeen   bool // otherwise, an earlier run can have had it
}

// enqueue passes the messages of a packet to the inbox. It returns false if the packet is a repetition, or late.
func (n *Node) enqueue(head wire.Head, events ...event) bool {
	h := arrival{Head: head}
	own, _ := n.roster.Own()
	h.isToThisRun = h.Link.ToRun == own.Run
	// A Transport can also repeat a packet by itself. The number of a packet is the time of its sending.
	isOld := n.c.Transport != nil && h.Link.IsKnown && h.Number < n.began
	// A set may repeat messages, and on tcp no message of an earlier run counts.
	deliversOnce := n.c.System.Network == model.Bag || n.c.System.Network == model.Fifo
	h.mayBeSeen = deliversOnce && (h.Link.IsRepeat || isOld)

	r := n.inbox.receive(h, events...)
	n.vitals.dropped.Add(int64(r.dropped))
	if r.hasGap {
		n.reports.LogDrop("messages from agent %d have not arrived before later ones", h.From)
	}
	switch {
	case r.dropped == 0:
	case r.isDoubtful:
		n.reports.LogDrop("messages from agent %d are dropped: this node can have received them before its restart", h.From)
	case r.isNew:
		n.reports.LogDrop("messages from agent %d are dropped: too many wait for this node", h.From)
	default:
		n.reports.LogDrop("messages from agent %d are dropped: a later packet has overtaken them", h.From)
	}
	// With HTTP, the response tells the sender of this run.
	isMisaddressed := r.isDoubtful || n.c.System.Network == model.TCP && !h.isToThisRun
	if isMisaddressed && len(events) > 0 && n.c.Transport != nil {
		n.linkTo(h.From).mustGreet()
	}
	return r.isNew
}
