//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"slices"
	"syscall"
	"unsafe"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
)

// descriptor is a number for an open file.
type descriptor struct {
	*openFile
	isClosed   bool
	isReleased bool // a call has closed it, and not the end of its process

	directions [2]direction // for reads and writes
	isClosing  bool
}

// openFile is what a descriptor shares with its duplicates. It has a socket, an inode or a device.
type openFile struct {
	owner       *kernel.Process
	descriptors []*descriptor // that are open
	flags       int

	socket  *network.Socket
	family  int              // of the socket, or 0 for a pipe
	options map[option]int32 // of the socket, which only tune it
	unix    unixAddress

	inode       *disk.Inode
	offset      int64
	names       []string      // of a folder, as they were at the first read
	failedSyncs int           // of the inode, which this file has reported or is too new for
	nextError   syscall.Errno // for the write after a short one

	device device
}

type device uint8

const (
	null device = 1 + iota
	zeros
	random
	console
)

var devices = map[string]device{
	"/dev/null": null, "/dev/zero": zeros, "/dev/random": random, "/dev/urandom": random,
	"/dev/stdin": console, "/dev/stdout": console, "/dev/stderr": console,
}

func (f *openFile) canRead() bool  { return f.flags&syscall.O_ACCMODE != syscall.O_WRONLY }
func (f *openFile) canWrite() bool { return f.flags&syscall.O_ACCMODE != syscall.O_RDONLY }

func withDescriptor(handle func(call, *descriptor) (int, syscall.Errno)) handler {
	return func(c call) (int, syscall.Errno) {
		d := c.descriptor(0)
		if d == nil {
			return 0, syscall.EBADF
		}
		return handle(c, d)
	}
}

func closeDescriptor(c call, d *descriptor) (int, syscall.Errno) {
	if isStandardStream(int32(c.Args[0])) { // all nodes and the test share its os.File
		c.Host.Unsupported("the close of a standard stream")
	}
	c.close(d)
	d.isReleased = true
	return 0, 0
}

func (s *System) close(d *descriptor) {
	d.isClosed = true
	d.descriptors = slices.DeleteFunc(d.descriptors, func(other *descriptor) bool { return other == d })
	s.releaseLocks(d.openFile)
	if d.socket != nil && len(d.descriptors) == 0 {
		d.socket.Close()
	}
	s.unblock(d)
}

func dup(c call, d *descriptor) (int, syscall.Errno) { return c.add(d.openFile), 0 }

func dup3(c call, _ *descriptor) (int, syscall.Errno) {
	if !isStandardStream(int32(c.Args[1])) { // what is written to these still goes to the story
		c.refuse("a duplicate of a descriptor with a given number")
	}
	return int(c.Args[1]), 0
}

// fcntlOfOS lets os.NewFile wrap a real descriptor. Only its use is refused.
func fcntlOfOS(c call) (int, syscall.Errno) {
	if c.isReal(int32(c.Args[0])) {
		return 0, syscall.EBADF
	}
	return withDescriptor(fcntl)(c)
}

func fcntl(c call, d *descriptor) (int, syscall.Errno) {
	const changeable = syscall.O_NONBLOCK | syscall.O_APPEND | syscall.O_DIRECT
	switch c.Args[1] {
	case syscall.F_GETFL:
		return d.flags, 0
	case syscall.F_SETFL:
		d.flags = d.flags&^changeable | int(c.Args[2])&changeable
		return 0, 0
	case syscall.F_GETFD, syscall.F_SETFD:
		return 0, 0
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, ofdGetlk, ofdSetlk, ofdSetlkw:
		return 0, c.lockRange(d)
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		return dup(c, d)
	}
	return c.lacks(fmt.Sprint("fcntl ", c.Args[1]), syscall.EINVAL)
}

func ioctl(c call, d *descriptor) (int, syscall.Errno) {
	const fionread, fionbio = 0x541b, 0x5421
	switch request := uint32(c.Args[1]); {
	case request == fionread && d.socket != nil:
		put(c, 2, int32(d.socket.Available()))
	case request == fionbio:
		d.flags &^= syscall.O_NONBLOCK
		if *(*int32)(c.Pointer(2)) != 0 {
			d.flags |= syscall.O_NONBLOCK
		}
	case byte(request>>8) == 'T': // nothing is a terminal
		return 0, syscall.ENOTTY
	default:
		return c.lacks(fmt.Sprintf("ioctl %#x", request), syscall.ENOTTY)
	}
	return 0, 0
}

func fstat(c call, d *descriptor) (int, syscall.Errno) {
	s := syscall.Stat_t{Mode: syscall.S_IFIFO | 0o600}
	switch {
	case d.inode != nil:
		s = status(d.inode)
	case d.family != 0:
		s.Mode = syscall.S_IFSOCK | 0o777
	case d.socket == nil && d.device != console:
		s.Mode = syscall.S_IFCHR | 0o666
	}
	put(c, 1, s)
	return 0, 0
}

func read(c call, d *descriptor) (int, syscall.Errno) { return c.readBytes(d, c.Bytes(1)) }

func readv(c call, d *descriptor) (int, syscall.Errno) {
	p := c.vector().gather()
	n, errno := c.readBytes(d, p)
	c.vector().scatter(p[:n])
	return n, errno
}

func (c call) readBytes(d *descriptor, p []byte) (int, syscall.Errno) {
	switch {
	case !d.canRead():
		return 0, syscall.EBADF
	case d.socket != nil:
		n, _, errno := c.receive(d, p, 0)
		return n, errno
	case d.inode != nil:
		n, errno := c.readFile(d, p, d.offset)
		d.offset += int64(n)
		return n, errno
	case d.device == zeros:
		clear(p)
		return len(p), 0
	case d.device == random:
		return c.fillRandom(p), 0
	}
	return 0, 0
}

func write(c call, d *descriptor) (int, syscall.Errno) { return c.writeBytes(d, c.Bytes(1)) }

func writev(c call, d *descriptor) (int, syscall.Errno) { return c.writeBytes(d, c.vector().gather()) }

func (c call) writeBytes(d *descriptor, p []byte) (int, syscall.Errno) {
	switch {
	case d.inode != nil:
		return c.writeFile(d, p, atOffset)
	case !d.canWrite():
		return 0, syscall.EBADF
	case d.socket != nil:
		return c.send(d, p, noAddress, 0)
	case d.device == console:
		c.Host.Print(c.process, p)
	}
	return len(p), 0
}

// vector is a buffer in several parts.
type vector []syscall.Iovec

// vector returns the second and third argument.
func (c call) vector() vector { return unsafe.Slice((*syscall.Iovec)(c.Pointer(1)), c.Args[2]) }

func (v vector) gather() (all []byte) {
	for _, part := range v {
		all = append(all, unsafe.Slice(part.Base, part.Len)...)
	}
	return all
}

func (v vector) scatter(all []byte) {
	for _, part := range v {
		all = all[copy(unsafe.Slice(part.Base, part.Len), all):]
	}
}
