package explorer_test

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

var withSymmetry = explorer.Options{Symmetry: true}

// A manager is in one of 6, 4 or 2 situations if the coordinator has aborted, is undecided, or has committed. An
// orbit is a multiset of them.
func TestSymmetryOfTwoPhaseCommit(t *testing.T) {
	multisets := func(n, of int) int64 {
		count := 1
		for i := 1; i < of; i++ {
			count = count * (n + i) / i
		}
		return int64(count)
	}
	for _, n := range []int{2, 5, min(9, longtest.Scale(6, 9))} {
		r := explore(t, made(t, "twophase", model.Config{Params: map[string]int{"managers": n}}), withSymmetry)
		if want := multisets(n, 6) + multisets(n, 4) + multisets(n, 2); r.States != want || r.Verdict != explorer.Holds {
			t.Errorf("%d managers: %s in %d states, want %d", n, r.Verdict, r.States, want)
		}
	}
}

// Every algorithm that declares a symmetry has it, and has the same verdicts and distances with it.
func TestSymmetryOfTheAlgorithms(t *testing.T) {
	declared := 0
	for _, a := range algos.All() {
		sys := made(t, a.Name, model.Config{})
		if !slices.ContainsFunc(sys.Symmetric, func(class []model.ID) bool { return len(class) > 1 }) {
			continue
		}
		declared++
		t.Run(a.Name, func(t *testing.T) {
			t.Parallel()
			sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return p.Kind.Liveness() })
			for _, sys := range []model.System{sys, sys.WithFaults()} {
				o := explorer.Options{MaxStates: min(8000, longtest.Scale[int64](40, 8000)), NoReduction: true, Workers: 1}
				want := explore(t, sys, o)
				if isCutByStates(want) {
					o.MaxStates, o.Depth = 0, new(want.Depth-1)
					want = explore(t, sys, o)
				}
				o.Symmetry = true
				got := explore(t, sys, o)
				if diff := cmp.Diff(distances(want), distances(got)); diff != "" || got.States > want.States {
					t.Errorf("%d states instead of %d (-without +with):\n%s", got.States, want.States, diff)
				}
			}
		})
	}
	if declared < 35 {
		t.Errorf("only %d algorithms declare a symmetry", declared)
	}
}

func distances(r *explorer.Report) []any {
	all := []any{r.Verdict, r.Depth, r.ShortestHalt}
	for _, p := range r.Properties {
		all = append(all, p.Name, p.Verdict, len(p.Witness))
	}
	if r.Violation != nil {
		all = append(all, r.Violation.Property, r.Violation.Moves)
	}
	return all
}

// equalCounters returns interchangeable agents that count to 3.
func equalCounters(agents int, properties ...model.Property) model.System {
	sys := model.System{Properties: properties}
	for range agents {
		sys.Agents = append(sys.Agents, model.Of(scripted[int, ticket]{actions: countTo[ticket](3)}))
	}
	sys.Symmetric = [][]model.ID{sys.Population()}
	return sys
}

func countsAre(want ...int) func(v model.View) bool {
	return func(v model.View) bool {
		for id, n := range model.StatesOf[int](v) {
			if n != want[id-1] {
				return false
			}
		}
		return true
	}
}

func isNever(name string, is func(v model.View) bool) model.Property {
	return model.Always(name, func(v model.View) error {
		if is(v) {
			return errors.New("it is so")
		}
		return nil
	})
}

