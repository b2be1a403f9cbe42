// Package searches has searches that a user could have written for v0.1.6. They must pass with every
// later release: do not change them.
package searches

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

var holds = scenario.Want{Verdict: explorer.Holds}

func run(t *testing.T, sys model.System, o explorer.Options, want scenario.Want) {
	scenario.Run(t, []scenario.Case{{Name: "case", System: sys, Options: o, Want: want}})
}

// agent makes an agent of functions.
type agent[S, M any] struct {
	fresh   func(self model.ID, all []model.ID) (S, []model.Message[M])
	receive func(s S, m model.Message[M]) (S, []model.Message[M])
	actions []model.Action[S, M]
}

func (a agent[S, M]) Fresh(self model.ID, all []model.ID, _ int) (s S, _ []model.Message[M]) {
	if a.fresh == nil {
		return s, nil
	}
	return a.fresh(self, all)
}

func (a agent[S, M]) Receive(s S, m model.Message[M]) (S, []model.Message[M]) {
	if a.receive == nil {
		return s, nil
	}
	return a.receive(s, m)
}

func (a agent[S, M]) Actions() []model.Action[S, M] { return a.actions }

type number = model.Message[int]
