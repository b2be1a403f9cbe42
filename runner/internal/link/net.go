// Package link carries the messages of one node to and from its peers. It queues them, sends them
// in packets, and stores the queues at a stop. Package delivery makes its decisions.
package link

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/delivery"
	"github.com/caulk-go/caulk/runner/internal/mtls"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Transport is runner.Transport.
type Transport interface {
	Send(ctx context.Context, to model.ID, packet []byte) error
}

// Config is what the links need of their node.
type Config struct {
	// These are as in runner.Config.
	System    *model.System
	Self      model.ID
	Cluster   string
	Transport Transport
	Peers     map[model.ID]string

	DisconnectAfter time.Duration            // positive
	IsCut           func(peer model.ID) bool // whether an injected partition separates the node from a peer now

	Dialect wire.Dialect
	Members int      // the number of agents that nodes run
	Players []Player // of the stand-ins, which follow them

	HasStorage, HasTrace, HasPort bool
	Tick                          time.Duration     // 0 if the agent has no countdowns
	Credentials                   *mtls.Credentials // nil without TLS

	Machine *machine.Machine
	Roster  *roster.Roster
	Reports *reports.Reports
	Log     *nodelog.Log

	Stopping   context.Context // is done when the node refuses packets, with ErrStopped
	Killed     context.Context // is done when it must send none
	ErrStopped error

	PassAnswer func(wire.Message) // takes a message to a client of this node
}

// Net is a node's end of the network: a link to each peer, and an inbox. Only the node's loop may
// call Begin, Clear and the methods for the seal. The others are safe for concurrent use.
type Net struct {
	Transport               Transport // that of the user, or HTTP
	Inbox                   *Inbox
	Dropped, DroppedAnswers atomic.Int64 // see runner.Status

	c         Config
	codec     wire.Codec // of the packets to this node
	pieces    *wire.Assembler
	began     int       // the time of the start, as in the numbers of packets
	links     []*link   // in order of ID
	outlets   []*outlet // to the stand-ins, in order of ID
	births    births
	receiving sync.RWMutex // is read-locked while a packet is received

	connections *connections // nil unless an agent of the system has the method Disconnected
	listens     bool         // this agent has it

	incarnation int
	loaded      []byte    // what Load has found after the roster, until Restore
	seal        []byte    // the encoded seal that each write contains; nil: none
	busyAt      time.Time // when the queues were last seen in use
}

// New returns links that send nothing before Run.
func New(c Config) *Net {
	n := &Net{c: c, Inbox: newInbox(c.System), began: int(time.Now().UnixNano()), Transport: c.Transport}
	n.codec = wire.NewCodec(n.identity(c.Self), c.Dialect)
	n.pieces = wire.NewAssembler(n.codec)
	if n.Transport == nil {
		n.Transport = newPeers(n)
	}
	for _, id := range model.IDs(c.Members) {
		if id != c.Self {
			n.links = append(n.links, newLink(n, id))
		}
	}
	for i, p := range c.Players {
		n.outlets = append(n.outlets, newOutlet(n, model.ID(c.Members+1+i), p))
	}
	if call.HasNotices(c.System) {
		n.listens = model.Notice.Concerns(c.System, c.Self)
		n.connections = newConnections(n)
	}
	return n
}

func (n *Net) identity(agent model.ID) wire.Identity {
	return wire.PacketIdentity(n.c.Machine, n.c.Members, n.c.Cluster, agent)
}

// Run sends packets and calls players until Killed is done. When it returns, the queues no longer
// change.
func (n *Net) Run() {
	var sending sync.WaitGroup
	for _, l := range n.links {
		sending.Go(func() { l.run(n.c.Killed) })
	}
	for _, o := range n.outlets {
		for range o.AtOnce {
			sending.Go(o.run)
		}
	}
	if n.connections != nil {
		sending.Go(n.connections.watch)
	}
	<-n.c.Killed.Done()
	sending.Wait()
	for _, o := range n.outlets {
		o.clear("the node has ended")
	}
	n.receiving.Lock() // waits for the packets that are being received; later ones are refused
	defer n.receiving.Unlock()
	if p, ok := n.Transport.(*peers); ok {
		p.close()
	}
}

// Begin begins an incarnation of the agent.
func (n *Net) Begin(incarnation int) {
	n.incarnation = incarnation
	now := int(time.Now().UnixNano())
	if n.connections != nil {
		n.connections.begin(incarnation, now)
	} else {
		n.births.begin(&n.c, incarnation, now)
	}
	runs := n.Runs()
	isRestart := runs != nil && runs.isRestart // the peers send in vain until they hear of it
	if isRestart || n.c.Dialect.Version != 0 {
		for _, l := range n.links {
			l.mustGreet()
		}
	}
}

