package validate

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A kill looks like a truncated trace. So when a countdown of a silent node is due, the node has
// either made the expiry, or was dead. The checker follows both cases:
//
//   - In the timed world, the node makes each expiry, and its messages are delayed. The model has
//     that run, so a proved property holds there. A property that holds there also holds in reality,
//     where the node has done the same, or holds nothing because it is dead.
//   - In the traced world, the node has crashed after its last step.
//
// A property is violated if it fails in both. If it fails only in the timed world, it is not judged.

// silence is what a node may have done since its last durable step.
type silence struct {
	durable, state []byte // before and after the expiries, in the types of its own machine
	last           *record
	expiries       int
	hasSent        bool
	failure        error // why its state is not known; nil if it is
}

var errNoTick = errors.New("its trace does not say how long a tick lasts")

// silenceOf returns the silence of an agent, which it begins if necessary.
func (c *propertyChecker) silenceOf(id model.ID, durable []byte) *silence {
	if c.timed == nil {
		c.timed = &world{states: slices.Clone(c.traced.states), memory: c.traced.memory}
	}
	if c.silent[id] == nil {
		c.silent[id] = &silence{durable: durable, state: durable}
	}
	return c.silent[id]
}

// expire makes an expiry in the timed world. last is the agent's last durable step.
func (c *propertyChecker) expire(s *silence, last *record, step tracelog.Step) (model.Timing, error) {
	id := step.Agent
	o, err := last.machine.Execute(&step, s.state)
	if err != nil { // for example, because it makes a choice
		return o.Timing, fmt.Errorf("its expiry %q cannot be repeated: %s", step.Action, firstLine(err))
	}
	state, err := c.Adopt(id, o.After, last.machine)
	if err != nil {
		return o.Timing, err
	}
	s.state, s.last, s.hasSent = o.After, last, s.hasSent || len(o.Sent) > 0
	move := model.Move{Kind: model.Act, From: id, To: id, Action: step.Action}
	e := model.Event{Move: move, Agent: id, Before: c.timed.states[id-1], After: c.States[id-1].MustDecode(string(state))}
	c.apply(c.timed, last, e, o.Sent)
	return o.Timing, nil
}

// endSilence precedes a step of an agent. If the step shows that the expiries have not happened, and
// the timed world thus leaves the model, endSilence returns the reason for not judging it.
func (c *propertyChecker) endSilence(id model.ID) (undone string) {
	s := c.silent[id]
	delete(c.silent, id)
	if s == nil {
		return ""
	}
	if isRunOfModel := s.failure == nil && !s.hasChangedDisk(); isRunOfModel {
		return ""
	}
	undone = whenDead(id)
	if c.isObserved(id) {
		c.timed.doubt = cmp.Or(c.timed.doubt, undone)
	}
	return undone
}

// hasChangedDisk reports whether a restart would find another state after the expiries.
func (s *silence) hasChangedDisk() bool {
	m, id := s.last.machine, s.last.Agent
	if !m.Sys.Node(id).Persists() {
		return false
	}
	before, err := m.Kept(id, s.durable)
	after, otherErr := m.Kept(id, s.state)
	return cmp.Or(err, otherErr) != nil || !bytes.Equal(before, after)
}

func whenDead(id model.ID) string {
	return fmt.Sprintf("it depends on when agent %d has ended, which no trace shows", id)
}
