//go:build linux && (amd64 || arm64)

package linux

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"
	"syscall"
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/network"
)

var noAddress netip.AddrPort

const socketFlags = syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC

func withSocket(handle func(call, *descriptor) (int, syscall.Errno)) handler {
	return withDescriptor(func(c call, d *descriptor) (int, syscall.Errno) {
		if d.family == 0 {
			return 0, syscall.ENOTSOCK
		}
		return handle(c, d)
	})
}

func socket(c call) (int, syscall.Errno) {
	family, kind, protocol := int(c.Args[0]), c.Args[1]&^socketFlags, c.Args[2]
	switch {
	case family == syscall.AF_INET6:
		return c.lacks("IPv6", syscall.EAFNOSUPPORT)
	case family == syscall.AF_NETLINK:
		return c.lacks("netlink", syscall.EAFNOSUPPORT)
	case family == syscall.AF_UNIX:
	case family != syscall.AF_INET:
		return c.lacks(fmt.Sprint("sockets of family ", family), syscall.EAFNOSUPPORT)
	case kind == syscall.SOCK_RAW:
		return c.lacks("raw sockets", syscall.EPERM)
	case kind != syscall.SOCK_STREAM && kind != syscall.SOCK_DGRAM, protocol != 0 && protocol != syscall.IPPROTO_TCP && protocol != syscall.IPPROTO_UDP:
		return c.lacks("protocols other than TCP and UDP", syscall.EPROTONOSUPPORT)
	}
	return c.add(c.newSocket(c.machine.Host.Socket(kind == syscall.SOCK_STREAM), family, syscall.O_RDWR, c.Args[1])), 0
}

// newSocket returns the open file of a socket. Of the flags, only O_NONBLOCK matters.
func (c call) newSocket(s *network.Socket, family, access int, flags uintptr) *openFile {
	f := &openFile{socket: s, family: family, flags: access | int(flags)&syscall.O_NONBLOCK}
	k := c.Kernel
	s.OnChange = func() {
		for _, d := range f.descriptors {
			if s.CanRead() {
				k.Wake(&d.directions[reading].queue)
			}
			if s.CanWrite() {
				k.Wake(&d.directions[writing].queue)
			}
		}
	}
	return f
}

// isBroadcast reports whether an address is the last of its network. In that of loopback, only the
// addresses of the nodes form a smaller one.
func isBroadcast(ip netip.Addr) bool {
	if ip.IsLoopback() {
		return ip.As4() == [4]byte{127, 0, 1, 255} || ip.As4() == [4]byte{127, 255, 255, 255}
	}
	return ip.As4()[3] == 255
}

// address returns a sockaddr_in, or zero if it is missing.
func (c call) address(raw []byte) netip.AddrPort {
	if len(raw) < 8 || binary.NativeEndian.Uint16(raw) != syscall.AF_INET {
		return noAddress
	}
	ip := netip.AddrFrom4([4]byte(raw[4:]))
	if ip.IsMulticast() || isBroadcast(ip) {
		c.refuse("multicast or broadcast")
	}
	return netip.AddrPortFrom(ip, binary.BigEndian.Uint16(raw[2:]))
}

// sockaddr returns one of two addresses, by the family of the socket.
func (f *openFile) sockaddr(inet netip.AddrPort, unix string) []byte {
	raw := make([]byte, syscall.SizeofSockaddrInet4)
	binary.NativeEndian.PutUint16(raw, uint16(f.family))
	if f.family == syscall.AF_UNIX {
		return append(raw[:2], unix...)
	}
	binary.BigEndian.PutUint16(raw[2:], inet.Port())
	copy(raw[4:], inet.Addr().AsSlice())
	return raw
}

// putSized fills an argument that is a buffer, and sets the next one, which points to its length.
func (c call) putSized(arg int, value []byte) {
	fill((*byte)(c.Pointer(arg)), (*uint32)(c.Pointer(arg+1)), value)
}

func fill(buffer *byte, length *uint32, value []byte) {
	if buffer != nil {
		*length = uint32(copy(unsafe.Slice(buffer, *length), value))
	}
}

