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

// seed returns the seed of the random numbers of a process with the habit Identity, given its Boot.
func (in Input) seed() uint64 { return uint64(in.Job+1)<<16 | uint64(in.Life) }

// ExpectMutexes makes all processes wait in the slow way, so that none is lost with ErrAgain.
func (h *Host) ExpectMutexes() { h.cautious = math.MaxInt }

// Suspend lets other processes start without ending this one, which must be alive. resume ends the current
// process, and makes this one alive again. The host must have the habit Identity.
func (p Debugging) Suspend() (resume func()) {
	h := p.host
	h.lookout.pause()
	defer h.lookout.resume()
	if !p.Alive() { // the lookout has just ended it
		return func() {}
	}
	restore, err := p.bubble.Suspend(p.boot.seed())
	h.Refuse(err)
	h.current.Store(nil)
	return func() {
		h.endCurrent()
		restore()
		h.current.Store(p.Process)
	}
}