// A property fails in one of 24 states of an orbit. Whichever is the representative, most are two or three exchanges
// away from it.
func TestSymmetryWithAPropertyOfOneImage(t *testing.T) {
	longtest.Require(t)
	for _, to := range permutations(4, [][]model.ID{{1, 2, 3, 4}}) {
		is := countsAre(int(to[1]-1), int(to[2]-1), int(to[3]-1), int(to[4]-1))
		step := model.EveryStep("step", func(_, after model.View) error { return isNever("", is).Check(after) })
		for _, p := range []model.Property{isNever("state", is), step} {
			r := explore(t, equalCounters(4, p), withSymmetry)
			moves := make([]model.ID, 5)
			for i := 0; r.Violation != nil && i < len(r.Violation.Path); i++ {
				moves[r.Violation.Path[i].To]++
			}
			if want := []model.ID{0, to[1] - 1, to[2] - 1, to[3] - 1, to[4] - 1}; !slices.Equal(moves, want) {
				t.Errorf("%s: it is %s, and the agents count to %v, not %v", p.Name, r.Verdict, moves[1:], want[1:])
			}
		}
	}
}

// listeners returns two agents that get a ticket from agent 3, and react to it with f.
func listeners(f func(self model.ID) int) model.System {
	listener := scripted[int, ticket]{receive: func(_ int, m model.Message[ticket]) (int, []model.Message[ticket]) { return f(m.To), nil }}
	speaker := scripted[int, ticket]{fresh: func(model.ID, int) (int, []model.Message[ticket]) {
		return 0, append(send(1, ticket{7}), send(2, ticket{7})...)
	}}
	return model.System{Agents: []model.Node{model.Of(listener), model.Of(listener), model.Of(speaker)}, Symmetric: [][]model.ID{{1, 2}}}
}

func TestSymmetryIsRefused(t *testing.T) {
	changed := func(change func(s *model.System)) model.System {
		sys := equalCounters(2)
		change(&sys)
		return sys
	}
	classes := func(classes ...[]model.ID) model.System {
		return changed(func(s *model.System) { s.Symmetric = classes })
	}
	begins := scripted[int, ticket]{fresh: func(model.ID, int) (int, []model.Message[ticket]) { return 1, nil }}
	type list struct {
		IDs []model.ID `caulk:"sorted"`
	}
	unsorted := scripted[list, ticket]{fresh: func(model.ID, int) (list, []model.Message[ticket]) { return list{[]model.ID{2, 1}}, nil }}
	halts := scripted[int, ticket]{actions: countTo[ticket](3), halted: func(n int) bool { return n == 2 }}
	for _, c := range []struct {
		sys     model.System
		options explorer.Options
		want    string
	}{
		{sys: classes(), want: "the system has no interchangeable agents: name them in System.Symmetric, or search without symmetry"},
		{sys: classes([]model.ID{1, 3}), want: "System.Symmetric names agent 3: the agents are 1 to 2"},
		{sys: classes([]model.ID{1, 2}, []model.ID{2}), want: "System.Symmetric names agent 2 twice"},
		{sys: equalCounters(2), options: explorer.Options{Search: explorer.DFS}, want: "only a breadth-first search can use symmetry"},
		{sys: equalCounters(2, model.Eventually("done", countsAre(3, 3))), want: `the property "done" is about infinite runs: check it without symmetry`},
		{sys: changed(func(s *model.System) { s.Agents[1] = model.Of(scripted[string, ticket]{}) }), want: "their states have the types int and string"},
		{sys: changed(func(s *model.System) { s.Agents[1] = model.Of(begins) }), want: "a start state has agent 1 in 0, but none has that with the two exchanged"},
		{sys: changed(func(s *model.System) { s.Agents[1] = model.Of(halts) }), want: "agent 2 in 2 is halted, but agent 1 in 2 is not"},
		{sys: interchangeable(model.Of(unsorted), model.Of(unsorted)), want: `a field with the tag caulk:"sorted" is not in ascending order of IDs: agent 1 in `},
		{
			sys: listeners(func(self model.ID) int { return int(self) }),
			want: "agents 1 and 2 are not interchangeable: agent 1 in 0 with ticket{N: 7} from 3 goes to 1, but agent 2 in 0 with ticket{N: 7} from 3 goes to 2; " +
				"correct System.Symmetric, or search without symmetry",
		},
		{
			sys:  changed(func(s *model.System) { s.Boundary = func(v model.View) bool { return !countsAre(0, 2)(v) } }),
			want: "the boundary tells interchangeable agents apart: it holds in only some permutations of ",
		},
		{sys: equalCounters(2, isNever("p", countsAre(0, 2))), options: explorer.Options{KeepGoing: true}, want: `the property "p" tells interchangeable agents apart`},
	} {
		c.options.Symmetry = true
		if err := exploreFails(t, c.sys, c.options).Error(); !strings.Contains(err, c.want) || strings.Contains(err, "\n") {
			t.Errorf("got %q, want %q", err, c.want)
		}
	}
}

