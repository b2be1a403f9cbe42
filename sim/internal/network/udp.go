package network

import (
	"net/netip"
	"syscall"
)

func (net *Network) sendDatagram(s *Socket, d packet, target *Host, to netip.AddrPort) {
	m := Message{Port: to.Port(), Sent: net.clock.Now(), Data: d.data}
	net.clock.After(net.delay(s.host, target), func() {
		if !net.passes(s.host, target, m) {
			return
		}
		switch r := target.datagramReceiver(d.from, to); {
		case r == nil || r.Remote.IsValid() && r.Remote != d.from:
			net.refuseDatagram(s, target, to)
		case r.received < r.ReceiveBuffer:
			r.inbox = append(r.inbox, d)
			r.received += net.footprint(d)
			r.changed()
		}
	})
}

// datagramReceiver returns the socket that gets a datagram, or nil. Among sockets that reuse an address, Linux takes the most
// specific one, and then the newest.
func (h *Host) datagramReceiver(from, to netip.AddrPort) *Socket {
	best := h.receiver(to, false, from.Port())
	if best == nil || !best.ReusesAddress || best.SharesPort {
		return best
	}
	for _, s := range h.bound[port{to.Port(), false}] {
		if s.fit(from, to) >= max(1, best.fit(from, to)) {
			best = s
		}
	}
	return best
}

// fit returns how specific a socket is for a datagram to its port, or 0 if it does not take the datagram.
func (s *Socket) fit(from, to netip.AddrPort) int {
	switch {
	case s.Remote.IsValid() && s.Remote != from:
		return 0
	case s.Local.Addr().IsUnspecified():
		return 1
	case s.Local.Addr() != to.Addr():
		return 0
	case !s.Remote.IsValid():
		return 2
	}
	return 3
}

// footprint returns how much of a ReceiveBuffer a datagram takes. Linux doubles the buffer, and counts its own records.
func (net *Network) footprint(d packet) int {
	const overhead = 768
	if net.Legacy.NoDatagramOverhead {
		return len(d.data)
	}
	return (len(d.data) + overhead) / 2
}

// refuseDatagram sends ICMP's "port unreachable". Linux reports it only to a connected socket.
func (net *Network) refuseDatagram(s *Socket, from *Host, port netip.AddrPort) {
	if s.Remote != port {
		return
	}
	net.clock.After(net.delay(from, s.host), func() {
		if net.passes(from, s.host, Message{}) {
			s.errno = syscall.ECONNREFUSED
			s.changed()
		}
	})
}
