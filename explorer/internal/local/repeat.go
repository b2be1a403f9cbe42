package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// A search calls a handler twice in a row, and compares the results. That misses a handler which
// keeps something outside its state, if the second call finds what the first has left there. This
// file repeats calls after the search, in two ways.

// pastCall is a call whose result the table has.
type pastCall struct {
	Input
	since int // the number of Results before it
	moves []Transition
}

const (
	// The sample has the first sampledCalls calls, and as many that are spread over the others.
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
	stride := t.Results/sampledCalls + 1
	sample := t.pastCalls(func(since int) bool { return since < sampledCalls || since%stride == 0 })
	slices.Reverse(sample)
	fields := before.Changes(t.Caller)
	err := t.Caller.Watched(func() error {
		agents := t.Caller.Repeater()
		for _, c := range sample {
			if ctx.Err() != nil {
				return nil
			}
			if site, differs := t.repeat(agents, c); differs {
				return impurity(site, fields)
			}
		}
		if fields == nil {
			return nil
		}
		if site, differs := t.confirm(ctx, before, t.suspects(ctx, before, sample)); differs {
			return impurity(site, fields)
		}
		return nil
	})
	if _, isImpure := errors.AsType[*call.ImpureError](err); isImpure {
		return err
	}
	return nil // a call that does not return has no result to compare
}

// suspects returns the calls to which copies of the agents as they were give other results.
func (t *Table) suspects(ctx context.Context, before *call.Agents, sample []pastCall) map[Input]call.Site {
	suspects := map[Input]call.Site{}
	callsOfCopy := len(sample)*before.Cost()/costOfCopies + 1
	for calls := range slices.Chunk(sample, callsOfCopy) {
		copies, err := before.Repeater(t.Caller)
		if err != nil {
			return nil
		}
		for _, c := range calls {
			if ctx.Err() != nil {
				return nil
			}
			if site, differs := t.repeat(copies, c); differs {
				suspects[c.Input] = site
			}
		}
	}
	return suspects
}

// confirm gives the calls of the search, in their order, to one more copy of the agents. It returns
// the first suspect if the copy repeats all results of the search up to that call. Two equal copies
// have then given different results, only because of their earlier calls. Otherwise the suspects can
// come from copies that do not work as their originals do.
func (t *Table) confirm(ctx context.Context, before *call.Agents, suspects map[Input]call.Site) (_ call.Site, isConfirmed bool) {
	if len(suspects) == 0 {
		return call.Site{}, false
	}
	copies, err := before.Repeater(t.Caller)
	if err != nil {
		return call.Site{}, false
	}
	for _, c := range t.pastCalls(func(int) bool { return true }) {
		if _, differs := t.repeat(copies, c); differs || ctx.Err() != nil {
			break
		}
		if site, isSuspect := suspects[c.Input]; isSuspect {
			return site, true
		}
	}
	return call.Site{}, false
}

// pastCalls returns some calls, in the order of the search. It leaves out libraries, whose calls are
// slow, and calls in which user code has failed.
func (t *Table) pastCalls(takes func(since int) bool) (calls []pastCall) {
	add := func(in Input, since uint32, moves []Transition) {
		if takes(int(since)) && !slices.ContainsFunc(moves, func(tr Transition) bool { return tr.Fails }) {
			calls = append(calls, pastCall{in, int(since), moves})
		}
	}
	for a := range t.Agents {
		if !call.GetsCopies(t.Model.Agents[a]) {
			continue
		}
		for n := range t.Agents[a].States {
			s := &t.Agents[a].States[n]
			if s.OwnKnown {
				add(Input{int32(a), uint32(n), -1}, s.ownSince, s.Own)
			}
			for i := range s.Receptions() {
				add(Input{int32(a), uint32(n), int32(s.inbox.known[i])}, s.inbox.since[i], s.inbox.received[i])
			}
		}
	}
	slices.SortFunc(calls, func(a, b pastCall) int { return cmp.Compare(a.since, b.since) })
	return calls
}

// repeat repeats a call. If the result differs from that in the table, it names the handler.
func (t *Table) repeat(r call.Repeater, c pastCall) (_ call.Site, differs bool) {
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
			return t.siteOf(c.Input, k, call.ActionOf(err)), true
		}
		for _, o := range outcomes {
			if len(moves) == 0 || !t.isResult(id, o, moves[0]) {
				return t.siteOf(c.Input, k, o.Move.Action), true
			}
			moves = moves[1:]
		}
		if len(moves) > 0 && moves[0].Kind == k {
			return t.siteOf(c.Input, k, moves[0].Action), true
		}
	}
	return call.Site{}, false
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
		why += fmt.Sprintf(", and the search has changed %s in the value that was given to model.Of", printable.Enumerate(names, "and"))
	}
	return &call.ImpureError{
		Site: site,
		Why:  why,
		Advice: "Keep all that an agent remembers in its state, and not in its receiver, a closure or a package variable. " +
			"Keep clocks and random numbers out of handlers.",
	}
}
