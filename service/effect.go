package service

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
)

// effect is the result of replaying a history.
type effect struct {
	failure     string // if set, the other fields have no meaning
	description string // for people
	sent        []envelope
	waits       map[callID]bool // calls whose callers still wait
	ended       map[attempt]string
	unchanged   bool // the memory is as New left it

	rechecked atomic.Bool // a second replay has checked that the service is deterministic
}

// effect returns the effect of a history, and replays it if necessary.
func (w *world) effect(h history) *effect {
	name := w.digest(h)
	stored, known := w.effects.Load(name)
	if !known {
		stored, _ = w.effects.LoadOrStore(name, w.newEffect(h, w.run(h, nil)))
	}
	e := stored.(*effect)
	if w.output.logs != nil || known && e.rechecked.CompareAndSwap(false, true) {
		if does := w.run(h, nil).describe(); does != e.description {
			panic(w.refuseNondeterminism(w.title(h.Inputs[len(h.Inputs)-1].attempt), e.description, does))
		}
	}
	if e.failure != "" {
		panic(e.failure)
	}
	return e
}

func (w *world) newEffect(h history, r *replay) *effect {
	e := &effect{failure: r.failure, description: r.describe(), waits: map[callID]bool{}, ended: r.ended, unchanged: r.unchanged}
	if r.failure == "" {
		for _, c := range r.newCalls {
			e.sent = append(e.sent, w.message(h, c))
		}
		for id, c := range r.calls { //tidy:unordered into another map
			e.waits[id] = !c.abandoned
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
	byJob := func(a, b attempt) int { return cmp.Or(a.Job-b.Job, a.Try-b.Try) }
	for _, a := range slices.SortedFunc(maps.Keys(r.ended), byJob) {
		if a.Job > 0 {
			texts = append(texts, fmt.Sprintf("has ended attempt %d of %s (%s)", a.Try+1, r.w.title(a), r.ended[a]))
		}
	}
	if len(texts) == 0 {
		return "does nothing"
	}
	return strings.Join(texts, ", ")
}
