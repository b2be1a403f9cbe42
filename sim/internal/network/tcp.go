package network

import (
	"bytes"
	"cmp"
	"syscall"
	"time"
)

// A connection is two queues of segments. The first segment of a queue is sent again until it arrives or the connection gives up,
// so a fault of the link delays bytes, and never loses or reorders them.

// stream is the state of a TCP socket.
type stream struct {
	state      state
	target     *Host
	peer       *Socket   // nil until the request to connect has arrived
	backlog    []*Socket // of a listener
	maxBacklog int
	isDial     bool
	isLocal    bool // see local.go
	timers

	hasVanished bool // in a power failure

	number        int // see Change.Connection; 0 within a host
	isEndObserved bool

	outbox  []segment
	retries int
	unread  int  // bytes that it has written, and its peer has not read
	isShut  bool // it has sent its end
	isAtEnd bool // it has received that of its peer
}

type state uint8

const (
	idle state = iota
	listening
	connecting
	established
	broken
)

type segment struct {
	kind      segmentKind
	data      []byte
	sent, due time.Duration
}

type segmentKind uint8

const (
	data segmentKind = iota // without bytes, a probe of keep-alive
	syn
	synAck
	fin
	rst
)

const (
	segmentSize = 1448

	// Linux goes on doubling the wait, up to two minutes. A test would then need a long Recovery to no purpose.
	firstRetry = 200 * time.Millisecond
	maxRetry   = time.Second
)

// Listen makes a bound socket accept connections. It ignores requests while more than so many wait for Accept.
func (s *Socket) Listen(backlog int) { s.state, s.maxBacklog = listening, backlog }

// IsListening reports whether Listen has been called.
func (s *Socket) IsListening() bool { return s.state == listening }

// Accept returns the next connection of a listener.
func (s *Socket) Accept() (*Socket, syscall.Errno) {
	if s.state != listening {
		return nil, syscall.EINVAL
	}
	if len(s.backlog) == 0 {
		return nil, syscall.EAGAIN
	}
	first := s.backlog[0]
	s.backlog = s.backlog[1:]
	first.observe(Accepts)
	return first, 0
}

// IsConnected reports whether the socket has a peer.
func (s *Socket) IsConnected() bool {
	return s.state == established || !s.IsStream && s.Remote.IsValid()
}

// HasEnded reports whether a connection receives nothing more, and whether it can send nothing more.
func (s *Socket) HasEnded() (reads, writes bool) {
	return s.isAtEnd || s.state == broken, s.isShut || s.state == broken
}

// HasError reports whether TakeError would return an error.
func (s *Socket) HasError() bool { return s.errno != 0 }

// TakeError returns why the connection has broken, or a datagram was refused, once.
func (s *Socket) TakeError() syscall.Errno {
	errno := s.errno
	s.errno = 0
	return errno
}

// Shutdown ends one direction of a connection, or both.
func (s *Socket) Shutdown(reads, writes bool) syscall.Errno {
	if s.state != established {
		return syscall.ENOTCONN
	}
	if s.isShut && s.isAtEnd && (s.peer.isShut || s.peer.isClosed) && !s.isLocal && !s.host.net.Legacy.ShutsEndedConnections {
		return syscall.ENOTCONN
	}
	if writes && !s.isShut {
		s.isShut = true
		s.send(fin, nil)
	}
	s.isAtEnd = s.isAtEnd || reads
	s.changed()
	return 0
}

func (s *Socket) open(target *Host) {
	s.state, s.target, s.isDial = connecting, target, true
	s.host.addStream(s)
	if target != s.host {
		s.host.net.dials++
		s.number = s.host.net.dials
	}
	s.observe(Dials)
	s.send(syn, nil)
	s.giveUpIf(cmp.Or(s.UserTimeout, connectTimeout), func() bool { return s.state == connecting })
}

func (s *Socket) room() int { return s.SendBuffer + s.peer.ReceiveBuffer - s.unread }

func (s *Socket) writeStream(p []byte) (int, syscall.Errno) {
	switch {
	case s.errno != 0:
		return 0, s.TakeError()
	case s.state != established || s.isShut:
		return 0, syscall.EPIPE
	case len(p) == 0 && !s.host.net.Legacy.SendsEmptyWrites:
		return 0, 0
	case s.room() <= 0:
		return 0, syscall.EAGAIN
	case s.isLocal:
		return s.writeLocal(p), 0
	}
	sent := bytes.Clone(p[:min(len(p), s.room())])
	s.unread += len(sent)
	s.watchWindow()
	if s.isDial {
		s.host.Requests++
	}
	cut := s.host.net.cut(s, len(sent))
	s.send(data, sent[:cut])
	if cut < len(sent) {
		s.send(data, sent[cut:])
		s.outbox[len(s.outbox)-1].due += 10 * time.Microsecond
	}
	return len(sent), 0
}

func (s *Socket) readStream(p []byte) (n int, errno syscall.Errno) {
	for len(s.inbox) > 0 && n < len(p) {
		first := &s.inbox[0]
		copied := copy(p[n:], first.data)
		first.data = first.data[copied:]
		n += copied
		if len(first.data) == 0 {
			s.inbox = s.inbox[1:]
		}
	}
	switch {
	case n > 0:
		wasFull := s.peer.room() <= 0
		s.peer.unread -= n
		s.peer.consumed += n
		if wasFull {
			s.peer.changed()
		}
	case s.isAtEnd:
	case s.state == broken:
		errno = s.TakeError()
	case s.state == established:
		errno = syscall.EAGAIN
	default:
		errno = syscall.ENOTCONN
	}
	return n, errno
}

