package kernel

import (
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// A story names the goroutines that hold a mutex, and a Nesting is known by them. The claims of a lock cannot tell
// that: they do not distinguish the readers of one process. So a lock has a second list, which never decides who gets
// the mutex. That list can lack a holder. It has a wrong one only if a reader unlocks for another.

// locker is a goroutine that has locked a mutex.
type locker struct {
	thread   bubble.Thread
	id       uint64 // tells it from a later goroutine with the same thread
	process  *Process
	site     *Site
	isShared bool
}

// Holder is a goroutine that has locked a mutex which is still locked.
type Holder struct {
	Machine  int
	LockedAt string       // as Point.Line
	Stack    bubble.Stack // where it is now
	IsReader bool
	IsWaiter bool // it is the goroutine that waits for the mutex
	HasEnded bool
}

// noteLock records that the caller locks the mutex.
func (l *lock) noteLock(c claim, s *Site) {
	l.lockers = append(l.lockers, locker{bubble.Running(), c.task.id, c.task.process, s, c.isShared})
}

// noteTry is noteLock for a TryLock, which fails if the mutex is held outside of the simulation.
func (l *lock) noteTry(c claim, s *Site) {
	succeeds := l.tryLock(c)
	if succeeds {
		l.unlock(c)
		l.noteLock(c, s)
	}
}

// noteUnlock records that a goroutine unlocks the mutex.
func (l *lock) noteUnlock(id uint64) {
	for i, h := range slices.Backward(l.lockers) {
		if h.id == id {
			l.lockers = slices.Delete(l.lockers, i, i+1)
			return
		}
	}
	// It unlocks for another goroutine, and nothing tells for which of several readers.
	l.lockers = l.lockers[:0]
}

// holdersFor returns the known holders for which a task waits, the oldest first.
func (l *lock) holdersFor(waiter *task) (all []Holder) {
	if l.isForeign {
		return nil
	}
	for _, h := range l.lockers {
		// A reader can still wait for the real mutex, behind a writer outside of the simulation.
		mayWait := h.isShared && h.thread.WaitsForMutex(h.id)
		if h.process.IsDead || mayWait {
			continue
		}
		holder := Holder{Machine: h.process.Machine, LockedAt: h.site.point.Line, IsReader: h.isShared}
		switch {
		case h.id == waiter.id:
			holder.IsWaiter = true
		case !h.thread.IsAlive(h.id):
			holder.HasEnded = true
		case h.thread == bubble.Running():
			holder.Stack = bubble.CurrentStack()
		default:
			holder.Stack = h.thread.Stack()
		}
		all = append(all, holder)
	}
	return all
}
