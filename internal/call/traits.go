package call

import (
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Traits contains the results of Label and Halted for a state.
type Traits struct {
	Label   string // the label from the agent's Label method; ends with "!" if the agent has crashed or is down
	Named   bool   // the agent has a label
	Halted  bool
	Crashed bool
	Down    bool
}

// Traits calls Label and Halted for a local state.
func (c *Caller) Traits(id model.ID, local string) (Traits, error) {
	node := c.sys.Node(id)
	if l, _ := splitLocal(local); !l.Crashed && !l.Down && !node.CanHalt() && !node.CanLabel() {
		return Traits{}, nil // without decoding the state
	}
	if c.flat[id-1] {
		return c.traits(id, local)
	}
	where := func() Site { return c.siteOfTraits(id, local) }
	return settle(c, where, equal[Traits], func() (Traits, error) { return c.traits(id, local) })
}

func (c *Caller) siteOfTraits(id model.ID, local string) Site {
	return Site{Agent: id, State: c.formatState(id, local), What: "Label or Halted", sys: c.sys}
}

func (c *Caller) traits(id model.ID, local string) (Traits, error) {
	if c.watch != nil {
		return c.callTraits(c.watch, id, local)
	}
	return runWatched(c.limit, func(w *Watch) (Traits, error) { return c.callTraits(w, id, local) })
}

func (c *Caller) callTraits(w *Watch, id model.ID, local string) (Traits, error) {
	node, l := c.nodes[id-1], c.privateLocal(id, local)
	where := func() Site { return c.siteOfTraits(id, local) }
	t := Traits{Crashed: l.Crashed, Down: l.Down}
	panicked := w.Call(where, func() {
		t.Halted = node.Halted(l.State)
		t.Label, t.Named = node.Label(l.State)
	})
	if panicked != nil {
		return Traits{}, panicked.err()
	}
	if t.Crashed || t.Down {
		t.Label += "!"
	}
	return t, nil
}

// Present returns the value that is shown for a local state: the result of the agent's Present or,
// if that panics, the state itself.
func (c *Caller) Present(id model.ID, local string) any {
	state := c.Local(id, local).State
	if !c.sys.Node(id).CanPresent() {
		return state
	}
	shown, err := Guard(Site{}, c.limit, func() (any, error) { return c.sys.Node(id).Present(state), nil })
	if err != nil {
		return c.Local(id, local).State
	}
	return shown
}

// Label returns the label of a local state. If the agent has none, or its Label method panics, it
// returns the shortened text of the state, and own is false.
func (c *Caller) Label(id model.ID, local string) (label string, own bool) {
	t, err := c.Traits(id, local)
	if t.Named && err == nil {
		return t.Label, true
	}
	label = canonical.Short(c.Present(id, local))
	if t.Crashed || t.Down {
		label += "!"
	}
	return label, false
}

// Halted reports whether an agent is halted in a local state.
func (c *Caller) Halted(id model.ID, local string) bool {
	t, err := c.Traits(id, local)
	return t.Halted && err == nil
}

// MessageLabel returns the kind and detail of a message.
func (c *Caller) MessageLabel(e Envelope) (string, error) {
	body := c.Body(e.Body)
	where := func() Site {
		return Site{Agent: e.From, Message: canonical.Format(body), What: "Kind or Detail of a message", sys: c.sys}
	}
	return Within(c, func(w *Watch) (label string, err error) {
		if panicked := w.Call(where, func() { label = model.MessageLabel(body) }); panicked != nil {
			err = panicked
		}
		return label, err
	})
}