func (s *Socket) closeStream() {
	for _, waiting := range s.backlog {
		waiting.Abortive = true
		waiting.Close()
	}
	s.backlog = nil
	s.observe(Closes)
	switch {
	case s.state == broken:
	case s.isLocal:
		s.closeLocal()
	case s.peer == nil:
		s.outbox = nil
	case s.Abortive || len(s.inbox) > 0:
		s.reject()
	case !s.isShut:
		s.send(fin, nil)
	}
}

// abort breaks the connection at this end.
func (s *Socket) abort() {
	if s.state == broken {
		return
	}
	switch {
	case s.state == connecting:
		s.errno = syscall.ECONNREFUSED
		s.observe(IsRefused)
	case s.isAtEnd:
		s.errno = syscall.EPIPE
	default:
		s.errno = syscall.ECONNRESET
	}
	s.observe(IsReset)
	s.state = broken
	s.outbox = nil
	s.changed()
}

// reject breaks the connection, and tells the peer after what is already on its way.
func (s *Socket) reject() {
	if !s.host.net.Legacy.ResetFollowsAllData {
		s.dropUnsent()
	}
	s.state, s.owesReset = broken, false
	s.send(rst, nil)
}

// unsent returns how many bytes do not fit into the buffer of the peer. They are passed on like the others, but on a real network
// they would still be with the sender.
func (s *Socket) unsent() int {
	if s.peer == nil || s.state != established {
		return 0
	}
	return max(0, s.unread-s.peer.ReceiveBuffer)
}

// dropUnsent takes those bytes back, and the end of the connection if it follows them.
func (s *Socket) dropUnsent() {
	left := s.unsent()
	isEmptied := func(data *[]byte) bool {
		n := min(left, len(*data))
		*data = (*data)[:len(*data)-n]
		left -= n
		return len(*data) == 0
	}
	for left > 0 && len(s.outbox) > 0 {
		last := len(s.outbox) - 1
		if isEmptied(&s.outbox[last].data) {
			s.outbox = s.outbox[:last]
		}
	}
	for left > 0 && len(s.peer.inbox) > 0 {
		s.peer.isAtEnd = false
		last := len(s.peer.inbox) - 1
		if isEmptied(&s.peer.inbox[last].data) {
			s.peer.inbox = s.peer.inbox[:last]
		}
	}
}

func (s *Socket) send(kind segmentKind, bytes []byte) {
	if s.isLocal {
		s.peer.receive(segment{kind: kind, data: bytes})
		return
	}
	net := s.host.net
	now := net.clock.Now()
	due := now + net.delay(s.host, s.target)
	if len(s.outbox) > 0 {
		due = max(due, s.outbox[len(s.outbox)-1].due)
	} else {
		net.clock.After(due-now, s.transmit)
	}
	s.outbox = append(s.outbox, segment{kind, bytes, now, due})
}

// transmit delivers the segments that are due.
func (s *Socket) transmit() {
	net := s.host.net
	for len(s.outbox) > 0 {
		first := s.outbox[0]
		if wait := first.due - net.clock.Now(); wait > 0 {
			net.clock.After(wait, s.transmit)
			return
		}
		m := Message{Port: s.Remote.Port(), FromPort: s.Local.Port(), Sent: first.sent, Data: first.data}
		m.IsLost = s.peer != nil && s.peer.isClosed // no process gets it, even if it reaches the host
		passes := net.passes(s.host, s.target, m)
		if !passes || first.kind == syn && s.target.isBusy(s) {
			s.retry()
			return
		}
		s.retries = 0
		s.hear()
		s.outbox = s.outbox[1:]
		if first.kind == syn {
			s.target.answer(s)
		} else {
			s.peer.receive(first)
		}
	}
}

// isBusy reports whether a request to connect finds a full backlog.
func (h *Host) isBusy(client *Socket) bool {
	listener := h.receiver(client.Remote, true, client.Local.Port())
	return listener != nil && len(listener.backlog) > listener.maxBacklog && !h.net.Legacy.UnlimitedBacklog
}

// answer accepts or refuses a request to connect.
func (h *Host) answer(client *Socket) {
	s := h.Socket(true)
	s.Local, s.Remote = client.Remote, client.Local
	s.peer, s.target, client.peer = client, client.host, s
	s.number = client.number
	h.addStream(s)
	listener := h.receiver(client.Remote, true, client.Local.Port())
	if listener == nil || listener.state != listening {
		s.isClosed = true
		s.reject()
		return
	}
	s.state = established
	s.hear()
	if !h.net.Legacy.NoTCPTimeouts {
		s.UserTimeout = listener.UserTimeout
		s.SetKeepAlive(listener.KeepAlive)
	}
	if h.net.Buffers > 0 { // as on Linux, a server can ask for larger ones at its listener
		s.SendBuffer, s.ReceiveBuffer = listener.SendBuffer, listener.ReceiveBuffer
	}
	s.send(synAck, nil)
	listener.backlog = append(listener.backlog, s)
	listener.changed()
}

func (s *Socket) receive(g segment) {
	s.hear()
	switch {
	case g.kind == rst:
		s.abort()
	case s.owesReset:
		s.reject()
	case s.state == broken:
	case s.isClosed && g.kind != fin:
		s.reject()
	case g.kind == fin:
		s.isAtEnd = true
		s.observe(SeesClose)
	case g.kind == synAck:
		s.state = established
		s.SetKeepAlive(s.KeepAlive)
	case len(g.data) > 0:
		s.inbox = append(s.inbox, packet{data: g.data})
	}
	s.changed()
}
