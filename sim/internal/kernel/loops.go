package kernel

import (
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
)

// Computing takes no simulated time, so a loop that never blocks would stop the clock. There are three kinds.
const (
	// A loop with operations can be waiting for something: for !ready.Load() {}. After each round of so many events, it is held.
	// For a million events, that takes about as long as the round would, so a long computation is not disturbed. Then it doubles
	// every few rounds, up to a second. A loop can thus wait for more than a minute before it counts as endless.
	roundEvents = 10_000
	firstHold   = 100 * time.Microsecond
	shortRounds = 100
	doubleAfter = 20
	maxRounds   = 470

	// These are for plans of the first format.
	doubleAfterV1 = 1
	maxRoundsV1   = 200

	// Goroutines can wake each other in a circle.
	maxSwitches = 500_000

	// A loop without operations is noticed only from outside, by the processor time that it uses.
	maxSilence = 5 * time.Second

	// If it is a recursion, it must be noticed before the runtime ends the program at a gigabyte.
	maxStacks = 200 << 20
)

func (k *Kernel) countEvents(t *task, n int) {
	t.events += n
	if t.events >= roundEvents {
		k.endRound(t)
	}
}

func (k *Kernel) endRound(t *task) {
	double, last := doubleAfter, maxRounds
	if k.IsV1 {
		double, last = doubleAfterV1, maxRoundsV1
	}
	t.events = 0
	t.rounds++
	k.Work += roundEvents
	if t.rounds == last {
		k.host.Fail(t.process, NoEndlessLoop, "a goroutine repeats its operations without end, and never blocks", bubble.CurrentStack())
		k.Halt()
	}
	if t.rounds >= shortRounds {
		k.spinner = t
	}
	t.isHeld = true
	k.hold(min(firstHold<<min(max(t.rounds-shortRounds, 0)/double, 20), time.Second))
	t.isHeld = false
}

// IsSpinning reports whether a goroutine is in a loop that may turn out to be endless.
func (w *Watchdog) IsSpinning() bool {
	return w.spinner != nil && w.spinner.isHeld && !w.spinner.process.IsDead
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

	// Watch uses these from outside of the bubble.
	running  atomic.Pointer[task]
	progress int64 // counts every event, so it is not atomic: there is one processor
	stuck    atomic.Pointer[bubble.Stack]
}

// WasStuck reports whether Watch has ended a goroutine. To execute that again takes as long.
func (w *Watchdog) WasStuck() bool { return w.stuck.Load() != nil }

// Watch ends a goroutine that computes without end, and makes Kernel.Run report it. It returns when
// done is closed. used returns the processor time of the program, so that neither a busy machine nor a debugger counts.
func (w *Watchdog) Watch(done <-chan struct{}, used func() time.Duration) {
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	progress := int64(-1)
	var since time.Duration
	var stacks uint64
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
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
