// Package kernel runs the goroutines of simulated processes, one at a time, on a simulated clock.
//
// One goroutine, the driver, is in Kernel.RunUntil. It takes turns with the goroutines of the processes: each runs until it blocks,
// or until the hook parks it at a point. A point is an operation that other goroutines can see, such as a lock, a send, a read of
// the clock or a write to a socket. Time passes only when no goroutine can run. Every choice follows from the seed.
package kernel

import (
	"container/heap"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/legacy"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/variables"
)

// Host is what a kernel leaves to its user. Its methods are called in the goroutine that runs.
type Host interface {
	// Point is called at each point. It can block, and end the process.
	Point(p *Process, at Point)

	// Syscall answers a system call. It can block.
	Syscall(p *Process, c *bubble.Syscall)

	// Exit is called in place of os.Exit. It must end the process, or call Stop.
	Exit(p *Process, call string, stack bubble.Stack)

	// Inherits reports that a process locks a mutex which another one held when it was killed.
	Inherits(p, dead *Process)

	// Nests is called before a nested read lock, unless a writer already waits. It can call AwaitWriter.
	Nests(p *Process, n Nesting)

	// WriteLocks is called before each write lock that follows the first call of Nests.
	WriteLocks(MutexID)

	// Fail reports what no execution may do, and Refuse what cannot be simulated. They must call Stop. The stack can be empty.
	Fail(p *Process, property, reason string, stack bubble.Stack)
	Refuse(p *Process, reason string, stack bubble.Stack)
}

// Point is what a goroutine is about to do at a point.
type Point struct {
	ChangesDisk bool
	Locks       bool   // a mutex
	IsAtomic    bool   // it calls a function of sync/atomic
	Line        string // as in Entry; empty for a system call
}

// The properties that a kernel checks.
const (
	NoPanic       = "no panic"
	NoEndlessLoop = "no endless loop"
)

// Kernel is the scheduler of one execution.
type Kernel struct {
	Random
	Readings
	Watchdog
	Trace   Trace
	Outputs Trace // has entries only if the Trace has
	Work    int64 // see the costs below
	Legacy  legacy.Behaviours

	Variables   *variables.Set // of which each process has its own; can be nil
	Memory      uint64         // the limit of the live heap, in bytes
	LacksMemory bool           // that limit has ended the execution

	CallsC bool // a call of C has ended the execution

	ListsBlocked bool // or else Blocked returns nothing

	Preempted bubble.Stack // of the last goroutine at plan.Noise.PreemptAt

	host  Host
	noise plan.Noise
	sites *Sites

	processes []*Process
	ending    []*Process // are dead, and still have goroutines
	current   *task
	ready     []*task
	woken     []woken // they are no tasks yet
	blocked   map[bubble.Thread]Blocked
	locks     locks
	wakeUps   int
	second    second
	isStopped bool
	switches  int // since time has last passed, without preemptions
}

// The costs of things in Kernel.Work, in about 100 ns. They include what nodes typically do in between. Operations that are
// no points cost nothing, because their number depends on caches.
const (
	pointCost   = 2
	switchCost  = 30
	syscallCost = 20

	initializerCost = 100
	bytesPerWork    = 2000 // of variables that are put in place
)

// Process is a run of a program, from a start to a crash.
type Process struct {
	Machine int // names the random streams, which go on after a crash
	IsDead  bool

	// MayGiveUp says that its disk has failed. A call of panic then counts as an exit, unless its value is a runtime.Error.
	MayGiveUp bool

	node        bubble.Node
	pausedUntil time.Duration
	onTimeUntil time.Duration // see preempt
	draws       uint64        // at the time drawnAt
	drawnAt     time.Duration

	// These are used only with Kernel.Variables.
	variables   *variables.Copy
	semaphores  map[*uint32]*uint32
	initializer bubble.Thread // while it is in Initialize
}

// task is a goroutine, from when it is woken until it blocks by itself.
type task struct {
	thread   bubble.Thread
	id       uint64 // of the goroutine, from its first operation on
	process  *Process
	home     int // the package of its first function
	priority uint64
	loop     loop
}

// New returns a kernel.
func New(host Host, seed uint64, noise plan.Noise, sites *Sites) *Kernel {
	k := &Kernel{Random: newRandom(seed), host: host, noise: noise, sites: sites, Memory: math.MaxUint64}
	k.locks.orphans = map[mutex]*Process{}
	k.blocked = map[bubble.Thread]Blocked{}
	return k
}

// NewProcess returns a process without goroutines. Its clock is fast by some parts per million.
func (k *Kernel) NewProcess(machine int, drift int64) *Process {
	p := &Process{Machine: machine, node: bubble.Node{ID: len(k.processes), Drift: drift}}
	k.powerOn(machine, drift)
	if k.Variables != nil {
		p.variables, p.semaphores = k.Variables.NewCopy(), map[*uint32]*uint32{}
	}
	k.processes = append(k.processes, p)
	return p
}

// Go starts a goroutine. Only the driver can call it, as in a function of After.
func (p *Process) Go(f func()) { bubble.Go(&p.node, f) }

// TrueSpan returns how long it takes until the clock of the process has advanced by a span.
func (p *Process) TrueSpan(d time.Duration) time.Duration { return bubble.TrueSpan(&p.node, d) }

