package link

import (
	"errors"
	"net"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// This file makes packets behave as the messages of the model: none arrives twice, and none is lost unnoticed.
//
// A link sends one packet at a time, and repeats it under the same number until it is accepted. The receiver ignores a number
// that it has seen. If it has forgotten the numbers, it drops each packet that an earlier run can have had.

// ownLinkHead returns the fields that describe this node.
func (n *Net) ownLinkHead() wire.LinkHead {
	h := wire.LinkHead{Tick: n.c.Tick}
	if known := n.births.load(); known != nil {
		h.IsRestart, h.Births = known.isRestart, known.births
	}
	return h
}

// meet takes what a peer says about itself, in a packet or a response.
func (n *Net) meet(peer model.ID, h wire.LinkHead) {
	n.c.Reports.Add(reports.Drift, unchecked.Drift(n.c.System, unchecked.Clock{Agent: n.c.Self, Tick: n.c.Tick}, unchecked.Clock{Agent: peer, Tick: h.Tick}))
	if isClockBehind := n.births.learn(peer, h.Births); isClockBehind {
		n.c.Reports.CheckLoss("the clock was set back since an earlier start, so the peers have dropped messages")
	}
}

// isUndelivered reports whether an error of Transport.Send proves that the packet has not arrived.
func (n *Net) isUndelivered(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	failsToConnect := isOfNetwork && failure.Op == "dial"
	return failsToConnect || errors.Is(err, n.c.ErrStopped)
}

// arrival is a packet as its receiver sees it.
type arrival struct {
	wire.Head
	isToThisRun bool // it was made after the sender had heard of this run
	mayBeSeen   bool // otherwise, an earlier run can have had it
}

// enqueue passes the messages of a packet to the inbox. It returns false if the packet is a repetition, or late.
func (n *Net) enqueue(head wire.Head, events ...Event) bool {
	h := arrival{Head: head}
	own, _ := n.c.Roster.Own()
	h.isToThisRun = h.Link.ToRun == own.Run
	// A Transport can also repeat a packet by itself. The number of a packet is the time of its sending.
	isOld := n.c.Transport != nil && h.Link.IsKnown && h.Number < n.began
	// A set may repeat messages, and on tcp no message of an earlier run counts.
	deliversOnce := n.c.System.Network == model.Bag || n.c.System.Network == model.Fifo
	h.mayBeSeen = deliversOnce && (h.Link.IsRepeat || isOld)

	r := n.Inbox.receive(h, events...)
	n.Dropped.Add(int64(r.dropped))
	if r.hasGap {
		n.c.Reports.LogDrop("messages from agent %d have not arrived before later ones", h.From)
	}
	switch {
	case r.dropped == 0:
	case r.isDoubtful:
		n.c.Reports.LogDrop("messages from agent %d are dropped: this node can have received them before its restart", h.From)
	case r.isNew:
		n.c.Reports.LogDrop("messages from agent %d are dropped: too many wait for this node", h.From)
	default:
		n.c.Reports.LogDrop("messages from agent %d are dropped: a later packet has overtaken them", h.From)
	}
	// With HTTP, the response tells the sender of this run.
	isMisaddressed := r.isDoubtful || n.c.System.Network == model.TCP && !h.isToThisRun
	if isMisaddressed && len(events) > 0 && n.c.Transport != nil {
		n.linkTo(h.From).mustGreet()
	}
	return r.isNew
}

// Receive is runner.Node.Receive.
func (n *Net) Receive(packet []byte) error {
	_, err := n.receive(packet, anySender)
	return err
}

func anySender(model.ID) error { return nil }

// receive is Receive for a packet whose sender must pass authenticate. It returns this sender.
func (n *Net) receive(packet []byte, authenticate func(from model.ID) error) (model.ID, error) {
	n.receiving.RLock()
	defer n.receiving.RUnlock()
	if n.c.Stopping.Err() != nil {
		return 0, n.c.ErrStopped
	}
	h, messages, err := n.codec.Decode(packet, authenticate)
	if err != nil {
		return 0, err
	}
	received, answers, err := n.readMessages(h, messages)
	if err != nil {
		return 0, err
	}
	count := len(received) + len(answers)
	if !n.admit(h, count) {
		n.Dropped.Add(int64(count))
		return h.From, nil
	}
	if n.enqueue(h, received...) {
		for _, m := range answers {
			n.c.PassAnswer(m)
		}
	}
	return h.From, nil
}

// readMessages divides those of a packet into the messages to the agent, and the answers to clients.
func (n *Net) readMessages(h wire.Head, messages []wire.Message) (received []Event, answers []wire.Message, err error) {
	for _, m := range messages {
		if _, err := n.c.Machine.Codecs.Body.Decode(m.Body); err != nil {
			return nil, nil, errors.New("it contains a message that is not of the algorithm's type")
		}
		if m.IsAnswer() {
			answers = append(answers, m)
			continue
		}
		e := n.Delivery(h.From, new(m.Ref(h.From)), m.Body)
		if int(h.From) <= len(h.Link.Births) {
			e.origin = origin{h.Link.Births[h.From-1], h.Link.IsRestart, h.Link.Addressee}
		}
		received = append(received, e)
	}
	return received, answers, nil
}

// Hear is roster.hear, with its consequences for this node.
func (n *Net) Hear(peer model.ID, stamps []byte, h wire.LinkHead) (d continuity.Decision, isNews bool) {
	d, isNews = n.c.Roster.Hear(peer, stamps)
	if d.IsStranger {
		n.c.Log.PrintOnce(nodelog.ThisNode, "agent %d is ignored: it and this node know each other with other folders, so one of them is of an earlier cluster, or has a wrong folder", peer)
	}
	if d.Remedy != continuity.None && d.Delivers {
		n.Inbox.Forget()
	}
	if d.Delivers {
		n.meet(peer, h)
	}
	n.c.Reports.CheckLimit(model.Wipes)
	n.c.Reports.CheckLimit(model.Restarts)
	if !d.IsAgreed || n.c.Roster.IsUnsaved.Load() {
		timers.Wake(n.Inbox.Wake)
	}
	return d, isNews
}

// admit is hear for a packet with a number of messages. It reports whether the agent gets them.
func (n *Net) admit(h wire.Head, messages int) bool {
	d, isNews := n.Hear(h.From, h.Stamps, h.Link)
	isRestart := isNews && d.IsAgreed && n.c.Transport == nil // the greeting shows whether the peer still has its address
	isDispute := !d.IsAgreed && (isNews || messages > 0)
	for _, l := range n.links {
		if l.to == h.From && (isRestart || isDispute) {
			l.mustGreet()
		}
	}
	isOtherCause := d.IsStranger || d.Remedy >= continuity.Wait // these have lines of their own
	if !d.Delivers && messages > 0 && !isOtherCause {
		n.c.Log.PrintOnce(nodelog.ThisNode, "messages from agent %d are dropped: it has sent them before a restart, or it has lost data, which its log then says", h.From)
	}
	return d.Delivers
}

// Delivery returns the event for the arrival of a message.
func (n *Net) Delivery(from model.ID, ref *tracelog.Ref, body []byte) Event {
	m := &tracelog.Received{From: from, Ref: ref, Body: body}
	if n.c.HasTrace {
		m.Text = n.c.Machine.Label(body)
	}
	return Event{Step: tracelog.Step{Move: tracelog.Deliver, Message: m}}
}
