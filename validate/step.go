package validate

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// mismatch is the error for a step that has another result in the model.
type mismatch struct{ reason, expected string }

func (m *mismatch) Error() string { return m.reason }

// execute executes an agent's next step, and returns an error if the model does not
// allow it, or if its result differs from the recorded one.
func (c *checker) execute(r *record) error {
	cur := c.cursors[r.Agent]
	s := cur.segments[cur.index]
	if r.defect != "" {
		return errors.New(r.defect)
	}
	isBeginning := cur.index == 0 && s.isFirst()
	if cur.executed == 0 && s.missing && !isBeginning {
		cur.gap = true
		c.awaitSegment(s, missingPart(r.Agent))
		c.awaitSenders(s)
	}
	before, err := c.stateBefore(cur, s, r)
	if err != nil {
		return err
	}
	o, err := r.machine.Execute(&r.Step, before)
	switch {
	case err != nil:
		return err
	case !r.translation.Matches(r.After, o.After):
		return &mismatch{"the state after it is different", r.machine.FormatState(r.Agent, o.After)}
	case !r.machine.EqualSent(r.Sent, o.Sent):
		return &mismatch{"it sends " + c.ListSent(r.Sent), "it sends " + c.ListSent(o.Sent)}
	}
	if r.Move == tracelog.Act && slices.Contains(machine.Actions(model.Timer, r.machine.Sys.Node(r.Agent)), r.Action) {
		c.spend(model.Timeouts)
	}
	durable := r.Seq <= s.durable
	if durable {
		c.network.clock++
	}
	if r.Move == tracelog.Deliver {
		assumed, err := c.network.receive(r, durable)
		if err != nil {
			return err
		}
		if durable {
			c.result.Received++
		}
		if durable && assumed {
			c.result.Assumed++
			c.awaitSending(r.Message.Ref.Point)
		}
	}
	cur.state = o.After
	cur.executed++
	c.result.Steps++
	if !durable {
		c.result.Undone++
		return nil
	}
	c.makeDurable(r, o)
	return nil
}

// makeDurable lets the network and the properties see a step.
func (c *checker) makeDurable(r *record, o machine.Outcome) {
	cur := c.cursors[r.Agent]
	s := cur.segments[cur.index]
	cur.durable = o.After
	cur.machine = r.machine
	c.result.Done++
	if r.Move == tracelog.Restart || r.Move == tracelog.Wipe {
		c.network.restart(r.Agent)
		if !s.head.HasQueues {
			cur.emptiedAt = c.network.clock
		}
	}
	c.noteProposal(r, s.step(r.Seq-1))
	c.passTime(r, o)
	c.network.connections.step(r)
	c.network.send(r, cur.now)
	c.properties.step(r, o.After, o.Chosen.Text)
	c.awaitExpiries(cur)
}

// spend counts a fault or timeout, and reports whether that exceeds its budget.
func (c *checker) spend(b model.Budget) (isOver bool) {
	c.spent[b]++
	limit, isLimited := c.Sys.Budgets[b]
	isOver = isLimited && c.spent[b] > limit
	if isOver && c.result.Violation == nil && c.properties.noPath == "" {
		c.properties.noPath = fmt.Sprintf("it has more %s than the setting's budget of %d", b, limit)
	}
	return isOver
}

// stateBefore returns the state in which a step was made: nil for a new agent, what the
// disk had for a restart.
func (c *checker) stateBefore(cur *cursor, s *segment, r *record) ([]byte, error) {
	switch first := tracelog.First(r.Move); {
	case r.Seq == 1 && !first:
		return nil, errors.New("the first step of an incarnation must be begin, wipe or restart")
	case r.Seq == 1:
		return c.firstState(cur, s, r)
	case first:
		return nil, fmt.Errorf("only the first step of an incarnation can be a %s", r.Move)
	}
	state := cur.state
	if cur.executed == 0 {
		if !s.missing {
			return nil, errors.New("the file does not begin where the one before it ends")
		}
		state = s.head.State
	}
	for _, h := range s.later {
		if h.Seq == r.Seq-1 && !bytes.Equal(h.State, state) {
			return nil, &mismatch{"the state in the head of the file is not the one after the previous step", r.machine.FormatState(r.Agent, state)}
		}
	}
	if !r.translation.Matches(r.Before, state) {
		return nil, &mismatch{"the state before it is not the one after the previous step", r.machine.FormatState(r.Agent, state)}
	}
	return state, nil
}

