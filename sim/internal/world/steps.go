package world

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// schedule makes a step happen at its time.
func (w *World) schedule(s plan.Step) {
	before := make([]int, len(w.nodes)) // the requests of each node
	w.kernel.After(max(0, s.At-w.test.Duration/20), func() {
		for i, n := range w.nodes {
			before[i] = n.Host.Requests
		}
	})
	w.kernel.After(s.At, func() {
		if w.isEnding {
			return
		}
		for _, n := range w.targets(s, before) {
			s.Node = n.ID
			switch {
			case s.Kind == plan.Action:
				w.act(n, s)
			case n.isSpared(s.Kind):
				continue
			case s.After > 0:
				w.armed = append(w.armed, armedFault{Step: s})
			default:
				w.fault(n, s, nil)
			}
			if s.Kind != plan.Action && !s.AtNested { // that is added to a finished plan, whose other steps must keep their nodes
				w.previous = n.ID
			}
		}
	})
}

func (e *execution) targets(s plan.Step, before []int) []*Node {
	switch {
	case s.Node > 0:
		return e.nodes[s.Node : s.Node+1]
	case s.Node == plan.All:
		return e.nodes[1:]
	case s.Node == plan.Previous && e.previous > 0:
		return e.nodes[e.previous : e.previous+1]
	}
	recent := func(n *Node) int { return n.Host.Requests - before[n.ID] }
	busiest := e.nodes[1+kernel.Mix(e.plan.Seed, uint64(s.At))%uint64(e.Shape.Nodes)]
	for _, n := range e.nodes[1:] {
		if n.isRunning() && (recent(n) > recent(busiest) || !busiest.isRunning()) {
			busiest = n
		}
	}
	return []*Node{busiest}
}

// bootAfter starts a node after a span, and some microseconds that differ between nodes. Processes that seed a generator with the
// time would otherwise get the same random timeouts, and could split every vote.
func (e *execution) bootAfter(n *Node, d time.Duration) {
	id := uint64(n.ID)
	own, common := kernel.Mix(e.plan.Seed, id), kernel.Mix(e.plan.Seed, 0)
	switch {
	case !e.kernel.Legacy.StaggersOnlyFirstBoot:
		slot := (id*(common|1) + common>>32) % 64                                       // an odd factor gives each ID another one
		d += time.Duration(slot*1000+250+own%500) * 1e6 / time.Duration(1e6+e.drift(n)) // on its own clock
	case n.process == nil:
		d += time.Duration(own%1000*64 + id)
	}
	e.kernel.After(d, func() { e.boot(n) })
}

func (e *execution) boot(n *Node) {
	if n.isStopped || n.IsLost || n.isRunning() || e.isCleaning {
		return
	}
	e.tellEnd(n.ID, down)
	if n.process != nil {
		e.tell(story.Event{Kind: story.Action, Node: n.ID, Text: "starts again"}, nil)
	}
	n.Host.PowerOn()
	n.process = e.kernel.NewProcess(n.ID, e.drift(n))
	n.starter = bubble.Thread{}
	n.process.Go(func() {
		n.starter = bubble.Running()
		defer func() { n.starter = bubble.Thread{} }()
		e.kernel.Initialize()
		n.start()
		n.IsUp, n.wasUp = true, true
	})
}

// drift returns how fast the clock of a node is. The extremes are what a lease must allow for.
func (e *execution) drift(n *Node) int64 {
	if n.trust != nil && !n.trust.Drifts {
		return 0
	}
	return e.plan.Drift * (int64(kernel.Mix(e.plan.Seed+1, uint64(n.ID))%3) - 1)
}

// FocusSpan is for how long the points after plan.Plan.Focus are counted: a few messages and syncs.
const FocusSpan = 10 * time.Millisecond

// armedFault is a fault that waits for a point.
type armedFault struct {
	plan.Step
	locks []string // that it has counted
}

func (f *armedFault) counts(at kernel.Point) bool {
	switch {
	case f.AtNested:
		return false
	case f.AtLock:
		return at.Locks && !slices.Contains(f.locks, at.Line)
	}
	return at.ChangesDisk || !f.AtDisk
}

