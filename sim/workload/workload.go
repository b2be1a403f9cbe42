// Package workload has ready actions, goals and checks for a simulated cluster: KV for keys and values, Log for a log, a queue or a
// set, and Replicas for nodes that must converge. A test can have one workload of each kind, beside its own actions and checks.
//
// A workload consists of a few functions that call the system. They run on a node, get its present server, and can overlap. They need
// timeouts if a call can block for ever. The result of a write means:
//
//   - nil: the write is acknowledged, and must have taken effect;
//   - ErrRejected: the write must never take effect;
//   - any other error, or none because the node has crashed: the write can take effect at any later time, or never.
//
// The checks begin when all writes have returned. As with sim.World.Eventually, they are retried, and leave out the nodes that are lost or stopped. A test fails if no
// execution of its whole search has an acknowledged write. The file docs/clusters/workloads.md is the manual.
package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// ErrRejected, or an error that wraps it, says that a node has done nothing for a call, for example because it is not the leader.
// After the faults, KV and Log accept that a node rejects a read if another node answers it.
var ErrRejected = errors.New("the call is rejected")

// The properties of more than one workload.
const (
	readsSucceed  = "reads succeed"
	writesSucceed = "writes succeed"
)

const defaultTimes = 12

// call is a read or a write. Its times are those of client.tick.
type call struct {
	value      string // that is written or read; "" is no value
	begin, end int    // end is never, unless the call has succeeded
	isRejected bool
	isSeen     bool // a read has returned the value of this write
}

const never = math.MaxInt

// precedes reports whether a call has succeeded before another one has begun.
func (c *call) precedes(other *call) bool { return c.end < other.begin }

// client makes the calls of a workload in one execution. It needs no lock, because goroutines are not preempted in this package.
type client[S any] struct {
	servers *sim.Servers[S]
	world   *world.World
	times   int
	clock   int
	probes  int
}

func newClient[S any](servers *sim.Servers[S], times int) *client[S] {
	return &client[S]{servers: servers, world: world.Behind(servers), times: cmp.Or(times, defaultTimes)}
}

// tick returns a logical time. The clocks of nodes disagree, and many things happen at one simulated instant.
func (c *client[S]) tick() int {
	c.clock++
	return c.clock
}

func (c *client[S]) begin(value string) *call {
	return &call{value: value, begin: c.tick(), end: never}
}

// finish records the result of a call, and returns it.
func (c *client[S]) finish(made *call, err error) error {
	if err == nil {
		made.end = c.tick()
	}
	made.isRejected = errors.Is(err, ErrRejected)
	return err
}

// addWrite adds an action whose outcome is a step of the story, and the goal that it is acknowledged.
func (c *client[S]) addWrite(name string, times int, operands func(arg int) string, write func(server S, arg int) error) {
	acknowledged := c.world.AddGoal(name + " is acknowledged")
	label := func(arg int) string { return name + "(" + operands(arg) + ")" }
	c.servers.Action(name, times, func(_ *sim.Node, server S, arg int) {
		err := c.world.Awaited(label(arg), func() error { return write(server, arg) }) // a late acknowledgement counts, too
		if err != nil {
			c.world.Note(fmt.Sprintf("%s fails: %v", label(arg), err))
			return
		}
		c.world.Note(label(arg) + " is acknowledged")
		acknowledged()
	})
	c.world.Label(name, label)
}

// readEach reads on all nodes, and returns the first error. Nodes can reject the read, but not all of them.
func (c *client[S]) readEach(read func(*sim.Node, S) error) error {
	var rejection error
	isAnswered := false
	err := c.servers.Each(func(n *sim.Node, server S) error {
		err := read(n, server)
		if errors.Is(err, ErrRejected) {
			rejection = err
			return nil
		}
		isAnswered = true
		return err
	})
	if err == nil && !isAnswered {
		return fmt.Errorf("no node answers: %w", rejection)
	}
	return err
}

// probe writes a new value on one node after the other, until one acknowledges it. Reads alone would not notice that a cluster
// can never write again.
func (c *client[S]) probe(write func(server S, value string) error) error {
	var failure error
	for _, n := range c.servers.Nodes() {
		c.probes++
		value := fmt.Sprint("last", c.probes)
		err := c.servers.On(n, func(server S) error { return write(server, value) })
		if err == nil {
			return nil
		}
		saysLittle := errors.Is(err, ErrRejected) || errors.Is(err, sim.ErrDown)
		if failure == nil || !saysLittle {
			failure = fmt.Errorf("no node acknowledges a write; node %d: %w", n.ID, err)
		}
	}
	return failure
}
