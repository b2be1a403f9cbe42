// Package network is an IPv4 network in memory: hosts, links that can fail, and TCP and UDP sockets that never block. Its
// errors are those of Linux.
package network

import (
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/legacy"
)

// Clock is what a network needs of its execution.
type Clock interface {
	Now() time.Duration
	After(d time.Duration, do func())
	Draw(stream uint64) uint64
}

// Network connects hosts.
type Network struct {
	Observe       func(Message) // can be nil
	ObserveChange func(Change)  // can be nil

	Splits  bool // a segment can end at any byte of a write that follows other bytes
	Buffers int  // unless it is 0, the size of the buffers of a new socket for a stream
	Legacy  legacy.Behaviours

	HasPrivate bool // see Host.Private
	HasTraffic bool // a packet was sent between two hosts, of which neither is the first

	clock  Clock
	jitter time.Duration
	hosts  []*Host
	dials  int // between hosts
}

// Message is a datagram, or a segment of a connection, that has arrived or is held up.
type Message struct {
	From, To int
	Port     uint16 // of the receiver
	FromPort uint16 // of the sender of a segment
	Sent     time.Duration
	Data     []byte // must not be modified
	IsLost   bool   // a segment is sent again later
}

// Link is the way from one host to another. Each time is that until which a fault lasts.
type Link struct {
	Cut, Lossy, Slow time.Duration
	Lag              time.Duration // the most that Slow adds
	IsSevered        bool          // it carries nothing, whatever the time
}

// New returns a network without hosts. A packet takes a millisecond, or with a jitter, up to that much more than a quarter of it.
func New(clock Clock, jitter time.Duration) *Network { return &Network{clock: clock, jitter: jitter} }

// AddHost adds a host. The first has the ID 0.
func (net *Network) AddHost() *Host {
	id := len(net.hosts)
	h := &Host{ID: id, IP: address(id), net: net, bound: map[port][]*Socket{}, links: make([]Link, id)}
	if net.HasPrivate {
		h.Private = netip.AddrFrom4([4]byte{10, 0, 1, h.IP.As4()[3]})
	}
	net.hosts = append(net.hosts, h)
	for _, other := range net.hosts {
		other.links = append(other.links, Link{})
	}
	return h
}

// address returns the address of a host. It is one of loopback, so it would lead nowhere if it were ever used for real.
func address(id int) netip.Addr {
	if id == 0 {
		id = 254
	}
	return netip.AddrFrom4([4]byte{127, 0, 1, byte(id)})
}

// Link returns the link from one host to another.
func (net *Network) Link(from, to int) *Link { return &net.hosts[from].links[to] }

func (net *Network) draw(from, to *Host) uint64 { return net.clock.Draw(uint64(from.ID<<8 | to.ID)) }

// delay returns how long a packet takes that is sent now.
func (net *Network) delay(from, to *Host) time.Duration {
	if from == to {
		return 50 * time.Microsecond
	}
	net.HasTraffic = net.HasTraffic || min(from.ID, to.ID) > 0
	d := time.Millisecond
	if net.jitter > 0 {
		d = d/4 + time.Duration(net.draw(from, to)%uint64(net.jitter))
	}
	if l := net.Link(from.ID, to.ID); l.Slow > net.clock.Now() {
		d += time.Duration(net.draw(from, to) % uint64(l.Lag+1))
	}
	return d
}

// cut returns how many bytes of a write to a connection arrive first. One cut shows the reader a part, as a cut at each segment
// would, and costs less. On an idle connection, a write starts a segment. After other bytes, it can share one with them.
func (net *Network) cut(s *Socket, length int) int {
	unit := segmentSize
	if net.Splits && len(s.outbox) > 0 {
		unit = 1
	}
	if length <= unit {
		return length
	}
	return unit * (1 + int(net.draw(s.host, s.target)%uint64((length-1)/unit)))
}

// isLossy reports whether a lossy link makes a mistake now.
func (net *Network) isLossy(from, to *Host) bool {
	return net.Link(from.ID, to.ID).Lossy > net.clock.Now() && net.draw(from, to)%2 == 0
}

// passes reports whether a packet arrives that is due now.
func (net *Network) passes(from, to *Host, m Message) bool {
	l := net.Link(from.ID, to.ID)
	isDropped := to.isOff || l.IsSevered || l.Cut > net.clock.Now() || net.isLossy(from, to)
	if net.Observe != nil && len(m.Data) > 0 {
		m.From, m.To = from.ID, to.ID
		m.IsLost = m.IsLost || isDropped
		net.Observe(m)
	}
	return !isDropped
}

// Host is a machine on the network.
type Host struct {
	ID      int
	IP      netip.Addr
	Private netip.Addr // a second address, for programs that skip those of loopback; can be zero

	// Requests counts its datagrams, and its writes on connections that it has opened.
	Requests int

	net      *Network
	links    []Link // to each host
	isOff    bool
	bound    map[port][]*Socket // each with another address, unless they share the port
	streams  []*Socket          // its connections
	lastPort uint16
	aliases  []netip.Addr // see route
}

type port struct {
	number   uint16
	isStream bool
}

// route returns the host with an address, or nil. The rest of the loopback network is the sender
// itself. An unused address next to those of the hosts can stand for an absent peer, so it is the
// sender only once that has bound it.
func (h *Host) route(ip netip.Addr) *Host {
	for _, other := range h.net.hosts {
		if other.IP == ip || h.net.HasPrivate && other.Private == ip {
			return other
		}
	}
	isOwnLoopback := ip.IsLoopback() && !netip.PrefixFrom(h.IP, 24).Contains(ip)
	if ip.IsUnspecified() || isOwnLoopback || slices.Contains(h.aliases, ip) {
		return h
	}
	return nil
}

// receiver returns the socket that is bound to an address, or nil. The unspecified address stands for any. Among sockets that
// share a port, that of the sender decides.
func (h *Host) receiver(to netip.AddrPort, isStream bool, sender uint16) *Socket {
	bound := h.bound[port{to.Port(), isStream}]
	for i := range bound {
		s := bound[(i+int(sender))%len(bound)]
		if s.SharesPort && s.isDial {
			continue
		}
		if s.Local.Addr().IsUnspecified() || to.Addr().IsUnspecified() || s.Local.Addr() == to.Addr() {
			return s
		}
	}
	return nil
}

func (h *Host) freePort(isStream bool) (uint16, syscall.Errno) {
	const first, count = 32768, 28232
	for range count {
		h.lastPort = (h.lastPort + 1) % count
		if len(h.bound[port{first + h.lastPort, isStream}]) == 0 {
			return first + h.lastPort, 0
		}
	}
	return 0, syscall.EADDRINUSE
}

func (h *Host) addStream(s *Socket) {
	if len(h.streams) == cap(h.streams) {
		h.streams = slices.DeleteFunc(h.streams, func(s *Socket) bool { return s.isClosed && len(s.outbox) == 0 })
	}
	h.streams = append(h.streams, s)
}

// Reset breaks the connections with another host at both ends, as a firewall can.
func (h *Host) Reset(other int) {
	for _, s := range h.streams {
		if s.peer != nil && s.peer.host.ID == other {
			s.abort()
			s.peer.abort()
		}
	}
}
