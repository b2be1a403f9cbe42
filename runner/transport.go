package runner

import (
	"context"

	"github.com/caulk-go/caulk/model"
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
// Connections: if an agent has the method Disconnected, Send also gets heartbeats. A lost packet
// with messages then breaks the connection, and so does a delay of [Config].DisconnectAfter.
//
// Errors: if Send returns an error, the node sends the same messages again, after a pause that grows
// from 20 ms to 1 s. Meanwhile, newer messages are queued; if there are too many, some are
// dropped. To drop a packet, return nil.
//
// Send can return any error, also for a packet that has arrived: the receiver stores which packets
// it has had. On a bag and on fifo, that costs a write for each commit that follows a packet, even
// if the agent's persistent state is unchanged.
//
// Only a receiver that has lost its storage depends on the error. [ErrStopped] and the error of a
// net.Dial claim that the packet has not arrived, so it takes the messages, and reports a possible
// duplicate in [Status].Unchecked. After any other error, it drops them, and reports a loss. It
// learns of its loss from [Config].Incarnation, or from a peer that has had a packet of it. Without
// either, it takes itself for new, and reports nothing.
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

// Receive accepts a packet from another node's Transport. It does not block, does not keep the
// packet, and is safe for concurrent use.
//
// It returns [ErrStopped] if the node has ended: the sender should try again later. Any other error
// says in one line why the packet is invalid; none of its messages is accepted. The transport
// should return errors to the sender, as the result of Send.
//
// It also takes the body of a request of the default transport. A server must then answer nil with
// an empty 200. It should answer an error with 400 and its text, which the sender tests with invalid
// packets. If it answers errors with 200 or 404, the sender waits for a packet of this node, so this
// node needs a way to the sender.
func (n *Node) Receive(packet []byte) error {
	return n.links.Receive(packet)
}
