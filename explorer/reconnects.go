package explorer

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// A search with the limit 0 can stand for a system with late ends; see search.Search.StandFor. This file turns its paths into paths of that system.

// addReconnects does so for the violation of a report. It also says if a reduction has not counted reconnects.
func (r *reporter) addReconnects(report *Report) error {
	v := report.Violation
	if v == nil || r.shown == nil || !r.IsForest() && !r.Sys.Connections.IsOnDemand() {
		return nil
	}
	if r.IsForest() {
		if err := r.reconnectViolation(v); err != nil {
			return err
		}
	}
	if v.IsShortest && slices.ContainsFunc(v.Path, func(s trace.Step) bool { return s.Move == model.Reconnect.String() }) {
		v.IsShortest = false
		report.Notes = append(report.Notes, "the path is a shortest one if reconnects are not counted")
	}
	return nil
}

func (r *reporter) reconnectViolation(v *Violation) error {
	c, err := r.newReconnector(r.startOf(*r.shown))
	if err != nil {
		return err
	}
	prefix := len(v.Path)
	if v.LoopFrom != nil {
		prefix = *v.LoopFrom
	}
	c.follow(v.Path[:prefix])
	isOfRuns := func(p model.Property) bool {
		return p.Name == v.Property && (p.Kind.Liveness() || p.Kind == model.KindAtEnd)
	}
	if slices.ContainsFunc(r.Checker.Checked(), isOfRuns) { // no end of a fair run stays late
		for _, id := range r.System().Population() {
			c.reconnect(id, func(model.ID) bool { return true })
		}
	}
	if v.LoopFrom != nil {
		v.LoopFrom = new(len(c.steps))
	}
	c.follow(v.Path[prefix:])
	v.Path, v.Moves, r.numbers = c.steps, len(c.steps), c.numbers
	return c.err
}

// withReconnects is for the steps of any other path, from the start with an index.
func (r *reporter) withReconnects(start int, steps []trace.Step) ([]trace.Step, error) {
	if !r.IsForest() {
		return steps, nil
	}
	c, err := r.newReconnector(start)
	if err != nil {
		return nil, err
	}
	c.follow(steps)
	return c.steps, c.err
}

// reconnector makes the steps of a path of the limit 0 in the system itself. After an error, it does nothing.
type reconnector struct {
	*stepper.Stepper
	at    stepper.State
	steps []trace.Step
	err   error

	numbers []int // of the steps that are no reconnects, from 1
}

func (r *reporter) newReconnector(start int) (*reconnector, error) {
	s, err := stepper.New(r.System(), r.opts.HandlerTime)
	if err != nil {
		return nil, err
	}
	at, err := s.StartAt(start)
	return &reconnector{Stepper: s, at: at, steps: []trace.Step{}}, err
}

// follow makes some steps. Before each, its agent reconnects to the sender of its message, and to the receivers of the messages that it sends.
func (c *reconnector) follow(steps []trace.Step) {
	for _, step := range steps {
		c.reconnect(step.To, func(peer model.ID) bool { return peer == step.From })
		if move := c.find(step); !move.Move.Kind.Fault() { // a new process has new connections
			c.reconnect(step.To, func(peer model.ID) bool {
				return slices.ContainsFunc(c.Messages(move.Sent), func(m model.Message[any]) bool { return m.To == peer })
			})
		}
		c.make(c.find(step))
		c.numbers = append(c.numbers, len(c.steps))
	}
}

func (c *reconnector) find(step trace.Step) (move stepper.Choice) {
	if c.err != nil {
		return move
	}
	var moves []stepper.Choice
	if moves, c.err = c.Moves(c.at); c.err != nil {
		return move
	}
	if move, c.err = stepper.Find(moves, step.Label, step.Body); c.err != nil {
		c.err = fmt.Errorf("%s is not possible when its path is repeated with reconnects: %w", step.Label, c.err)
	}
	return move
}

func (c *reconnector) make(move stepper.Choice) {
	if c.err == nil {
		c.at, c.steps = move.Next, append(c.steps, trace.StepOf(c.Stepper, move))
	}
}

// reconnect lets an agent leave its broken connections to some peers, as far as it can without a notice.
func (c *reconnector) reconnect(id model.ID, isWanted func(peer model.ID) bool) {
	for c.err == nil {
		var moves []stepper.Choice
		moves, c.err = c.Make(c.at, model.Reconnect, id, nil)
		i := slices.IndexFunc(moves, func(m stepper.Choice) bool { return isWanted(m.Move.From) })
		if i < 0 {
			return
		}
		c.make(moves[i])
	}
}
