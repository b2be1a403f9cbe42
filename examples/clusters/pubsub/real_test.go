package pubsub

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// These tests use real sockets on the loopback, and no caulk. Each has a control, which differs only in the order of two events.

const anyPort = "/ip4/127.0.0.1/tcp/0"

// The machine of host 2 dies, so that host 1 sees no end of their connection. Host 2 starts again and dials.
func TestForgottenSubscriberWithoutSimulation(t *testing.T) {
	reachesRestarted := func(endsLate bool) bool {
		stays := startReal(t, 1, libp2p.ListenAddrStrings(anyPort))
		dies := startReal(t, 2, libp2p.ListenAddrStrings(anyPort))
		cable := newCable(t, stays.Addrs()[0])
		check(t, dies.Connect(t.Context(), at(1, cable.address)))
		awaitSubscribers(t, stays, 1)
		cable.unplug()
		dies.Close()
		if !endsLate {
			cable.far.Close()
			awaitSubscribers(t, stays, 0)
		}
		restarted := startReal(t, 2, libp2p.ListenAddrStrings(anyPort))
		check(t, restarted.Connect(t.Context(), at(1, stays.Addrs()[0])))
		if !reaches(t, restarted, stays) && !endsLate {
			t.Fatal("the restarted host cannot publish")
		}
		cable.far.Close()
		awaitConnections(t, stays, 1)
		return keepsReaching(t, stays, restarted)
	}
	if !reachesRestarted(false) {
		t.Error("the restarted host gets no messages, although the old connection has ended before")
	}
	if reachesRestarted(true) {
		t.Error("the restarted host gets messages, so this release has no such bug")
	}
}

// A host listens before it answers the identify protocol. In between, it calls its AddrsFactory, so the test dials from there.
func TestEarlyDialWithoutSimulation(t *testing.T) {
	isHeard := func(dialsEarly bool) bool {
		dialer := startReal(t, 1, libp2p.ListenAddrStrings(anyPort))
		var once sync.Once
		inGap := func(addresses []multiaddr.Multiaddr) []multiaddr.Multiaddr {
			if dialsEarly && len(addresses) > 0 {
				once.Do(func() { check(t, dialer.Connect(t.Context(), at(2, addresses[0]))) })
			}
			return addresses
		}
		starting := startReal(t, 2, libp2p.ListenAddrStrings(anyPort), libp2p.AddrsFactory(inGap))
		check(t, dialer.Connect(t.Context(), at(2, starting.Addrs()[0])))
		return reaches(t, starting, dialer)
	}
	if !isHeard(false) {
		t.Error("a host that dials after the start gets no messages")
	}
	// On a busy machine, a second race hides the bug in about one attempt of twenty: the starting
	// host pushes its identify message to the dialer, which then learns of that host's pubsub.
	const attempts = 10
	for range attempts {
		if !isHeard(true) {
			return
		}
	}
	t.Error("a host that dials during the start gets messages, so this release has no such bug")
}

func startReal(t *testing.T, number int, options ...libp2p.Option) *subscriber {
	s, err := subscribe(t.Context(), number, options...)
	check(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

// patience is ten heartbeats of GossipSub.
const patience = 10 * time.Second

// within reports whether a condition becomes true within the patience.
func within(isTrue func() bool) bool {
	ticks := time.Tick(100 * time.Millisecond)
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); <-ticks {
		if isTrue() {
			return true
		}
	}
	return false
}

func awaitSubscribers(t *testing.T, s *subscriber, n int) {
	t.Helper()
	if !within(func() bool { return len(s.topic.ListPeers()) == n }) {
		t.Fatalf("the host lists %d subscribers, want %d", len(s.topic.ListPeers()), n)
	}
}

func awaitConnections(t *testing.T, s *subscriber, n int) {
	t.Helper()
	if !within(func() bool { return len(s.Network().Conns()) == n }) {
		t.Fatalf("the host has %d connections, want %d", len(s.Network().Conns()), n)
	}
}

// reaches publishes again and again, and reports whether any of these messages arrives.
func reaches(t *testing.T, from, to *subscriber) bool {
	text := time.Now().String()
	return within(func() bool {
		check(t, from.topic.Publish(t.Context(), []byte(text)))
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		for {
			m, err := to.inbox.Next(ctx)
			if err != nil || string(m.Data) == text {
				return err == nil
			}
		}
	})
}

// keepsReaching asks twice, because a first message can still overtake the handling of a connection's end.
func keepsReaching(t *testing.T, from, to *subscriber) bool {
	if !reaches(t, from, to) {
		return false
	}
	return reaches(t, from, to)
}

// cable forwards one connection to a host.
type cable struct {
	address multiaddr.Multiaddr
	near    chan net.Conn // the accepted connection
	far     net.Conn      // to the host
}

func newCable(t *testing.T, to multiaddr.Multiaddr) *cable {
	listener, err := manet.Listen(multiaddr.StringCast(anyPort))
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	far, err := manet.Dial(to)
	check(t, err)
	t.Cleanup(func() { far.Close() })
	c := &cable{address: listener.Multiaddr(), near: make(chan net.Conn, 1), far: far}
	go func() {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		c.near <- near
		go io.Copy(struct{ io.Writer }{near}, far)
		io.Copy(struct{ io.Writer }{far}, near)
	}()
	return c
}

// unplug forwards nothing more, and leaves the connection to the host open.
func (c *cable) unplug() { (<-c.near).Close() }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
