package replay

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// ByPrefix returns a short notation for a system with a network and at most nine agents. A step means
// the first move whose description begins with it. These are descriptions:
//
//	1>2 ping {7}    a delivery, with the type and the value of its body
//	1 retry         an action
//	1 restarts
//	1 notices 2
//	1-2 breaks
func ByPrefix(network model.Network) Notation {
	return func(s *stepper.Stepper, state stepper.State, step string) (stepper.Choice, error) {
		choices, err := candidates(s, state, step, network)
		if err != nil {
			return stepper.Choice{}, err
		}
		for _, c := range choices {
			if strings.HasPrefix(describe(c.Move), step) {
				return c, nil
			}
		}
		return stepper.Choice{}, stepper.ErrNotPossible
	}
}

func describe(m model.Move) string {
	switch m.Kind {
	case model.Deliver:
		_, name, _ := strings.Cut(fmt.Sprintf("%T", m.Body), ".")
		return fmt.Sprintf("%d>%d %s %v", m.From, m.To, name, m.Body)
	case model.Act:
		return fmt.Sprintf("%d %s", m.To, m.Action)
	case model.Restart:
		return fmt.Sprintf("%d restarts", m.To)
	case model.Notice:
		return fmt.Sprintf("%d notices %d", m.To, m.From)
	case model.Disconnect:
		return fmt.Sprintf("%d-%d breaks", min(m.From, m.To), max(m.From, m.To))
	}
	return m.Label()
}

// candidates returns the moves that a step may mean. That is faster than computing all moves.
func candidates(s *stepper.Stepper, state stepper.State, step string, network model.Network) ([]stepper.Choice, error) {
	first := model.ID(step[0] - '0')
	switch {
	case strings.Contains(step, "restarts"):
		return s.Make(state, model.Restart, first, nil)
	case strings.Contains(step, "notices"):
		return s.Make(state, model.Notice, first, nil)
	case strings.Contains(step, "breaks"):
		return s.Moves(state)
	case step[1] != '>':
		return s.Make(state, model.Act, first, nil)
	}
	var all []stepper.Choice
	for _, e := range state.Envelopes() {
		if state.Sender(e) != first || e.To != model.ID(step[2]-'0') {
			continue
		}
		choices, err := s.Make(state, model.Deliver, e.To, &e)
		if err != nil {
			return nil, err
		}
		all = append(all, choices...)
		if network.Ordered() { // only the first message of a queue can arrive
			break
		}
	}
	return all, nil
}
