package live_test

import (
	"context"
	"fmt"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
)

// Replica stands for a type of a library. The last write that arrives wins.
type Replica struct {
	value      string
	hasWritten bool
}

func (r *Replica) Write(value string) { r.value, r.hasWritten = value, true }
func (r *Replica) Apply(value string) { r.value = value }

// Two replicas that write at the same time end with each other's values.
func Example() {
	type node struct {
		Replica
		self model.ID
	}
	nodes := live.New(live.Adapter[node, string]{
		New:     func(self model.ID, _ []model.ID) *node { return &node{self: self} },
		Receive: func(n *node, m model.Message[string], _ live.Send[string]) { n.Apply(m.Body) },
		Actions: []live.Action[node, string]{{
			Name: "write",
			When: func(n *node) bool { return !n.hasWritten },
			Do: func(n *node, send live.Send[string]) {
				n.Write(fmt.Sprint("from ", n.self))
				send(3-n.self, n.value)
			},
		}},
	})
	converge := model.AtEnd("the replicas converge", func(v model.View) error {
		if a, b := nodes.Object(v, 1).value, nodes.Object(v, 2).value; a != b {
			return fmt.Errorf("they have %q and %q", a, b)
		}
		return nil
	})
	r, err := explorer.Explore(context.Background(), model.System{Agents: nodes.Agents(2), Properties: []model.Property{converge}}, explorer.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Verdict, "after", r.Violation.Moves, "moves:", r.Violation.Reason)
	// Output: violated after 4 moves: they have "from 2" and "from 1"
}
