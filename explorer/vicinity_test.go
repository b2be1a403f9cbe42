package explorer_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Where a search does not keep its states, a small system is nevertheless drawn whole.
func TestDiagramsOfSearchesThatKeepNoStates(t *testing.T) {
	sys := made(t, "twophase", model.Config{Params: map[string]int{"managers": 2}})
	for name, o := range map[string]explorer.Options{
		"random": {Search: explorer.Random, MaxStates: 30},
	} {
		for _, o.Graph = range []explorer.Graph{explorer.LabelGraph, explorer.StateGraph} {
			want := explore(t, sys, explorer.Options{Graph: o.Graph}).Diagram
			if diff := cmp.Diff(want, explore(t, sys, o).Diagram); diff != "" {
				t.Errorf("%s: the diagram is another (-want +got):\n%s", name, diff)
			}
		}
	}
}

// Of a large system the diagram then shows what is near, and says so.
func TestDiagramsOfAVicinity(t *testing.T) {
	longtest.Require(t)
	random := explorer.Options{Search: explorer.Random, MaxStates: 2000, Graph: explorer.LabelGraph}
	for _, tt := range []struct {
		algo string
		o    explorer.Options
		note string
	}{
		{"raft", random, "Only the surroundings of the start are drawn: a random search does not keep its states."},
		{"cache-late", random, "Only the surroundings of the path to the violation are drawn: a random search does not keep its states."},
		{"raft", explorer.Options{MaxStates: 12_000, Graph: explorer.StateGraph}, "Only the surroundings of the start are drawn: there are more than 10000 states."},
		{"paxossynod-belowpromise", explorer.Options{Graph: explorer.StateGraph}, "Only the surroundings of the path to the violation are drawn: there are more than 10000 states."},
		{"raft", explorer.Options{MaxStates: 100, Graph: explorer.LabelGraph}, "The search ended early: the diagram may be incomplete."},
	} {
		r := explore(t, made(t, tt.algo, model.Config{}), tt.o)
		if r.Diagram.Note != tt.note {
			t.Errorf("%s: the note is %q, want %q", tt.algo, r.Diagram.Note, tt.note)
		}
		checkPathDrawn(t, r)
	}
}

// Memory that is short when the search is over costs the diagram's far parts only.
func TestDiagramsWithoutMemory(t *testing.T) {
	longtest.Require(t)
	for _, algo := range []string{"orset", "paxossynod-belowpromise"} {
		for _, graph := range []explorer.Graph{explorer.LabelGraph, explorer.StateGraph} {
			r, err := explorer.ExploreShortOfMemory(t.Context(), made(t, algo, model.Config{}), explorer.Options{Graph: graph, MaxStates: 20_000})
			if err != nil {
				t.Fatal(err)
			}
			if r.LabelNodes != nil || !strings.HasPrefix(r.Diagram.Note, "Only the surroundings of ") {
				t.Errorf("%s: labels are counted, or the note is %q", algo, r.Diagram.Note)
			}
			checkPathDrawn(t, r)
		}
	}
}

// checkPathDrawn wants something in the diagram and, marked, the whole path.
func checkPathDrawn(t *testing.T, r *explorer.Report) {
	t.Helper()
	if len(r.Diagram.Nodes) < 20 || len(r.Diagram.Edges) < 20 || len(r.Diagram.Starts) != 1 {
		t.Errorf("%s: %d nodes, %d edges, starts %v", r.Algo, len(r.Diagram.Nodes), len(r.Diagram.Edges), r.Diagram.Starts)
	}
	passed := map[string]bool{}
	for _, n := range r.Diagram.Nodes {
		if n.OnPath {
			passed[n.Label] = true
		}
	}
	if r.Violation == nil {
		if len(passed) > 0 {
			t.Errorf("%s: a path through %v is marked, and there is none", r.Algo, passed)
		}
		return
	}
	for _, step := range r.Violation.Path {
		if !passed[step.State] {
			t.Errorf("%s: %s is on the path, and is not marked", r.Algo, step.State)
		}
	}
}
