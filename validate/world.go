package validate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// world is a system state without its network.
type world struct {
	states []any  // by agent; nil before it begins, and for a stand-in
	memory any    // of the observer
	doubt  string // why a failure that reads the memory proves nothing; empty if it does
}

func (c *propertyChecker) isObserved(id model.ID) bool {
	return c.Sys.Observer != nil && c.Sys.Observer.Sees(id)
}

// apply gives an agent the state after an event, and shows the event to the observer.
func (c *propertyChecker) apply(w *world, r *record, e model.Event, sent []tracelog.Sent) {
	w.states[e.Agent-1] = e.After
	if !c.isObserved(e.Agent) || c.unknownMemory != "" {
		return
	}
	e.Sent = c.messages(e.Agent, sent)
	var next any
	memory := w.memory
	hasReturned := c.call(r, "the observer", func() { next = c.Sys.Observer.See(memory, e) })
	if hasReturned {
		c.setMemory(w, r, next)
	}
}

// setMemory stores a copy of the observer's memory in its normal form, as a search does. It keeps the pointers,
// because the observer can have constants that no agent has.
func (c *propertyChecker) setMemory(w *world, r *record, memory any) {
	var err error
	w.memory, _, err = c.Codecs.Memory.CopyAround(memory)
	if err != nil {
		c.violated(r, noPanic, "the observer returns an invalid value: "+err.Error())
		c.stop("the observer returns an invalid value")
	}
}

// views shows both worlds at one moment: see silence.go.
type views struct {
	traced model.View
	timed  model.View // nil if there is only one
}

// views returns the current state as properties read it, at a time of the network's clock.
func (c *propertyChecker) views(time int) views {
	silent := maps.Clone(c.silent)
	if c.timed == nil {
		return views{traced: c.view(c.traced, time, nil)}
	}
	traced, timed := c.view(c.traced, time, silent), c.view(*c.timed, time, nil)
	local, memory, network := timed.Local, timed.Memory, timed.Network
	timed.Local = func(id model.ID) model.Local {
		c.doubtSilence(id, silent[id], false)
		return local(id)
	}
	timed.Memory = func() any {
		c.doubt = cmp.Or(c.doubt, c.timed.doubt)
		for _, id := range slices.Sorted(maps.Keys(silent)) {
			c.doubtSilence(id, silent[id], false)
		}
		return memory()
	}
	timed.Network = func() []model.Message[any] {
		for _, id := range slices.Sorted(maps.Keys(silent)) {
			c.doubtSilence(id, silent[id], true)
		}
		return network()
	}
	return views{traced, timed}
}

// doubtSilence records that a property reads what the timed world lacks of a silent agent.
func (c *propertyChecker) doubtSilence(id model.ID, s *silence, readsNetwork bool) {
	switch {
	case s == nil:
	case s.failure != nil:
		c.doubt = cmp.Or(c.doubt, fmt.Sprintf("%s, and %v", whenDead(id), s.failure))
	case readsNetwork && s.hasSent:
		c.doubt = cmp.Or(c.doubt, whenDead(id))
	}
}

// view returns a world in which some agents have crashed. The values that it returns are shared. It
// records when a property reads what no trace shows.
func (c *propertyChecker) view(w world, time int, crashed map[model.ID]*silence) stepper.View {
	states := slices.Clone(w.states)
	lack := func(reason string) { c.unknown = cmp.Or(c.unknown, reason) }
	return stepper.View{
		Sys: c.Sys,
		Local: func(id model.ID) model.Local {
			if c.network.outside[id] {
				lack(fmt.Sprintf("it reads %s, a stand-in", c.Sys.NameOf(id)))
			}
			return model.Local{State: states[id-1], Crashed: crashed[id] != nil}
		},
		Memory: func() any {
			lack(c.unknownMemory)
			return w.memory
		},
		Network: func() []model.Message[any] {
			if len(c.result.Outside) > 0 {
				lack("it reads the network, and no trace shows the messages of stand-ins there")
			}
			return c.inFlight(time, c.Sys.DistinctSender)
		},
		Cuts: func() []model.Cut {
			lack("it reads partitions, which no trace shows")
			return nil
		},
	}
}
