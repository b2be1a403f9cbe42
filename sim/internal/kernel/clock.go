package kernel

import (
	"container/heap"
	"time"
)

// Clock is the simulated time.
type Clock struct {
	now    time.Duration
	events events
}

// Now returns the time since the start.
func (c *Clock) Now() time.Duration { return c.now }

// After makes the driver call a function after a span. Those with the same time are called in the order in which they were
// added, before any goroutine runs at that time. The function must not block.
func (c *Clock) After(d time.Duration, do func()) {
	c.events.added++
	heap.Push(&c.events, event{c.now + d, c.events.added, do})
}

type event struct {
	at     time.Duration
	number int
	do     func()
}

// events is a heap, with the next event first.
type events struct {
	all   []event
	added int
}

func (e *events) Len() int      { return len(e.all) }
func (e *events) Swap(i, j int) { e.all[i], e.all[j] = e.all[j], e.all[i] }
func (e *events) Push(x any)    { e.all = append(e.all, x.(event)) }

func (e *events) Less(i, j int) bool {
	a, b := &e.all[i], &e.all[j]
	return a.at < b.at || a.at == b.at && a.number < b.number
}

func (e *events) Pop() any {
	last := e.all[len(e.all)-1]
	e.all = e.all[:len(e.all)-1]
	return last
}
