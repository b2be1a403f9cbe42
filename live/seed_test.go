//go:debug randseednop=0

package live_test

import (
	"errors"
	"math/rand"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// A library can use the global random source if New seeds it, because every replay starts with New.
func TestSharedGenerator(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name: "seeded",
		System: with(func(a *adapter) {
			a.New = func(self model.ID, all []model.ID) *server {
				//lint:ignore SA1019 no other function seeds the shared generator
				rand.Seed(int64(self))
				return &server{voter: newVoter(int(self), ints(all), disk{}, rand.Int)}
			}
		}),
		Want: scenario.Want{Verdict: explorer.Holds},
	}})
}

// drawing returns a system whose node draws 1, 1, 1, 1, 1 and 0 in its steps. Its object is the same after the first five.
func drawing(ignore ...string) model.System {
	type node struct{ IsZero bool }
	nodes := live.New(live.Adapter[node, string]{
		New: func(model.ID, []model.ID) *node {
			//lint:ignore SA1019 no other function seeds the shared generator
			rand.Seed(1)
			return &node{}
		},
		Receive: func(*node, model.Message[string], live.Send[string]) {},
		Actions: []live.Action[node, string]{{Name: "draw", Kind: model.Timer, Do: func(n *node, _ live.Send[string]) { n.IsZero = rand.Intn(2) == 0 }}},
		Ignore:  ignore,
	})
	return model.System{
		Agents:  nodes.Agents(1),
		Budgets: map[model.Budget]int{model.Timeouts: 6},
		Properties: []model.Property{model.Always("never 0", func(v model.View) error {
			if nodes.Object(v, 1).IsZero {
				return errors.New("it is drawn")
			}
			return nil
		})},
	}
}

func TestSharedGeneratorIsAPartOfTheState(t *testing.T) {
	r, err := explorer.Explore(t.Context(), drawing(), explorer.Options{})
	if err != nil || r.Violation == nil || r.Violation.Moves != 6 {
		t.Errorf("%+v, %v; want a violation after 6 moves", r, err)
	}
}

func TestIgnoredSharedGenerator(t *testing.T) {
	type node struct{ Timeout int }
	system := func(ignore ...string) model.System {
		return model.System{Agents: live.New(live.Adapter[node, string]{
			New: func(model.ID, []model.ID) *node {
				//lint:ignore SA1019 no other function seeds the shared generator
				rand.Seed(1)
				return &node{Timeout: -1}
			},
			Receive: func(*node, model.Message[string], live.Send[string]) {},
			Actions: []live.Action[node, string]{{Name: "reset", Do: func(n *node, _ live.Send[string]) { n.Timeout = rand.Intn(3) }}},
			Ignore:  ignore,
		}).Agents(1)}
	}
	r, err := explorer.Explore(t.Context(), system("math/rand", "node.Timeout"), explorer.Options{MaxStates: 100})
	if err != nil || r.States != 1 {
		t.Errorf("%+v, %v; want one state, because the numbers decide nothing", r, err)
	}
	_, err = explorer.Explore(t.Context(), system("math/rand"), explorer.Options{MaxStates: 100})
	if err == nil || !strings.Contains(err.Error(), "different random numbers from math/rand") {
		t.Errorf("the error is %v", err)
	}
}
