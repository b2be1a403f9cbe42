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
		switch r := target.receiver(to, false, d.from.Port()); {
		case r == nil || r.Remote.IsValid() && r.Remote != d.from:
			net.refuseDatagram(s, target, to)
		case r.received < r.ReceiveBuffer:
			r.inbox = append(r.inbox, d)
			r.received += net.footprint(d)
			r.changed()
		}
	})
}

// footprint returns how much of a ReceiveBuffer a datagram takes. Linux doubles the buffer, and counts its own records.
func (net *Network) footprint(d packet) int {
	const overhead = 768
	if net.IsV1 {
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
