package runner

import (
	"errors"
	"net"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
)

// This file makes packets behave as the messages of the model: none arrives twice, and none is lost unnoticed.
//
// A link sends one packet at a time, and repeats it under the same number until it is accepted. The receiver ignores a number
// that it has seen. If it has forgotten the numbers, it drops each packet that an earlier run can have had.

// linkHead follows the stamps in a packet and in its response, where earlier releases ignore it.
type linkHead struct {
	isKnown bool          // false if the sender runs such a release
	tick    time.Duration // see countdowns.go

	previous int  // the number of the last packet with messages that the transport has accepted; 0: none
	isRepeat bool // an earlier attempt can have arrived
	toRun    int  // the run of the receiver that the sender knew before the first such attempt

	// These are for tcp: see births.go.
	isRestart bool
	addressee addressee
	births    []int
}

func (h linkHead) append(dst []byte) []byte {
	dst = appendNumbers(dst, int(h.tick), h.previous, int(oneIf(h.isRepeat)), h.toRun, int(oneIf(h.isRestart)))
	dst = appendNumbers(dst, h.addressee.birth, int(oneIf(h.addressee.isHearsay)), len(h.births))
	return appendNumbers(dst, h.births...)
}

// readLinkHead returns what follows the stamps, or the zero value.
func readLinkHead(stamps []byte, agents int) linkHead {
	d := decoder{rest: stamps}
	d.stamps(2)
	h := linkHead{
		isKnown: true, tick: time.Duration(d.int()), previous: d.int(), isRepeat: d.int() > 0, toRun: d.int(),
		isRestart: d.int() > 0, addressee: addressee{d.int(), d.int() > 0},
	}
	for range min(d.int(), agents) {
		h.births = append(h.births, d.int())
	}
	if d.failed {
		return linkHead{}
	}
	return h
}

// ownLinkHead returns the fields that describe this node.
func (n *Node) ownLinkHead() linkHead {
	h := linkHead{tick: n.tick}
	if known := n.births.load(); known != nil {
		h.isRestart, h.births = known.isRestart, known.births
	}
	return h
}

// meet takes what a peer says about itself, in a packet or a response.
func (n *Node) meet(peer model.ID, h linkHead) {
	n.leaveModel(driftFault, unchecked.Drift(&n.c.System, unchecked.Clock{Agent: n.c.Self, Tick: n.tick}, unchecked.Clock{Agent: peer, Tick: h.tick}))
	if isClockBehind := n.births.learn(peer, h.births); isClockBehind {
		n.checkLoss("the clock was set back since an earlier start, so the peers have dropped messages")
	}
}

// isUndelivered reports whether an error of Transport.Send proves that the packet has not arrived.
func isUndelivered(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	failsToConnect := isOfNetwork && failure.Op == "dial"
	return failsToConnect || errors.Is(err, ErrStopped)
}

// enqueue passes the messages of a packet to the inbox. It returns false if the packet is a repetition, or late.
func (n *Node) enqueue(h packetHead, events ...event) bool {
	own, _ := n.roster.own()
	h.isToThisRun = h.link.toRun == own.Run
	// A Transport can also repeat a packet by itself. The number of a packet is the time of its sending.
	isOld := n.c.Transport != nil && h.link.isKnown && h.number < n.began
	// A set may repeat messages, and on tcp no message of an earlier run counts.
	deliversOnce := n.c.System.Network == model.Bag || n.c.System.Network == model.Fifo
	h.mayBeSeen = deliversOnce && (h.link.isRepeat || isOld)

	r := n.inbox.receive(h, events...)
	n.vitals.dropped.Add(int64(r.dropped))
	if r.hasGap {
		n.logDrop("messages from agent %d have not arrived before later ones", h.from)
	}
	switch {
	case r.dropped == 0:
	case r.isDoubtful:
		n.logDrop("messages from agent %d are dropped: this node can have received them before its restart", h.from)
	case r.isNew:
		n.logDrop("messages from agent %d are dropped: too many wait for this node", h.from)
	default:
		n.logDrop("messages from agent %d are dropped: a later packet has overtaken them", h.from)
	}
	// With HTTP, the response tells the sender of this run.
	isMisaddressed := r.isDoubtful || n.c.System.Network == model.TCP && !h.isToThisRun
	if isMisaddressed && len(events) > 0 && n.c.Transport != nil {
		n.linkTo(h.from).mustGreet()
	}
	return r.isNew
}
