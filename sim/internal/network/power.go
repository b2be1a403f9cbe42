package network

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
	case peer == nil || peer.peer != s || peer.isClosed || peer.owesReset:
	case peer.state == connecting: // the answer is lost, so it asks again
		peer.peer = nil
		peer.send(syn, nil)
	case peer.unsent() > 0 && !h.net.Legacy.NoWindowProbes: // it asks whether there is room again
		peer.send(data, nil)
	default:
		peer.SetKeepAlive(peer.KeepAlive)
	}
}
