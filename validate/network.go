package validate

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// network holds the messages that durable steps sent, and their deliveries.
type network struct {
	sys         *model.System
	cursors     map[model.ID]*cursor
	outside     model.IDSet // the stand-ins, whose messages count as those of clients
	messages    map[tracelog.Ref]*message
	queues      map[[2]model.ID][]*message // if ordered: by sender and receiver, those that can still be delivered
	latest      map[[2]model.ID]*message   // by sender and receiver: the delivered message that was sent last
	connections *connections
	duplicates  int // on a bag: how often a message was delivered again
	clock       int // number of durable steps, the current one included
}

// message is a message between agents.
type message struct {
	ref        tracelog.Ref
	from, to   model.ID
	body       []byte
	deliveries int

	sentAt, removedAt int // by the network's clock; removedAt is 0 while it can be delivered

	time int64 // of its sending: see timeline

	sentIn, receivedIn period

	receipt   *record // its last delivery
	isSkipped bool    // on tcp: it is missing between two messages of one connection
}

// connection returns the incarnations of the sender and the receiver of a delivered message. Those for nil are the first.
func (m *message) connection() (incarnations [2]int) {
	if m == nil {
		return incarnations
	}
	return [2]int{m.ref.Incarnation, m.receipt.Incarnation}
}

func (n *network) isClient(id model.ID) bool { return n.sys.Has(id) != nil || n.outside[id] }

// send adds the messages of a durable step, except those to clients.
func (n *network) send(r *record, time int64) {
	for i, s := range r.Sent {
		if n.isClient(s.To) {
			continue
		}
		m := &message{ref: tracelog.Ref{Point: r.Point, Index: i}, from: r.Agent, to: s.To, body: s.Body, sentAt: n.clock, time: time}
		m.sentIn = n.connections.periodOf(r, s.To)
		n.messages[m.ref] = m
		if n.sys.Network.Ordered() {
			ends := [2]model.ID{m.from, m.to}
			n.queues[ends] = append(n.queues[ends], m)
		}
	}
}

// sent reports whether the step that sent the message of r was executed. If that step
// is in no trace, it counts as executed, unless a defective line is in its place.
func (n *network) sent(r *record) bool {
	if r.defect != "" || r.Message == nil || r.Message.Ref == nil {
		return true
	}
	ref := r.Message.Ref
	c := n.cursors[ref.Agent]
	if c == nil {
		return true
	}
	index, sending, _ := find(c.segments, ref.Point)
	s := c.segments[index]
	if sending == nil {
		return len(s.steps) == 0 || s.steps[len(s.steps)-1].defect == ""
	}
	return c.index > index || c.index == index && s.head.Seq+c.executed >= ref.Seq
}

// receive delivers the message of a step, if the step is durable. It reports whether
// the sending is assumed, since no trace shows it, and returns an error if the
// message cannot be delivered.
func (n *network) receive(r *record, durable bool) (assumed bool, err error) {
	m := r.Message
	client := n.isClient(m.From)
	switch {
	case client && m.Ref == nil:
		return false, nil
	case client:
		return false, fmt.Errorf("it refers to the step that sent the message, but agent %d is a client", m.From)
	case m.Ref == nil:
		return false, fmt.Errorf("it does not say which message of agent %d it receives", m.From)
	case m.Ref.Agent != m.From:
		return false, fmt.Errorf("it receives a message from agent %d, but refers to a step of agent %d", m.From, m.Ref.Agent)
	}
	c := n.cursors[m.From]
	if c == nil {
		return true, nil
	}
	index, sending, incomplete := find(c.segments, m.Ref.Point)
	if sending == nil {
		if !incomplete || m.Ref.Seq < 1 || m.Ref.Incarnation < 0 {
			return false, fmt.Errorf("agent %d made no step %d in its incarnation %d", m.From, m.Ref.Seq, m.Ref.Incarnation)
		}
		return true, nil
	}
	if i := m.Ref.Index; i < 0 || i >= len(sending.Sent) || sending.Sent[i].To != r.Agent || !bytes.Equal(sending.Sent[i].Body, m.Body) {
		return false, fmt.Errorf("agent %d did not send it that message in its step %d", m.From, m.Ref.Seq)
	}
	switch {
	case m.Ref.Seq > c.segments[index].durable && !incomplete:
		return false, fmt.Errorf("step %d of agent %d, which sent the message, was rolled back", m.Ref.Seq, m.From)
	case m.Ref.Seq > c.segments[index].durable:
		return true, nil
	case !durable:
		return false, nil
	}
	return false, n.deliver(n.messages[*m.Ref], r)
}

// restart loses the messages of an agent to itself, as every network of the model does.
func (n *network) restart(id model.ID) {
	ends := [2]model.ID{id, id}
	for _, m := range n.queues[ends] {
		m.removedAt = n.clock
	}
	delete(n.queues, ends)
}

// deliver delivers a message, or returns an error if the network does not allow that.
func (n *network) deliver(m *message, r *record) error {
	again := m.deliveries > 0
	m.deliveries++
	m.receipt = r
	m.receivedIn = n.connections.periodOf(r, m.from)
	ends := [2]model.ID{m.from, m.to}
	previous := n.latest[ends]
	if previous == nil || previous.sentAt <= m.sentAt {
		n.latest[ends] = m
	}
	switch n.sys.Network {
	case model.Bag:
		if again {
			n.duplicates++
		}
		if limit := n.sys.Budgets[model.Duplicates]; n.duplicates > limit {
			return fmt.Errorf("the message was delivered before, and the setting allows %d duplicates", limit)
		}
		m.removedAt = n.clock
	case model.Fifo, model.TCP:
		if again {
			return errors.New("the message was delivered before")
		}
		at := slices.Index(n.queues[ends], m)
		if at < 0 {
			return errors.New("a later message to the same agent was delivered before it")
		}
		if at > 0 && !n.sys.Lossy && n.sys.Network == model.Fifo && !n.cursors[m.to].gap {
			return fmt.Errorf("%d earlier messages to the same agent were not delivered, and the network loses none", at)
		}
		if m.isWatched() && !n.cursors[m.from].gap && !n.cursors[m.to].gap {
			if err := n.connections.check(m, previous, n.queues[ends][:at]); err != nil {
				return err
			}
		}
		for _, removed := range n.queues[ends][:at+1] {
			removed.removedAt = n.clock
			removed.isSkipped = removed != m && m.connection() == previous.connection() && !m.isWatched()
		}
		n.queues[ends] = n.queues[ends][at+1:]
	}
	return nil
}