// run describes the present run for package delivery.
func (n *Net) run() delivery.Run {
	own, _ := n.c.Roster.Own()
	deliversOnce := n.c.System.Network == model.Bag || n.c.System.Network == model.Fifo
	now := int(time.Now().UnixNano())
	return delivery.Run{ID: own.Run, Began: n.began, Now: now, HasOwnTransport: n.c.Transport != nil, DeliversOnce: deliversOnce}
}

// Runs returns what the node knows now of the runs of all agents. It is nil except on tcp.
func (n *Net) Runs() *Runs {
	if n.connections != nil {
		return n.connections.load()
	}
	return n.births.load()
}

// Announce follows each commit of steps, before their messages are sent.
func (n *Net) Announce() {
	if n.connections != nil {
		n.connections.announce()
	}
}

// Clear drops what the agent has sent, and its seal. Begin and a write must follow.
func (n *Net) Clear() {
	for _, l := range n.links {
		l.clear()
	}
	for _, o := range n.outlets {
		o.clear("the agent has begun again")
	}
	n.Inbox.clear(n.c.Self)
	n.Inbox.mu.Lock()
	defer n.Inbox.mu.Unlock()
	n.Inbox.seal.IsSet, n.seal = false, nil
}

// Send queues a message to an agent, which can be this one or a stand-in. Call Flush afterwards.
func (n *Net) Send(m wire.Message) {
	switch {
	case m.To == n.c.Self:
		dropped := n.Inbox.add(n.Delivery(m.To, new(m.Ref(m.To)), m.Body))
		n.drop(dropped, m.To, tooMany)
	case int(m.To) > n.c.Members:
		n.outlets[int(m.To)-n.c.Members-1].deliver(m)
	default:
		n.linkTo(m.To).deliver(m)
	}
}

// Lose takes the place of Send for a message to a peer that an injected fault loses.
func (n *Net) Lose(m wire.Message) {
	if n.connections != nil {
		n.linkTo(m.To).skip(m)
	}
}

// SendAnswer queues a message to a client that can wait at a peer. Call Flush afterwards.
func (n *Net) SendAnswer(peer model.ID, m wire.Message) { n.linkTo(peer).deliverAnswer(m) }

// Flush lets the links send what is queued, in as few packets as possible. It never blocks.
func (n *Net) Flush() {
	for _, l := range n.links {
		l.notify()
	}
}

// HasTried reports whether the node has tried to reach a peer, and could have its answer by now.
func (n *Net) HasTried(peer model.ID) bool {
	at := n.linkTo(peer).triedAt.Load()
	return at != nil && time.Since(*at) > MaxPause
}

// Status is runner.PeerStatus.
type Status struct {
	Agent            model.ID
	Connected        bool
	Waiting, Dropped int
	Version          int
}

// Status describes the link to a peer.
func (n *Net) Status(peer model.ID) Status {
	l := n.linkTo(peer)
	l.mu.Lock()
	defer l.mu.Unlock()
	return Status{peer, l.connected, l.unsent(), l.dropped, l.heard.version}
}

// AwaitGreetings lets the peers that run say whether this node has lost data, before it answers
// anybody.
func (n *Net) AwaitGreetings() {
	ctx, cancel := context.WithTimeout(n.c.Stopping, greetTime)
	defer cancel()
	for _, l := range n.links {
		if n.c.Peers[l.to] != "" {
			timers.Sleep(ctx, greetTime, l.greeted)
		}
	}
}

// Drain waits for a short time until all queued messages are sent.
func (n *Net) Drain() {
	ctx, cancel := context.WithTimeout(n.c.Killed, drainTime)
	defer cancel()
	for ctx.Err() == nil && slices.ContainsFunc(n.links, (*link).isSending) {
		timers.Sleep(ctx, time.Millisecond, nil)
	}
}

func (n *Net) linkTo(peer model.ID) *link {
	return n.links[slices.IndexFunc(n.links, func(l *link) bool { return l.to == peer })]
}

// DropAnswers counts messages to clients as dropped, and logs why.
func (n *Net) DropAnswers(count int, why string) {
	if count > 0 {
		n.DroppedAnswers.Add(int64(count))
		n.c.Log.PrintOnce(nodelog.ThisNode, "a message to a client is dropped: %s", why)
	}
}

// WaitPause is how often a node that waits looks whether its accusers have gone.
const WaitPause = 100 * time.Millisecond
