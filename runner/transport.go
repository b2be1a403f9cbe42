package runner

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// Transport sends packets to the nodes of other agents. The receiving side passes them to
// [Node.Receive]. The default is HTTP.
//
// Durability: everything that a packet depends on is stored before Send is called. Send need not
// wait for anything.
//
// Concurrency: calls for different receivers are concurrent. For one receiver, the node calls Send
// again only after the previous call has returned.
//
// Loss: packets can be lost, delayed and duplicated. The receiving node ignores a packet that is
// older than another one from the same agent. So if a transport reorders packets, some are lost.
// The receiver reports a loss in [Status].Unchecked when the next packet arrives.
//
// Errors: if Send returns an error, the node sends the same messages again, after a pause that grows
// from 20 ms to 1 s. Meanwhile, newer messages are queued; if there are too many, the oldest are
// dropped. To drop a packet, return nil. If the packet has certainly not arrived, wrap [ErrStopped] or
// the error of a net.Dial. After any other error, a receiver that was killed meanwhile drops the messages,
// because it can have had them.
//
// Blocking: Send can block. This delays only messages to the same receiver. It must return soon
// after ctx is done, which means that the node has ended; the packet is then lost.
//
// A packet has up to 1 MB, or more if it contains a single message. The node does not reuse the
// slice. Packets are neither encrypted nor signed, and [Config].TLS does not apply to them: whoever
// can deliver them can impersonate any agent.
type Transport interface {
	Send(ctx context.Context, to model.ID, packet []byte) error
}

// identity identifies the agent to which a packet or record belongs. Both start with it.
type identity struct {
	Format string         `json:"format"`
	Algo   string         `json:"algo"`
	Agent  model.ID       `json:"agent"`
	Agents int            `json:"agents"`
	Params map[string]int `json:"params"` // without the local ones
	Types  string         `json:"types"`  // fingerprint of the types of the messages, or of the agent's state

	Cluster string `json:"cluster,omitempty"`
}

// With the name of a cluster, packets and records have formats of their own, because earlier
// releases would ignore the name. Without one, these releases can read them.
const (
	packetFormat      = "caulk/packet/v1"
	namedPacketFormat = "caulk/packet/v2"
)

// identity returns the identity for packetFormat or recordFormat.
func (n *Node) identity(format string, agent model.ID) identity {
	types, named := n.machine.Messages, namedPacketFormat
	if format == recordFormat {
		types, named = n.machine.StateTypes[agent-1], namedRecordFormat
	}
	if n.c.Cluster != "" {
		format = named
	}
	params := maps.Clone(n.c.System.Params)
	for name := range n.c.System.LocalParams() {
		delete(params, name)
	}
	return identity{format, n.c.System.Name, agent, len(n.c.System.Agents), params, types, n.c.Cluster}
}

// prefix encodes the identity.
func (i identity) prefix() []byte { return lengthAndJSON(i) }

func lengthAndJSON(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // impossible: only strings and numbers
	}
	return append(binary.AppendUvarint(nil, uint64(len(text))), text...)
}

// maxQuoted is the maximum number of characters of untrusted text in an error.
const maxQuoted = 60

// check returns an error unless text is an identity that matches i.
func (i identity) check(text []byte) error {
	var other identity
	switch err := json.Unmarshal(text, &other); {
	case err != nil:
		return errors.New("it was not written by caulk")
	case other.Cluster != i.Cluster:
		return otherCluster(other.Cluster, i.Cluster)
	case other.Format != i.Format:
		return fmt.Errorf("its format is %q, not %s", nodelog.Shorten(other.Format, maxQuoted), i.Format)
	case i.sameNode(other) == nil && other.Types != i.Types:
		return errors.New("it comes from a build in which the agents have other types: use the same build")
	}
	return i.sameNode(other)
}

// sameNode returns an error unless other is the same agent of the same system.
func (i identity) sameNode(other identity) error {
	switch {
	case other.Algo != i.Algo || other.Agent != i.Agent || other.Agents != i.Agents:
		return fmt.Errorf("it is for agent %d of %d of %s, not for agent %d of %d of %s", other.Agent, other.Agents, nodelog.Shorten(other.Algo, maxQuoted), i.Agent, i.Agents, i.Algo)
	case fmt.Sprint(other.Params) != fmt.Sprint(i.Params): // fmt sorts keys
		return fmt.Errorf("its parameters are %s, not %v", nodelog.Shorten(fmt.Sprint(other.Params), maxQuoted), i.Params)
	}
	return nil
}

// maxNumber is the greatest number in a packet or a record.
const maxNumber = 1 << 62

// decoder reads from the start of rest. After invalid data, it sets failed and returns zeros.
type decoder struct {
	rest   []byte
	failed bool
}

