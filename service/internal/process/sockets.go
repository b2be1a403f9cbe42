package process

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// A service can send metrics or logs on a real socket: that has no effect on the search. An answer would have one, and package
// bubble refuses the wait for it. But an answer that has already arrived needs no wait, so a stream connects only to what the
// test itself has set up or has permitted, and the verdict names every socket.

// Route implements bubble.Network.
func (n network) Route(network, address string) (to string, isPermitted bool) {
	defer bubble.Quiet(bubble.Quiet(true))
	if _, isFake := n.find(address); isFake {
		return "", false
	}
	kind := strings.TrimRight(network, "46")
	switch {
	case kind == "udp", kind == "unixgram", address == "", slices.Contains(n.host.permitted, address):
		to, isPermitted = address, true
	case kind == "tcp":
		to, isPermitted = findOwnListener(network, address)
	case kind == "unix", kind == "unixpacket":
		to, isPermitted = address, slices.Contains(ownListeners().paths, address)
	}
	if isPermitted {
		socket := kind + bubble.Line() // without the address, whose port can differ in each run
		n.host.mu.Lock()
		defer n.host.mu.Unlock()
		n.host.sockets[socket] = true
	}
	return to, isPermitted
}

// RealSockets lists the sockets that the service has opened under caulk check, as in "udp (metrics.go:12)". They are sorted.
func (h *Host) RealSockets() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Sorted(maps.Keys(h.sockets))
}

// listeners are the addresses at which a program accepts streams.
type listeners struct {
	tcp   []netip.AddrPort // without zones; one that takes both IPv4 and IPv6 is listed twice
	paths []string         // of Unix sockets
}

// findOwnListener returns the IP address and the port at which a dial reaches a listener of this program. It chooses among the
// addresses of localhost, because another program can have the same port at the other one.
func findOwnListener(network, address string) (to string, found bool) {
	host, service, err := net.SplitHostPort(address)
	if err != nil {
		return "", false
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		return "", false
	}
	own := ownListeners().tcp
	for _, ip := range addressesOf(host) {
		wildcard, otherNetwork := netip.IPv6Unspecified(), "tcp4"
		if ip.Is4() {
			wildcard, otherNetwork = netip.IPv4Unspecified(), "tcp6"
		}
		listensAt := func(ip netip.Addr) bool {
			return slices.Contains(own, netip.AddrPortFrom(ip.WithZone(""), uint16(port)))
		}
		if network != otherNetwork && (listensAt(ip) || ip.IsLoopback() && listensAt(wildcard)) {
			return netip.AddrPortFrom(ip, uint16(port)).String(), true
		}
	}
	return "", false
}

// addressesOf returns the addresses of a host that need no lookup. A dial of the unspecified address reaches this machine.
func addressesOf(host string) []netip.Addr {
	ip, err := netip.ParseAddr(host)
	switch {
	case host == "", strings.EqualFold(host, "localhost"), ip.IsUnspecified():
		return []netip.Addr{netip.AddrFrom4([4]byte{127, 0, 0, 1}), netip.IPv6Loopback()}
	case err != nil:
		return nil
	}
	return []netip.Addr{ip.Unmap()}
}

// resolveDials returns the addresses of Service.Dials, both as they are written and as package net passes them to a socket.
func resolveDials(dials []string) (all []string, err error) {
	for _, address := range dials {
		all = append(all, address)
		host, service, err := net.SplitHostPort(address)
		if err != nil || host == "" { // a path, or this machine
			continue
		}
		port, err := net.LookupPort("tcp", service)
		if err != nil {
			return nil, fmt.Errorf("the address %q in Test.Dials has no valid port: use a number up to 65535", address)
		}
		ips, err := net.DefaultResolver.LookupIPAddr(context.Background(), host)
		if err != nil {
			return nil, fmt.Errorf("the host of %q in Test.Dials is not in the hosts file, and a search has no DNS: use an IP address", address)
		}
		for _, ip := range ips {
			all = append(all, net.JoinHostPort(ip.String(), strconv.Itoa(port)))
		}
	}
	return all, nil
}
