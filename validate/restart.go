package validate

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A restart depends only on the disk, so the model can make it at any time after a node's last
// step. The restarted world makes it just before the first countdown is due. The node then stays in
// that state, like one that restarts again before each expiry.

// outage is what the traces say about a node after the last durable step of an incarnation.
type outage struct {
	isStopped bool     // it was stopped properly
	next      *segment // begins with its next durable step, a restart or a wipe; nil if the traces lack that
}

// outage returns what follows the incarnation of the agent's last durable step.
func (c *cursor) outage() (o outage) {
	for _, s := range c.segments {
		switch {
		case s.head.Incarnation < c.last.Incarnation:
		case s.head.Incarnation == c.last.Incarnation:
			o.isStopped = s.stopped
		case s.missing:
			return o
		case s.durable > 0 && s.step(1) != nil:
			o.next = s
			return o
		}
	}
	return o
}

// earlyRestart is the restart of a silent node, at the beginning of its silence.
type earlyRestart struct {
	before, after model.View
	failsObserver bool
}

// restartEarly begins a silence in the restarted world. running lists the node's countdowns.
func (c *propertyChecker) restartEarly(s *silence, running []countdown) {
	step, ok := c.inventRestart(s)
	if !ok {
		return
	}
	w, now := c.restarted.clone(), c.network.clock-1
	c.applyInvented(w, s, step)
	s.restart = &earlyRestart{c.view(c.restarted, now, nil), c.view(w, now, nil), w.refutesObserver()}
	isKept := func(d countdown) bool { return c.isLeaseOnDisk(s, d.action, step.Timing) }
	if !slices.ContainsFunc(running, isKept) {
		c.restarted, s.isRestarted = w, true
	}
}

// inventRestart returns the next step of a silent node if the traces have it, and otherwise a
// restart that sends nothing. ok is false if the node has no disk, or if the handler fails.
func (c *propertyChecker) inventRestart(s *silence) (step invention, ok bool) {
	if s.next != nil {
		r := s.next.step(1)
		if !tracelog.First(r.Move) {
			return step, false // the step is invalid
		}
		step, err := c.invent(s, r.machine, r.Step, s.next.head.Kept)
		return step, err == nil
	}
	m, id := s.last.machine, s.last.Agent
	if !m.Sys.Node(id).Persists() {
		return step, false
	}
	disk, err := m.Kept(id, s.durable)
	if err != nil {
		return step, false
	}
	first := tracelog.Point{Agent: id, Incarnation: s.last.Incarnation + 1, Seq: 1}
	step, err = c.invent(s, m, tracelog.Step{Point: first, Move: tracelog.Restart}, disk)
	step.Sent = nil
	if !slices.Contains(c.Sys.Restart, id) {
		step.doubt = fmt.Sprintf("%s, and the system does not let it restart", s.cause())
	}
	return step, err == nil
}

// isLeaseOnDisk reports whether a countdown runs again after a restart, and ends for good with a
// write. Such a lease must end when it is due like any other, and only its expiry can end it.
func (c *propertyChecker) isLeaseOnDisk(s *silence, action string, restart model.Timing) bool {
	m := s.last.machine
	expiries := model.Countdowns(m.Sys.Node(s.last.Agent))
	bit := uint16(1) << slices.IndexFunc(expiries, func(a model.NodeAction) bool { return a.Name == action })
	if restart.Started&bit == 0 {
		return false
	}
	expiry, err := c.invent(s, m, s.expiry(action), s.durable)
	return err == nil && expiry.Timing.Started&bit == 0 && s.isWrite(expiry.After)
}
