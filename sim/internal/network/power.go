package network

import "time"

// KeepAlive is the setting with which a socket notices that its peer has lost power.
type KeepAlive struct {
	IsOn bool
	Idle time.Duration
}

const defaultIdle = 2 * time.Hour

// PowerOff makes the host forget its sockets, and tell nobody. It receives nothing until PowerOn.
func (h *Host) PowerOff() {
	h.isOff = true
	for _, s := range h.streams {
		h.forget(s)
	}
	h.streams = nil
	clear(h.bound)
}

// PowerOn makes the host receive packets again.
func (h *Host) PowerOn() { h.isOff = false }

// forget ends a connection at this end. Its peer notices when it next sends something.
func (h *Host) forget(s *Socket) {
	s.isClosed, s.hasVanished, s.state = true, true, idle
	s.outbox, s.inbox = nil, nil
	switch peer := s.peer; {
	case peer == nil || peer.peer != s || peer.isClosed:
	case peer.state == connecting: // the answer is lost, so it asks again
		peer.peer = nil
		peer.send(syn, nil)
	default:
		peer.SetKeepAlive(peer.KeepAlive)
	}
}

// SetKeepAlive sets s.KeepAlive. Only a probe that finds no peer has an effect, so no other is sent.
func (s *Socket) SetKeepAlive(k KeepAlive) {
	s.KeepAlive = k
	if !k.IsOn || s.peer == nil || !s.peer.hasVanished {
		return
	}
	s.host.net.clock.After(k.Idle, func() {
		if s.KeepAlive == k && s.state == established && !s.isClosed {
			s.send(data, nil)
		}
	})
}
