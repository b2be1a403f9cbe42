// Package proofs has searches and scripts that a user could have written for v0.1.7. They must pass
// with every later release: do not change them.
package proofs

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli"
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

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func atMost(limit int) model.Property {
	return model.EachAgent("bounded", func(_ model.ID, s int) error {
		if s > limit {
			return fmt.Errorf("%d is too much", s)
		}
		return nil
	})
}

// command runs a command line that knows a system as "own", checks its exit status, and returns its
// standard output.
func command(t *testing.T, sys model.System, want int, args ...string) []byte {
	t.Helper()
	algorithms := []model.Algorithm{{Name: "own", Make: func(model.Config) model.System { return sys }}}
	var out, errs bytes.Buffer
	streams := cli.Streams{In: strings.NewReader(""), Out: &out, Err: &errs}
	status := cli.Run(t.Context(), algorithms, append([]string{"check"}, args...), streams)
	if status != want {
		t.Fatalf("%q: the status is %d, want %d\n%s%s", args, status, want, &out, &errs)
	}
	return out.Bytes()
}
