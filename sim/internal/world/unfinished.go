package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// This file tells where the actions wait that have not returned at a violation.

// actionCall is a call of an action or an operation.
type actionCall struct {
	label  string
	begun  time.Duration
	thread bubble.Thread
}

// beginCall records that the running goroutine makes a call.
func (a *activity) beginCall(c *actionCall) {
	c.thread = bubble.Running()
	a.unfinished = append(a.unfinished, c)
}

func (a *activity) endCall(c *actionCall) {
	a.unfinished = slices.DeleteFunc(a.unfinished, func(other *actionCall) bool { return other == c })
}

// actionWait is a place at which calls of a node wait.
type actionWait struct {
	node   int
	place  string
	oldest *actionCall
	stack  bubble.Stack // of the oldest
	others int
}

// actionWaits returns where the calls wait that have taken long, if the story can still show that.
func (e *execution) actionWaits() (waits []actionWait) {
	if !e.Tells || e.hasFailed() {
		return nil
	}
	for _, n := range e.nodes {
		for _, c := range n.unfinished {
			stack := e.blockedAt(c.thread) // empty if it runs: the violation then has its stack
			frames, entry := stack.Frames()
			if len(frames) == 0 || e.kernel.Now()-c.begun < longWait {
				continue
			}
			place := operation(entry) + story.Within(frames)
			i := slices.IndexFunc(waits, func(w actionWait) bool { return w.node == n.ID && w.place == place })
			if i >= 0 {
				waits[i].others++
				continue
			}
			waits = append(waits, actionWait{node: n.ID, place: place, oldest: c, stack: stack})
		}
	}
	return waits
}

// tellUnfinished adds a step for each place at which calls of a node wait.
func (e *execution) tellUnfinished() {
	waits := e.waitsAtEnd
	if e.phase < inFinally {
		waits = e.actionWaits()
	}
	for _, w := range waits {
		text := fmt.Sprintf("after %s, %s", spanText(e.kernel.Now()-w.oldest.begun), w.oldest.label)
		if w.others == 0 {
			text += " still waits at "
		} else {
			text += fmt.Sprintf(" and %d more still wait at ", w.others)
		}
		e.tell(story.Event{Kind: story.Unfinished, Node: w.node, Text: text + w.place}, w.stack)
	}
}
