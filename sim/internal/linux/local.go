//go:build linux && (amd64 || arm64)

package linux

import (
	"io/fs"
	"strings"
	"syscall"

	"github.com/caulk-go/caulk/sim/internal/disk"
)

// Pipes and Unix domain sockets are local connections of package network.

// unixAddress has the names of a Unix domain socket. An abstract one starts with a zero, and has no inode.
type unixAddress struct {
	local, remote string
	isBound       bool
	inode         *disk.Inode
}

const unixMessages = "a Unix domain socket for datagrams or packets"

func pipe(c call) (int, syscall.Errno) {
	const capacity = 64 << 10
	r, w := c.machine.Host.Pair()
	w.SendBuffer, r.ReceiveBuffer = 0, capacity
	c.putPair(0, c.newSocket(r, 0, syscall.O_RDONLY, c.Args[1]), c.newSocket(w, 0, syscall.O_WRONLY, c.Args[1]))
	return 0, 0
}

func socketpair(c call) (int, syscall.Errno) {
	switch {
	case c.Args[0] != syscall.AF_UNIX:
		return 0, syscall.EOPNOTSUPP
	case c.Args[1]&^socketFlags != syscall.SOCK_STREAM:
		c.refuse(unixMessages)
	}
	a, b := c.machine.Host.Pair()
	c.putPair(3, c.newSocket(a, syscall.AF_UNIX, syscall.O_RDWR, c.Args[1]), c.newSocket(b, syscall.AF_UNIX, syscall.O_RDWR, c.Args[1]))
	return 0, 0
}

func (c call) putPair(arg int, a, b *openFile) {
	put(c, arg, [2]int32{int32(c.add(a)), int32(c.add(b))})
}

// unixName returns the second argument, which is a sockaddr_un.
func (c call) unixName() (text string, isAbstract bool) {
	raw := c.Bytes(1)
	text = string(raw[min(2, len(raw)):])
	if text == "" || text[0] == 0 {
		return text, true
	}
	text, _, _ = strings.Cut(text, "\x00")
	return text, false
}

// boundTo returns the socket of the caller's machine that has an inode, or without one, an abstract name. It can be nil.
func (c call) boundTo(inode *disk.Inode, text string) *descriptor {
	for _, d := range c.open {
		if d.unix.isBound && !d.isClosed && d.owner == c.process && d.unix.inode == inode && (inode != nil || d.unix.local == text) {
			return d
		}
	}
	return nil
}

func (c call) bindUnix(d *descriptor) (errno syscall.Errno) {
	text, isAbstract := c.unixName()
	switch {
	case !d.socket.IsStream && text == "": // a client of systemd's journal tries that in its init function, and does without
		c.Host.Lacks("Unix datagram sockets")
		return syscall.EOPNOTSUPP
	case !d.socket.IsStream: // such a socket can still try to connect, as clients of syslog do
		c.refuse(unixMessages)
	case d.unix.isBound:
		return syscall.EINVAL
	case !isAbstract:
		c.point(true)
		d.unix.inode, errno = c.create(c.named(text), fs.ModeSocket|fs.ModePerm)
	case c.boundTo(nil, text) != nil:
		return syscall.EADDRINUSE
	}
	switch errno {
	case 0:
		d.unix.local, d.unix.isBound = text, true
	case syscall.EEXIST:
		return syscall.EADDRINUSE
	}
	return errno
}

func (c call) connectUnix(d *descriptor) (errno syscall.Errno) {
	text, isAbstract := c.unixName()
	var inode *disk.Inode
	if !isAbstract {
		inode, errno = c.find(c.named(text), true)
	}
	listener := c.boundTo(inode, text)
	switch {
	case errno != 0:
		return errno
	case listener == nil:
		return syscall.ECONNREFUSED
	case !d.socket.IsStream:
		return syscall.EPROTOTYPE
	}
	d.unix.remote = listener.unix.local
	return d.socket.ConnectLocal(listener.socket)
}
