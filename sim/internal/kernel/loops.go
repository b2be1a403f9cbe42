package kernel

import (
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Computing takes no simulated time, so a loop that never blocks would stop the clock. There are three kinds.
const (
	// A loop with operations can be waiting for something: for !ready.Load() {}. After each round of so many events, it is held.
	// At first, a hold takes about as long as the round would, so a long computation is not disturbed. See schedule for the rest.
	roundEvents = 10_000
	firstHold   = 100 * time.Microsecond

	// After so many rounds, an execution does not end before the loop does.
	suspectRounds = 100

	// Goroutines can wake each other in a circle.
	maxSwitches = 500_000

	// A loop without operations is noticed only from outside, by the processor time that it uses.
	maxSilence = 5 * time.Second

	// If it is a recursion, it must be noticed before the runtime ends the program at a gigabyte.
	maxStacks = 200 << 20
)

// schedule says how the holds of a loop grow: after some rounds they begin to double, up to a second. With each schedule, a loop can
// wait for more than a minute before it counts as endless.
type schedule struct {
	shortRounds int
	doubleAfter int // rounds
	maxRounds   int
}

var (
	operationSchedule = schedule{shortRounds: 100, doubleAfter: 20, maxRounds: 470}
	steepSchedule     = schedule{shortRounds: 100, doubleAfter: 1, maxRounds: 200}

	// A function of sync/atomic is a single instruction, and ordinary computations call one for each byte or element.
	atomicSchedule = schedule{shortRounds: 2000, doubleAfter: 2000, maxRounds: 22_000}
)

const (
	// frequentCalls is the number of calls after which a line that calls a function of sync/atomic is no point any more, until its
	// goroutine blocks. A point with its preemptions costs as much as dozens of calls, so a scan would use up the effort.
	frequentCalls = 1000

	// atomicRoundCost is the Kernel.Work of a round of such calls.
	atomicRoundCost = roundEvents / 3
)

// loop is what a goroutine has done since it has last blocked.
type loop struct {
	operations  counter
	atomics     counter     // the calls of functions of sync/atomic
	callsOfLine map[int]int // of those, from when the goroutine has made frequentCalls in all
	isHeld      bool        // at the end of a round
}

// counter counts the events of a loop.
type counter struct {
	events int // in this round
	rounds int
}

// countEvents counts operations of the running goroutine. It can block.
func (k *Kernel) countEvents(t *task, n int) {
	c := &t.loop.operations
	c.events += n
	if c.events < roundEvents {
		return
	}
	k.Work += roundEvents
	if k.Legacy.SteepLoopHolds {
		k.endRound(t, c, steepSchedule)
	} else {
		k.endRound(t, c, operationSchedule)
	}
}

// countAtomic counts a call of a function of sync/atomic, and reports whether its line has too many to be a point. It can block.
//
// Only a call that is counted is progress for Watch. A loop around one that a library makes would otherwise never be noticed.
func (k *Kernel) countAtomic(t *task, s *Site) (isFrequent bool) {
	k.progress++
	if k.Legacy.UnlimitedAtomics {
		k.countEvents(t, 1)
		return false
	}
	l := &t.loop
	l.atomics.events++
	switch {
	case l.atomics.events == roundEvents:
		k.Work += atomicRoundCost
		k.endRound(t, &l.atomics, atomicSchedule)
	case l.atomics.events == frequentCalls && l.callsOfLine == nil:
		l.callsOfLine = map[int]int{}
	}
	if l.callsOfLine == nil {
		return false
	}
	if l.callsOfLine[s.line] == frequentCalls {
		return true
	}
	l.callsOfLine[s.line]++
	return false
}

func (k *Kernel) endRound(t *task, c *counter, s schedule) {
	c.events = 0
	c.rounds++
	if c.rounds == s.maxRounds {
		k.host.Fail(t.process, NoEndlessLoop, "a goroutine repeats its operations without end, and never blocks", bubble.CurrentStack())
		k.wasLong = s == atomicSchedule
		k.Halt()
	}
	if c.rounds >= suspectRounds {
		k.spinner = t
	}
	doublings := max(c.rounds-s.shortRounds, 0) / s.doubleAfter
	t.loop.isHeld = true
	k.hold(min(firstHold<<min(doublings, 20), time.Second))
	t.loop.isHeld = false
}

// IsSpinning reports whether a goroutine is in a loop that may turn out to be endless.
func (w *Watchdog) IsSpinning() bool {
	return w.spinner != nil && w.spinner.loop.isHeld && !w.spinner.process.IsDead
}

// within names the innermost function of a stack. The compiler gives an empty loop no line.
func within(stack bubble.Stack) string {
	frames, _ := stack.Frames()
	if len(frames) == 0 {
		return ""
	}
	return ", in " + frames[0].Function
}

// Watchdog knows the loops of an execution.
type Watchdog struct {
	spinner *task // the last one that was far into a loop
	wasLong bool  // a loop has reached a limit that takes seconds to reach

	// Watch uses these from outside of the bubble.
	running  atomic.Pointer[task]
	progress int64 // counts every event, so it is not atomic: there is one processor
	stuck    atomic.Pointer[bubble.Stack]
	periods  atomic.Int64 // the real time in the bubble, in multiples of watchPeriod
}

const watchPeriod = 20 * time.Millisecond

// WasStuck reports whether it has taken seconds to notice an endless loop. To execute that again takes as long.
func (w *Watchdog) WasStuck() bool { return w.wasLong || w.stuck.Load() != nil }

// Watch ends a goroutine that computes without end, and makes the kernel report it. It returns when
// done is closed. used returns the processor time of the program, so that neither a busy machine nor a debugger counts.
func (w *Watchdog) Watch(done <-chan struct{}, used func() time.Duration) {
	ticker := time.NewTicker(watchPeriod)
	defer ticker.Stop()
	progress := int64(-1)
	var since time.Duration
	var stacks uint64
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
			w.periods.Add(1)
		}
		if now := w.progress; now != progress {
			progress, since, stacks = now, used(), stackBytes()
		}
		if t := w.running.Load(); t != nil && (used()-since > maxSilence || stackBytes() > stacks+maxStacks) {
			stack := t.thread.Stack()
			if t.thread.Abort() {
				w.stuck.Store(&stack) // before the driver can run: there is one processor
			}
		}
	}
}

func stackBytes() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
