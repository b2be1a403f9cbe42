package conformance

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// broker is a Transport of a user. It keeps the packets for a node that is down, delivers old ones
// again, and returns errors that say nothing about the fate of a packet.
type broker struct{ c *cluster }

// mailbox is a part of the broker, so it outlasts the processes and disks of its node.
type mailbox struct{ waiting, delivered [][]byte }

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
		m.waiting = append(m.waiting, packet)
	}
	elapse(pick(0, time.Millisecond, 100*time.Millisecond))
	return err
}

// deliverTo runs in the process of a node, until the node refuses packets.
func (m *mailbox) deliverTo(node *runner.Node) {
	for {
		elapse(pick(5*time.Millisecond, 50*time.Millisecond))
		for len(m.waiting) > 0 {
			if node.Receive(m.waiting[0]) != nil {
				return
			}
			m.delivered = append(m.delivered, m.waiting[0])
			m.waiting = m.waiting[1:]
			if oneIn(4) {
				_ = node.Receive(pick(m.delivered...)) // the broker need not deliver a copy
			}
		}
	}
}
