package script_test

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// On a busy machine, the runtime now and then changes the order of goroutines in one run. Other amounts stand for that here.
func TestExecuteOutlastsADisturbedFirstRun(t *testing.T) {
	isDisturbed := false
	addBoth := func(ctx context.Context, s *counter.Service) error {
		amounts := []int{1, 2}
		if isDisturbed {
			amounts, isDisturbed = []int{1, 3}, false
		}
		var all sync.WaitGroup
		for _, n := range amounts {
			all.Go(func() { _, _ = s.Add(ctx, n) })
		}
		all.Wait()
		return nil
	}
	test := counter.Test(t, 100, rules.Faults{}, addBoth, addBoth)
	r := test.DirectRules()
	var moves []rules.Move
	for s := r.Start(); len(moves) < 4; {
		possible := r.Moves(nil, s)
		hasTurn := func(m rules.Move) bool { return m.Process == len(moves)%2 } // each switch needs a replay
		m := possible[slices.IndexFunc(possible, hasTurn)]
		moves = append(moves, m)
		s = r.Apply(s, m)
	}
	isDisturbed = true
	e, err := script.Execute(test, moves, "", setup.Endless)
	if err != nil || len(e.Moves) != len(moves) {
		t.Errorf("%d of %d moves were made, with the error %v", len(e.Moves), len(moves), err)
	}
}
