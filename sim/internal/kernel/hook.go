package kernel

import (
	"errors"
	"fmt"
	"math/bits"
	"runtime"
	"strings"

	"github.com/caulk-go/caulk/internal/bubble"
)

// Hook is called by the running goroutine before each of its operations.
func (k *Kernel) Hook(e bubble.Event) (result uint64, chosen bool) {
	t := k.current
	k.progress.Add(1)
	switch e.Op {
	case "syscall":
		k.Work += syscallCost
		k.host.Syscall(t.process, bubble.SyscallOf(&e))
		k.countEvents(t, 1)
		return 0, true
	case "unsupported":
		k.host.Refuse(t.process, fmt.Sprint(e.Value, " is not simulated"), bubble.CurrentStack())
		k.Halt()
	case "panic", "fatal", "exit":
		k.abort(e.Op, e.Value)
	}

	s := k.sites.of(&e)
	isChecked := s.isNamed || s.isLibrary && s.Package == t.home
	stream := s.hash + uint64(t.process.Machine)
	switch e.Op {
	case "Uint64":
		return k.Next(stream), true
	case "IntN":
		return k.Next(stream) % e.N, true
	case "select":
		return randomBit(e.N, k.Draw(stream)), true
	case "range":
		return randomOrder(e.N, k.Draw(stream)), isChecked
	case "Gosched":
		k.countEvents(t, 100)
		k.hold(0)
		return 0, false
	}
	if !s.IsPart {
		k.countEvents(t, 1)
	}
	if isChecked && !s.IsPart {
		k.Trace.add(k.now, t.process, s)
		k.Point(false)
		if e.Op == "Now" {
			k.Tick()
		}
	}
	if e.Value != nil {
		k.locks.use(k, &e)
	}
	return 0, false
}

// Point marks a point of the caller, where it can be preempted or have a fault.
func (k *Kernel) Point(atDisk bool) {
	p := k.current.process
	k.Work += pointCost
	k.host.Point(p, atDisk)
	if k.noise.Preempt > 0 && k.drawFor(p)%uint64(k.noise.Preempt) == 0 {
		k.Yield()
	}
}

// abort takes the place of what would end the program.
func (k *Kernel) abort(op string, value any) {
	text := bubble.PanicText(value)
	p, stack := k.current.process, bubble.CurrentStack()
	switch {
	case op == "fatal" && strings.Contains(text, "synctest"): // the runtime has no other sign for these
		k.host.Refuse(p, "a timer, channel or WaitGroup is left from another execution or test, probably in a package-level variable: make it in the node", stack)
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

func isRuntimeError(value any) bool {
	err, _ := value.(error)
	return errors.As(err, new(runtime.Error))
}

// randomBit returns the index of one of the bits that are set.
func randomBit(set, random uint64) uint64 {
	for range random % uint64(max(bits.OnesCount64(set), 1)) {
		set &= set - 1
	}
	return uint64(bits.TrailingZeros64(set)) % 64
}

// randomOrder returns an order for a map, as cli/internal/overlay/added/maps.go.txt reads it.
func randomOrder(keys, random uint64) uint64 {
	if keys > 8 {
		return random % 4
	}
	return random & 0x7777_7777
}
