//go:build linux && (amd64 || arm64)

package linux

import "syscall"

// All processes share one table of descriptors, because a test can call into a node from outside. A descriptor gets a low number, which
// fits into the sets of select(2), if one is free. Otherwise it gets a high number, which is never used again.
const (
	firstLow  = 512     // is above the real descriptors of nearly every test
	setSize   = 1024    // FD_SETSIZE
	firstHigh = 1 << 24 // is above all real descriptors
)

// add returns a new descriptor. A file without an owner gets the caller.
func (c call) add(f *openFile) int {
	if f.owner == nil {
		f.owner = c.process
	}
	d := &descriptor{openFile: f}
	f.descriptors = append(f.descriptors, d)
	c.open = append(c.open, d)
	i := c.freeLow()
	if i < 0 {
		return firstHigh + len(c.open) - 1
	}
	c.low[i] = d
	return firstLow + i
}

// freeLow returns the index of the first low number that the caller can get, or -1. A stale number must not lead to the file of
// another process. So a living process keeps its numbers to itself, and those that were open in a crash, which the test can
// still hold, are never used again.
func (c call) freeLow() int {
	if c.Kernel.Legacy.NoLowDescriptors {
		return -1
	}
	for i, d := range c.low {
		if d == nil || !d.isReleased {
			continue
		}
		if d.owner == c.process || d.owner.IsDead {
			return i
		}
	}
	for i := len(c.low); firstLow+i < setSize; i++ {
		c.low = append(c.low, nil)
		if !isReallyOpen(int32(firstLow + i)) {
			return i
		}
	}
	return -1
}

func isReallyOpen(fd int32) bool {
	_, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_GETFD, 0)
	return errno == 0
}

func isStandardStream(fd int32) bool { return 0 <= fd && fd <= 2 }

// isReal reports whether a number comes from outside of the simulation, and is no standard stream.
func (c call) isReal(fd int32) bool {
	if firstLow <= fd && fd < setSize { // it can also be left from an earlier execution
		return c.lastWith(fd) == nil && isReallyOpen(fd)
	}
	return 2 < fd && fd < firstHigh
}

// lastWith returns the last descriptor that has got a number, or nil.
func (c call) lastWith(fd int32) *descriptor {
	switch {
	case firstLow <= fd && int(fd) < firstLow+len(c.low):
		return c.low[fd-firstLow]
	case firstHigh <= fd && int(fd) < firstHigh+len(c.open):
		return c.open[fd-firstHigh]
	}
	return nil
}

// descriptor returns an argument that is an open descriptor, or nil.
func (c call) descriptor(arg int) *descriptor { return c.numbered(int32(c.Args[arg])) }

func (c call) numbered(fd int32) *descriptor {
	switch d := c.lastWith(fd); {
	case d != nil && !d.isClosed:
		return d
	case isStandardStream(fd):
		return &descriptor{openFile: &openFile{device: console, flags: syscall.O_RDWR}}
	case c.isReal(fd):
		c.Host.Unsupported("a file or socket that was opened outside of sim.Check") // the caller goes on, to release its lock
	}
	return nil
}
