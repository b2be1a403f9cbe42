package local

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A search calls a handler twice in a row, and compares the results. That misses a handler which
// keeps something outside its state, if the second call finds what the first has left there. This
// file repeats calls after the search, in two ways.

// pastCall is a call whose result the table has.
type pastCall struct {
	Input
	moves []Transition
}

const (
	// sampledCalls is the size of each of the three parts of a sample, for all agents together.
	sampledCalls = 1 << 10

	// costOfCopies limits the sum of call.Agents.Cost to about a tenth of a second.
	costOfCopies = 1 << 18
)

// RepeatCalls repeats a sample of the table's calls, until the context ends. It returns a
// *call.ImpureError if the result of a handler depends on earlier calls. before can be nil.
//
// The agents themselves get the calls in reverse order. That shows whatever a later call has changed,
// even in a closure. But a value that is written only once, such as a vote, gives the same results
// from then on. So if the values of the agents have changed, copies of their old values get the calls, too.
func (t *Table) RepeatCalls(ctx context.Context, before *call.Agents) error {
	sample := t.sampleOfCalls()
	fields := before.Changes(t.Caller)
	err := t.Caller.Watched(func() error {
		agents := t.Caller.Repeater()
		for _, c := range slices.Backward(sample) {
			if ctx.Err() != nil {
				return nil
			}
			if d := t.repeat(agents, c); d != nil {
				return impurity(d.site, fields)
			}
		}
		return nil
	})
	if err == nil && fields != nil {
		err = before.WithCopies(t.Caller, func(newCopies func() (call.Repeater, error)) error {
			e := experiment{t, ctx, newCopies}
			callsOfCopy := len(sample)*before.Cost()/costOfCopies + 1
			if site, isConfirmed := e.confirm(sample, e.suspects(sample, callsOfCopy)); isConfirmed {
				return impurity(site, fields)
			}
			return nil
		})
	}
	if _, isImpure := errors.AsType[*call.ImpureError](err); isImpure {
		return err
	}
	return nil // a call that does not return has no result to compare
}

// OnlyCalls returns a table that serves only for RepeatCalls, and does not keep the memory of a search alive.
func (t *Table) OnlyCalls() *Table {
	return &Table{Model: t.Model, Caller: t.Caller.Fork(), Agents: t.Agents, Messages: t.Messages, Conditions: t.Conditions}
}

// experiment makes calls with copies of the agents as they were before the search.
type experiment struct {
	table     *Table
	ctx       context.Context
	newCopies func() (call.Repeater, error)
}

// suspects returns the calls to which new copies give other results than the search has got. It
// returns none if a copy fails, because that copy does not work as its original does.
func (e experiment) suspects(sample []pastCall, callsOfCopy int) map[Input]call.Site {
	suspects := map[Input]call.Site{}
	for calls := range slices.Chunk(sample, callsOfCopy) {
		copies, err := e.newCopies()
		if err != nil {
			return nil
		}
		for _, c := range calls {
			d := e.table.repeat(copies, c)
			if e.ctx.Err() != nil || (d != nil && d.hasFailed) {
				return nil
			}
			if d != nil {
				suspects[c.Input] = d.site
			}
		}
	}
	return suspects
}

// confirm gives the other calls of the sample to one more copy, and then the first suspect. If that
// copy repeats all results of the search, two equal copies have given different results to the
// suspect, only because of their earlier calls.
func (e experiment) confirm(sample []pastCall, suspects map[Input]call.Site) (_ call.Site, isConfirmed bool) {
	isSuspect := func(c pastCall) bool {
		_, is := suspects[c.Input]
		return is
	}
	first := slices.IndexFunc(sample, isSuspect)
	if first < 0 {
		return call.Site{}, false
	}
	copies, err := e.newCopies()
	if err != nil {
		return call.Site{}, false
	}
	for _, c := range append(slices.DeleteFunc(slices.Clone(sample), isSuspect), sample[first]) {
		if e.ctx.Err() != nil || e.table.repeat(copies, c) != nil {
			return call.Site{}, false
		}
	}
	return suspects[sample[first].Input], true
}

