package network

import (
	"bytes"
	"syscall"
	"time"
)

// A connection is two queues of segments. The first segment of a queue is sent again until it arrives, so a fault of the link
// delays bytes, and never loses or reorders them.

// stream is the state of a TCP socket.
type stream struct {
	state   state
	target  *Host
	peer    *Socket   // nil until the request to connect has arrived
	backlog []*Socket // of a listener
	isDial  bool

	hasVanished bool // in a power failure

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

// Listen makes a bound socket accept connections.
func (s *Socket) Listen() { s.state = listening }

// Accept returns the next connection of a listener.
func (s *Socket) Accept() (*Socket, syscall.Errno) {
	if len(s.backlog) == 0 {
		return nil, syscall.EAGAIN
	}
	first := s.backlog[0]
	s.backlog = s.backlog[1:]
	return first, 0
}

// IsConnected reports whether the socket has a peer.
func (s *Socket) IsConnected() bool {
	return s.Remote.IsValid() && (!s.IsStream || s.state == established)
}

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
	s.send(syn, nil)
}

func (s *Socket) room() int { return s.SendBuffer + s.peer.ReceiveBuffer - s.unread }

func (s *Socket) writeStream(p []byte) (int, syscall.Errno) {
	switch {
	case s.errno != 0:
		return 0, s.TakeError()
	case s.state != established || s.isShut:
		return 0, syscall.EPIPE
	case s.room() <= 0:
		return 0, syscall.EAGAIN
	}
	sent := bytes.Clone(p[:min(len(p), s.room())])
	s.unread += len(sent)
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
	switch {
	case s.state == broken:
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
	case s.isAtEnd:
		s.errno = syscall.EPIPE
	default:
		s.errno = syscall.ECONNRESET
	}
	s.state = broken
	s.outbox = nil
	s.changed()
}

// reject breaks the connection, and tells the peer after what is already on its way.
func (s *Socket) reject() {
	s.state = broken
	s.send(rst, nil)
}

func (s *Socket) send(kind segmentKind, bytes []byte) {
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
		if !net.passes(s.host, s.target, Message{Port: s.Remote.Port(), Sent: first.sent, Data: first.data}) {
			net.clock.After(min(firstRetry<<min(s.retries, 8), maxRetry), s.transmit)
			s.retries++
			return
		}
		s.retries = 0
		s.outbox = s.outbox[1:]
		if first.kind == syn {
			s.target.answer(s)
		} else {
			s.peer.receive(first)
		}
	}
}

// answer accepts or refuses a request to connect.
func (h *Host) answer(client *Socket) {
	s := h.Socket(true)
	s.Local, s.Remote = client.Remote, client.Local
	s.peer, s.target, client.peer = client, client.host, s
	h.addStream(s)
	listener := h.receiver(client.Remote, true)
	if listener == nil || listener.state != listening {
		s.isClosed = true
		s.reject()
		return
	}
	s.state = established
	s.send(synAck, nil)
	listener.backlog = append(listener.backlog, s)
	listener.changed()
}

func (s *Socket) receive(g segment) {
	switch {
	case g.kind == rst:
		s.abort()
	case s.state == broken:
	case s.isClosed && g.kind != fin:
		s.reject()
	case g.kind == fin:
		s.isAtEnd = true
	case g.kind == synAck:
		s.state = established
	case len(g.data) > 0:
		s.inbox = append(s.inbox, packet{data: g.data})
	}
	s.changed()
}
