// Package recipes has the code of docs/algorithms/recipes.md.
package recipes

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

func hasMajority(votes model.IDSet, members []model.ID) bool {
	n := 0
	for _, id := range members {
		if votes[id] {
			n++
		}
	}
	return 2*n > len(members)
}

func hasJointMajority(votes model.IDSet, old, next []model.ID) bool {
	return hasMajority(votes, old) && hasMajority(votes, next)
}

type role int

const (
	standby role = iota
	primary
)

func (r role) String() string { return [...]string{"standby", "primary"}[r] }

// replica is the primary if it is agent 1, and takes over when it suspects that the primary has died.
type replica struct{}

func (replica) Fresh(self model.ID, _ []model.ID, _ int) (role, []model.Message[struct{}]) {
	if self == 1 {
		return primary, nil
	}
	return standby, nil
}

func (replica) Receive(r role, _ model.Message[struct{}]) (role, []model.Message[struct{}]) {
	return r, nil
}

func (replica) Actions() []model.Action[role, struct{}] {
	return []model.Action[role, struct{}]{suspect()}
}

func suspect() model.Action[role, struct{}] {
	return model.Action[role, struct{}]{
		Name: "suspect", Kind: model.Timer, Fair: true, AwaitsSilence: true,
		Do: func(r role) (role, []model.Message[struct{}], bool) { return primary, nil, r == standby },
	}
}

// signed is a statement with its signature. Only the agent By makes a new one.
type signed struct {
	By    model.ID
	Value string
}

// traitor passes on every signed statement that it has seen. Its state is the list of them.
type traitor struct{ victims []model.ID }

func (traitor) Fresh(model.ID, []model.ID, int) ([]signed, []model.Message[signed]) { return nil, nil }

func (t traitor) Receive(seen []signed, m model.Message[signed]) ([]signed, []model.Message[signed]) {
	if slices.Contains(seen, m.Body) {
		return seen, nil
	}
	return append(slices.Clone(seen), m.Body), model.ToAll(t.victims, m.Body)
}