func bind(c call, d *descriptor) (int, syscall.Errno) {
	if d.family == syscall.AF_UNIX {
		return 0, c.bindUnix(d)
	}
	address := c.address(c.Bytes(1))
	errno := d.socket.Bind(address)
	// A number of an error cannot say why, and a refusal would end a program that tries several addresses.
	if errno == syscall.EADDRNOTAVAIL && address.Addr().IsLoopback() {
		c.Host.Print(c.process, []byte("sim: "+address.Addr().String()+" is the address of another node: listen on Node.IP, or on another address of 127.0.0.0/8"))
	}
	return 0, errno
}

func listen(c call, d *descriptor) (int, syscall.Errno) {
	if !d.socket.IsStream {
		return 0, syscall.EOPNOTSUPP
	}
	if d.family == syscall.AF_INET && !d.socket.Local.IsValid() && !c.Kernel.Legacy.NoImplicitBind {
		if errno := d.socket.Bind(netip.AddrPortFrom(netip.IPv4Unspecified(), 0)); errno != 0 {
			return 0, errno
		}
	}
	d.socket.Listen(int(uint32(c.Args[1])))
	return 0, 0
}

func accept(c call, d *descriptor) (int, syscall.Errno) {
	s, errno := d.socket.Accept()
	for errno == syscall.EAGAIN && d.blocks(0) {
		c.Kernel.Wait(&d.directions[reading].queue)
		s, errno = d.socket.Accept()
	}
	if errno != 0 {
		return 0, errno
	}
	if c.Trap == syscall.SYS_ACCEPT {
		c.Args[3] = 0
	}
	f := c.newSocket(s, d.family, syscall.O_RDWR, c.Args[3])
	f.owner, f.unix.local = d.owner, d.unix.local
	c.putSized(1, f.sockaddr(s.Remote, ""))
	return c.add(f), 0
}

func connect(c call, d *descriptor) (int, syscall.Errno) {
	if d.family == syscall.AF_UNIX {
		return 0, c.connectUnix(d)
	}
	errno := d.socket.Connect(c.address(c.Bytes(1)))
	if errno != syscall.EINPROGRESS || !d.blocks(0) {
		return 0, errno
	}
	for !d.socket.CanWrite() && d.blocks(0) {
		c.Kernel.Wait(&d.directions[writing].queue)
	}
	return 0, d.socket.TakeError()
}

func shutdown(c call, d *descriptor) (int, syscall.Errno) {
	return 0, d.socket.Shutdown(c.Args[1] != syscall.SHUT_WR, c.Args[1] != syscall.SHUT_RD)
}

func sendto(c call, d *descriptor) (int, syscall.Errno) {
	return c.send(d, c.Bytes(1), c.address(c.Bytes(4)), c.Args[3])
}

// message is the argument of sendmsg and recvmsg. For sendmmsg and recvmmsg, it is the first of several, and has a length. These may
// pass fewer messages than they get, and here pass one.
type message struct {
	syscall.Msghdr
	length uint32
}

func (c call) hasMessages() bool { return c.Trap == sysSendmmsg || c.Trap == syscall.SYS_RECVMMSG }

func (c call) message() (m *syscall.Msghdr, parts vector, flags uintptr) {
	m, flags = (*syscall.Msghdr)(c.Pointer(1)), c.Args[2]
	if c.hasMessages() {
		flags = c.Args[3] &^ syscall.MSG_WAITFORONE
	}
	return m, unsafe.Slice(m.Iov, m.Iovlen), flags
}

// passed returns the result of a call that has passed a message of so many bytes.
func (c call) passed(n int) int {
	if !c.hasMessages() {
		return n
	}
	(*message)(c.Pointer(1)).length = uint32(n)
	return 1
}

