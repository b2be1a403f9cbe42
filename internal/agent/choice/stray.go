package choice

import (
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/internal/agent/engine"
)

// A stray question has no step that it belongs to: its Chooser is the zero value, or its handler cannot choose. Answer then panics, but
// the handler may recover, and would be explored without any of its alternatives. There is no Script to remember the mistake, so it is
// recorded for the goroutine. That is slow, and so happens only after such a mistake.

// ErrStray is the value with which Answer panics for a stray question.
const ErrStray engine.Misuse = "model.Choose works only in Receive and in the Do of an action, with the Chooser that model.Choosing has given to this agent"

var (
	strays     atomic.Int64 // the number of stray questions in this process
	lastStrays sync.Map     // by goroutine: the value of strays after its last one
)

// Mark is a point in time, for HasStrayed.
type Mark int64

// Now returns the current Mark.
func Now() Mark { return Mark(strays.Load()) }

// HasStrayed reports whether the calling goroutine has asked a stray question since a mark.
func HasStrayed(since Mark) bool {
	if Now() == since {
		return false
	}
	last, ok := lastStrays.Load(goroutine())
	return ok && last.(Mark) > since
}

// recordStray changes no result of a handler, because the call that gets here is refused.
//
//caulk:impure
func recordStray() { lastStrays.Store(goroutine(), Mark(strays.Add(1))) }

// goroutine returns the number of the calling goroutine. Its stack begins with "goroutine 7 [running]".
func goroutine() string {
	var stack [32]byte
	return strings.Fields(string(stack[:runtime.Stack(stack[:], false)]))[1]
}