// Current returns the process whose goroutine runs, or has run last.
func (k *Kernel) Current() *Process { return k.current.process }

// Kill ends a process. Its goroutines never run again, not even their deferred functions, and its mutexes are unlocked.
// If the caller belongs to it, it ends at its next Yield.
func (k *Kernel) Kill(p *Process) {
	p.IsDead = true
	k.ending = append(k.ending, p)
}

// Pause keeps the goroutines of a process from running for a span. If the caller is one, it pauses at its next Yield.
func (k *Kernel) Pause(p *Process, d time.Duration) {
	p.pausedUntil = max(p.pausedUntil, k.now+d)
	k.After(d, func() {})
}

// Stop makes RunUntil return once the running goroutine blocks.
func (k *Kernel) Stop() { k.isStopped = true }

// RunUntil runs the processes until Stop is called, or until something is done. There must always be
// a function that waits in After.
func (k *Kernel) RunUntil(isDone func() bool) {
	k.isStopped, k.switches = false, 0
	for !k.isStopped && !isDone() {
		k.admit()
		k.bury()
		k.step()
	}
}

// EndAll ends all processes.
func (k *Kernel) EndAll() {
	for _, p := range k.processes {
		k.Kill(p)
	}
	k.admit()
	k.bury()
	k.unload()
}

// Suspend calls f between two runs, with memory as it would be after EndAll: no process holds a
// mutex, and the package-level variables are those of the program.
func (k *Kernel) Suspend(f func()) {
	k.unload()
	relock := k.locks.lend(k)
	f()
	relock()
}

func (k *Kernel) unload() {
	if k.Variables != nil {
		k.Variables.Unload()
	}
}

// step runs a function that is due, or else a goroutine, or else lets time pass.
func (k *Kernel) step() {
	k.progress++
	next := k.events.all[0].at
	if next <= k.now {
		heap.Pop(&k.events).(event).do()
		return
	}
	if t := k.takeReady(); t != nil {
		k.run(t)
		return
	}
	if timer, ok := bubble.NextTimer(); ok {
		next = max(min(next, timer), k.now)
	}
	if next > k.now {
		k.switches = 0
		k.setTime(next)
	}
	bubble.Advance(next)
}

// admit makes tasks of the goroutines that have been started or woken.
func (k *Kernel) admit() {
	k.collectWoken()
	for _, w := range k.woken {
		p := k.processes[w.node.ID]
		if p.IsDead { // a timer of it has fired
			k.Kill(p)
			continue
		}
		k.wakeUps++
		k.wake(&task{thread: w.thread, process: p, home: k.sites.packageAt(w.start)})
	}
	k.woken = k.woken[:0]
}

// bury ends the goroutines of dead processes.
func (k *Kernel) bury() {
	if len(k.ending) == 0 {
		return
	}
	for _, p := range k.ending {
		k.load(p) // its goroutines can wait at a sync.Cond in its variables
		bubble.Kill(&p.node)
		p.variables = nil
	}
	k.ending = k.ending[:0]
	k.ready = slices.DeleteFunc(k.ready, func(t *task) bool { return t.process.IsDead })
	k.locks.releaseDead(k)
}

// wake makes a task ready. Random priorities at each wake-up order concurrent steps more evenly than a random choice at each
// switch does: Yuan, Yang and Gu, "Partial Order Aware Concurrency Sampling", CAV 2018.
func (k *Kernel) wake(t *task) { k.wakeWithin(t, k.noise.Lag) }

// wakeWithin is wake with a limit of the time by which the task can be late. It reports whether the task is late.
func (k *Kernel) wakeWithin(t *task, lag time.Duration) (isLate bool) {
	if t.process.IsDead {
		return false
	}
	n := k.drawFor(t.process)
	t.priority = 1
	if k.noise.Shuffle {
		t.priority = n
	}
	if lag == 0 || n%4 > 0 || t.process.isInitializing() {
		k.ready = append(k.ready, t)
		return false
	}
	k.After(time.Duration(n>>8)%lag, func() {
		if !t.process.IsDead {
			k.ready = append(k.ready, t)
		}
	})
	return true
}

// takeReady returns the first of the tasks with the highest priority that can run, or nil.
func (k *Kernel) takeReady() *task {
	best := -1
	for i, t := range k.ready {
		if t.process.pausedUntil <= k.now && (best < 0 || t.priority > k.ready[best].priority) {
			best = i
		}
	}
	if best < 0 {
		return nil
	}
	t := k.ready[best]
	k.ready = slices.Delete(k.ready, best, best+1)
	return t
}

func (k *Kernel) run(t *task) {
	k.current = t
	k.Work += switchCost
	k.switches++
	if k.switches > maxSwitches {
		k.host.Fail(t.process, NoEndlessLoop, "goroutines wake each other without end, and none waits for a message or a timer", t.thread.Stack())
		return
	}
	if !k.checkLimits(t) {
		return
	}
	k.load(t.process)
	k.Trace.add(k.now, t.process, switchSite)
	k.runTurn(t)
	k.noteTurn(t)
	if stack := k.stuck.Load(); stack != nil {
		k.host.Fail(t.process, NoEndlessLoop, "a goroutine computes or recurses without end"+within(*stack), *stack)
	}
}
