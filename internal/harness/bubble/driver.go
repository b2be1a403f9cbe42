package bubble

import (
	"runtime"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"
	"unsafe"
)

// In a driven bubble, all goroutines but one belong to nodes. They run only when that one, the driver, says so, and time passes
// only then. Everything in this file needs a program that is Controllable, and one processor.

// Node is a group of goroutines. A goroutine belongs to the node of the one that has started it, or has made its timer.
type Node = struct {
	ID    int
	Drift int64 // by how many parts per million its clock is fast
	Local any   // its copy of http.DefaultTransport
}

// driver is what cli/internal/overlay/added/nodes.go.txt and syscalls.go.txt add.
type driver interface {
	processRunner
	CaulkDrive(on bool)
	CaulkJoin(*Node)
	CaulkWoken() (g unsafe.Pointer, node *Node, start uintptr)
	CaulkRun(g unsafe.Pointer)
	CaulkSelf() unsafe.Pointer
	CaulkPark()
	CaulkNextTimer() int64
	CaulkAdvance(now int64)
	CaulkCallers(g unsafe.Pointer, pcs []uintptr) int
	CaulkAbort(g unsafe.Pointer) bool
	CaulkKill(*Node)
	CaulkTrueSpan(node *Node, d int64) int64
	CaulkSetClocks(Clocks)
	CaulkTakeSyscalls()
	CaulkPointer(address, low, high uintptr) unsafe.Pointer
}

var drives, _ = any((*runtime.Frames)(nil)).(driver)

// Drive calls a function as the driver of a new bubble. It must Kill all nodes before it returns. crypto/rand follows the seed
// meanwhile, and every sync.Pool starts empty and forgets nothing.
func Drive(t *testing.T, seed uint64, hook Hook, drive func()) {
	synctest.Test(t, func(t *testing.T) {
		synctest.Wait() // the goroutine that has started this one can have been preempted, and must not reach the hook
		cryptotest.SetGlobalRandom(t, seed)
		Quiet(true)
		Control(hook)
		drives.CaulkDrive(true)
		emptyPools()
		drive()
		emptyPools() // they can contain timers of this bubble
		drives.CaulkDrive(false)
	})
}

// Go starts a goroutine on a node. Only the driver can call it.
func Go(node *Node, f func()) {
	drives.CaulkJoin(node)
	go f()
	drives.CaulkJoin(nil)
}

// Thread is a goroutine of a node. It is valid until that ends.
type Thread struct{ g unsafe.Pointer }

// Woken returns the next goroutine that has been started or woken, with its node and the address of its first function. The
// node is nil if there is none.
func Woken() (t Thread, node *Node, start uintptr) {
	t.g, node, start = drives.CaulkWoken()
	return t, node, start
}

// Running returns the caller.
func Running() Thread { return Thread{drives.CaulkSelf()} }

// Park blocks the caller until the driver runs it.
func Park() { drives.CaulkPark() }

// Run runs a goroutine that is woken or parked, until it blocks or ends.
func (t Thread) Run() { drives.CaulkRun(t.g) }

// Stack returns the stack of a goroutine other than the caller.
func (t Thread) Stack() Stack {
	pcs := make(Stack, 96)
	return pcs[:drives.CaulkCallers(t.g, pcs)]
}

// IsAlive reports whether the goroutine is still the one with a number, and has not ended.
func (t Thread) IsAlive(id uint64) bool {
	_, isAlive := controls.CaulkWaits(t.g, id)
	return isAlive
}

// WaitsForMutex reports whether the goroutine is still the one with a number, and waits for a mutex.
func (t Thread) WaitsForMutex(id uint64) bool {
	reason, _ := controls.CaulkWaits(t.g, id)
	return goroutine{state: reason}.isLocked()
}

// Abort ends a goroutine that does not return from Run, without its deferred functions. It is called outside of the bubble.
// It reports false if that is not safe at the moment.
func (t Thread) Abort() bool { return drives.CaulkAbort(t.g) }

// Kill ends all goroutines of a node, without their deferred functions. Woken must have returned all that it has.
func Kill(node *Node) { drives.CaulkKill(node) }

var epochNanos = epoch.UnixNano()

// NextTimer returns an Offset before which no timer fires, if there is a timer.
func NextTimer() (at time.Duration, ok bool) {
	when := drives.CaulkNextTimer()
	return time.Duration(when - epochNanos), when != 0
}

// Advance sets the time to an Offset that is not after NextTimer, and fires the timers that are due.
func Advance(to time.Duration) { drives.CaulkAdvance(epochNanos + int64(to)) }

// TrueSpan returns how long it takes until the clock of a node has advanced by a span.
func TrueSpan(node *Node, d time.Duration) time.Duration {
	return time.Duration(drives.CaulkTrueSpan(node, int64(d)))
}
