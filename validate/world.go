package validate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// world is a system state without the messages that the traces show. silence.go lists the worlds.
type world struct {
	states  []any      // by agent; nil before it begins, and for a stand-in
	memory  any        // of the observer
	delayed []*message // those of invented steps

	// A guess says why a part of the world could also be otherwise. It is empty if the part is certain.
	// A property that reads a guess can be violated, but is not known to hold.
	guesses                   []string // by agent
	memoryGuess, networkGuess string
}

func (w *world) clone() *world {
	other := *w
	other.states, other.guesses = slices.Clone(w.states), slices.Clone(w.guesses)
	other.delayed = slices.Clip(w.delayed)
	return &other
}

// addGuess adds a guess, which can be empty, to the state of an agent, and to the observer if that
// sees the agent.
func (c *propertyChecker) addGuess(w *world, id model.ID, guess string) {
	w.guesses[id-1] = cmp.Or(w.guesses[id-1], guess)
	if c.isObserved(id) {
		w.memoryGuess = cmp.Or(w.memoryGuess, guess)
	}
}

func (c *propertyChecker) isObserved(id model.ID) bool {
	return c.Sys.Observer != nil && c.Sys.Observer.Sees(id)
}

// apply makes an event in a world, from the state that its agent has there. It returns the error of
// the observer.
func (c *propertyChecker) apply(w *world, e model.Event, sent []tracelog.Sent) error {
	e.Before = w.states[e.Agent-1]
	w.states[e.Agent-1] = e.After
	return c.observe(w, e, sent)
}

// observe shows an event to the observer. If that fails, it keeps its memory.
func (c *propertyChecker) observe(w *world, e model.Event, sent []tracelog.Sent) error {
	if !c.isObserved(e.Agent) || c.unknownMemory != "" {
		return nil
	}
	e.Sent = c.messages(e.Agent, sent)
	memory := w.memory
	next, err := call.Guard(call.Site{What: "the observer"}, machine.Limit, func() (any, error) { return c.Sys.Observer.See(memory, e), nil })
	if err != nil {
		return err
	}
	return c.setMemory(w, next)
}

// trial is a durable step in one world.
type trial struct {
	before, after stepper.View
	world         *world // after the step
	err           error  // of the observer
}

// try makes a step in a copy of a world, in which some agents have crashed.
func (c *propertyChecker) try(w *world, t *transition, crashed model.IDSet) trial {
	after := w.clone()
	err := c.apply(after, t.event, t.Sent)
	return trial{c.view(w, c.network.clock-1, crashed), c.view(after, c.network.clock, crashed), after, err}
}

func (c *propertyChecker) checkObserver(r *record, err error) {
	if err != nil {
		c.failed(r, noPanic, err)
	}
}

// setMemory stores a copy of the observer's memory in its normal form, as a search does. It keeps the pointers,
// because the observer can have constants that no agent has.
func (c *propertyChecker) setMemory(w *world, memory any) error {
	normal, _, err := c.Codecs.Memory.CopyAround(memory)
	if err != nil {
		return fmt.Errorf("the observer returns an invalid value: %w", err)
	}
	w.memory = normal
	return nil
}

// lack records that a property has read what no trace shows, unless the reason is empty.
func (c *propertyChecker) lack(reason string) { c.unknown = cmp.Or(c.unknown, reason) }

// view returns a world as it is now, in which some agents have crashed. The values that it returns
// are shared.
func (c *propertyChecker) view(of *world, time int, crashed model.IDSet) stepper.View {
	w := of.clone()
	return stepper.View{
		Sys: c.Sys,
		Local: func(id model.ID) model.Local {
			if c.network.outside[id] {
				c.lack(fmt.Sprintf("it reads %s, a stand-in", c.Sys.NameOf(id)))
			}
			c.guess = cmp.Or(c.guess, w.guesses[id-1])
			c.reads.add(id)
			return model.Local{State: w.states[id-1], Crashed: crashed[id]}
		},
		Memory: func() any {
			c.lack(c.unknownMemory)
			c.reads.hasObserver = true
			c.guess = cmp.Or(c.guess, w.memoryGuess)
			return w.memory
		},
		Network: func() []model.Message[any] {
			if len(c.result.Outside) > 0 {
				c.lack("it reads the network, and no trace shows the messages of stand-ins there")
			}
			if c.result.NotJudged != "" {
				c.lack("it reads the network, and " + c.result.NotJudged)
			}
			if c.network.connections.hasBroken {
				c.lack("it reads the network, and " + hiddenBreaks)
			}
			c.guess = cmp.Or(c.guess, w.networkGuess, cmp.Or(w.guesses...))
			return c.inFlight(time, w.delayed, c.Sys.DistinctSender)
		},
		Cuts: func() []model.Cut {
			c.lack("it reads partitions, which no trace shows")
			return nil
		},
	}
}
