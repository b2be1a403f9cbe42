package algos_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/algos/synod"
	"github.com/caulk-go/caulk/algos/twophase"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// neverFalls is about the cheapest EveryStep that reads all agents of a type.
func neverFalls[S any](rank func(S) int) model.Property {
	return model.EveryStep("never falls", func(before, after model.View) error {
		for id, s := range model.StatesOf[S](before) {
			if rank(model.StateOf[S](after, id)) < rank(s) {
				return errors.New("it falls")
			}
		}
		return nil
	})
}

// BenchmarkRefinement compares a refinement with an EveryStep that reads the same agents.
func BenchmarkRefinement(b *testing.B) {
	for _, c := range []struct {
		algo   string
		params map[string]int
		step   model.Property
	}{
		{"twophase-spec", map[string]int{"managers": 7}, neverFalls(func(s twophase.Manager) int { return int(s) })},
		{"paxossynod-spec", map[string]int{"ballots": 4}, neverFalls(func(s synod.Acceptor) int { return s.Promised })},
	} {
		a, err := model.FindAlgorithm(algos.All(), c.algo)
		if err != nil {
			b.Fatal(err)
		}
		for _, kind := range []string{"Refines", "EveryStep"} {
			b.Run(c.algo+"/"+kind, func(b *testing.B) {
				for b.Loop() {
					sys, err := a.System(model.Config{Params: c.params}) // a refinement remembers its steps
					if err != nil {
						b.Fatal(err)
					}
					if kind == "EveryStep" {
						sys.Properties = slices.Replace(sys.Properties, 0, 1, c.step)
					}
					r, err := explorer.Explore(b.Context(), sys, explorer.Options{Workers: 1, CheapLabels: true})
					if err != nil || r.Verdict != explorer.Holds {
						b.Fatal(r, err)
					}
				}
			})
		}
	}
}
