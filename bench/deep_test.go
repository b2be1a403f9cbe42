package bench_test

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// BenchmarkDeep measures searches that have few states in each level, and no end. The time of a state should be the same
// in the smaller and the larger search of a system.
func BenchmarkDeep(b *testing.B) {
	election := made(b, "election", model.Config{})
	election.Crash = []model.ID{1, 2, 3}
	election.Budgets = map[model.Budget]int{model.Crashes: 1, model.Partitions: 0}
	deep(b, "election", election, 200_000)
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo, model.TCP} {
		deep(b, fmt.Sprint("counter/", network), pair(network, ticker{counts: true}, echo{}), 10_000)
		deep(b, fmt.Sprint("rally/", network), pair(network, echo{serves: true}, echo{}), 10_000)
		if network != model.Set {
			deep(b, fmt.Sprint("pile/", network), pair(network, ticker{sends: true}, deaf{}), 10_000)
			deep(b, fmt.Sprint("counter and pile/", network), pair(network, ticker{counts: true, sends: true}, deaf{}), 10_000)
		}
	}
}

// deep measures a search of some states, and one of ten times as many.
func deep(b *testing.B, name string, sys model.System, states int64) {
	for _, n := range []int64{states, 10 * states} {
		b.Run(fmt.Sprintf("%s/states=%d", name, n), func(b *testing.B) {
			for b.Loop() {
				r, err := explorer.Explore(b.Context(), sys, explorer.Options{MaxStates: n, Explain: explorer.ExplainAtLimit})
				if err != nil {
					b.Fatal(err)
				}
				if r.States < n || int64(r.Depth) < n/100 {
					b.Fatalf("the search has %d states and a depth of %d", r.States, r.Depth)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(n)/float64(b.N), "ns/state")
		})
	}
}

// pair returns a system of two agents. Its property of infinite runs adds the work after the search.
func pair(network model.Network, first, second model.Agent[int, ping]) model.System {
	isNegative := func(v model.View) bool { return model.StateOf[int](v, 1) < 0 }
	return model.System{
		Agents:     []model.Node{model.Of(first), model.Of(second)},
		Network:    network,
		Properties: []model.Property{model.Eventually("negative", isNegative)},
	}
}

type ping struct{}

// echo counts the messages that it receives, and answers each.
type echo struct{ serves bool }

func (e echo) Fresh(model.ID, []model.ID, int) (int, []model.Message[ping]) {
	if e.serves {
		return 0, []model.Message[ping]{{To: 2}}
	}
	return 0, nil
}

func (echo) Receive(n int, m model.Message[ping]) (int, []model.Message[ping]) {
	return n + 1, []model.Message[ping]{{To: m.From}}
}

// deaf accepts no message.
type deaf struct{ echo }

func (deaf) Accepts(int, model.Message[ping]) bool { return false }

// ticker has one action that is always possible.
type ticker struct {
	echo
	counts, sends bool
}

func (t ticker) Actions() []model.Action[int, ping] {
	return []model.Action[int, ping]{{Name: "tick", Do: func(n int) (int, []model.Message[ping], bool) {
		if t.counts {
			n++
		}
		if t.sends {
			return n, []model.Message[ping]{{To: 2}}, true
		}
		return n, nil, true
	}}}
}
