package sim

// BeginWhen delays all faults and actions until a condition holds, such as "the cluster has formed". Options.Duration starts then.
//
// Once all nodes are up or stopped, the checks are called as those of Eventually are. A nil check waits only for the nodes. It is a
// violation of the condition if it does not hold within Options.Recovery.
func (w *World) BeginWhen(condition string, check func() error) {
	if check == nil {
		check = func() error { return nil }
	}
	w.world.AddCondition(condition, check)
}

// Operation is Action for an operator, who stops and starts nodes, or cuts and heals links. do runs on the test's own machine, so no
// fault interrupts it, and n can be down. Calls can overlap. The checks of Eventually wait until all have returned, which must happen
// within Options.Recovery after the last fault. The checks then have that time again.
func (w *World) Operation(name string, times int, do func(n *Node, arg int)) {
	a := w.action(do)
	a.IsOperation = true
	w.world.AddAction(name, times, a)
}

// IsUp reports whether the node runs, and its start function has returned.
func (n *Node) IsUp() bool { return n.node.IsUp }

// Stop ends the process of the node as a crash does. The node stays down until Start, and Eventually does not wait for it. If the
// caller runs on that node, Stop does not return. In the setup, it declares a node that is added to the cluster later.
func (n *Node) Stop() { n.world.Stop(n.node) }

// PowerOff is Stop by a power failure: the disk keeps any part of what was not synced, and peers are not told.
func (n *Node) PowerOff() { n.world.PowerOff(n.node) }

// Start starts a node after Stop or PowerOff, unless it is lost. It does not wait until the node is up.
func (n *Node) Start() { n.world.Start(n.node) }

// Restart is Stop and Start in one step, so an action can restart its own node.
func (n *Node) Restart() { n.world.Restart(n.node) }

// Cut makes the links between a node and some others carry nothing, in both directions, until Heal. The others can include the node.
func (n *Node) Cut(others ...*Node) {
	for _, other := range others {
		n.world.Sever(n.node, other.node, true)
	}
}

// Heal undoes Cut. It ends no fault of the search.
func (n *Node) Heal(others ...*Node) {
	for _, other := range others {
		n.world.Sever(n.node, other.node, false)
	}
}
