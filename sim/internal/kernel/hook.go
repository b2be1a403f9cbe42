package kernel

import (
	"errors"
	"math/bits"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Drive calls a function as the driver of a new bubble. That function must call Run.
func (k *Kernel) Drive(t *testing.T, seed uint64, drive func()) {
	p := bubble.Processes{Hook: k.hook, IsFine: !k.Legacy.CoarseEvents, Memory: k.Memory, Stack: firstStack}
	if k.Variables != nil {
		p.Semaphore, p.Frozen = k.semaphore, k.Variables.Code // a goroutine from the program's own initialization would see a node's variables
	}
	ignore := func(bubble.Event) (uint64, bool) { return 0, false } // only nodes have events
	inBubble := func() {
		if k.Legacy.SharedUUIDs {
			bubble.ShareUUIDs()
		}
		drive()
	}
	bubble.RunProcesses(p, func() { bubble.Drive(t, seed, ignore, inBubble) })
}

// firstStack is enough for most goroutines, with the hook on top. To grow a stack takes longer than most of them run.
const firstStack = 16 << 10

// hook is called by the running goroutine before each of its operations.
func (k *Kernel) hook(e *bubble.Event) (result uint64, chosen bool) {
	t := k.current
	t.id = e.Goroutine
	if e.Op != "Atomic" { // see countAtomic
		k.progress++
	}
	if t.process.initializer == t.thread {
		t.process.variables.Interrupt()
	}
	switch e.Op {
	case "syscall":
		k.Work += syscallCost
		k.host.Syscall(t.process, bubble.SyscallOf(e))
		k.countEvents(t, 1)
		return 0, true
	case "unsupported", "memory", "panic", "fatal", "exit":
		k.abort(e.Op, e.Value)
	}

	s := k.sites.of(e)
	if s.isInReflect && !s.isNamed && !k.Legacy.FixedIndirectRanges {
		s = k.sites.ofCaller(e, s)
	}
	isChecked := s.isNamed || s.library == t.home || s.isOptional && k.noise.Libraries
	if s.isSpecial {
		return k.special(e, s, isChecked)
	}
	isPoint := isChecked && !s.isPart && !t.process.isInitializing()
	switch {
	case e.Op == "Atomic":
		isFrequent := k.countAtomic(t, s)
		isPoint = isPoint && !isFrequent
	case !s.isPart && (!s.isInTrie || k.Legacy.CountsTrieOperations):
		k.countEvents(t, 1)
	}
	if isPoint {
		k.Trace.add(k.now, t.process, s)
		k.Point(s.point)
	}
	if e.Value != nil {
		k.locks.use(k, e, s)
	}
	return 0, false
}

// isSpecial reports whether an operation is no candidate for a point.
func (all *Sites) isSpecial(op string, o bubble.Origin) bool {
	if op == "Atomic" { // the compiler reports these in the test's module, and elsewhere only where that has inlined something
		return !bubble.Scope{Module: all.scope.Module}.Has(o)
	}
	return slices.Contains([]string{"Uint64", "IntN", "select", "range", "Gosched"}, op)
}

// special is the hook for an operation that isSpecial.
func (k *Kernel) special(e *bubble.Event, s *Site, isChecked bool) (result uint64, chosen bool) {
	stream := s.hash + uint64(k.current.process.Machine)
	switch e.Op {
	case "Uint64":
		return k.Next(stream), true
	case "IntN":
		return k.Next(stream) % e.N, true
	case "select":
		return randomBit(e.N, k.Draw(stream)), true
	case "range":
		if isChecked || k.Legacy.DrawsForEveryRange {
			return k.randomOrder(e.N, k.Draw(stream)), isChecked
		}
	case "Gosched":
		k.countEvents(k.current, 100)
		k.hold(0)
	}
	return 0, false
}

// Point marks a point of the caller, where it can be preempted or have a fault.
func (k *Kernel) Point(at Point) {
	p := k.current.process
	k.Work += pointCost
	k.host.Point(p, at)
	if k.noise.Preempt > 0 && k.drawFor(p)%uint64(k.noise.Preempt) == 0 {
		k.preempt(at)
	}
	if k.noise.PreemptAt != "" && k.noise.PreemptAt == k.lineOf(at) {
		k.Preempted = bubble.CurrentStack()
		k.yieldToAll()
	}
}

func (k *Kernel) lineOf(at Point) string {
	if at.Line != "" {
		return at.Line
	}
	return k.sites.innermostLine()
}

// abort takes the place of what would end the program, or leave the simulation.
func (k *Kernel) abort(op string, value any) {
	text := bubble.PanicText(value)
	p, stack := k.current.process, bubble.CurrentStack()
	switch {
	case op == "unsupported" && text == "cgo":
		k.CallsC = true
		k.host.Refuse(p, "cgo is not simulated: set CGO_ENABLED=0, with which many libraries use Go in its place; "+
			"if only its init function calls C, add "+callerOfC(stack)+" to Options.Shared", stack)
	case op == "unsupported":
		k.host.Refuse(p, refusalOf(text), stack)
	case op == "memory":
		k.refuseMemory(p, stack)
	case op == "fatal" && strings.Contains(text, "synctest"): // the runtime has no other sign for these
		k.host.Refuse(p, "a timer, channel or WaitGroup is left from another execution or test, probably in a package-level variable: set Options.Isolate, or make it in the node", stack)
	case op == "exit":
		k.host.Exit(p, "os.Exit("+text+")", stack)
	case op == "fatal":
		k.host.Fail(p, NoPanic, "fatal error: "+text, stack)
	case p.MayGiveUp && !isRuntimeError(value):
		k.host.Exit(p, "panic("+text+")", stack)
	default:
		k.host.Fail(p, NoPanic, "panic: "+text, stack)
	}
	k.Halt()
}

// ParallelRefusal is the refusal of a test that calls t.Parallel, and whose parent outlasts the
// execution.
const ParallelRefusal = "t.Parallel waits until the parent test has returned, which is after the last execution: " +
	"remove t.Parallel, and start goroutines for what must run at the same time"

// refusalOf returns the cause and the cure for the value of the event "unsupported".
func refusalOf(call string) string {
	switch call {
	case "t.Parallel":
		return ParallelRefusal
	case "synctest.Test":
		return "synctest.Test cannot start a bubble in the simulation, which is a bubble itself: " +
			"call its function directly, because the clocks are already simulated"
	case "synctest.Wait":
		return "synctest.Wait cannot be used in the simulation, whose scheduler already waits for the bubble: " +
			"call time.Sleep, which lets the other goroutines run"
	}
	return call + " is not simulated"
}

func isRuntimeError(value any) bool {
	err, _ := value.(error)
	return errors.As(err, new(runtime.Error))
}

// callerOfC returns the package that has called runtime.cgocall in a stack.
func callerOfC(stack bubble.Stack) string {
	frames := runtime.CallersFrames(stack)
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if f.Function == "runtime.cgocall" {
			caller, _ := frames.Next()
			return bubble.PackageOf(caller.Function)
		}
	}
	return "the package"
}

// randomBit returns the index of one of the bits that are set.
func randomBit(set, random uint64) uint64 {
	for range random % uint64(max(bits.OnesCount64(set), 1)) {
		set &= set - 1
	}
	return uint64(bits.TrailingZeros64(set)) % 64
}

// randomOrder returns an order for a map, as cli/internal/overlay/added/maps.go.txt reads it.
func (k *Kernel) randomOrder(keys, random uint64) uint64 {
	switch {
	case keys <= 8:
		return random & 0x7777_7777
	case k.Legacy.FourMapOrders:
		return random % 4
	}
	return random
}
