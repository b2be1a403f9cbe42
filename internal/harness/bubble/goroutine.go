package bubble

import (
	"context"
	"fmt"
	"iter"
	"path"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/source"
)

// Label marks a goroutine and all that it starts later. It is comparable, and zero for goroutines
// without a mark, such as those of time.AfterFunc.
type Label struct{ labels unsafe.Pointer }

// The runtime keeps this function for packages that use it in this way: go.dev/issue/67401.
//
//go:linkname profileLabels runtime/pprof.runtime_getProfLabel
func profileLabels() unsafe.Pointer

// NewLabel gives the calling goroutine a new label.
func NewLabel() Label {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("caulk", "service")))
	return CurrentLabel()
}

// CurrentLabel returns the label of the calling goroutine.
func CurrentLabel() Label { return Label{profileLabels()} }

// Goroutine returns the number of the calling goroutine. On one processor, a younger goroutine has a
// higher number. It is slow.
func Goroutine() int {
	var b [40]byte
	header := string(b[:runtime.Stack(b[:], false)])
	n, _ := strconv.Atoi(strings.Fields(header)[1])
	return n
}

// GrowStack gives a new goroutine the stack that it will need. Growing it later, with more frames on it, takes
// a sixth of the time of a replay.
//
//go:noinline
func GrowStack() {
	var frame [6 << 10]byte
	runtime.KeepAlive(&frame)
}

// Line returns the caller's innermost line of user code, as " (pay.go:12)", or "".
func Line() string { return userLine(frames(64)) }

func userLine(stack iter.Seq[runtime.Frame]) string {
	for f := range stack {
		if source.IsUserCode(f.Function, f.File) {
			return fmt.Sprintf(" (%s:%d)", path.Base(f.File), f.Line)
		}
	}
	return ""
}

// frames returns the innermost frames of the calling goroutine.
func frames(n int) iter.Seq[runtime.Frame] {
	pcs := make([]uintptr, n)
	all := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	return func(yield func(runtime.Frame) bool) {
		for {
			f, more := all.Next()
			if !yield(f) || !more {
				return
			}
		}
	}
}

// PanicText returns the text of a panic value, without the stack that libraries such as singleflight
// append to it.
func PanicText(p any) string {
	text, _, _ := strings.Cut(fmt.Sprint(p), "\n\n")
	return text
}
