package kernel

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Goroutines wait for mutexes here, and lock the real one only when it is free. So the kernel knows who holds each, and can
// unlock those of a dead process. Otherwise a crash at the wrong point would block all nodes, and all later executions, at a
// mutex that they share, such as that of a logger or of the test's own records.

// locks are the mutexes that are held or awaited. Few are at any time.
type locks struct {
	all, spare []*lock
	last       *lock // the last one that was acquired

	orphans map[mutex]*Process // those that dead processes have held

	hasNested bool // there has been a Nesting
}

type lock struct {
	address uintptr
	owner   *Process // if the mutex is in its own variables; others have another one at that address
	mutex   mutex
	holders []claim
	waiters []claim // the oldest first
	queue   Queue
	lockers []locker
	stalled *Queue // see AwaitWriter; can be nil

	isForeign bool // the real mutex was locked although it had no holder, so its first holder waits
}

// mutex is a *sync.Mutex or a *sync.RWMutex.
type mutex interface {
	TryLock() bool
	Unlock()
}

type claim struct {
	task     *task
	isShared bool
	since    time.Duration
}

// use does the kernel's part of an operation on a mutex, before the real one.
func (ls *locks) use(k *Kernel, e *bubble.Event, s *Site) {
	m := e.Value.(mutex)
	l := ls.find(e.Object, k.ownerOf(e.Object), m)
	if l.mutex != m { // the first field of an RWMutex, which is used by one of its methods
		return
	}
	c := claim{k.current, e.Op == "RLock" || e.Op == "TryRLock", k.now}
	switch e.Op {
	case "Lock", "RLock":
		l.forgetIfFree()
		if l.reportNesting(k, c, s) { // meanwhile, another goroutine can have unlocked the mutex
			l = ls.find(e.Object, k.ownerOf(e.Object), m)
			l.forgetIfFree()
			c.since = k.now
		}
		if !c.isShared {
			l.reportWriter(k)
		}
		l.acquire(k, c)
		l.noteLock(c, s)
		ls.last = l
		ls.inherit(k, m, s)
	case "TryLock", "TryRLock":
		l.forgetIfFree()
		if c.fits(l.holders) {
			l.holders = append(l.holders, c)
			l.noteTry(c, s)
		}
	default:
		l.release(k.current.process)
		l.noteUnlock(e.Goroutine)
		l.isForeign = false
		k.Wake(&l.queue)
		ls.tidy(l)
	}
}

// inherit tells the host if the caller has acquired an orphan. All nodes must share the mutexes of
// the standard library, so those are no mistake of the test.
func (ls *locks) inherit(k *Kernel, m mutex, s *Site) {
	if len(ls.orphans) == 0 {
		return
	}
	dead := ls.orphans[m]
	if dead != nil && (s.isNamed || s.library != 0) {
		k.host.Inherits(k.current.process, dead)
	}
}

// noteForeign records that a task has not got the real mutex of the lock that it has just acquired.
func (ls *locks) noteForeign(t *task) {
	if l := ls.last; l != nil && len(l.holders) > 0 && l.holders[0].task == t {
		l.isForeign = true
	}
}

// isLaterReader reports whether a task has just acquired a lock that other tasks hold, too.
func (ls *locks) isLaterReader(t *task) bool {
	l := ls.last
	return l != nil && len(l.holders) > 1 && l.holders[len(l.holders)-1].task == t
}

// Waiter is a goroutine that waits for a mutex.
type Waiter struct {
	Machine   int
	Stack     bubble.Stack
	For       time.Duration
	IsForeign bool     // no node holds the mutex
	Holders   []Holder // those that are known
}

