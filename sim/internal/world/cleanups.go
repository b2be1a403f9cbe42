package world

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// CleanupsReturn is the property that a cleanup violates if it blocks.
const CleanupsReturn = "cleanups return"

type cleanup struct {
	process *kernel.Process
	do      func()
}

func (c cleanup) isOfDeadProcess() bool { return c.process.IsDead }

// AddCleanup adds a function for the end of the execution.
func (w *World) AddCleanup(do func()) {
	w.checkCurrent()
	if w.phase == inFinally {
		w.outside = append(w.outside, do)
		return
	}
	w.cleanups = append(w.cleanups, cleanup{w.kernel.Current(), do})
}

// cleanUp runs the cleanups of an execution that has stopped. judge makes the checks of Finally.
// They come first, because a cleanup can erase what they look for. The cleanups also run after a
// violation, because they can undo what would change later executions.
func (w *World) cleanUp(judge func()) {
	w.Simulated = w.now()
	if len(w.cleanups) == 0 {
		return
	}
	w.isEnding, w.armed, w.diskFaults = true, nil, nil
	w.isMisfit = w.plan.Fits(w.Shape) != nil
	w.kernel.Suspend(judge)
	w.waitsAtEnd = nil // the actions go on

	// Finally does not see what happens from here on, so the test gets no credit for it.
	goals, returns, states := slices.Clone(w.Goals), slices.Clone(w.Returns), w.States
	defer func() { w.Goals, w.Returns, w.States = goals, returns, states }()

	isBusy := func(n *Node) bool { return n.running > 0 }
	w.runUntil(func() bool { return w.hasFailed() || !slices.ContainsFunc(w.nodes, isBusy) })
	w.tell(story.Event{Kind: story.Action, Text: "begins the cleanups"}, nil)
	w.isCleaning = true
	w.cleanups = append(w.cleanups, w.cancels...)
	for len(w.cleanups) > 0 {
		w.runLastCleanup()
	}
}

func (w *World) runLastCleanup() {
	last := w.cleanups[len(w.cleanups)-1]
	w.cleanups = w.cleanups[:len(w.cleanups)-1]
	if last.isOfDeadProcess() {
		return
	}
	var thread bubble.Thread
	hasReturned := false
	last.process.Go(func() {
		thread = bubble.Running()
		defer func() { hasReturned = true }()
		last.do()
	})
	isLate := w.runUntil(func() bool { return hasReturned || last.isOfDeadProcess() })
	if isLate && !w.hasFailed() {
		reason := fmt.Sprint("a cleanup has not returned after ", w.test.Recovery)
		w.isHang = true
		w.violate(last.process.Machine, CleanupsReturn, reason, w.blockedAt(thread))
	}
}

// runUntil goes on with the execution until something is done, or the time for recovery has passed.
// It reports whether that time has passed.
func (w *World) runUntil(isDone func() bool) bool {
	isLate := false
	w.kernel.After(w.test.Recovery, func() { isLate = true })
	isOver := func() bool { return isLate || isDone() }
	for !isOver() { // a violation stops the kernel earlier
		w.kernel.RunUntil(isOver)
	}
	return isLate
}

// cleanUpOutside runs the cleanups that need no simulation. Each can add more.
func (w *World) cleanUpOutside() {
	for len(w.outside) > 0 {
		last := w.outside[len(w.outside)-1]
		w.outside = w.outside[:len(w.outside)-1]
		w.guard(last)
	}
}
