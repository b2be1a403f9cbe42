package world

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// This file tells what mutexes have to do with a violation.

// longWait is the time after which a wait can be the cause of a timeout. Computing takes no
// simulated time, so most waits end within a sync or a round trip.
const longWait = 100 * time.Millisecond

// tellWaiters adds a step for each line at which goroutines of a node have waited long for mutexes.
// Goroutines share a step only if the same is true of their holders.
func (e *execution) tellWaiters() {
	if !e.Tells || e.phase >= inFinally {
		return
	}
	type place struct {
		node    int
		lines   string
		holders string
	}
	var places []place
	waiters := map[place][]kernel.Waiter{}
	for _, w := range e.kernel.Waiters(longWait) {
		frames, _ := w.Stack.Frames()
		if len(frames) == 0 {
			continue
		}
		at := place{w.Machine, story.Chain(frames), holdersText(w)}
		if !slices.Contains(places, at) {
			places = append(places, at)
		}
		waiters[at] = append(waiters[at], w)
	}
	for _, at := range places {
		e.tell(story.Event{Kind: story.Wait, Node: at.node, Text: waitText(waiters[at])}, waiters[at][0].Stack)
	}
}

// waitText describes the goroutines that wait at one line. The first has waited longest.
func waitText(waiters []kernel.Waiter) string {
	first := waiters[0]
	text := fmt.Sprintf("a goroutine has waited %s for a mutex", spanText(first.For))
	if len(waiters) > 1 {
		text = fmt.Sprintf("%d goroutines have waited up to %s for a mutex", len(waiters), spanText(first.For))
	}
	frames, _ := first.Stack.Frames()
	return text + story.InLibrary(frames) + holdersText(first)
}

// holdersText returns the end of a sentence that says who holds the mutex of a waiter, or "".
func holdersText(w kernel.Waiter) string {
	if w.IsForeign {
		return ", which was locked outside of the simulation, or copied while it was locked"
	}
	var texts []string
	for _, h := range w.Holders {
		text := holderText(h, w.Machine)
		if !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	const most = 3 // a mutex can have any number of readers
	if len(texts) > most {
		texts = append(texts[:most], "; there are more readers")
	}
	return strings.Join(texts, "")
}

// holderText returns the clause about one holder, for a waiter on a node.
func holderText(h kernel.Holder, node int) string {
	who := "its holder"
	if h.IsReader {
		who = "a reader"
	}
	switch {
	case h.IsWaiter:
		who += ", the waiting goroutine itself,"
	case h.Machine == node:
	case h.Machine == 0:
		who += " in the test"
	default:
		who += " on " + story.Name(h.Machine)
	}
	text := fmt.Sprintf("; %s locked it at %s", who, h.LockedAt)
	frames, _ := h.Stack.Frames()
	switch {
	case h.HasEnded:
		text += ", and has ended"
	case len(frames) > 0:
		text += fmt.Sprintf(", and is now in %s (%s)", frames[0].Function, story.Chain(frames))
	}
	return text
}

// Inherits implements kernel.Host. The story says so once for each pair of nodes.
func (h host) Inherits(p, dead *kernel.Process) {
	pair := [2]int{p.Machine, dead.Machine}
	if !h.Tells || slices.Contains(h.toldHeirs, pair) {
		return
	}
	h.toldHeirs = append(h.toldHeirs, pair)
	text := fmt.Sprintf("takes a mutex that %s held when it crashed; real processes share no memory", story.Name(dead.Machine))
	h.tell(story.Event{Kind: story.Wait, Node: p.Machine, Text: text}, h.stack())
}