// firstState returns the state in which an agent begins an incarnation: nil or, for a
// restart, what its disk had.
func (c *checker) firstState(cur *cursor, s *segment, r *record) ([]byte, error) {
	switch {
	case r.Move == tracelog.Begin && cur.durable != nil:
		return nil, errors.New("the agent began before: it can only be wiped or restarted")
	case r.Move == tracelog.Begin:
		return nil, nil
	case cur.index == 0 && cur.durable == nil && s.head.Incarnation == 0:
		return nil, fmt.Errorf("an agent must begin before a %s", r.Move)
	}
	allowed, budget, field := c.Sys.Wipe, model.Wipes, "System.Wipe"
	if r.Move == tracelog.Restart {
		allowed, budget, field = c.Sys.Restart, model.Restarts, "System.Restart"
	}
	if !slices.Contains(allowed, r.Agent) {
		return nil, fmt.Errorf("the setting does not allow a %s of agent %d: add it to %s (--%[1]s) in the system of the nodes, and check that system", r.Move, r.Agent, field)
	}
	isOver := c.spend(budget)
	limit := c.Sys.Budgets[budget]
	isTolerated := r.Move == tracelog.Restart && limit > 0
	if isOver && !isTolerated {
		return nil, fmt.Errorf("it exceeds the setting's budget of %d %s: raise it in System.Budgets (--max-%[2]s)", limit, budget)
	}
	if r.Move == tracelog.Wipe {
		return nil, nil
	}
	return c.diskState(cur, s, r)
}

// diskState returns the state that a restarted agent found on its disk. It must be the
// one that the agent's last durable step persisted.
func (c *checker) diskState(cur *cursor, s *segment, r *record) ([]byte, error) {
	found := s.head.Kept
	if found == nil || !r.translation.Matches(r.Kept, found) {
		return nil, errors.New("the state on its disk is not the one in the head of the file")
	}
	if r.Durable == nil {
		return nil, errors.New("it does not name the last step that was durable on its disk")
	}
	// A node stores a new agent before it traces its first step, and can be killed in between.
	hasIt := func(s *segment) bool { return s.head.Incarnation == r.Durable.Incarnation && len(s.steps) > 0 }
	isUntraced := r.Durable.Seq == 1 && r.Durable.Incarnation < r.Incarnation && !slices.ContainsFunc(cur.segments, hasIt)
	switch _, last, incomplete := find(cur.segments, *r.Durable); {
	case last == nil && (incomplete || isUntraced):
		c.properties.await(r.Point, fmt.Sprintf("the traces do not show what agent %d had on its disk", r.Agent))
		return found, nil
	case last == nil:
		return nil, fmt.Errorf("its disk names step %d as the last durable one, but the agent never made it", r.Durable.Seq)
	case cur.durable == nil:
		return nil, errors.New("its disk has a state, but no step of the agent was durable")
	}
	persisted, err := cur.machine.Kept(r.Agent, cur.durable)
	if err == nil {
		persisted, err = r.machine.Adopt(r.Agent, persisted, cur.machine)
	}
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(found, persisted) {
		return nil, &mismatch{fmt.Sprintf("the state on its disk is not the one that its last durable step, %d, persisted", r.Durable.Seq), r.machine.FormatState(r.Agent, persisted)}
	}
	return found, nil
}

// moveText describes a step in a few words; it is empty for a defective line.
func moveText(s *tracelog.Step) string {
	switch {
	case s.Message != nil && s.Move == machine.NoticeMove:
		return fmt.Sprintf("%s from %d", s.Move, s.Message.From)
	case s.Message != nil:
		return fmt.Sprintf("%s %s from %d", s.Move, s.Message.Text, s.Message.From)
	case s.Action != "":
		return s.Action
	}
	return s.Move
}
