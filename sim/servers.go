package sim

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// Servers are nodes that run the same program. S is the type of the server that each process of such a node has: a store, a member
// of a cluster, or a client of either.
//
// The methods call their functions on the node, so that the server uses the disk, address, clock and variables of its own process.
// Do not keep a server after such a function has returned.
type Servers[S any] struct {
	nodes   []*Node
	present map[*Node]S
	world   *World
	ref     // for package workload
}

// ErrDown is wrapped by the errors of Servers.On and Servers.Each if a node cannot run the function to its end.
var ErrDown = world.ErrDown

// Start adds count nodes, at least one, as World.Node does. Call it in the setup. start runs at the beginning and after each crash,
// and must return the server once the node is up.
//
// An error of start is a violation, unless the process has got an error by DiskErrors or FullDisks. The node then starts again.
// Options.Lost never takes the last of these nodes.
func Start[S any](w *World, count int, start func(n *Node) (S, error)) *Servers[S] {
	if count < 1 {
		w.world.Refuse(fmt.Sprintf("sim.Start is called for %d nodes: it needs at least one", count))
	}
	s := &Servers[S]{present: map[*Node]S{}, world: w, ref: w.ref}
	for range count {
		s.nodes = append(s.nodes, w.Node(func(n *Node) {
			server, err := start(n)
			if err != nil {
				w.world.FailStart(err)
			}
			s.present[n] = server
		}))
	}
	group := make([]*world.Node, count)
	for i, n := range s.nodes {
		group[i] = n.node
		n.node.Group = group
	}
	return s
}

// Nodes returns the nodes in the order of their IDs, in a new slice.
func (s *Servers[S]) Nodes() []*Node { return slices.Clone(s.nodes) }

// Action is World.Action for these nodes only. do gets the present server of its node. Calls can overlap, also on one node.
func (s *Servers[S]) Action(name string, times int, do func(n *Node, server S, arg int)) {
	s.world.world.AddAction(name, times, s.action(do))
}

// Exclusive is Action for something that must have its node to itself, such as a shutdown. A call begins only when no action and no
// function of On runs on the node. Until it returns, other actions of the node wait, and On treats the node as down. Actions that
// still wait when the process ends never happen. Calls on different nodes can overlap, and faults happen as usual.
func (s *Servers[S]) Exclusive(name string, times int, do func(n *Node, server S, arg int)) {
	a := s.action(do)
	a.IsExclusive = true
	s.world.world.AddAction(name, times, a)
}

func (s *Servers[S]) action(do func(*Node, S, int)) world.Action {
	a := s.world.action(func(n *Node, arg int) { do(n, s.present[n], arg) })
	for _, n := range s.nodes {
		a.Nodes = append(a.Nodes, n.node)
	}
	return a
}

// On calls do on one of these nodes, with its present server, and returns the result. It uses no network. Any goroutine of the execution
// can call it, but a check of Finally cannot. If the caller already runs on that node, On just calls do, also in an exclusive action.
//
// The error wraps ErrDown if the node is not up, if it is in an exclusive action, or if its process ends before do returns.
// With Options.Isolate, each process has its own sentinel errors of a library, so compare such errors within do.
func (s *Servers[S]) On(n *Node, do func(server S) error) error {
	if !slices.Contains(s.nodes, n) {
		panic("Servers.On is called with a node that is not one of Servers.Nodes")
	}
	return s.world.world.Visit(n.node, func() error { return do(s.present[n]) })
}

// Each calls do as On does, on one node after the other, except for nodes that are lost or that the test has stopped. It ends at the
// first error, and returns it with the name of the node. If no node is left, the error wraps ErrDown.
func (s *Servers[S]) Each(do func(n *Node, server S) error) error {
	err := fmt.Errorf("all nodes are lost or stopped: %w", ErrDown)
	for _, n := range s.nodes {
		if n.node.StaysDown() {
			continue
		}
		err = s.On(n, func(server S) error { return do(n, server) })
		if err != nil {
			return fmt.Errorf("node %d: %w", n.ID, err)
		}
	}
	return err
}