// Point counts down the faults that wait for a point of a process.
func (h host) Point(p *kernel.Process, at kernel.Point) {
	if h.nodes[p.Machine].isFaultless() { // sweeps would waste their plans on these points
		return
	}
	if since := h.planTime() - h.plan.Focus; h.plan.Focus > 0 && h.phase == inPlan && 0 <= since && since < FocusSpan {
		h.Points[p.Machine]++
	}
	if at.ChangesDisk && h.phase == inPlan && p.Machine > 0 {
		n := h.nodes[p.Machine]
		n.changes++
		h.Changes = max(h.Changes, n.changes)
		if !n.wasUp {
			h.ChangesAtStart = max(h.ChangesAtStart, n.changes)
		}
	}
	due := -1
	for i := range h.armed {
		f := &h.armed[i]
		if f.Node != p.Machine || !f.counts(at) {
			continue
		}
		if f.AtLock {
			f.locks = append(f.locks, at.Line)
		}
		f.After--
		if f.After <= 0 {
			due = i
		}
	}
	if due < 0 {
		return
	}
	s := h.armed[due].Step
	h.armed = slices.Delete(h.armed, due, due+1)
	h.Fired[s.At] = h.planTime()
	h.fault(h.nodes[s.Node], s, h.stack())
	if s.Kind == plan.Stall {
		h.kernel.Sleep(s.For)
	} else {
		h.kernel.Yield()
	}
}

// mayBeLost reports whether a node can stay down for good. The last one of a group cannot, because its checks need a node to run on.
func (n *Node) mayBeLost() bool {
	isLeft := func(other *Node) bool { return other != n && !other.StaysDown() }
	isLast := n.Group != nil && !slices.ContainsFunc(n.Group, isLeft)
	return n.trust == nil && !isLast
}

// fault makes a fault. The stack is that of its point, if it has one.
func (e *execution) fault(n *Node, s plan.Step, stack bubble.Stack) {
	peers := e.peers(n, s.Peers)
	switch {
	case s.Kind.IsOfDisk():
		e.diskFaults = append(e.diskFaults, &diskFault{Step: s})
		return
	case s.Kind == plan.Jump: // also while the node is down
	case s.Kind.IsLocal() && !n.isRunning(), !s.Kind.IsLocal() && e.Shape.Nodes == 1, s.Kind.Damages() && !e.mayDamage(n):
		return
	}
	s.IsFinal = s.IsFinal && s.Kind.Restarts() && e.Lost < e.test.Lost && n.mayBeLost()
	until := e.kernel.Now() + s.For
	e.calm = max(e.calm, until)
	if !s.Kind.Damages() { // which counts only if there is something to damage
		e.count(s)
	}
	e.tellFault(n, s, peers, stack)
	switch s.Kind {
	case plan.Jump:
		e.kernel.Wall[n.ID] += e.jumpTo(n, s.Ahead)
	case plan.Crash, plan.Power, plan.Corrupt, plan.Wipe:
		e.crash(n, s)
	case plan.Pause:
		e.kernel.Pause(n.process, s.For)
	case plan.Partition:
		e.partition(append(peers, n.ID), until)
	}
	for _, peer := range peers {
		out, in := e.network.Link(n.ID, peer), e.network.Link(peer, n.ID)
		switch s.Kind {
		case plan.Mute:
			out.Cut = max(out.Cut, until)
		case plan.Deafen:
			in.Cut = max(in.Cut, until)
		case plan.Slow:
			out.Slow, out.Lag = max(out.Slow, until), s.For/2
			e.calm = max(e.calm, until+out.Lag)
		case plan.Lossy:
			out.Lossy = max(out.Lossy, until)
		case plan.Reset:
			n.Host.Reset(peer)
		}
	}
}

func (e *execution) count(s plan.Step) { e.Faults[slices.Index(plan.Faults(), s.Kind)]++ }

// peers returns the IDs that a plan.Step.Peers stands for, sorted.
func (e *execution) peers(n *Node, set uint64) (ids []int) {
	count := e.Shape.Nodes
	for i := range count - 1 {
		if set&(1<<i) != 0 {
			ids = append(ids, 1+(n.ID+i)%count)
		}
	}
	slices.Sort(ids)
	return ids
}

func (e *execution) partition(side []int, until time.Duration) {
	for a := 1; a <= e.Shape.Nodes; a++ {
		for b := 1; b <= e.Shape.Nodes; b++ {
			if l := e.network.Link(a, b); slices.Contains(side, a) != slices.Contains(side, b) {
				l.Cut = max(l.Cut, until)
			}
		}
	}
}

// end ends the process of a node, if it has one, in the way of a step.
func (e *execution) end(n *Node, s plan.Step) {
	n.IsUp = false
	if s.Kind == plan.Power {
		n.Host.PowerOff()
		e.kernel.PowerOff(n.ID)
	}
	if n.isRunning() {
		e.kernel.Kill(n.process)
		e.system.Exit(n.process)
	}
	e.endActivity(n)
	e.changeDisk(n, s)
}

func (e *execution) crash(n *Node, s plan.Step) {
	e.tellDown()
	e.end(n, s)
	if s.IsFinal {
		n.IsLost = true
		e.Lost++
		return
	}
	e.bootAfter(n, s.For)
}
