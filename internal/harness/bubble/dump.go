package bubble

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// stackDump returns the stack of the caller, and with all, those of the other goroutines after it.
func stackDump(all bool) string {
	for size := 2048 * runtime.NumGoroutine(); ; size *= 2 {
		dump := make([]byte, size)
		n := runtime.Stack(dump, all)
		if n < size {
			return string(dump[:n])
		}
	}
}

// goroutine is an entry of a stack dump.
type goroutine struct {
	state  string
	bubble int // 0: none
	stack  string
}

// parseDump returns the goroutines of a dump. Without an error, there is at least one.
func parseDump(dump string) (all []goroutine, err error) {
	for text := range strings.SplitSeq(dump, "\n\n") {
		g, err := parseGoroutine(text)
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, nil
}

// parseGoroutine parses an entry. Its first line ends with the labels, if it has any:
//
//	goroutine 12 [select (durable), 3 minutes, synctest bubble 4] {a: b}:
func parseGoroutine(text string) (g goroutine, err error) {
	header, stack, _ := strings.Cut(text, "\n")
	_, rest, _ := strings.Cut(header, " [")
	states, _, isClosed := strings.Cut(rest, "]")
	if !isClosed || !strings.HasPrefix(header, "goroutine ") || !strings.HasSuffix(header, ":") {
		return g, unknownRuntime(header)
	}
	g.stack = stack
	g.state, _, _ = strings.Cut(states, ", ")
	g.state = strings.Replace(g.state, " (scan)", "", 1)
	g.state = strings.Replace(g.state, " (leaked)", "", 1)
	_, number, inBubble := strings.Cut(states, ", synctest bubble ")
	g.bubble, _ = strconv.Atoi(number)
	if inBubble && g.bubble <= 0 {
		return g, unknownRuntime(header)
	}
	return g, nil
}

// otherGo is the cure if a dump cannot be read.
const otherGo = "use Go 1.27, or a newer caulk"

func unknownRuntime(text string) error {
	return fmt.Errorf("caulk does not understand %.80q in a stack dump of %s: %s", text, runtime.Version(), otherGo)
}

func (g goroutine) isActive() bool {
	return g.is("running", "runnable", "preempted", "copystack", "semacquire", "GC ", "garbage collection", "wait for GC", "stopping the world", "flushing proc caches")
}

func (g goroutine) isLocked() bool { return g.is("sync.Mutex", "sync.RWMutex") }

func (g goroutine) is(prefixes ...string) bool {
	for _, p := range prefixes {
		if strings.HasPrefix(g.state, p) {
			return true
		}
	}
	return false
}

var frame = regexp.MustCompile(`(?m)^(\S+)\(.*\n\t(.+):(\d+)`)

// frames returns the goroutine's stack, the innermost frame first.
func (g goroutine) frames() (all []runtime.Frame) {
	for _, m := range frame.FindAllStringSubmatch(g.stack, -1) {
		line, _ := strconv.Atoi(m[3])
		all = append(all, runtime.Frame{Function: m[1], File: m[2], Line: line})
	}
	return all
}

// line returns the goroutine's innermost line of user code, as Line does.
func (g goroutine) line() string { return userLine(slices.Values(g.frames())) }
