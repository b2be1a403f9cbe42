package world

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// This file tells where the goroutines wait that run no action, and wait for no mutex.

// suspicion is how likely a wait is the cause of a hang. A server has many goroutines that are only idle.
type suspicion uint8

const (
	brief    suspicion = iota // the goroutine has lately run
	idle                      // it waits for input
	unusual                   // it waits for something else, such as a send or a WaitGroup
	overfull                  // it waits in a write
)

// backgroundWait is a place at which goroutines of a node wait.
type backgroundWait struct {
	place     string
	line      string
	suspicion suspicion
	count     int
	longest   time.Duration
	stack     bubble.Stack // of the longest
}

// How many places of a node get a step, and how many more are named in a last step.
const (
	mostWaitSteps = 3
	mostWaitLines = 8
)

// tellBackground adds steps for the most suspicious waits of each node. Unless the violation is a hang, those are only writes.
// The same goes for the test's machine, whose check the violation shows.
func (e *execution) tellBackground() {
	if !e.Tells || e.phase >= inFinally {
		return
	}
	for _, n := range e.nodes {
		waits := e.backgroundWaits(n)
		if !e.isHang || n.ID == 0 {
			waits = slices.DeleteFunc(waits, func(w backgroundWait) bool { return w.suspicion != overfull })
		}
		var lines []string
		for i, w := range waits {
			switch {
			case i < mostWaitSteps && w.suspicion != brief:
				e.tell(story.Event{Kind: story.Unfinished, Node: n.ID, Text: w.text()}, w.stack)
			case !slices.Contains(lines, w.line):
				lines = append(lines, w.line)
			}
		}
		if len(lines) > mostWaitLines {
			lines = append(lines[:mostWaitLines], printable.Plural(int64(len(lines)-mostWaitLines), "more line"))
		}
		if len(lines) > 0 {
			e.tell(story.Event{Kind: story.Unfinished, Node: n.ID, Text: "has goroutines that wait at " + printable.Enumerate(lines, "and")}, nil)
		}
	}
}

func (w backgroundWait) text() string {
	if w.count == 1 {
		return fmt.Sprintf("a goroutine has waited %s at %s", spanText(w.longest), w.place)
	}
	return fmt.Sprintf("%d goroutines have waited up to %s at %s", w.count, spanText(w.longest), w.place)
}

// backgroundWaits returns the places of a node, the most suspicious first.
func (e *execution) backgroundWaits(n *Node) (waits []backgroundWait) {
	for _, b := range e.kernel.Blocked(n.ID) {
		isAction := slices.ContainsFunc(n.unfinished, func(c *actionCall) bool { return c.thread == b.Thread })
		w, isWorthTelling := e.classifyWait(b.Thread.Stack(), e.kernel.Now()-b.Since)
		if isAction || !isWorthTelling {
			continue
		}
		i := slices.IndexFunc(waits, func(other backgroundWait) bool { return other.place == w.place })
		if i >= 0 {
			waits[i].count++
			continue
		}
		waits = append(waits, w)
	}
	slices.SortStableFunc(waits, func(a, b backgroundWait) int { return cmp.Compare(b.suspicion, a.suspicion) })
	return waits
}

// classifyWait describes the wait of one goroutine. An accept is not worth telling, and nor is an idle goroutine of the standard library.
func (e *execution) classifyWait(stack bubble.Stack, span time.Duration) (w backgroundWait, isWorthTelling bool) {
	const poll = "internal/poll."
	frames, entry := stack.Frames()
	w = backgroundWait{place: operation(entry), line: entry, count: 1, longest: span, stack: stack}
	isWrite := stack.Calls(poll+"(*pollDesc).waitWrite") && !stack.Calls(poll+"(*FD).WaitWrite") // the second is a dial
	isInput := stack.Calls(poll+"(*pollDesc).waitRead") || strings.HasPrefix(entry, "runtime.chanrecv") || entry == "runtime.selectgo"
	switch {
	case isWrite && span >= longWait:
		w.suspicion = overfull
		w.place = "a write to a full buffer, in " + entry
	case span < e.test.Recovery/2:
		w.suspicion = brief
	case isInput:
		w.suspicion = idle
	default:
		w.suspicion = unusual
	}
	if len(frames) == 0 {
		return w, w.suspicion == overfull
	}
	w.place += story.Within(frames)
	w.line = frames[0].String()
	return w, !stack.Calls(poll + "(*FD).Accept")
}
