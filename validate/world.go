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
	failure error      // of the observer, which then sees no more events
	delayed []*message // those of invented steps

	weaknesses     []weakness // of the states, by agent
	memoryWeakness weakness
	networkGuess   string // why delayed is incomplete; empty if it is complete
}

// weakness says why a part of an explanation proves less than it should. A reason can be empty.
type weakness struct {
	guess string // why it cannot show that a property holds: the model has other explanations
	doubt string // why it cannot confirm a failure: the model may not have this explanation
}

func (w *weakness) add(other weakness) {
	w.guess, w.doubt = cmp.Or(w.guess, other.guess), cmp.Or(w.doubt, other.doubt)
}

func (w *world) clone() *world {
	other := *w
	other.states, other.weaknesses = slices.Clone(w.states), slices.Clone(w.weaknesses)
	other.delayed = slices.Clip(w.delayed)
	return &other
}

// weaken adds a weakness to the state of an agent, and to the observer if that sees the agent.
func (c *propertyChecker) weaken(w *world, id model.ID, by weakness) {
	w.weaknesses[id-1].add(by)
	if c.isObserved(id) {
		w.memoryWeakness.add(by)
	}
}

// refutesObserver reports whether the observer has failed in a run of the model.
func (w *world) refutesObserver() bool { return w.failure != nil && w.memoryWeakness.doubt == "" }

func (c *propertyChecker) isObserved(id model.ID) bool {
	return c.Sys.Observer != nil && c.Sys.Observer.Sees(id)
}

// apply makes an event in an explanation, from the state that its agent has there.
func (c *propertyChecker) apply(w *world, e model.Event, sent []tracelog.Sent) {
	e.Before = w.states[e.Agent-1]
	w.states[e.Agent-1] = e.After
	c.observe(w, e, sent)
}

// observe shows an event to the observer.
func (c *propertyChecker) observe(w *world, e model.Event, sent []tracelog.Sent) {
	if !c.isObserved(e.Agent) || c.unknownMemory != "" || w.failure != nil {
		return
	}
	e.Sent = c.messages(e.Agent, sent)
	memory := w.memory
	next, err := call.Guard(call.Site{What: "the observer"}, machine.Limit, func() (any, error) { return c.Sys.Observer.See(memory, e), nil })
	if err == nil {
		err = c.setMemory(w, next)
	}
	w.failure = err
}

// applyStep applies a durable step to all worlds. Like a property, the observer must fail in the
// traced world and in an explanation for a violation.
func (c *propertyChecker) applyStep(t transition, e model.Event) {
	c.observe(c.traced, e, t.Sent)
	if c.alive == nil {
		c.checkObserver(t.record, c.traced.failure)
		return
	}
	if t.ended == nil || !t.ended.isRestarted {
		c.apply(c.restarted, e, t.Sent)
	}
	c.apply(c.alive, e, t.Sent)
	if t.isUndone && c.isObserved(e.Agent) {
		c.forgetWrites(t.ended)
	}
	failsEarly := t.restart() != nil && t.restart().failsObserver
	if failsEarly || c.alive.refutesObserver() || c.restarted.refutesObserver() {
		c.checkObserver(t.record, c.traced.failure)
	}
	c.hasExcused = c.hasExcused || c.traced.failure != nil
}

// forgetWrites follows a restart that disproves the writes of a silence. An observer that has seen
// them could remember for ever that they were lost, so it gets the memory of a world without them.
func (c *propertyChecker) forgetWrites(s *silence) {
	switch {
	case s.isRestarted:
	case !c.hasExcused && len(c.silent) == 0: // no lease that has ended shows in the traced world
		c.restarted.takeMemory(c.traced)
	default:
		c.restarted.memoryWeakness.add(weakness{doubt: s.cause()})
	}
	c.alive.takeMemory(c.restarted)
}

func (w *world) takeMemory(of *world) {
	w.memory, w.failure, w.memoryWeakness = of.memory, of.failure, of.memoryWeakness
}

func (c *propertyChecker) checkObserver(r *record, err error) {
	if err != nil {
		c.failed(r, noPanic, err)
	}
}

// setMemory stores a copy of the observer's memory in its normal form, as a search does. It keeps the pointers,
// because the observer can have constants that no agent has.
func (c *propertyChecker) setMemory(w *world, memory any) (err error) {
	w.memory, _, err = c.Codecs.Memory.CopyAround(memory)
	if err != nil {
		return fmt.Errorf("the observer returns an invalid value: %w", err)
	}
	return nil
}

// views shows the worlds at one moment. All but traced are nil until a node has been silent.
type views struct {
	traced, alive, restarted model.View

	// crashed is the traced world in which the nodes have crashed whose traces just end, and whose
	// leases are over. It is nil if there is no such node.
	crashed model.View
}

// views returns the current state as properties read it, at a time of the network's clock.
func (c *propertyChecker) views(time int) views {
	v := views{traced: c.view(c.traced, time, nil)}
	if c.alive == nil {
		return v
	}
	v.alive, v.restarted = c.view(c.alive, time, nil), c.view(c.restarted, time, nil)
	var crashed model.IDSet
	for id, s := range c.silent { //tidy:unordered it is a set
		if s.isOver && s.mayBeAlive() {
			crashed = crashed.With(id)
		}
	}
	if len(crashed) > 0 {
		v.crashed = c.view(c.traced, time, crashed)
	}
	return v
}

// lack records that a property has read what no trace shows, unless the reason is empty.
func (c *propertyChecker) lack(reason string) { c.unknown = cmp.Or(c.unknown, reason) }

// view returns a world as it is now, in which some agents have crashed. The values that it returns
// are shared.
func (c *propertyChecker) view(of *world, time int, crashed model.IDSet) stepper.View {
	w := of.clone()
	if of == c.traced && w.failure != nil && c.alive != nil {
		// No explanation has confirmed the failure, so a lease that has ended has caused it.
		w.memory, w.failure = c.alive.memory, c.alive.failure
	}
	return stepper.View{
		Sys: c.Sys,
		Local: func(id model.ID) model.Local {
			if c.network.outside[id] {
				c.lack(fmt.Sprintf("it reads %s, a stand-in", c.Sys.NameOf(id)))
			}
			c.weakness.add(w.weaknesses[id-1])
			return model.Local{State: w.states[id-1], Crashed: crashed[id]}
		},
		Memory: func() any {
			c.lack(c.unknownMemory)
			if w.failure != nil {
				c.lack("it reads the observer, which fails after a step that the traces do not have")
			}
			c.weakness.add(w.memoryWeakness)
			return w.memory
		},
		Network: func() []model.Message[any] {
			if len(c.result.Outside) > 0 {
				c.lack("it reads the network, and no trace shows the messages of stand-ins there")
			}
			for _, ofSender := range w.weaknesses {
				c.weakness.add(ofSender)
			}
			c.weakness.add(weakness{guess: w.networkGuess})
			return c.inFlight(time, w.delayed, c.Sys.DistinctSender)
		},
		Cuts: func() []model.Cut {
			c.lack("it reads partitions, which no trace shows")
			return nil
		},
	}
}
