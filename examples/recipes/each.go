package recipes

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// This file has the recipes that make one action for each key or peer.

const keys = 2

// claim asks for the lease of a key.
type claim struct{ Key int }

// granter gives each key to the first agent that asks for it, for three ticks.
type granter struct{}

type leases struct {
	Holder [keys]model.ID
	Lease  [keys]model.Countdown
}

func (granter) Fresh(model.ID, []model.ID, int) (leases, []model.Message[claim]) {
	return leases{}, nil
}

func (granter) Receive(s leases, m model.Message[claim]) (leases, []model.Message[claim]) {
	key := m.Body.Key
	if s.Holder[key] == 0 {
		s.Holder[key] = m.From
		s.Lease[key].Start()
	}
	return s, nil
}

func (granter) Actions() (actions []model.Action[leases, claim]) {
	for key := range keys {
		lease := func(s *leases) *model.Countdown { return &s.Lease[key] }
		release := func(s leases) (leases, []model.Message[claim]) {
			s.Holder[key] = 0
			return s, nil
		}
		actions = append(actions, model.Expiry(fmt.Sprintf("lease %d ends", key), 3, lease, release))
	}
	return actions
}

// The messages of a leader and its followers.
type (
	entry struct{}
	ack   struct{}
)

// leader repeats an entry to each follower, until that one has acknowledged it.
type leader struct{ followers []model.ID }

func (leader) Fresh(model.ID, []model.ID, int) (model.IDSet, []model.Message[any]) { return nil, nil }

func (leader) Receive(acked model.IDSet, m model.Message[any]) (model.IDSet, []model.Message[any]) {
	return acked.With(m.From), nil
}

func (l leader) Actions() (actions []model.Action[model.IDSet, any]) {
	for _, peer := range l.followers {
		resend := func(acked model.IDSet) (model.IDSet, []model.Message[any], bool) {
			return acked, model.Send[any](peer, entry{}), !acked[peer]
		}
		name := fmt.Sprintf("resend to %d", peer)
		actions = append(actions, model.Action[model.IDSet, any]{Name: name, Kind: model.Timer, Fair: true, Do: resend})
	}
	return actions
}

// follower acknowledges each entry.
type follower struct{}

func (follower) Fresh(model.ID, []model.ID, int) (struct{}, []model.Message[any]) {
	return struct{}{}, nil
}

func (follower) Receive(s struct{}, m model.Message[any]) (struct{}, []model.Message[any]) {
	return s, m.Reply(ack{})
}
