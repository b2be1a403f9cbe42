//go:build linux && (amd64 || arm64)

package linux

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
)

var noAddress netip.AddrPort

func withSocket(handle func(call, *descriptor) (int, syscall.Errno)) handler {
	return withDescriptor(func(c call, d *descriptor) (int, syscall.Errno) {
		if d.socket == nil {
			return 0, syscall.ENOTSOCK
		}
		return handle(c, d)
	})
}

func socket(c call) (int, syscall.Errno) {
	family, kind := c.Args[0], c.Args[1]&^(syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
	switch {
	case family == syscall.AF_INET6, family == syscall.AF_NETLINK: // as on a machine without it
		return 0, syscall.EAFNOSUPPORT
	case family == syscall.AF_UNIX:
		c.refuse("a Unix domain socket")
	case family != syscall.AF_INET || kind != syscall.SOCK_STREAM && kind != syscall.SOCK_DGRAM:
		c.refuse("a socket other than TCP and UDP")
	case c.Args[1]&syscall.SOCK_NONBLOCK == 0:
		c.refuse("a socket that does not come from package net")
	}
	return c.addSocket(c.machine.Host.Socket(kind == syscall.SOCK_STREAM), c.process), 0
}

func (c call) addSocket(s *network.Socket, owner *kernel.Process) int {
	d := &descriptor{socket: s, flags: syscall.O_RDWR | syscall.O_NONBLOCK}
	k := c.Kernel
	s.OnChange = func() {
		if s.CanRead() {
			k.Wake(&d.directions[0].queue)
		}
		if s.CanWrite() {
			k.Wake(&d.directions[1].queue)
		}
	}
	fd := c.add(d)
	d.owner = owner
	return fd
}

// address returns an argument that is a sockaddr_in, or zero if it is nil.
func (c call) address(arg int) netip.AddrPort {
	raw := c.Bytes(arg)
	if len(raw) < 8 {
		return noAddress
	}
	ip := netip.AddrFrom4([4]byte(raw[4:]))
	if ip.IsMulticast() || ip.As4()[3] == 255 {
		c.refuse("multicast or broadcast")
	}
	return netip.AddrPortFrom(ip, binary.BigEndian.Uint16(raw[2:]))
}

// putAddress sets an argument that is a sockaddr_in, and the next one, which is its length.
func (c call) putAddress(arg int, a netip.AddrPort) {
	if c.Args[arg] == 0 {
		return
	}
	raw := (*[syscall.SizeofSockaddrInet4]byte)(c.Pointer(arg))[:]
	clear(raw)
	binary.NativeEndian.PutUint16(raw, syscall.AF_INET)
	binary.BigEndian.PutUint16(raw[2:], a.Port())
	if a.IsValid() {
		*(*[4]byte)(raw[4:]) = a.Addr().As4()
	}
	*(*uint32)(c.Pointer(arg + 1)) = syscall.SizeofSockaddrInet4
}

func bind(c call, d *descriptor) (int, syscall.Errno) { return 0, d.socket.Bind(c.address(1)) }

func listen(_ call, d *descriptor) (int, syscall.Errno) {
	d.socket.Listen()
	return 0, 0
}

func accept(c call, d *descriptor) (int, syscall.Errno) {
	s, errno := d.socket.Accept()
	if errno != 0 {
		return 0, errno
	}
	c.putAddress(1, s.Remote)
	return c.addSocket(s, d.owner), 0
}

func connect(c call, d *descriptor) (int, syscall.Errno) { return 0, d.socket.Connect(c.address(1)) }

func shutdown(c call, d *descriptor) (int, syscall.Errno) {
	return 0, d.socket.Shutdown(c.Args[1] != syscall.SHUT_WR, c.Args[1] != syscall.SHUT_RD)
}

func sendto(c call, d *descriptor) (int, syscall.Errno) { return c.send(d, c.Bytes(1), c.address(4)) }

func (c call) send(d *descriptor, p []byte, to netip.AddrPort) (int, syscall.Errno) {
	c.point(false)
	if d.isClosed { // by the crash of another process, to which it belongs
		return 0, syscall.EBADF
	}
	c.Kernel.Output(p)
	return d.socket.Write(p, to)
}

func recvfrom(c call, d *descriptor) (int, syscall.Errno) {
	if c.Args[3]&^syscall.MSG_DONTWAIT != 0 {
		c.refuse("a flag of recvfrom")
	}
	n, from, errno := d.socket.Read(c.Bytes(1))
	c.putAddress(4, from)
	return n, errno
}

func getsockname(c call, d *descriptor) (int, syscall.Errno) {
	c.putAddress(1, d.socket.Local)
	return 0, 0
}

func getpeername(c call, d *descriptor) (int, syscall.Errno) {
	if !d.socket.IsConnected() {
		return 0, syscall.ENOTCONN
	}
	c.putAddress(1, d.socket.Remote)
	return 0, 0
}

func (c call) option() [2]uintptr { return [2]uintptr{c.Args[1], c.Args[2]} }

func getsockopt(c call, d *descriptor) (int, syscall.Errno) {
	value := (*int32)(c.Pointer(3))
	switch c.option() {
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_ERROR}:
		*value = int32(d.socket.TakeError())
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_SNDBUF}:
		*value = int32(d.socket.SendBuffer)
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_RCVBUF}:
		*value = int32(d.socket.ReceiveBuffer)
	default:
		return 0, syscall.ENOPROTOOPT
	}
	return 0, 0
}

