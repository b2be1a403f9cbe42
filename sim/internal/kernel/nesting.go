package kernel

import (
	"slices"
	"time"
)

// MutexID identifies a mutex in an execution. It keeps the mutex alive, so that no other one gets its address.
type MutexID struct {
	mutex mutex
	owner *Process
}

// Nesting is a read lock of a goroutine that already holds one on the same mutex. That is a deadlock if a writer
// comes between the two: the writer waits for the first, and the second waits for the writer.
type Nesting struct {
	Mutex         MutexID
	First, Second string // as Point.Line

	lock *lock
}

// reportNesting tells the host if the caller is about to make a Nesting, and reports whether it has. The host can block.
// The standard library is left out, because no user could change it.
func (l *lock) reportNesting(k *Kernel, c claim, s *Site) bool {
	isUnderTest := s.isNamed || s.library != 0
	if !c.isShared || !isUnderTest || len(l.waiters) > 0 || c.task.process.isInitializing() {
		return false
	}
	i := slices.IndexFunc(l.lockers, func(h locker) bool { return h.id == c.task.id && h.isShared })
	if i < 0 {
		return false
	}
	k.locks.hasNested = true
	k.host.Nests(c.task.process, Nesting{MutexID{l.mutex, l.owner}, l.lockers[i].site.point.Line, s.point.Line, l})
	return true
}

// AwaitWriter blocks the caller of Host.Nests until a writer waits for the mutex, or for at most a span.
func (k *Kernel) AwaitWriter(n Nesting, most time.Duration) {
	if n.lock.stalled == nil {
		n.lock.stalled = new(Queue)
	}
	q := n.lock.stalled // by the end of the span, the lock can stand for another mutex
	k.After(most, func() { k.Wake(q) })
	k.Wait(q)
}

// reportWriter is called before a goroutine waits for a write lock, or gets it.
func (l *lock) reportWriter(k *Kernel) {
	if !k.locks.hasNested {
		return
	}
	k.host.WriteLocks(MutexID{l.mutex, l.owner})
	if l.stalled != nil {
		k.Wake(l.stalled)
	}
}
