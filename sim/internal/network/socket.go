package network

import (
	"bytes"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// Socket is a TCP or UDP socket. Where a real one would block, it returns EAGAIN.
type Socket struct {
	Local, Remote netip.AddrPort
	IsStream      bool

	SendBuffer, ReceiveBuffer int // in bytes
	KeepAlive                 KeepAlive
	UserTimeout               time.Duration // after which it gives up; 0 stands for the defaults
	SharesPort                bool          // with others that do
	ReusesAddress             bool          // a UDP socket takes over the address of others that have this, too
	Abortive                  bool          // Close resets the connection

	// OnChange is called when CanRead or CanWrite may have become true. It can be nil.
	OnChange func()

	host     *Host
	isClosed bool
	errno    syscall.Errno // for the next call
	inbox    []packet
	received int // bytes in the inbox of a UDP socket
	stream
}

// Localhost is the address at which each host reaches itself.
var Localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

type packet struct {
	from netip.AddrPort
	data []byte
}

// Socket returns a new socket.
func (h *Host) Socket(isStream bool) *Socket {
	buffer := 128 << 10
	if isStream && h.net.Buffers > 0 {
		buffer = h.net.Buffers
	}
	return &Socket{IsStream: isStream, SendBuffer: buffer, ReceiveBuffer: buffer, KeepAlive: defaultKeepAlive, host: h}
}

func (s *Socket) changed() {
	if s.OnChange != nil {
		s.OnChange()
	}
}

// Bind gives the socket an address. Port 0 stands for a free one.
func (s *Socket) Bind(a netip.AddrPort) (errno syscall.Errno) {
	if a.Addr().IsLoopback() && s.host.route(a.Addr()) == nil {
		s.host.aliases = append(s.host.aliases, a.Addr())
	}
	number := a.Port()
	switch other := s.host.receiver(a, s.IsStream, 0); {
	case s.Local.IsValid():
		return syscall.EINVAL
	case s.host.route(a.Addr()) != s.host:
		return syscall.EADDRNOTAVAIL
	case number == 0:
		number, errno = s.host.freePort(s.IsStream)
	case other != nil && !s.canJoin(other):
		return syscall.EADDRINUSE
	}
	if errno == 0 {
		s.Local = netip.AddrPortFrom(a.Addr(), number)
		p := port{number, s.IsStream}
		s.host.bound[p] = append(s.host.bound[p], s)
	}
	return errno
}

// canJoin reports whether the socket can be bound to the address of another.
func (s *Socket) canJoin(other *Socket) bool {
	bothShare := s.SharesPort && other.SharesPort
	bothReuse := s.ReusesAddress && other.ReusesAddress
	return bothShare || bothReuse
}

// source binds the socket if it has no address yet, and returns the one from which it sends to another.
func (s *Socket) source(to netip.AddrPort) (netip.AddrPort, syscall.Errno) {
	if !s.Local.IsValid() {
		if errno := s.Bind(netip.AddrPortFrom(netip.IPv4Unspecified(), 0)); errno != 0 {
			return s.Local, errno
		}
	}
	// The host's address on the network is in 127.0.0.0/8, too.
	isOnLoopback := s.Local.Addr().IsLoopback() && s.Local.Addr() != s.host.IP
	switch {
	case isOnLoopback && s.host.route(to.Addr()) != s.host && !s.host.net.Legacy.RoutesFromLoopback:
		return s.Local, syscall.EINVAL
	case !s.Local.Addr().IsUnspecified():
		return s.Local, 0
	case s.host.net.HasPrivate && to.Addr().IsPrivate():
		return netip.AddrPortFrom(s.host.Private, s.Local.Port()), 0
	case s.host.route(to.Addr()) == s.host && to.Addr() != s.host.IP && !s.host.net.Legacy.MirrorsLoopback:
		return netip.AddrPortFrom(Localhost, s.Local.Port()), 0
	case s.host.route(to.Addr()) == s.host && !to.Addr().IsUnspecified():
		return netip.AddrPortFrom(to.Addr(), s.Local.Port()), 0
	}
	return netip.AddrPortFrom(s.host.IP, s.Local.Port()), 0
}

// Connect sets the remote address. For TCP it returns EINPROGRESS: the result is that of TakeError once CanWrite is true.
func (s *Socket) Connect(to netip.AddrPort) syscall.Errno {
	target := s.host.route(to.Addr())
	switch {
	case target == nil:
		return syscall.ENETUNREACH
	case s.state == connecting:
		return syscall.EALREADY
	case s.state != idle:
		return syscall.EISCONN
	}
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(Localhost, to.Port())
	}
	local, errno := s.source(to)
	if errno != 0 {
		return errno
	}
	s.Local, s.Remote = local, to
	if !s.IsStream {
		return 0
	}
	s.open(target)
	return syscall.EINPROGRESS
}

