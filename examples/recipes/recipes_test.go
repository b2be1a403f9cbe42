package recipes

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestAMajorityOfTheUnionIsNoJointMajority(t *testing.T) {
	old, next := []model.ID{1, 2, 3}, []model.ID{3, 4, 5}
	votes := model.IDSet{3: true, 4: true, 5: true}
	if !hasMajority(votes, model.IDs(5)) || hasJointMajority(votes, old, next) || !hasJointMajority(votes.With(1), old, next) {
		t.Error("3, 4 and 5 are a majority of all five, and need 1 for a joint one")
	}
}

func TestASuspicionCanBeWrong(t *testing.T) {
	sys := model.System{
		Agents: []model.Node{model.Of(replica{}), model.Of(replica{})},
		Properties: []model.Property{model.EachPair("one primary", func(_ model.ID, a role, _ model.ID, b role) error {
			if a == primary && b == primary {
				return errors.New("both are " + a.String())
			}
			return nil
		})},
	}
	scenario.Run(t, []scenario.Case{{Name: "no crash", System: sys, Want: scenario.Want{Verdict: explorer.Violated, Reason: "both are primary"}}})
}

// signer sends its one statement to the traitor, which is agent 2.
type signer struct{}

func (signer) Fresh(self model.ID, _ []model.ID, _ int) (struct{}, []model.Message[signed]) {
	return struct{}{}, []model.Message[signed]{{To: 2, Body: signed{self, "x"}}}
}

func (signer) Receive(s struct{}, _ model.Message[signed]) (struct{}, []model.Message[signed]) {
	return s, nil
}

// believer keeps the last value that agent 1 has signed.
type believer struct{}

func (believer) Fresh(model.ID, []model.ID, int) (string, []model.Message[signed]) { return "", nil }

func (believer) Receive(value string, m model.Message[signed]) (string, []model.Message[signed]) {
	if m.Body.By == 1 {
		return m.Body.Value, nil
	}
	return value, nil
}

func TestATraitorPassesOnSignaturesAndForgesNone(t *testing.T) {
	sys := model.System{
		Agents:  []model.Node{model.Of(signer{}), model.Of(traitor{[]model.ID{3}}), model.Of(believer{})},
		Network: model.Set,
		Properties: []model.Property{
			model.Sometimes("passed on", func(v model.View) bool { return model.StateOf[string](v, 3) == "x" }),
			model.EachAgent("not forged", func(_ model.ID, value string) error {
				if value != "" && value != "x" {
					return errors.New("it believes " + value)
				}
				return nil
			}),
		},
	}
	scenario.Run(t, []scenario.Case{{Name: "one statement", System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}
