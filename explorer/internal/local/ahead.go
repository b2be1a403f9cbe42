package local

import (
	"slices"
	"sync/atomic"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Input is an agent in a state with a message, or without one.
type Input struct {
	Agent   int32
	State   uint32
	Message int32 // or -1
}

// Distinct removes all but the first copy of each input, in place.
func Distinct(inputs []Input) []Input {
	var seen pairs[struct{}]
	return slices.DeleteFunc(inputs, func(in Input) bool {
		about := uint32(in.Message) // which has only one receiver
		if in.Message < 0 {
			about = ^uint32(in.Agent)
		}
		_, isSeen := seen.get(in.State, about)
		if !isSeen {
			seen.add(in.State, about, struct{}{})
		}
		return isSeen
	})
}

// ahead contains calls of handlers that workers have made before the table needs them; see call.Caller.Fork.
type ahead struct {
	calls []aheadCall // in the order in which they will probably be needed
	next  int
	forks []*call.Caller // by worker
}

type aheadCall struct {
	Input
	kind   model.MoveKind
	turn   call.Turn
	result call.Ahead
	found  []found // by outcome
}

// mostSentAhead limits the messages in the results of CallAhead, whose memory no estimate of the search includes.
const mostSentAhead = 1 << 16

// CallAhead calls the handlers for inputs whose moves are unknown, on several goroutines. That saves time if the table then
// needs them in this order, and changes nothing else. The calls end early if isOver returns true, which must be safe for
// concurrent use.
func (t *Table) CallAhead(inputs []Input, goroutines int, isOver func() bool) {
	h := &t.ahead
	t.plan(inputs)
	for len(h.forks) < goroutines {
		h.forks = append(h.forks, t.Caller.Fork())
	}
	const share = 16 // calls that a worker takes at a time
	shares := stateset.NewCounter((len(h.calls) + share - 1) / share)
	var sent atomic.Int64
	stateset.Parallel(goroutines, func(worker int) {
		var current *aheadCall
		fork := h.forks[worker]
		callAll := func() error {
			for n := range shares.All {
				if sent.Load() > mostSentAhead {
					break
				}
				messages := 0
				for i := n * share; i < min((n+1)*share, len(h.calls)) && !isOver(); i++ {
					current = &h.calls[i]
					t.callOnFork(fork, current)
					for _, o := range current.result.Outcomes() {
						messages += len(o.Sent)
					}
				}
				sent.Add(int64(messages))
			}
			return nil
		}
		if err := fork.Watched(callAll); err != nil {
			h.forks[worker] = t.Caller.Fork() // the call can still be running
			current.result = call.Abandoned(current.turn, err)
		}
	})
}

// plan sets the calls for some inputs.
func (t *Table) plan(inputs []Input) {
	h, turn := &t.ahead, t.Caller.Turn()
	h.calls, h.next = h.calls[:0], 0
	isAhead := make([]bool, len(t.Agents))
	for a := range isAhead {
		isAhead[a] = t.Caller.CanCallAhead(model.ID(a + 1))
	}
	for _, in := range inputs {
		kinds := t.Agents[in.Agent].messageKinds
		if in.Message < 0 {
			kinds = t.Agents[in.Agent].ownKinds
		}
		for _, k := range kinds {
			if isAhead[in.Agent] {
				h.calls = slices.Grow(h.calls, 1)[:len(h.calls)+1] // keeps the memory of an earlier result
				c := &h.calls[len(h.calls)-1]
				c.Input, c.kind, c.turn = in, k, turn
				c.result.Forget()
			}
			turn += t.Caller.Turns(k, model.ID(in.Agent+1))
		}
	}
}

func (t *Table) callOnFork(fork *call.Caller, c *aheadCall) {
	id, state := model.ID(c.Agent+1), &t.Agents[c.Agent].States[c.State]
	fork.Reuse(id, state.Bytes, state.value)
	fork.CallAhead(&c.result, c.turn, c.kind, id, state.Bytes, t.envelopeOf(c.Input))
	a := &t.Agents[c.Agent]
	c.found = a.numbers.findAll(c.found[:0], a.States, c.result.Outcomes())
}

func (t *Table) envelopeOf(in Input) *call.Envelope {
	if in.Message < 0 {
		return nil
	}
	return &t.Messages[in.Message].Envelope
}

// outcomes returns the outcomes of one kind for an input, with what the index knew of their next states. Both are valid until the next call.
func (t *Table) outcomes(k model.MoveKind, in Input, spent []model.Budget) ([]call.Outcome, []found, error) {
	h, a := &t.ahead, &t.Agents[in.Agent]
	if h.next < len(h.calls) && h.calls[h.next].Input == in && h.calls[h.next].kind == k && len(spent) == 0 {
		c := &h.calls[h.next]
		h.next++
		if outcomes, ok, err := t.Caller.Take(&c.result); ok {
			return outcomes, c.found, err
		}
	}
	t.Caller.Recycle(t.lastOutcomes)
	t.lastOutcomes = nil // a call that takes too long keeps them
	outcomes, err := t.Caller.Outcomes(k, model.ID(in.Agent+1), a.States[in.State].Bytes, t.envelopeOf(in), spent...)
	t.lastOutcomes, t.lastFound = outcomes, a.numbers.findAll(t.lastFound[:0], a.States, outcomes)
	return outcomes, t.lastFound, err
}

// Fork returns a table with which another goroutine can evaluate properties, as long as this one does not change.
func (t *Table) Fork() *Table {
	f := *t
	f.Caller, f.isFork = t.Caller.Fork(), true
	return &f
}