func (d *decoder) int() int {
	v, size := binary.Uvarint(d.rest)
	if size <= 0 || v > maxNumber {
		d.rest, d.failed = nil, true
		return 0
	}
	d.rest = d.rest[size:]
	return int(v)
}

func (d *decoder) bytes() []byte {
	size := d.int()
	if size > len(d.rest) {
		d.rest, d.failed = nil, true
		return nil
	}
	b := d.rest[:size]
	d.rest = d.rest[size:]
	return b
}

// After the identity of the receiver, a packet contains the ID and incarnation of the sender, the
// number of the packet, which always grows, and the messages. Each message consists of the number
// of the step that sent it, its index in this step, and its body. An answer to a client has 0, the
// client's ID and message.request in place of these numbers, which earlier releases refuse.

// appendNumbers appends non-negative numbers.
func appendNumbers(dst []byte, numbers ...int) []byte {
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, uint64(n))
	}
	return dst
}

func appendMessage(packet []byte, m message) []byte {
	packet = appendNumbers(packet, m.seq, m.index)
	if m.seq == 0 {
		packet = appendNumbers(packet, m.request)
	}
	return append(appendNumbers(packet, len(m.body)), m.body...)
}

// Receive accepts a packet from another node's Transport. It does not block, does not keep the
// packet, and is safe for concurrent use.
//
// It returns [ErrStopped] if the node has ended: the sender should try again later. Any other error
// says in one line why the packet is invalid; none of its messages is accepted. The transport
// should return errors to the sender, as the result of Send.
func (n *Node) Receive(packet []byte) error {
	_, err := n.receive(packet, anySender)
	return err
}

func anySender(model.ID) error { return nil }

// receive is Receive for a packet whose sender must pass authenticate. It returns this sender.
func (n *Node) receive(packet []byte, authenticate func(from model.ID) error) (model.ID, error) {
	n.receiving.RLock()
	defer n.receiving.RUnlock()
	if n.stopping.Err() != nil {
		return 0, ErrStopped
	}
	d := decoder{rest: packet}
	h, err := n.readHead(&d, authenticate)
	if err != nil {
		return 0, err
	}
	received, answers, err := n.readMessages(&d, h)
	if err != nil {
		return 0, err
	}
	count := len(received) + len(answers)
	if !n.admit(h, count) {
		n.vitals.dropped.Add(int64(count))
		return h.from, nil
	}
	if n.enqueue(h, received...) {
		for _, m := range answers {
			n.passAnswer(m)
		}
	}
	return h.from, nil
}

// readMessages reads the rest of a packet: the messages to the agent, and the answers to clients.
func (n *Node) readMessages(d *decoder, h packetHead) (received []event, answers []message, err error) {
	for len(d.rest) > 0 {
		m := message{incarnation: h.incarnation, seq: d.int(), index: d.int()}
		isAnswer := m.seq == 0
		if isAnswer {
			m.to = model.ID(m.index)
			m.request = d.int()
		}
		m.body = bytes.Clone(d.bytes())
		lacksClient := isAnswer && m.index <= len(n.c.System.Agents)
		if d.failed || lacksClient {
			return nil, nil, errors.New("it is damaged")
		}
		if _, err := n.machine.Codecs.Body.Decode(m.body); err != nil {
			return nil, nil, errors.New("it contains a message that is not of the algorithm's type")
		}
		if isAnswer {
			answers = append(answers, m)
			continue
		}
		e := n.delivery(h.from, new(m.ref(h.from)), m.body)
		if int(h.from) <= len(h.link.births) {
			e.origin = origin{h.link.births[h.from-1], h.link.isRestart, h.link.addressee}
		}
		received = append(received, e)
	}
	return received, answers, nil
}

// packetHead identifies a packet.
type packetHead struct {
	from                model.ID
	incarnation, number int
	stamps              []byte // nil from an earlier release
	link                linkHead

	// Node.enqueue sets these.
	isToThisRun bool // it was made after the sender had heard of this run
	mayBeSeen   bool // otherwise, an earlier run can have had it
}

// readHead reads what precedes the messages of a packet, and checks its receiver and its sender.
func (n *Node) readHead(d *decoder, authenticate func(from model.ID) error) (h packetHead, err error) {
	receiver, stamps := cutField(d.bytes(), stampsField)
	if !bytes.Equal(receiver, (&decoder{rest: n.prefix}).bytes()) { // it can have another encoding, which is rare
		if err := n.identity(packetFormat, n.c.Self).check(receiver); err != nil {
			return h, err
		}
	}
	h = packetHead{from: model.ID(d.int()), incarnation: d.int(), number: d.int(), stamps: stamps, link: readLinkHead(stamps, len(n.c.System.Agents))}
	if d.failed || n.c.System.Has(h.from) != nil || h.from == n.c.Self {
		return h, fmt.Errorf("its sender, agent %d, is invalid", h.from)
	}
	return h, authenticate(h.from)
}
