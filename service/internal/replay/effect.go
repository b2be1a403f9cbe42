package replay

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/caulk-go/caulk/model"
)

// Effect is the result of replaying a history. It must not be modified.
type Effect struct {
	Sent      []model.Message[Message] // the calls after the last input
	Waits     map[CallID]bool          // calls whose callers still wait
	Ended     map[Attempt]Result
	Unchanged bool // the memory is as New left it

	failure     string      // if set, the other fields have no meaning
	description string      // for people
	rechecked   atomic.Bool // a second replay has checked that the service is deterministic
}

// Result is how an attempt has ended.
type Result struct {
	Text string // Succeeded, or the error
	Err  error
}

// Succeeded is the result of a job without an error.
const Succeeded = "ok"

// Effect returns the effect of a history, and replays it if necessary. It panics if the service
// panics, blocks or is refused.
func (rp *Replayer) Effect(h History) *Effect {
	name := rp.digest(h)
	stored, known := rp.effects.Load(name)
	if !known {
		stored, _ = rp.effects.LoadOrStore(name, rp.newEffect(h, rp.run(h, nil)))
	}
	e := stored.(*Effect)
	if rp.output.logs != nil || known && e.rechecked.CompareAndSwap(false, true) {
		if does := rp.run(h, nil).describe(); does != e.description {
			panic(rp.RefuseNondeterminism(rp.service.Title(h.Inputs[len(h.Inputs)-1].Attempt), e.description, does))
		}
	}
	if e.failure != "" {
		panic(e.failure)
	}
	return e
}

func (rp *Replayer) newEffect(h History, r *replay) *Effect {
	e := &Effect{failure: r.failure, description: r.describe(), Waits: map[CallID]bool{}, Ended: r.ended, Unchanged: r.unchanged}
	if r.failure == "" {
		for _, c := range r.newCalls {
			e.Sent = append(e.Sent, rp.envelope(h, c))
		}
		for id, c := range r.calls { //tidy:unordered into another map
			e.Waits[id] = !c.abandoned
		}
	}
	return e
}

// describe describes what happened after the last input.
func (r *replay) describe() string {
	if r.failure != "" {
		return r.failure
	}
	var texts []string
	for _, c := range r.newCalls {
		texts = append(texts, "calls "+c.String()+c.line)
	}
	byJob := func(a, b Attempt) int { return cmp.Or(a.Job-b.Job, a.Try-b.Try) }
	for _, a := range slices.SortedFunc(maps.Keys(r.ended), byJob) {
		if a.Job > 0 {
			texts = append(texts, fmt.Sprintf("has ended attempt %d of %s (%s)", a.Try+1, r.rp.service.Title(a), r.ended[a].Text))
		}
	}
	if len(texts) == 0 {
		return "does nothing"
	}
	return strings.Join(texts, ", ")
}

// envelope returns the message for a call, and stores its function for Serve.
func (rp *Replayer) envelope(h History, c *call) model.Message[Message] {
	do, name := c.Do, ""
	if c.Exact {
		name = rp.digest(append([]any{int(c.To), c.Name}, c.Args...)...)
	} else {
		name = rp.digest(h, c.id)
		id, text := c.id, c.String() // without c, which refers to the service's memory
		do = func(data any) Answer { return rp.replayCall(h, id, text, data) }
	}
	rp.functions.LoadOrStore(name, do)
	return model.Message[Message]{To: c.To, Body: Message{CallID: c.id, CallText: c.text, Process: h.Process, Does: name}}
}

// digest returns a short name of values. It is the same if and only if the values are equal.
func (rp *Replayer) digest(values ...any) string {
	b, err := rp.values.Append(nil, values)
	if err != nil {
		panic("service: an argument: " + err.Error())
	}
	return fmt.Sprintf("%.12x", sha256.Sum256(b))
}

// Serve calls the function of a call, with the data of its fake.
func (rp *Replayer) Serve(m Message, data any) Answer {
	do, known := rp.functions.Load(m.Does)
	if !known {
		panic("service: a call of a process that was never replayed")
	}
	return do.(func(data any) Answer)(data)
}

// replayCall calls a function that uses the memory of its caller. To restore this memory, it
// replays the caller up to the call.
func (rp *Replayer) replayCall(h History, id CallID, name string, data any) (a Answer) {
	r := rp.run(h, func(r *replay) {
		c := r.open(id, name)
		if c == nil {
			return
		}
		defer func() {
			if p := recover(); p != nil {
				r.failure = fmt.Sprintf("%s panics: %v%s", c, p, line(true))
			}
		}()
		r.serving = c.String()
		r.yield(func() { a = c.Do(data) })
	})
	if r.failure != "" {
		panic(r.failure)
	}
	return a
}