// Waiters returns the goroutines that have waited for at least some time, the longest first.
func (k *Kernel) Waiters(least time.Duration) (all []Waiter) {
	for _, l := range k.locks.all {
		for _, c := range l.waitingClaims() {
			if k.now-c.since >= least && !c.task.process.IsDead {
				all = append(all, Waiter{c.task.process.Machine, c.task.thread.Stack(), k.now - c.since, l.isForeign, l.holdersFor(c.task)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Waiter) int { return cmp.Compare(b.For, a.For) })
	return all
}

// waitingClaims returns the claims that wait in the kernel, or for the real mutex.
func (l *lock) waitingClaims() []claim {
	claims := slices.Clone(l.waiters)
	for _, c := range l.holders {
		if l.isForeign && c.task.thread.WaitsForMutex(c.task.id) {
			claims = append(claims, c)
		}
	}
	return claims
}

// acquire waits in the order of arrival, so that no goroutine starves. Go's mutexes promise that, too.
func (l *lock) acquire(k *Kernel, c claim) {
	if !c.fits(l.holders) || !c.fits(l.waiters) {
		l.waiters = append(l.waiters, c)
		for !c.fits(l.holders) || !c.fits(l.waiters[:slices.Index(l.waiters, c)]) {
			k.Wait(&l.queue)
		}
		l.waiters = slices.DeleteFunc(l.waiters, func(other claim) bool { return other == c })
	}
	l.holders = append(l.holders, c)
}

func (c claim) fits(others []claim) bool {
	return len(others) == 0 || c.isShared && !slices.ContainsFunc(others, func(other claim) bool { return !other.isShared })
}

// release removes a holder, if possible of a process. Any goroutine can unlock a mutex.
func (l *lock) release(p *Process) {
	if len(l.holders) == 1 {
		l.holders = l.holders[:0]
	}
	if len(l.holders) > 0 {
		i := max(0, slices.IndexFunc(l.holders, func(c claim) bool { return c.task.process == p }))
		l.holders = slices.Delete(l.holders, i, i+1)
	}
}

// releaseDead unlocks the mutexes of dead processes.
func (ls *locks) releaseDead(k *Kernel) {
	isDead := func(c claim) bool { return c.task.process.IsDead }
	ls.all = slices.DeleteFunc(ls.all, func(l *lock) bool { return l.owner != nil && l.owner.IsDead })
	for _, l := range slices.Clone(ls.all) {
		if l.owner != nil { // only its owner uses it, and its memory can have the values of another process
			continue
		}
		before := len(l.holders) + len(l.waiters)
		l.forgetIfFree()
		for _, c := range l.holders {
			if isDead(c) && !l.isForeign {
				l.unlock(c)
				ls.orphans[l.mutex] = c.task.process
			}
		}
		l.holders = slices.DeleteFunc(l.holders, isDead)
		l.waiters = slices.DeleteFunc(l.waiters, isDead)
		if len(l.holders)+len(l.waiters) < before {
			k.Wake(&l.queue)
			ls.tidy(l)
		}
	}
}

// lend unlocks the real mutexes that processes share, and returns a function that locks them again.
func (ls *locks) lend(k *Kernel) (relock func()) {
	var lent []*lock
	for _, l := range ls.all {
		if l.owner != nil || l.isForeign {
			continue
		}
		l.forgetIfFree()
		for _, c := range l.holders {
			l.unlock(c)
		}
		lent = append(lent, l)
	}
	return func() {
		for _, l := range lent {
			for _, c := range l.holders {
				isLocked := k.awaitOutside(func() bool { return l.tryLock(c) })
				l.isForeign = !isLocked // the borrower has left it locked
			}
		}
	}
}

// forgetIfFree removes the holders of a mutex that is not locked. sync.Pool unlocks one where the hook cannot run, and a mutex can
// be overwritten with a new one.
func (l *lock) forgetIfFree() {
	if len(l.holders) > 0 && l.mutex.TryLock() {
		l.mutex.Unlock()
		l.holders = l.holders[:0]
		l.lockers = l.lockers[:0]
	}
}

// unlock unlocks the real mutex.
func (l *lock) unlock(c claim) {
	if c.isShared {
		l.mutex.(*sync.RWMutex).RUnlock()
	} else {
		l.mutex.Unlock()
	}
}

// tryLock tries to lock the real mutex.
func (l *lock) tryLock(c claim) bool {
	if c.isShared {
		return l.mutex.(*sync.RWMutex).TryRLock()
	}
	return l.mutex.TryLock()
}

func (ls *locks) find(address uintptr, owner *Process, m mutex) *lock {
	for _, l := range slices.Backward(ls.all) {
		if l.address == address && l.owner == owner {
			return l
		}
	}
	if len(ls.spare) == 0 {
		ls.spare = append(ls.spare, new(lock))
	}
	l := ls.spare[len(ls.spare)-1]
	ls.spare = ls.spare[:len(ls.spare)-1]
	l.address, l.owner, l.mutex = address, owner, m
	l.isForeign = false
	l.lockers = l.lockers[:0]
	l.stalled = nil
	ls.all = append(ls.all, l)
	return l
}

// tidy forgets a lock that nobody holds or awaits.
func (ls *locks) tidy(l *lock) {
	if len(l.holders) == 0 && len(l.waiters) == 0 {
		i := slices.Index(ls.all, l)
		ls.all = append(ls.all[:i], ls.all[i+1:]...)
		ls.spare = append(ls.spare, l)
	}
}
