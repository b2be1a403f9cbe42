package workload

import (
	"fmt"
	"strconv"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Replicas is the workload of nodes that must agree in the end, such as the members of a gossip protocol or the copies of a CRDT.
//
// After the faults, each node must eventually return its state ("reads succeed"), and all states must be equal ("replicas converge").
// Some node must then acknowledge one more change ("writes succeed"), and the states must become equal again.
//
// It does not check what they agree on, so all replicas can lose a change; KV and Log notice that. The test fails unless some
// execution ends in another state than the one before its first change.
type Replicas[S any] struct {
	// Change changes the state at one node. arg is a positive number that no other call in the execution gets.
	Change func(server S, arg int) error

	// State describes the node's own copy of the state. Equal states must have equal texts, so sort what has no order; fmt.Sprint
	// sorts the keys of a map. It can return an error for a state in which the node must not stay.
	State func(server S) (string, error)

	// Times is the most changes in an execution. The default is 12.
	Times int
}

// AddTo adds the workload to at least two servers, with the action "change". Call it in the setup.
func (r Replicas[S]) AddTo(servers *sim.Servers[S]) {
	c := newClient(servers, r.Times)
	if r.Change == nil || r.State == nil || len(servers.Nodes()) < 2 {
		c.world.Refuse("a workload.Replicas needs Change, State and at least two nodes")
	}
	var before *string // the first state that a change has found
	highest := 0       // of the arguments
	c.addWrite("change", c.times, strconv.Itoa, func(server S, arg int) error {
		highest = max(highest, arg)
		if before == nil {
			state, err := r.State(server)
			if err == nil {
				before = &state
			}
		}
		return r.Change(server, arg)
	})
	changed := c.world.AddGoal("the replicas agree on a changed state")
	converge := func() error {
		var all []replica
		err := servers.Each(func(n *sim.Node, server S) error {
			state, err := r.State(server)
			all = append(all, replica{n.ID, state})
			return err
		})
		if err != nil {
			return err
		}
		if err := checkEqual(all); err != nil {
			return err
		}
		if len(all) > 1 && before != nil && *before != all[0].state {
			changed()
		}
		return nil
	}
	c.world.AddEventually(readsSucceed, confirmed(c.world, converge))
	c.world.AddProbe(writesSucceed, func() error {
		return c.probe(func(server S, _ string) error { return r.Change(server, highest+c.probes) })
	})
	c.world.AddProbe(readsSucceed, confirmed(c.world, converge))
}

type replica struct {
	node  int
	state string
}

// checkEqual returns an error that names a replica whose state is not the most common one.
func checkEqual(all []replica) error {
	counts := map[string]int{}
	common := all[0]
	for _, r := range all {
		counts[r.state]++
		if counts[r.state] > counts[common.state] {
			common = r
		}
	}
	for _, r := range all {
		if r.state != common.state {
			reason := fmt.Sprintf("node %d has %q, but node %d has %q", r.node, r.state, common.node, common.state)
			return &world.Unmet{Property: "replicas converge", Reason: reason}
		}
	}
	return nil
}
