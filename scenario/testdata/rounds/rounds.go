// Package rounds has a system whose bug only the sweep meets, which finds no path.
//
// In each round, each client picks one of six values, and waits for the echo of its own server. The
// property fails if client 1 has picked one certain value in every round. No hunt guesses that, and
// the other pairs add too many states for the other searches.
package rounds

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Property is the name of the only property.
const Property = "a miss"

const values = 6

type note struct{ Round, Value int }

type message = model.Message[note]

type client struct{ pairs, rounds int }

type progress struct {
	Self      model.ID
	Round     int
	IsWaiting bool
	HasMissed bool
}

func (client) Fresh(self model.ID, _ []model.ID, _ int) (progress, []message) {
	return progress{Self: self}, nil
}

func (client) Receive(s progress, m message) (progress, []message) {
	if s.IsWaiting && m.Body.Round == s.Round {
		s.HasMissed = s.HasMissed || m.Body.Value != s.Round*s.Round/3%values
		s.IsWaiting = false
		s.Round++
	}
	return s, nil
}

func (c client) Actions() (actions []model.Action[progress, note]) {
	for value := range values {
		pick := func(s progress) (progress, []message, bool) {
			isPossible := !s.IsWaiting && s.Round < c.rounds
			s.IsWaiting = true
			return s, model.Send(s.Self+model.ID(c.pairs), note{s.Round, value}), isPossible
		}
		actions = append(actions, model.Action[progress, note]{Name: fmt.Sprint("pick ", value), Do: pick})
	}
	return actions
}

type server struct{}

func (server) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }

func (server) Receive(round int, m message) (int, []message) {
	if m.Body.Round != round {
		return round, nil
	}
	return round + 1, m.Reply(m.Body)
}

// System returns one with some pairs of a client and a server. Four pairs and ten rounds hide the
// path from an effort of 1.
func System(pairs, rounds int) model.System {
	misses := model.EachAgent(Property, func(id model.ID, s progress) error {
		if id == 1 && s.Round == rounds && !s.HasMissed {
			return errors.New("client 1 has hit in every round")
		}
		return nil
	})
	clients := slices.Repeat([]model.Node{model.Of(client{pairs, rounds})}, pairs)
	servers := slices.Repeat([]model.Node{model.Of(server{})}, pairs)
	return model.System{Network: model.Set, Agents: append(clients, servers...), Properties: []model.Property{misses}}
}
