package hunt

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

func newSearch(t testing.TB, sys model.System) *search.Search {
	t.Helper()
	caller, err := call.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	system := global.System{Table: local.NewTable(&sys, caller)}
	checker, err := property.NewChecker(system, nil)
	if err != nil {
		t.Fatal(err)
	}
	return search.New(t.Context(), system, checker, search.Options{Workers: 1, MaxWork: 200_000_000})
}

func systemOf(t testing.TB, name string, agents int) model.System {
	t.Helper()
	algorithm, err := model.FindAlgorithm(algos.All(), name)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := algorithm.System(model.Config{Agents: agents})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

// The sources of a state together have the moves that global.System.Moves lists, and the judge has the answers of the checker.
func TestShortcutsAgreeWithThePlainWay(t *testing.T) {
	for i, algorithm := range algos.All() {
		sys := systemOf(t, algorithm.Name, 0).WithFaults()
		if i%2 == 0 && len(sys.Agents) > 1 && len(sys.Agents) < 5 {
			sys.Budgets[model.Partitions] = 1
		}
		sys.SlowRestarts = i%3 == 0 && len(sys.Restart) > 0
		rng := rand.New(rand.NewPCG(uint64(i), 0))
		err := run(newSearch(t, sys), func(h *hunter) error {
			p := h.start(0)
			for range 25 {
				moves := compareWithPlain(t, algorithm.Name, h, &p.State)
				if len(moves) == 0 {
					break
				}
				h.Sys.Make(&p.State, moves[rng.IntN(len(moves))])
			}
			return nil
		})
		if err != nil {
			t.Errorf("%s: %s", algorithm.Name, err)
		}
	}
}

func compareWithPlain(t *testing.T, name string, h *hunter, f *global.State) (want []global.Move) {
	if h.Sys.Halted(*f) {
		return nil
	}
	want, err := h.Sys.Moves(*f)
	want = slices.DeleteFunc(want, func(m global.Move) bool { return h.Sys.After(*f, m).Equal(*f) })
	var got []global.Move
	for _, from := range h.appendSources(nil, f) {
		moves, failure := h.movesOf(f, from, func(global.Move) bool { return true })
		got, err = append(got, moves...), errors.Join(err, failure)
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: the sources have %d moves, want %d; the error is %v", name, len(got), len(want), err)
	}
	for i := range h.Checker.Properties {
		if h.Checker.Properties[i].ByMove() {
			continue
		}
		remembered := h.judge.ofState(i, f, h.judge.doubtsIn(f))
		if plain, _ := h.Checker.Evaluate(i, f); remembered != plain {
			t.Errorf("%s: the answer of %q is %d, want %d", name, h.Checker.Properties[i].Name, remembered, plain)
		}
	}
	return want
}

func TestFollowReportsOnlyWhatHappensHere(t *testing.T) {
	broken := newSearch(t, systemOf(t, "paxossynod-belowpromise", 0))
	if _, err := Hunt(broken, Options{}); err != nil {
		t.Fatal(err)
	}
	script := ScriptOf(broken, slices.IndexFunc(broken.Checker.Properties, func(p property.Property) bool { return p.Violated() }))
	for name, want := range map[string]bool{"paxossynod-belowpromise": true, "paxossynod": false} {
		s := newSearch(t, systemOf(t, name, 0))
		if err := Follow(s, script, false); err != nil || s.IsOver() != want {
			t.Errorf("%s: violated is %t, want %t; the error is %v", name, s.IsOver(), want, err)
		}
	}
}
