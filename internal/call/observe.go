package call

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
)

// Event is a move, as it is passed to the observer.
type Event struct {
	Kind          model.MoveKind
	Action        string
	Agent         model.ID
	Message       *Envelope // the message of the move, or nil
	Before, After string    // the agent's encoded model.Local; Before is empty when the agent starts
	Sent          []Envelope
}

// ObserverStart returns the encoded initial state of the observer, or its state in the system's
// Snapshot. The system must have an observer.
func (c *Caller) ObserverStart() (string, error) {
	start := c.sys.Observer.Start()
	if c.sys.Snapshot != nil {
		start = c.sys.Snapshot.Memory
	}
	c.ids.Hold(c.memory, start)
	b, err := c.memory.Append(nil, start)
	if err != nil {
		return "", &ValueError{Site{What: "the observer"}, fmt.Errorf("its first state: %w", err)}
	}
	return string(b), nil
}

func equal[T comparable](a, b T) bool { return a == b }

// isObserved reports whether the observer is called for an event.
func (c *Caller) isObserved(e Event) bool {
	isInSnapshot := e.Kind == model.Beginning && c.sys.Snapshot != nil // its memory includes the beginning
	return c.sys.Observer.Sees(e.Agent) && e.Kind != model.Reconnect && !isInSnapshot
}

// Observe returns the state of the observer after a move. It is unchanged if the observer does not
// observe the agent, if the agent starts from a Snapshot, and after a model.Reconnect.
func (c *Caller) Observe(memory string, e Event) (string, error) {
	if !c.isObserved(e) {
		return memory, nil
	}
	where := func() Site {
		return Site{State: canonical.Format(c.Memory(memory)), What: "the observer", Message: c.describe(e)}
	}
	const calls = 2 // see observe
	c.Usage.Calls += calls
	c.Usage.Bytes += calls * int64(c.observedSize(memory, e))
	return Within(c, func(w *Watch) (string, error) {
		next, err := settle(c, where, equal[string], func() (string, error) { return c.observe(w, memory, e, where) })
		return next, withSite(err, where)
	})
}

func (c *Caller) observe(w *Watch, memory string, e Event, where func() Site) (string, error) {
	var values [2]any
	var answers [2]string
	var panicked [2]*PanicError
	site := Site{What: "the observer"}
	for i := range answers {
		given := c.Memory(memory)
		panicked[i] = w.Call(where, func() { values[i] = c.sys.Observer.See(given, c.event(e)) })
		if panicked[i] != nil {
			continue
		}
		b, err := c.memory.Append(nil, values[i])
		if err != nil {
			return "", &ValueError{site, fmt.Errorf("the next state: %w", err)}
		}
		answers[i] = string(b) // encoded immediately, so that the next call cannot change it
		if !c.SameMemory(memory, given) {
			return "", &ImpureError{Site: site, Why: "it modifies the state passed to it", Changes: diff.Fields(c.Memory(memory), given)}
		}
	}
	if err := panicError(panicked[0], panicked[1], where); err != nil {
		return "", err
	}
	if answers[0] != answers[1] {
		return "", &ImpureError{Site: site, Why: "a second call returns a different result", Changes: diff.Fields(values[0], values[1])}
	}
	return answers[0], nil
}

// event decodes an event. All its values are private copies.
func (c *Caller) event(e Event) model.Event {
	m := model.Event{
		Move:  model.Move{Kind: e.Kind, Action: e.Action, From: e.Agent, To: e.Agent},
		Agent: e.Agent,
		After: c.Local(e.Agent, e.After).State,
	}
	if e.Message != nil {
		m.Move.From, m.Move.To, m.Move.Body = e.Message.From, e.Message.To, c.Body(e.Message.Body)
	}
	if e.Before != "" {
		m.Before = c.Local(e.Agent, e.Before).State
	}
	for _, s := range e.Sent {
		m.Sent = append(m.Sent, model.Message[any]{From: cmp.Or(s.From, e.Agent), To: s.To, Body: c.Body(s.Body)})
	}
	return m
}

// describe describes an event for error messages.
func (c *Caller) describe(e Event) string {
	if e.Message != nil {
		return fmt.Sprintf("%s of %s to %d", e.Kind, c.FormatMessage(*e.Message), e.Message.To)
	}
	if e.Action != "" {
		return fmt.Sprintf("%s of %s", e.Action, c.sys.NameOf(e.Agent))
	}
	return fmt.Sprintf("%s of %s", e.Kind, c.sys.NameOf(e.Agent))
}
