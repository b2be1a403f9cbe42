// Package validate checks the traces of real nodes against the model. It
// executes every recorded step again, with the algorithm's own functions, and
// reports the first step that the model does not allow.
//
// A step is valid if:
//   - it is the next step of its agent, in the state after the previous step;
//   - the agent's functions return the recorded state and messages;
//   - the message that it receives was sent to this agent, with this body, by a
//     durable step, and the network allows the delivery;
//   - that message crosses no break, and follows no loss of which an end with the
//     method Disconnected has not been told (see model.Break);
//   - the setting allows the wipe or restart, and a restart has the state that the
//     last durable step persisted.
//
// Steps that were rolled back are executed again, too, but no other agent may have
// received their messages.
//
// Valid steps can still leave what a search has tried, for example because a message
// was lost on a network that loses none, or there are more timeouts than its budget. Report.Notes
// says so.
//
// If a trace is missing or truncated, whatever depends on the missing part is
// assumed to be valid, and counted. Properties are evaluated wherever the states of all agents are
// known, unless they need what has happened before. Package tracelog specifies the format.
//
// Properties are evaluated after every durable step, in one order of all steps:
// each agent's steps in their order, a delivery after its sending, and otherwise
// by the nodes' clocks. A property of several agents might fail in another order.
//
// A countdown counts until it is due, also if its node is paused or its trace ends before that. The
// last state of such a node can show a lease that has ended, so a failure that ends with the lease
// does not count: see Report.Assumes. If a trace ends without a clean stop, a property is not judged
// where its result depends on whether the node was still alive.
package validate

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Check validates traces of a system: the files that Setting lists. It calls
// progress from time to time, unless that is nil, with the number of executed steps
// and of all steps. It returns a one-line error if a file cannot be read, is not a
// trace, or was written by a build with other types that no model.Layout describes,
// and if a property breaks a rule of model.Refines.
func Check(sys *model.System, files []string, progress func(done, of int)) (*Report, error) {
	c, err := newChecker(sys, files)
	if err != nil {
		return nil, err
	}
	c.run(progress)
	if c.properties.misuse != nil {
		return nil, c.properties.misuse
	}
	return c.report(), nil
}

// checker executes the steps of all agents in one order.
type checker struct {
	*machine.Machine
	ids        []model.ID // the agents that have traces, in order
	cursors    map[model.ID]*cursor
	network    *network
	properties *propertyChecker
	spent      map[model.Budget]int // wipes, restarts and timeouts so far
	stopAfter  *record              // nil to execute all steps; all agents begin in any case
	total      int                  // number of steps
	notes      map[noteKind]string
	result     Report
}

// cursor is a position in the trace of one agent.
type cursor struct {
	segments  []*segment
	index     int              // of the current segment
	executed  int              // number of executed steps of that segment
	state     []byte           // after them, encoded; nil before the first
	durable   []byte           // the state after the last durable step
	machine   *machine.Machine // that has made this step
	gap       bool             // an earlier part of the trace is missing
	emptiedAt int              // by the network's clock: its last start that has lost its queues
	timeline
}

func newChecker(sys *model.System, files []string) (*checker, error) {
	m, err := machine.New(sys)
	if err != nil {
		return nil, err
	}
	c := &checker{Machine: m, cursors: map[model.ID]*cursor{}, spent: map[model.Budget]int{}, notes: map[noteKind]string{}}
	c.result.Schema, c.result.Setting, c.result.Missing = Schema, trace.SettingOf(sys), []model.ID{}
	c.network = &network{sys: sys, cursors: c.cursors, messages: map[tracelog.Ref]*message{}, queues: map[[2]model.ID][]*message{}, latest: map[[2]model.ID]*message{}}
	c.network.connections = newConnections()
	c.properties = newPropertyChecker(m, c.network, &c.result)
	agents := map[model.ID][]*segment{}
	for _, name := range files {
		s, err := load(name, math.MaxInt)
		if err != nil {
			return nil, err
		}
		for _, text := range s.warnings {
			c.result.Warnings = append(c.result.Warnings, name+": "+text)
		}
		if err := sys.Has(s.head.Agent); err != nil {
			return nil, fmt.Errorf("%s: it is of agent %d: %w", name, s.head.Agent, err)
		}
		if err := s.translate(m); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		agents[s.head.Agent] = append(agents[s.head.Agent], s)
		c.total += len(s.steps)
		for _, id := range s.head.Outside {
			c.network.outside = c.network.outside.With(id)
		}
	}
	return c, c.addCursors(agents)
}

// addCursors takes the files of each agent.
func (c *checker) addCursors(agents map[model.ID][]*segment) error {
	for _, id := range c.Sys.Population() {
		if c.network.outside[id] {
			if agents[id] != nil {
				return fmt.Errorf("agent %d has a trace, but another one says that no node has run it: give the traces of one run", id)
			}
			c.result.Outside = append(c.result.Outside, id)
			continue
		}
		if agents[id] == nil {
			c.result.Missing = append(c.result.Missing, id)
			c.properties.stop(fmt.Sprintf("there is no trace of agent %d", id))
			continue
		}
		segments := join(agents[id])
		c.ids, c.cursors[id] = append(c.ids, id), &cursor{segments: segments, gap: segments[0].missing}
		if !segments[0].isFirst() {
			c.awaitSegment(segments[0], fmt.Sprintf("the beginning of the trace of agent %d is missing", id))
		}
	}
	return nil
}

// run executes steps until none is left or one is invalid.
func (c *checker) run(progress func(done, of int)) {
	for reached := false; ; {
		if c.result.Steps%1024 == 0 && progress != nil {
			progress(c.result.Steps, c.total)
		}
		r, ready := c.next()
		isPastTarget := r != nil && reached && r.Move != tracelog.Begin
		if r == nil || isPastTarget {
			return
		}
		err := errors.New("the message that it receives is sent only later")
		if ready {
			err = c.execute(r)
		}
		if err != nil {
			c.result.FirstInvalid = &Problem{Place: r.place, Point: r.Point, Move: moveText(&r.Step), Reason: firstLine(err), Unreadable: r.unreadable}
			if m, ok := errors.AsType[*mismatch](err); ok {
				c.result.FirstInvalid.Expected = m.expected
			}
			return
		}
		reached = reached || r == c.stopAfter
	}
}

// firstLine omits the stack of a panic.
func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// next returns the earliest of the agents' next steps that is ready: its message, if
// any, has been sent. If none is ready, it returns the earliest of all; nil at the end.
func (c *checker) next() (first *record, ready bool) {
	for _, id := range c.ids {
		r := c.cursors[id].next()
		if r == nil {
			continue
		}
		sent := c.network.sent(r)
		isBetter := first == nil || sent // a step whose message has been sent comes first
		if first != nil && sent == ready {
			isBetter = c.earlier(r, first)
		}
		if isBetter {
			first, ready = r, sent
		}
	}
	return first, ready
}

// earlier orders independent steps: all agents begin before anything else happens.
func (c *checker) earlier(a, b *record) bool {
	if begins := a.Move == tracelog.Begin; begins != (b.Move == tracelog.Begin) {
		return begins
	}
	return c.timeOf(a) < c.timeOf(b)
}

// next returns the agent's next step; nil at the end. It enters the next segment
// when the current one is finished.
func (c *cursor) next() *record {
	for c.executed == len(c.segments[c.index].steps) {
		if c.index == len(c.segments)-1 {
			return nil
		}
		c.index, c.executed, c.state = c.index+1, 0, nil
	}
	return &c.segments[c.index].steps[c.executed]
}
