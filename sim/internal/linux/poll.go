//go:build linux && (amd64 || arm64)

package linux

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
)

// direction has the goroutines that wait to read a socket, or those that wait to write it.
type direction struct {
	deadline time.Duration // 0: none
	alarm    time.Duration // the deadline at which the queue will be woken
	queue    kernel.Queue
}

// The indexes of descriptor.directions.
const reading, writing = 0, 1

func (s *System) unblock(d *descriptor) {
	d.isClosing = true
	for i := range d.directions {
		s.Kernel.Wake(&d.directions[i].queue)
	}
}

// blocks reports whether a call with some flags waits for its socket.
func (d *descriptor) blocks(flags uintptr) bool {
	return d.flags&syscall.O_NONBLOCK == 0 && flags&syscall.MSG_DONTWAIT == 0 && !d.isClosed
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

func pollWait(c call) (int, syscall.Errno) {
	d := c.descriptor(0)
	if d == nil {
		return bubble.PollClosing, 0
	}
	k, way, isReady := c.Kernel, &d.directions[reading], (*network.Socket).CanRead
	if c.Args[1] == 'w' {
		way, isReady = &d.directions[writing], (*network.Socket).CanWrite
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

func ppoll(c call) (int, syscall.Errno) {
	if c.Args[2] == 0 {
		return c.pollFor(-1), 0
	}
	return c.pollFor(spanAt(c.Pointer(2))), 0
}

// pollFor is poll(2), which waits for ever if the timeout is negative. Programs mostly use it without waiting, to check an idle
// connection, so it simply looks again each millisecond.
func (c call) pollFor(timeout time.Duration) (ready int) {
	type request struct {
		fd             int32
		events, result int16
	}
	requests := unsafe.Slice((*request)(c.Pointer(0)), c.Args[1])
	for waited := time.Duration(0); ; waited += time.Millisecond {
		for i := range requests {
			r := &requests[i]
			r.result = c.readiness(r.fd, r.events)
			if r.result != 0 {
				ready++
			}
		}
		if ready > 0 || 0 <= timeout && timeout <= waited {
			return ready
		}
		c.sleep(time.Millisecond)
	}
}

// The events of poll(2).
const (
	pollIn         = 1
	pollUrgent     = 2
	pollOut        = 4
	pollError      = 8
	pollHangUp     = 0x10
	pollInvalid    = 0x20
	pollReadHangUp = 0x2000
)

func (c call) readiness(fd int32, wanted int16) (events int16) {
	d := c.numbered(fd)
	switch {
	case fd < 0:
		return 0
	case d == nil:
		return pollInvalid
	case d.socket == nil:
		return wanted & (pollIn | pollOut)
	}
	if d.socket.CanRead() {
		events |= pollIn
	}
	if d.socket.CanWrite() {
		events |= pollOut
	}
	switch reads, writes := d.socket.HasEnded(); {
	case reads && writes:
		events |= pollReadHangUp | pollHangUp
	case reads:
		events |= pollReadHangUp
	}
	if d.socket.HasError() && !c.Kernel.Legacy.NoPollError {
		events |= pollError
	}
	return events & (wanted | pollHangUp | pollError)
}