// setsockopt ignores the options that only tune a connection.
func setsockopt(c call, d *descriptor) (int, syscall.Errno) {
	const smallestBuffer = 2048
	raw := c.Bytes(3)
	if len(raw) < 4 {
		return 0, 0
	}
	value := int(int32(binary.NativeEndian.Uint32(raw)))
	switch c.option() {
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_SNDBUF}:
		d.socket.SendBuffer = max(value, smallestBuffer)
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_RCVBUF}:
		d.socket.ReceiveBuffer = max(value, smallestBuffer)
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}:
		d.socket.SetKeepAlive(network.KeepAlive{IsOn: value != 0, Idle: d.socket.KeepAlive.Idle})
	case [2]uintptr{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE}:
		d.socket.SetKeepAlive(network.KeepAlive{IsOn: d.socket.KeepAlive.IsOn, Idle: time.Duration(value) * time.Second})
	case [2]uintptr{syscall.SOL_SOCKET, syscall.SO_LINGER}:
		d.socket.Abortive = value != 0 && len(raw) == 8 && binary.NativeEndian.Uint32(raw[4:]) == 0
	}
	return 0, 0
}

func lookup(c call) (int, syscall.Errno) {
	number := func(ip netip.Addr) int { return int(binary.BigEndian.Uint32(ip.AsSlice())) }
	name := strings.ToLower(strings.TrimSuffix(c.Text(0), "."))
	if name == "localhost" {
		return number(netip.AddrFrom4([4]byte{127, 0, 0, 1})), 0
	}
	for i := range c.Machines {
		if m := &c.Machines[i]; m.Name == name || name == "" && m == c.machine {
			return number(m.Host.IP), 0
		}
	}
	return 0, syscall.ENOENT
}

func pollOpen(_ call, d *descriptor) (int, syscall.Errno) {
	if d.socket == nil {
		return 0, syscall.EPERM // as epoll says of files
	}
	return 1, 0
}

func pollUnblock(c call, d *descriptor) (int, syscall.Errno) {
	c.unblock(d)
	return 0, 0
}

func poll(c call) (int, syscall.Errno) {
	d := c.descriptor(0)
	if d == nil {
		return bubble.PollClosing, 0
	}
	k, way, isReady := c.Kernel, &d.directions[0], (*network.Socket).CanRead
	if c.Args[1] == 'w' {
		way, isReady = &d.directions[1], (*network.Socket).CanWrite
	}
	for {
		switch {
		case d.isClosing:
			return bubble.PollClosing, 0
		case way.deadline != 0 && way.deadline <= k.Now():
			return bubble.PollTimeout, 0
		case c.Trap == bubble.PollReset || isReady(d.socket):
			return bubble.PollReady, 0
		}
		way.setAlarm(k)
		k.Wait(&way.queue)
	}
}

// setAlarm wakes the queue at the deadline. Most deadlines are replaced before anything waits, and need no alarm.
func (way *direction) setAlarm(k *kernel.Kernel) {
	at := way.deadline
	if at == 0 || at == way.alarm {
		return
	}
	way.alarm = at
	k.After(at-k.Now(), func() {
		if way.deadline == at {
			k.Wake(&way.queue)
		}
	})
}

func pollDeadline(c call, d *descriptor) (int, syscall.Errno) {
	const never = 1 << 60
	var at time.Duration
	switch span := time.Duration(c.Args[2]); {
	case span < 0:
		at = -1
	case 0 < span && span < never:
		at = c.Kernel.Now() + c.process.TrueSpan(span)
	}
	for i, other := range []uintptr{'w', 'r'} {
		if c.Args[1] != other {
			d.directions[i].deadline = at
			c.Kernel.Wake(&d.directions[i].queue)
		}
	}
	return 0, 0
}
