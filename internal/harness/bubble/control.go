package bubble

import (
	"runtime"
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/source"
)

// Under caulk check, the standard library is a variant that reports operations to a hook. cli/internal/overlay has the edits.

// Event is an operation that a goroutine is about to perform.
type Event = struct {
	Op        string  // the name of the function in the standard library, or "select", "range", "IntN", "panic", "fatal", "exit" or "foreign"
	Object    uintptr // the address of a mutex; of a select, the number of its sends
	N         uint64  // the ready cases of a select as bits, the sends first; the keys of a map; the limit of a random number; 1 if it will block
	Value     any     // of a panic, a fatal error or an exit; the mutex of a lock or an unlock
	Now       int64
	Goroutine uint64
	G         unsafe.Pointer
	Stack     [12]uintptr
}

// Hook is called in the goroutine of an event, and can block it. What it does itself is no event. It returns the result of a
// choice and true, or false for a fixed choice. For a panic or an exit, true ends the goroutine instead of the program.
// The event "foreign" comes before a goroutine uses a channel or a sync.Cond of another bubble, which would end the program too.
type Hook = func(Event) (uint64, bool)

// variant is what the variant of package runtime adds to one of its types.
type variant interface {
	CaulkControl(Hook)
	CaulkQuiet(quiet bool) (was bool)
	CaulkGoroutine() (id uint64, inBubble int)
	CaulkWaits(g unsafe.Pointer, id uint64) (reason string, alive bool)
	CaulkProcessors(n int)
	CaulkStack(pcs []uintptr) int
}

var controls, _ = any((*runtime.Frames)(nil)).(variant)

// Controllable reports whether the program was built by caulk check. It returns an error if that command does not fit the library.
func Controllable() (bool, error) {
	v, ok := any((*runtime.Frames)(nil)).(interface{ CaulkVersion() int })
	if ok && v.CaulkVersion() != source.Protocol {
		return false, source.OtherCommand()
	}
	return ok, nil
}

// UnderCheck reports whether the program was built by caulk check, even by one that Controllable refuses.
func UnderCheck() bool {
	controllable, err := Controllable()
	return controllable || err != nil
}

// SetProcessors makes runtime.GOMAXPROCS and runtime.NumCPU return n in the caller's bubble. Its goroutines still run one at a time.
func SetProcessors(n int) { controls.CaulkProcessors(n) }

// Control makes a hook see the events of the caller's bubble. In it, a goroutine that waits for a mutex does not stop the clock.
// It and the following functions can be used only if the program is Controllable.
func Control(hook Hook) { controls.CaulkControl(hook) }

// Quiet sets whether the operations of the calling goroutine are no events, and returns the previous setting. Unlike its
// neighbours, it can always be called.
func Quiet(quiet bool) (was bool) { return controls != nil && controls.CaulkQuiet(quiet) }

// Self returns the number of the calling goroutine, and how many its bubble has.
func Self() (id uint64, inBubble int) { return controls.CaulkGoroutine() }

// Handle refers to a goroutine.
type Handle struct {
	g  unsafe.Pointer
	ID uint64 // on one processor, a younger goroutine has a higher one
}

// HandleOf returns the goroutine of an event.
func HandleOf(e *Event) Handle { return Handle{e.G, e.Goroutine} }

// State is what a goroutine does.
type State uint8

// The states.
const (
	Ended State = iota
	Active
	InLock // it waits for a mutex
	InSync // it waits for a WaitGroup or a Cond
	InChannel
)

// State returns what the goroutine does. One that sleeps is Active.
func (h Handle) State() State {
	reason, alive := controls.CaulkWaits(h.g, h.ID)
	g := goroutine{state: reason}
	switch {
	case !alive:
		return Ended
	case g.isLocked():
		return InLock
	case g.is("sync."):
		return InSync
	case g.is("chan ", "select"):
		return InChannel
	}
	return Active
}