// Whichever agent the representative gives the higher count, a panic of only one is found or refused.
func TestSymmetryWithAPanicOfOneAgent(t *testing.T) {
	var results []string
	for agent := range 2 {
		sys := equalCounters(2)
		sys.Agents[agent] = model.Of(scripted[int, ticket]{actions: action("count", func(n int) (int, []model.Message[ticket], bool) {
			return n + min(1, 1/(1-n)), nil, true
		})})
		r, err := explorer.Explore(t.Context(), sys, withSymmetry)
		if err == nil && r.Violation != nil && r.Violation.Moves == 2 {
			results = append(results, r.Violation.Property)
		} else if err != nil && strings.Contains(err.Error(), "nothing panics for agent") {
			results = append(results, "refused")
		}
	}
	if slices.Sort(results); !slices.Equal(results, []string{"no panic", "refused"}) {
		t.Errorf("the results are %q", results)
	}
}

func TestSettingSplitsTheClasses(t *testing.T) {
	sys := equalCounters(5)
	sys.Crash = []model.ID{1, 4}
	sys.Starts = map[model.ID]string{3: "x"}
	if r := explore(t, sys, explorer.Options{Symmetry: true, Depth: new(2)}); !cmp.Equal(r.Symmetry, [][]model.ID{{1, 4}, {2, 5}}) {
		t.Errorf("the classes are %v", r.Symmetry)
	}
	sys = equalCounters(2)
	sys.Crash = []model.ID{1}
	r := explore(t, sys, withSymmetry)
	if r.Symmetry != nil || r.States != 32 || len(r.Notes) != 1 || !strings.HasPrefix(r.Notes[0], "the search used no symmetry") {
		t.Errorf("%d states with the classes %v and the notes %q", r.States, r.Symmetry, r.Notes)
	}
}

func TestCheckpointKnowsItsSymmetry(t *testing.T) {
	sys, fewer := equalCounters(3), equalCounters(3)
	fewer.Symmetric = [][]model.ID{{1, 2}}
	with, without := filepath.Join(t.TempDir(), "with"), filepath.Join(t.TempDir(), "without")
	explore(t, sys, explorer.Options{Symmetry: true, MaxStates: 5, Checkpoint: with})
	explore(t, sys, explorer.Options{MaxStates: 5, Checkpoint: without})
	for want, err := range map[string]error{
		"it was written with --symmetry: add this flag":                         exploreFails(t, sys, explorer.Options{Resume: with}),
		"it was written without --symmetry: remove this flag":                   exploreFails(t, sys, explorer.Options{Resume: without, Symmetry: true}),
		"it was written with the interchangeable agents [[1 2 3]], not [[1 2]]": exploreFails(t, fewer, explorer.Options{Resume: with, Symmetry: true}),
	} {
		if !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}

// The diagram has the states of the system, and not only the representatives.
func TestDiagramWithSymmetry(t *testing.T) {
	r := explore(t, equalCounters(2), explorer.Options{Symmetry: true, Graph: explorer.StateGraph})
	if r.States != 10 || len(r.Diagram.Nodes) != 16 || r.Diagram.Note != "" || r.LabelNodes != nil {
		t.Errorf("%d states, %d nodes, and the note %q", r.States, len(r.Diagram.Nodes), r.Diagram.Note)
	}
}
