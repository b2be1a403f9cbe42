package ledger

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type pendingAdd struct {
	Request add
	Acks    model.IDSet
}

// A pipeline writes entries to the current ensemble, and confirms them in order. The writer and the recoveries each have one.
type pipeline struct {
	Meta      metadata
	Confirmed int
	Pending   []pendingAdd // the entries after Confirmed
}

func (p pipeline) next() int {
	return p.Confirmed + len(p.Pending) + 1
}

func (p *pipeline) push(request add) []message {
	p.Pending = append(slices.Clone(p.Pending), pendingAdd{Request: request})
	return model.ToAll[any](p.Meta.current().Ensemble, request)
}

func (p *pipeline) acknowledge(from model.ID, id int) {
	i := id - p.Confirmed - 1
	if i < 0 || i >= len(p.Pending) || !slices.Contains(p.Meta.current().Ensemble, from) {
		return
	}
	p.Pending = slices.Clone(p.Pending)
	p.Pending[i].Acks = p.Pending[i].Acks.With(from)
}

func (p *pipeline) confirm() {
	for len(p.Pending) > 0 && len(p.Pending[0].Acks) >= ackQuorum {
		p.Pending = p.Pending[1:]
		p.Confirmed++
	}
}

// A change puts the bookie New in the place of Old.
type change struct{ Old, New model.ID }

// replacement returns the change that removes a bookie, if the pipeline waits for the bookie and there is a spare.
func (c cluster) replacement(p pipeline, slow model.ID) (change, bool) {
	if !slices.ContainsFunc(p.Pending, func(op pendingAdd) bool { return !op.Acks[slow] }) {
		return change{}, false
	}
	ensemble := p.Meta.current().Ensemble
	spare, ok := c.spare(ensemble)
	return change{Old: slow, New: spare}, ok && slices.Contains(ensemble, slow)
}

// changed returns the metadata in which a change applies to all unconfirmed entries.
func (p pipeline) changed(ch change) metadata {
	return p.Meta.withEnsemble(p.Confirmed+1, p.Meta.current().replaced(ch.Old, ch.New))
}

// redirect sends the pending entries to the new bookie of a change, and forgets the acknowledgements of the old one.
func (c cluster) redirect(p *pipeline, ch change) (sent []message) {
	p.Pending = slices.Clone(p.Pending)
	for i, op := range p.Pending {
		if c.mistake == completeAddKept && len(op.Acks) >= ackQuorum {
			continue
		}
		p.Pending[i].Acks = op.Acks.Without(ch.Old)
		sent = append(sent, message{To: ch.New, Body: op.Request})
	}
	return sent
}

// forEachBookie returns one action for each bookie.
func forEachBookie[S any](c cluster, name string, kind model.ActionKind, do func(S, model.ID) (S, []message, bool)) []model.Action[S, any] {
	var actions []model.Action[S, any]
	for _, id := range c.bookies {
		actions = append(actions, model.Action[S, any]{
			Name: fmt.Sprint(name, " ", id),
			Kind: kind,
			Do:   func(s S) (S, []message, bool) { return do(s, id) },
		})
	}
	return actions
}
