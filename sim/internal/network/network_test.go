package network

import (
	"cmp"
	"net/netip"
	"slices"
	"syscall"
	"testing"
	"time"
)

type timer struct {
	at time.Duration
	do func()
}

type clock struct {
	now    time.Duration
	timers []timer
}

func (c *clock) Now() time.Duration               { return c.now }
func (c *clock) Draw(uint64) uint64               { return 1 }
func (c *clock) After(d time.Duration, do func()) { c.timers = append(c.timers, timer{c.now + d, do}) }

func (c *clock) pass(d time.Duration) {
	end := c.now + d
	for {
		slices.SortStableFunc(c.timers, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
		if len(c.timers) == 0 || c.timers[0].at > end {
			break
		}
		first := c.timers[0]
		c.timers, c.now = c.timers[1:], first.at
		first.do()
	}
	c.now = end
}

type connection struct {
	*clock
	*Network
	client, server *Socket
}

func connect() connection {
	c := connection{clock: new(clock)}
	c.Network = New(c.clock, 0)
	a, b := c.AddHost(), c.AddHost()
	listener := b.Socket(true)
	listener.Bind(netip.MustParseAddrPort("0.0.0.0:80"))
	listener.Listen(8)
	c.client = a.Socket(true)
	c.client.Connect(netip.AddrPortFrom(b.IP, 80))
	c.pass(time.Second)
	c.server, _ = listener.Accept()
	return c
}

func write(s *Socket, text string) { s.Write([]byte(text), netip.AddrPort{}) }

var eager = KeepAlive{IsOn: true, Idle: time.Second, Interval: time.Second, Count: 3}

func TestWhenAConnectionGivesUp(t *testing.T) {
	for want, do := range map[time.Duration]func(c *connection){
		3 * time.Second:   func(c *connection) { c.client.SetKeepAlive(eager) }, // it has been idle for a second
		924 * time.Second: func(c *connection) { c.client.SetKeepAlive(eager); write(c.client, "x") },
		9 * time.Second:   func(c *connection) { c.client.UserTimeout = 9 * time.Second; write(c.client, "x") },
		127 * time.Second: func(c *connection) { c.client = c.client.host.Socket(true); c.client.Connect(c.server.Local) },
	} {
		c := connect()
		c.server.host.PowerOff()
		do(&c)
		c.pass(want - time.Second/2)
		early := c.client.TakeError()
		c.pass(2 * time.Second)
		if late := c.client.TakeError(); early != 0 || late != syscall.ETIMEDOUT {
			t.Errorf("just before %v, the error is %d, and then %d", want, early, late)
		}
	}
}

func TestWhatTheClientReads(t *testing.T) {
	powerCycle := func(c connection) { c.server.host.PowerOff(); c.server.host.PowerOn() }
	for name, test := range map[string]struct {
		do    func(connection)
		text  string
		errno syscall.Errno
	}{
		"close":                 {func(c connection) { write(c.server, "bye"); c.server.Close() }, "bye", 0},
		"close with unread":     {func(c connection) { write(c.client, "x"); c.pass(time.Second); c.server.Close() }, "", syscall.ECONNRESET},
		"cut":                   {func(c connection) { c.Link(1, 0).Cut = time.Hour; write(c.server, "x") }, "", syscall.EAGAIN},
		"cut the other way":     {func(c connection) { c.Link(0, 1).Cut = time.Hour; write(c.server, "x") }, "x", syscall.EAGAIN},
		"healed cut":            {func(c connection) { c.Link(1, 0).Cut = 5 * time.Second; write(c.server, "x"); write(c.server, "y") }, "xy", syscall.EAGAIN},
		"probes in a short cut": {func(c connection) { c.client.SetKeepAlive(eager); c.Link(1, 0).Cut = 3 * time.Second }, "", syscall.EAGAIN},
		"peer has given up": {func(c connection) {
			c.server.SetKeepAlive(eager)
			c.Link(0, 1).Cut = 9 * time.Second
			write(c.client, "x")
		}, "", syscall.ECONNRESET},
		"power and full window": {func(c connection) {
			write(c.client, string(make([]byte, 1<<20)))
			c.pass(time.Second)
			powerCycle(c)
		}, "", syscall.ECONNRESET},
		"reset":                {func(c connection) { write(c.server, "x"); c.client.host.Reset(1) }, "", syscall.ECONNRESET},
		"power":                {powerCycle, "", syscall.EAGAIN},
		"power and write":      {func(c connection) { powerCycle(c); write(c.client, "x") }, "", syscall.ECONNRESET},
		"power and late probe": {func(c connection) { powerCycle(c); c.client.SetKeepAlive(eager) }, "", syscall.ECONNRESET},
		"power and probe":      {func(c connection) { c.client.SetKeepAlive(eager); powerCycle(c) }, "", syscall.ECONNRESET},
	} {
		c := connect()
		test.do(c)
		c.pass(time.Minute)
		p := make([]byte, 10)
		n, _, errno := c.client.Read(p)
		if n > 0 {
			_, _, errno = c.client.Read(p[n:])
		}
		if string(p[:n]) != test.text || errno != test.errno {
			t.Errorf("%s: %q and %v, want %q and %v", name, p[:n], errno, test.text, test.errno)
		}
	}
}

func TestWriteAfterThePeerHasClosed(t *testing.T) {
	c := connect()
	c.server.Close()
	for _, want := range []syscall.Errno{0, syscall.EPIPE, syscall.EPIPE} {
		c.pass(time.Second)
		if _, errno := c.client.Write([]byte("x"), netip.AddrPort{}); errno != want {
			t.Errorf("Write returns %v, want %v", errno, want)
		}
	}
}

func TestLoopbackStaysOnItsHost(t *testing.T) {
	c := connect()
	listener := c.server.host.Socket(true)
	listener.Bind(netip.MustParseAddrPort("127.0.0.1:81"))
	listener.Listen(8)
	for _, test := range []struct {
		from *Host
		to   string
		want bool
	}{{c.server.host, "127.0.0.1:81", true}, {c.client.host, "127.0.0.1:81", false}, {c.client.host, "127.0.1.1:81", false}} {
		s := test.from.Socket(true)
		s.Connect(netip.MustParseAddrPort(test.to))
		c.pass(time.Second)
		if s.IsConnected() != test.want || !test.want && s.TakeError() != syscall.ECONNREFUSED {
			t.Errorf("from host %d to %s: connected is %t", test.from.ID, test.to, s.IsConnected())
		}
	}
}

func TestADialAsksAgainIfItsAnswerIsLostWithThePower(t *testing.T) {
	c := connect()
	s := c.client.host.Socket(true)
	s.Connect(c.client.Remote)
	c.pass(1500 * time.Microsecond)
	c.server.host.PowerOff()
	c.pass(time.Second)
	c.server.host.PowerOn()
	c.pass(time.Minute)
	if errno := s.TakeError(); errno != syscall.ECONNREFUSED {
		t.Errorf("the dial ends with %v", errno)
	}
}

func TestOnePortOnSeveralAddresses(t *testing.T) {
	h := connect().client.host
	for _, test := range []struct {
		address string
		want    syscall.Errno
	}{
		{"127.0.0.1:1", 0}, {h.IP.String() + ":1", 0}, {"127.0.0.1:1", syscall.EADDRINUSE}, {"0.0.0.0:1", syscall.EADDRINUSE},
		{"0.0.0.0:2", 0}, {"127.0.0.1:2", syscall.EADDRINUSE},
	} {
		if errno := h.Socket(true).Bind(netip.MustParseAddrPort(test.address)); errno != test.want {
			t.Errorf("Bind(%s) returns %v, want %v", test.address, errno, test.want)
		}
	}
}

func TestLoopbackReachesNoOtherHost(t *testing.T) {
	n := New(new(clock), 0)
	a, b := n.AddHost(), n.AddHost()
	for _, tt := range []struct {
		from, to            netip.Addr
		isLegacy, isRefused bool
	}{
		{from: Localhost, to: b.IP, isRefused: true},
		{from: netip.MustParseAddr("127.0.1.77"), to: b.IP, isRefused: true},
		{from: Localhost, to: b.IP, isLegacy: true},
		{from: Localhost, to: a.IP},
		{from: a.IP, to: b.IP},
	} {
		n.Legacy.RoutesFromLoopback = tt.isLegacy
		tcp, udp := a.Socket(true), a.Socket(false)
		tcp.Bind(netip.AddrPortFrom(tt.from, 0))
		udp.Bind(netip.AddrPortFrom(tt.from, 0))
		to := netip.AddrPortFrom(tt.to, 80)
		_, ofWrite := udp.Write([]byte("x"), to)
		for i, errno := range []syscall.Errno{ofWrite, udp.Connect(to), tcp.Connect(to)} {
			if (errno == syscall.EINVAL) != tt.isRefused {
				t.Errorf("from %v to %v, legacy %v, call %d: %v", tt.from, tt.to, tt.isLegacy, i, errno)
			}
		}
	}
}
