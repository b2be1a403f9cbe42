package process

import (
	"math"

	"github.com/caulk-go/caulk/internal/bubble"
)

// Stacks contains where calls were made.
type Stacks map[*Call]bubble.Stack

// recordStack records where a call is made, if anything needs to know. Its Operation cannot tell, because
// several lines can make the same one.
func (c *call) recordStack() {
	p := c.owner.p
	if p.catalog.Direct || p.host.OnCall != nil {
		c.stack = bubble.CurrentStack()
	}
	if p.host.OnCall != nil {
		p.host.OnCall(c.Operation, c.stack)
	}
}

// Debugging has the methods of a process that only stories and debuggers need.
type Debugging struct{ *Process }

// Stacks returns the stacks of the open calls, if the catalog is direct. Call it in Run.
func (p Debugging) Stacks() Stacks {
	stacks := Stacks{}
	for _, c := range p.open {
		stacks[c.Call] = c.stack
	}
	return stacks
}

// ExpectMutexes makes all processes wait in the slow way, so that none is lost with ErrAgain.
func (h *Host) ExpectMutexes() { h.cautious = math.MaxInt }