// sampleOfCalls returns calls of each agent, in the order of its states: its first calls, the first
// call with each message, and calls that are spread over all. It leaves out libraries, whose calls are
// slow, and calls in which user code has failed.
func (t *Table) sampleOfCalls() (sample []pastCall) {
	share := max(8, sampledCalls/len(t.Agents))
	for a := range t.Agents {
		if !call.GetsCopies(t.Model.Agents[a]) {
			continue
		}
		total := 0
		t.eachCall(a, func(pastCall) { total++ })
		callStride, messageStride := total/share+1, len(t.Agents[a].Messages)/share+1
		isMet := make([]bool, len(t.Agents[a].Messages))
		count := 0
		t.eachCall(a, func(c pastCall) {
			isTaken := count < share || count%callStride == 0
			count++
			if c.Message >= 0 {
				rank := t.Messages[c.Message].Rank
				isTaken = isTaken || (!isMet[rank] && rank%messageStride == 0)
				isMet[rank] = true
			}
			if isTaken && !slices.ContainsFunc(c.moves, func(tr Transition) bool { return tr.Fails }) {
				sample = append(sample, c)
			}
		})
	}
	return sample
}

func (t *Table) eachCall(agent int, f func(pastCall)) {
	for n := range t.Agents[agent].States {
		s := &t.Agents[agent].States[n]
		if s.OwnKnown {
			f(pastCall{Input{int32(agent), uint32(n), -1}, s.Own})
		}
		s.Received(func(message uint32, moves []Transition) {
			f(pastCall{Input{int32(agent), uint32(n), int32(message)}, moves})
		})
	}
}

// difference names a handler whose result is not that in the table.
type difference struct {
	site      call.Site
	hasFailed bool // it has panicked, or its result is invalid
}

// repeat repeats a call, and returns nil if it has the same result.
func (t *Table) repeat(r call.Repeater, c pastCall) *difference {
	a, id := &t.Agents[c.Agent], model.ID(c.Agent+1)
	state := &a.States[c.State]
	kinds := a.messageKinds
	var spent []model.Budget
	if c.Message < 0 {
		kinds, spent = a.ownKinds, state.Omitted.Of(t.Conditions)
	}
	moves := c.moves
	for _, k := range kinds {
		outcomes, err := r.Outcomes(k, id, state.Bytes, t.envelopeOf(c.Input), spent...)
		if err != nil {
			return &difference{t.siteOf(c.Input, k, call.ActionOf(err)), true}
		}
		for _, o := range outcomes {
			if len(moves) == 0 || !t.isResult(id, o, moves[0]) {
				return &difference{site: t.siteOf(c.Input, k, o.Move.Action)}
			}
			moves = moves[1:]
		}
		if len(moves) > 0 && moves[0].Kind == k {
			return &difference{site: t.siteOf(c.Input, k, moves[0].Action)}
		}
	}
	return nil
}

// isResult reports whether an outcome has the content of a transition. Addresses do not count,
// because a copy of an agent has other constants.
func (t *Table) isResult(id model.ID, o call.Outcome, tr Transition) bool {
	c := t.Caller
	var sent, stored []call.Envelope
	for _, e := range o.Sent {
		sent = append(sent, call.Envelope{From: e.From, To: e.To, Body: c.UnmarkedBody(e.Body)})
	}
	for _, m := range tr.Sent {
		e := t.Messages[m].Envelope
		stored = append(stored, call.Envelope{From: e.From, To: e.To, Body: c.UnmarkedBody(e.Body)})
	}
	isSameMove := o.Move.Kind == tr.Kind && o.Move.Action == tr.Action && o.Move.Choice == tr.Choice
	isSameState := c.UnmarkedLocal(id, o.Next) == c.UnmarkedLocal(id, t.Agents[id-1].States[tr.Next].Bytes)
	return isSameMove && isSameState && call.IsSameSending(t.Model.Network, sent, stored)
}

func (t *Table) siteOf(in Input, k model.MoveKind, action string) call.Site {
	site := t.Caller.SiteOf(k, model.ID(in.Agent+1), t.Agents[in.Agent].States[in.State].Bytes, t.envelopeOf(in))
	site.Action = action
	return site
}

// impurity returns the error for a handler with two results. fields is from call.Agents.Changes.
func impurity(site call.Site, fields []string) error {
	why := "a later call returns a different result"
	if names := slices.DeleteFunc(slices.Clone(fields), func(name string) bool { return name == "" }); len(names) > 0 {
		why += fmt.Sprintf(", and the search has changed %s in the value that was given to model.Of", strings.Join(names, " and "))
	}
	return &call.ImpureError{
		Site: site,
		Why:  why,
		Advice: "Keep all that an agent remembers in its state, and not in its receiver, a closure or a package variable. " +
			"Keep clocks and random numbers out of handlers.",
	}
}