func sendmsg(c call, d *descriptor) (int, syscall.Errno) {
	m, parts, flags := c.message()
	if m.Controllen > 0 && d.family == syscall.AF_UNIX { // those of IP only tune a packet
		c.refuse("a control message of a Unix domain socket")
	}
	to := noAddress
	if m.Name != nil {
		to = c.address(unsafe.Slice(m.Name, m.Namelen))
	}
	n, errno := c.send(d, parts.gather(), to, flags)
	return c.passed(n), errno
}

func (c call) send(d *descriptor, p []byte, to netip.AddrPort, flags uintptr) (int, syscall.Errno) {
	c.point(false)
	if d.isClosed { // by the crash of another process, to which it belongs
		return 0, syscall.EBADF
	}
	c.Kernel.Output(p)
	sent := 0
	for {
		n, errno := d.socket.Write(p[sent:], to)
		sent += n
		isPipe := d.family == 0
		if errno == syscall.EAGAIN && !isPipe {
			c.HasBlockedWrite = true
		}
		switch {
		case d.blocks(flags) && sent < len(p) && (errno == 0 || errno == syscall.EAGAIN):
			c.Kernel.Wait(&d.directions[writing].queue)
		case sent > 0:
			return sent, 0
		default:
			return 0, errno
		}
	}
}

func recvfrom(c call, d *descriptor) (int, syscall.Errno) {
	n, from, errno := c.receive(d, c.Bytes(1), c.Args[3])
	if errno == 0 {
		c.putSized(4, d.sockaddr(from, d.unix.remote))
	}
	return n, errno
}

func recvmsg(c call, d *descriptor) (int, syscall.Errno) {
	m, parts, flags := c.message()
	p := parts.gather()
	size := len(p)
	if !d.socket.IsStream {
		p = append(p, 0) // which shows whether the datagram is longer
	}
	n, from, errno := c.receive(d, p, flags)
	if errno != 0 {
		return 0, errno
	}
	parts.scatter(p[:n])
	fill(m.Name, &m.Namelen, d.sockaddr(from, d.unix.remote))
	m.Controllen, m.Flags = 0, 0
	if n > size {
		m.Flags = syscall.MSG_TRUNC
	}
	return c.passed(min(n, size)), 0
}

func (c call) receive(d *descriptor, p []byte, flags uintptr) (n int, from netip.AddrPort, errno syscall.Errno) {
	if other := flags &^ (syscall.MSG_DONTWAIT | syscall.MSG_PEEK | syscall.MSG_CMSG_CLOEXEC); other != 0 {
		c.refuse(fmt.Sprintf("the flag %#x of recv", other))
	}
	for {
		if flags&syscall.MSG_PEEK != 0 {
			n, from, errno = d.socket.Peek(p)
		} else {
			n, from, errno = d.socket.Read(p)
		}
		if errno != syscall.EAGAIN || !d.blocks(flags) {
			return n, cmp.Or(from, d.socket.Remote), errno
		}
		c.Kernel.Wait(&d.directions[reading].queue)
	}
}

func getsockname(c call, d *descriptor) (int, syscall.Errno) {
	c.putSized(1, d.sockaddr(d.socket.Local, d.unix.local))
	return 0, 0
}

func getpeername(c call, d *descriptor) (int, syscall.Errno) {
	if !d.socket.IsConnected() {
		return 0, syscall.ENOTCONN
	}
	c.putSized(1, d.sockaddr(d.socket.Remote, d.unix.remote))
	return 0, 0
}

func lookup(c call) (int, syscall.Errno) {
	number := func(ip netip.Addr) int { return int(binary.BigEndian.Uint32(ip.AsSlice())) }
	name := strings.ToLower(strings.TrimSuffix(c.Text(0), "."))
	switch host := c.machine.Host; name {
	case "":
		return number(host.IP), 0
	case "localhost":
		return number(network.Localhost), 0
	case bubble.PrivateHost:
		if !host.Private.IsValid() {
			return c.lacks("a private address (Options.Isolate adds one)", syscall.ENOENT)
		}
		return number(host.Private), 0
	}
	for _, m := range c.Machines {
		if m.Name == name {
			return number(m.Host.IP), 0
		}
	}
	return 0, syscall.ENOENT
}
