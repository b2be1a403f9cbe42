package proofs

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// adder greets the other of two agents, and adds a number for each greeting.
func adder(n int) agent[int, int] {
	return agent[int, int]{
		fresh:   func(self model.ID, _ []model.ID) (int, []number) { return 0, []number{{To: 3 - self}} },
		receive: func(s int, _ number) (int, []number) { return s + n, nil },
	}
}

func pairOf(n model.Node) model.System {
	return model.System{Agents: []model.Node{n, n}, Network: model.TCP, Properties: []model.Property{atMost(1)}}
}

type member struct{ agent[int, int] }

func (member) Disconnected(s int, _ model.ID) (int, []number) { return s + 2, nil }

// It relies on a helper with the name Disconnected being neither called nor refused.
func TestHelperNamedDisconnected(t *testing.T) {
	sys := pairOf(model.Of(member{adder(1)}))
	sys.Crash = []model.ID{1}
	run(t, sys, explorer.Options{}, scenario.Want{Verdict: explorer.Holds, Strict: true})
}
