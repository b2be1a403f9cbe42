package first

import (
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"go.etcd.io/raft/v3"
)

func TestElection(t *testing.T) {
	rand.Reader = live.Zeros{}                                              // raft draws its election timeouts from it
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}) // thousands of nodes are built
	nodes := live.New(adapter)
	scenario.Run(t, []scenario.Case{{
		Name: "one crash",
		System: model.System{
			Agents:  nodes.Agents(3),
			Restart: []model.ID{1, 2, 3},
			Budgets: map[model.Budget]int{model.Timeouts: 1, model.Restarts: 1},
			Properties: []model.Property{
				model.Always("one leader a term", func(v model.View) error {
					leaders := map[uint64]int{}
					for i, n := range nodes.All(v) {
						term := n.BasicStatus().GetTerm()
						if n.leads() && leaders[term] > 0 {
							return fmt.Errorf("nodes %d and %d both lead in term %d", leaders[term], i+1, term)
						} else if n.leads() {
							leaders[term] = i + 1
						}
					}
					return nil
				}),
				model.Sometimes("a leader", func(v model.View) bool { return nodes.Object(v, 1).leads() }),
			},
		},
		Want: scenario.Want{Verdict: explorer.Holds, States: 4247},
	}})
}
