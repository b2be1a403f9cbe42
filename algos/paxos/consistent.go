package paxos

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// consistent holds if any two idle agents in the same round have the same
// store.
func consistent() model.Property {
	p := model.AllAgents("consistent", restOf, func(all iter.Seq2[model.ID, rest]) error {
		for i, a := range all {
			for j, b := range all {
				areComparable := i < j && a.IsIdle && b.IsIdle && a.N == b.N
				if areComparable && !slices.Equal(a.Store, b.Store) {
					return fmt.Errorf("agents %d and %d are idle at n=%d with different stores: agent %d has %s, agent %d has %s",
						i, j, a.N, i, showStore(a.Store), j, showStore(b.Store))
				}
			}
		}
		return nil
	})
	p.Doc = "any two idle agents in the same round have the same store"
	return p
}

// rest is what the property reads of an idle agent. It is the zero value for all others.
type rest struct {
	IsIdle bool
	N      int
	Store  []Entry
}

func restOf(_ model.ID, a Agent) rest {
	if _, isIdle := a.State.(Idle); !isIdle {
		return rest{}
	}
	return rest{true, a.N, a.Store}
}

// showStore lists what is in a store, newest first: "y" (from n=2) and "x" (from n=1).
func showStore(store []Entry) string {
	if len(store) == 0 {
		return "nothing"
	}
	shown := make([]string, len(store))
	for i, e := range store {
		shown[i] = fmt.Sprintf("%q (from n=%d)", e.Value, e.N)
	}
	return strings.Join(shown, " and ")
}
