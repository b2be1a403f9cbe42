package process

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
)

// Under caulk check, all dials of a process come here. They lead to the fakes whose addresses its New has asked for, or to the
// real sockets of sockets.go.

// listener is a fake with an address.
type listener struct {
	address *net.TCPAddr
	server  any // see bubble.Network.Fake
	dial    func(ctx context.Context, network, address string) (net.Conn, error)
}

// Listen gives a fake an address in the process whose New has got t, and returns that. server is the fake as its user knows it.
func Listen(t testing.TB, f *fake.Fake, server any, dial func(ctx context.Context, network, address string) (net.Conn, error)) string {
	t.Helper()
	constructor, isOfNew := t.(constructorT)
	if !isOfNew {
		t.Fatalf("the address of %s exists only in a search under caulk check: ask for it in Test.New, with the t that New gets", f.Name)
	}
	p := constructor.p
	index := slices.Index(p.host.Fakes, f)
	switch {
	case index < 0:
		panic(Misuse("asks for the address of " + f.Name + ", which is not among the Fakes of the test"))
	case p.host.Control == nil:
		panic(Misuse("asks for the address of " + f.Name + ", which needs `caulk check` in place of `go test`"))
	}
	// The address is the same in every run, because paths can contain it. It needs no lookup, and as one of loopback, no proxy.
	ip := netip.AddrFrom4([4]byte{127, 99, byte((index + 1) >> 8), byte(index + 1)})
	address := net.TCPAddrFromAddrPort(netip.AddrPortFrom(ip, 1))
	p.host.mu.Lock()
	defer p.host.mu.Unlock()
	p.listeners[address.String()] = listener{address, server, dial}
	return address.String()
}

// network implements bubble.Network for the current process of a host.
type network struct{ host *Host }

func (n network) ofCaller() bubble.Network {
	if !bubble.Inside() {
		return nil
	}
	return n
}

func (n network) find(address string) (l listener, found bool) {
	p := n.host.current.Load()
	if p == nil {
		return listener{}, false
	}
	n.host.mu.Lock()
	defer n.host.mu.Unlock()
	l, found = p.listeners[address]
	return l, found
}

func (n network) Fake(address string) any {
	l, _ := n.find(address)
	return l.server
}

func (n network) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	l, found := n.find(address)
	if !found || network != "tcp" && network != "tcp4" {
		return nil, &net.OpError{Op: "dial", Net: network, Err: n.Refuse(network, address)}
	}
	conn, err := l.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return dialedConn{conn, l.address}, nil
}

func (n network) Refuse(network, address string) error {
	cure := "give its client a fake, or the address of one; if it only sends there, add the address to Test.Dials; " + bubble.ServerAdvice
	if _, found := n.find(address); found {
		cure = "only net.Dial and Dialer.DialContext reach a fake, with tcp"
	}
	err := fmt.Errorf("the service dials %s %q on the real network%s: %s", network, address, bubble.Line(), cure)
	n.host.Refuse(err)
	return err
}

// dialedConn knows the address of its fake. Some clients dial that again, to cancel a request.
type dialedConn struct {
	net.Conn
	remote net.Addr
}

func (c dialedConn) RemoteAddr() net.Addr { return c.remote }