// CanRead reports whether Read or Accept would not return EAGAIN.
func (s *Socket) CanRead() bool {
	return len(s.inbox) > 0 || len(s.backlog) > 0 || s.isAtEnd || s.state == broken || s.errno != 0
}

// CanWrite reports whether Write would not return EAGAIN.
func (s *Socket) CanWrite() bool {
	return !s.IsStream || s.state == broken || s.state == established && (s.isShut || s.room() > 0)
}

// Read reads a datagram, or the next bytes of a connection. At its end it returns 0.
func (s *Socket) Read(p []byte) (n int, from netip.AddrPort, errno syscall.Errno) {
	if s.IsStream {
		n, errno = s.readStream(p)
		return n, s.Remote, errno
	}
	switch {
	case s.errno != 0:
		return 0, from, s.TakeError()
	case len(s.inbox) == 0:
		return 0, from, syscall.EAGAIN
	}
	first := s.inbox[0]
	s.inbox = s.inbox[1:]
	s.received -= s.host.net.footprint(first)
	return copy(p, first.data), first.from, 0
}

// Peek is Read, but leaves the bytes in the socket.
func (s *Socket) Peek(p []byte) (n int, from netip.AddrPort, errno syscall.Errno) {
	if len(s.inbox) == 0 {
		return s.Read(p)
	}
	for _, next := range s.readable() {
		n += copy(p[n:], next.data)
	}
	return n, s.inbox[0].from, 0
}

// Available returns the most bytes that Read can return now.
func (s *Socket) Available() (n int) {
	for _, next := range s.readable() {
		n += len(next.data)
	}
	return n
}

func (s *Socket) readable() []packet {
	if s.IsStream {
		return s.inbox
	}
	return s.inbox[:min(1, len(s.inbox))]
}

// Write sends a datagram, or as many bytes as the buffers of a connection take. to matters only for UDP; if it is zero, it is
// the remote address. Write keeps no reference to p.
func (s *Socket) Write(p []byte, to netip.AddrPort) (int, syscall.Errno) {
	const maxDatagram = 65507
	if s.IsStream {
		return s.writeStream(p)
	}
	if !to.IsValid() {
		to = s.Remote
	}
	target := s.host.route(to.Addr())
	switch {
	case !to.IsValid():
		return 0, syscall.EDESTADDRREQ
	case target == nil:
		return 0, syscall.ENETUNREACH
	case len(p) > maxDatagram:
		return 0, syscall.EMSGSIZE
	case s.errno != 0:
		return 0, s.TakeError()
	}
	from, errno := s.source(to)
	if errno != 0 {
		return 0, errno
	}
	s.host.Requests++
	datagram := packet{from, bytes.Clone(p)}
	s.host.net.sendDatagram(s, datagram, target, to)
	if s.host.net.isLossy(s.host, target) {
		s.host.net.sendDatagram(s, datagram, target, to)
	}
	return len(p), 0
}

// Close closes the socket. What it has written is still sent.
func (s *Socket) Close() {
	if s.isClosed {
		return
	}
	p := port{s.Local.Port(), s.IsStream}
	s.host.bound[p] = slices.DeleteFunc(s.host.bound[p], func(other *Socket) bool { return other == s })
	if s.IsStream {
		s.closeStream()
	}
	s.isClosed = true
	s.inbox = nil
}
