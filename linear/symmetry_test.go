package linear_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
)

// reader makes two steps: a call, and its return.
type reader struct{}

func (reader) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

func (reader) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (reader) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "step", Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n < 2 }}}
}

func TestInterchangeableClients(t *testing.T) {
	sys := model.System{
		Agents:     []model.Node{model.Of(reader{}), model.Of(reader{})},
		Symmetric:  [][]model.ID{{1, 2}},
		Properties: []model.Property{linear.Property("linearizable", linear.Register(""))},
		Observer: model.Observe(history{}, func(h history, e model.Event) history {
			switch e.Before {
			case 0:
				return h.Invoke(e.Agent, linear.Read[string]())
			case 1:
				return h.Return(e.Agent, "")
			}
			return h
		}),
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Symmetry: true})
	if err != nil {
		t.Fatal(err)
	}
	// Of the six pairs of steps, (1, 2) and (2, 2) each have calls that overlap, and calls that do not.
	if r.Verdict != explorer.Holds || r.States != 8 {
		t.Errorf("%s in %d states", r.Verdict, r.States)
	}
}

// The observer records each result for a client that has made no call, so even a wrong one would pass.
func TestAHistoryWithoutResultsHasACaveat(t *testing.T) {
	sys := model.System{
		Agents:     []model.Node{model.Of(reader{})},
		Properties: []model.Property{linear.Property("linearizable", linear.Register(""))},
		Observer: model.Observe(history{}, func(h history, e model.Event) history {
			if e.Before == 0 {
				return h.Invoke(e.Agent, linear.Read[string]())
			}
			return h.Return(e.Agent+1, "never written")
		}),
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Caveats) != 1 || r.Caveats[0].Kind != explorer.CaveatIdleProperty || !strings.Contains(r.Caveats[0].Text, "no call in the history has returned") {
		t.Errorf("%s, with %v", r.Verdict, r.Caveats)
	}
}
