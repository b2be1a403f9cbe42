//go:build linux && (amd64 || arm64)

package linux

import (
	"math"
	"syscall"
	"time"
	"unsafe"
)

// noTimeout makes selectFor wait for ever.
const noTimeout = time.Duration(math.MaxInt64)

func pselect(c call) (int, syscall.Errno) {
	timeout := noTimeout
	if c.Args[4] != 0 {
		timeout = spanAt(c.Pointer(4))
	}
	ready, left, errno := c.selectFor(timeout)
	put(c, 4, syscall.NsecToTimespec(int64(left)))
	return ready, errno
}

// selectFor is select(2). Like pollFor, it looks again each millisecond. It also returns what is left of the timeout.
func (c call) selectFor(timeout time.Duration) (ready int, left time.Duration, errno syscall.Errno) {
	if int32(c.Args[0]) < 0 || timeout < 0 {
		return 0, timeout, syscall.EINVAL
	}
	watches := c.watches()
	for {
		var found []watch
		for _, w := range watches {
			events := c.readiness(w.fd, w.events)
			if events == pollInvalid {
				return 0, timeout, syscall.EBADF
			}
			if events&w.events != 0 {
				found = append(found, w)
			}
		}
		if len(found) > 0 || timeout == 0 {
			c.putSets(found)
			return len(found), timeout, 0
		}
		step := timeout
		if len(watches) > 0 {
			step = min(step, time.Millisecond)
		}
		c.sleep(step)
		timeout -= step
	}
}

// watch is a member of a set of select.
type watch struct {
	set    int
	fd     int32
	events int16 // that make it ready
}

// setEvents has the events for each of the sets of select.
var setEvents = [...]int16{pollIn | pollHangUp | pollError, pollOut | pollError, pollUrgent}

// set returns the bits of a set of select, or nil.
func (c call) set(i int) []uint64 {
	if c.Args[1+i] == 0 {
		return nil
	}
	count := int(int32(c.Args[0]))
	if count <= firstHigh || count > firstHigh+len(c.open) { // Linux ignores what is beyond its table, so some programs pass their limit of descriptors
		count = min(count, setSize)
	}
	return unsafe.Slice((*uint64)(c.Pointer(1+i)), (count+63)/64)
}

func (c call) watches() (all []watch) {
	for i, events := range setEvents {
		set := c.set(i)
		for fd := range min(int(int32(c.Args[0])), 64*len(set)) {
			if set[fd/64]&(1<<(fd%64)) != 0 {
				all = append(all, watch{i, int32(fd), events})
			}
		}
	}
	return all
}

func (c call) putSets(members []watch) {
	for i := range setEvents {
		clear(c.set(i))
	}
	for _, w := range members {
		c.set(w.set)[w.fd/64] |= 1 << (w.fd % 64)
	}
}
