package network

import (
	"bytes"
	"syscall"
)

// A local connection is a pipe or a Unix domain socket. It has no addresses and no faults, and its bytes arrive at once.

// Pair returns the ends of a local connection.
func (h *Host) Pair() (a, b *Socket) {
	a = h.Socket(true)
	return a, a.join()
}

// join connects a socket to a new one, and returns that.
func (s *Socket) join() *Socket {
	other := s.host.Socket(true)
	s.stream = stream{state: established, peer: other, isLocal: true}
	other.stream = stream{state: established, peer: s, isLocal: true}
	return other
}

// ConnectLocal makes a local connection to a listener.
func (s *Socket) ConnectLocal(listener *Socket) syscall.Errno {
	switch {
	case s.state != idle:
		return syscall.EISCONN
	case listener.state != listening:
		return syscall.ECONNREFUSED
	}
	listener.backlog = append(listener.backlog, s.join())
	listener.changed()
	return 0
}

func (s *Socket) writeLocal(p []byte) int {
	const atomic = 4096 // PIPE_BUF
	sent := bytes.Clone(p[:min(len(p), max(s.room(), atomic))])
	s.unread += len(sent)
	s.send(data, sent)
	return len(sent)
}

func (s *Socket) closeLocal() {
	s.peer.isShut = true
	s.send(fin, nil)
}
