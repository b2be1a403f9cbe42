package conformance

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// broker is a Transport of a user. It keeps the packets for a node that is down, delivers old ones
// again, lets single links stall, and returns errors that say nothing about the fate of a packet.
type broker struct {
	c    *cluster
	from model.ID
}

// mailbox is a part of the broker, so it outlasts the processes and disks of its node.
type mailbox struct {
	waiting     []parcel
	delivered   [][]byte
	stallsUntil [agents + 1]time.Time // by sender
}

type parcel struct {
	from   model.ID
	packet []byte
}

func (b broker) Send(_ context.Context, to model.ID, packet []byte) (err error) {
	if b.c.outages.losesPacket() {
		return nil
	}
	if oneIn(4) {
		failedDial := &net.OpError{Op: "dial", Err: errors.New("refused")}
		err = pick[error](failedDial, runner.ErrStopped, errors.New("no response"))
	}
	if err == nil || oneIn(2) {
		m := &b.c.sites[to].mailbox
		m.waiting = append(m.waiting, parcel{b.from, packet})
		if b.c.hasStalls && oneIn(12) {
			m.stallsUntil[b.from] = time.Now().Add(pick(300*time.Millisecond, time.Second, 2500*time.Millisecond))
		}
	}
	elapse(pick(0, time.Millisecond, 100*time.Millisecond))
	return err
}

// next returns the index of the first packet whose link does not stall, or -1.
func (m *mailbox) next() int {
	now := time.Now()
	return slices.IndexFunc(m.waiting, func(p parcel) bool { return !now.Before(m.stallsUntil[p.from]) })
}

// deliverTo runs in the process of a node, until the node refuses packets.
func (m *mailbox) deliverTo(node *runner.Node) {
	for {
		elapse(pick(5*time.Millisecond, 50*time.Millisecond))
		for i := m.next(); i >= 0; i = m.next() {
			if node.Receive(m.waiting[i].packet) != nil {
				return
			}
			m.delivered = append(m.delivered, m.waiting[i].packet)
			m.waiting = slices.Delete(m.waiting, i, i+1)
			if oneIn(4) {
				_ = node.Receive(pick(m.delivered...)) // the broker need not deliver a copy
			}
		}
	}
}
