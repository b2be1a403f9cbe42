package explorer_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// drawnSpec is a specification with the states 0 to 3.
type drawnSpec struct {
	isStart [4]bool
	isStep  [4][4]bool
	mapping func(v model.View) int
}

func drawSpec(seed uint64, sys *model.System) (d drawnSpec) {
	r := rand.New(rand.NewPCG(seed, 58))
	for i := range 16 {
		d.isStart[i/4] = r.IntN(8) > 0
		d.isStep[i/4][i%4] = r.IntN(3) > 0
	}
	one, other := model.ID(1+r.IntN(len(sys.Agents))), model.ID(1+r.IntN(len(sys.Agents)))
	d.mapping = func(v model.View) (sum int) {
		read := []any{v.State(one), v.Crashed(other)}
		if sys.Observer != nil {
			read = append(read, v.Observer())
		}
		for _, b := range fmt.Append(nil, read) {
			sum += int(b)
		}
		return sum % 4
	}
	return d
}

func (d drawnSpec) property() model.Property {
	spec := model.Spec[int]{Next: func(from int, step func(string, int)) {
		for to, isStep := range d.isStep[from] {
			if isStep {
				step("go", to)
			}
		}
	}}
	for state, isStart := range d.isStart {
		if isStart {
			spec.Starts = append(spec.Starts, state)
		}
	}
	return model.Refines("refines", spec, d.mapping)
}

// shortestViolation follows the definition: it looks at every move, also those of the network.
func (d drawnSpec) shortestViolation(sys *model.System) int {
	shortest := never
	note := func(moves int) {
		if shortest == never || moves < shortest {
			shortest = moves
		}
	}
	traverse(sys, func(w world) []moved {
		from := d.mapping(view{s: sys, w: w})
		if w.moves == 0 && !d.isStart[from] {
			note(0)
		}
		if w.halted(sys) {
			return nil
		}
		moves := w.allMoves(sys)
		for _, m := range moves {
			if to := d.mapping(view{s: sys, w: m.next}); to != from && !d.isStep[from][to] {
				note(w.moves + 1)
			}
		}
		return moves
	})
	return shortest
}

func TestRandomRefinements(t *testing.T) {
	n, seen := longtest.Scale[uint64](8, 400), map[int]uint64{}
	for seed := range n {
		sys, _ := drawAny(seed)
		isSymmetric := false
		if g := drawGossips(seed); seed%2 == 0 && g.flaw == noFlaw {
			sys, isSymmetric = g.System, true
		}
		sys.Properties, sys.Boundary = nil, nil
		if !explore(t, sys, explorer.Options{MaxStates: 100, Workers: 1, NoReduction: true}).Complete {
			continue
		}
		d := drawSpec(seed, &sys)
		want := d.shortestViolation(&sys)
		seen[min(want, 1)]++
		sys.Properties = []model.Property{d.property()}
		compareRefinement(t, sys, isSymmetric, want)
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	t.Logf("%d hold, %d fail at a start, and %d in a move", seen[never], seen[0], seen[1])
	if min(seen[never], seen[0], seen[1]) < n/50 {
		t.Error("that is too few to show much")
	}
}

func compareRefinement(t *testing.T, sys model.System, isSymmetric bool, want int) {
	all := explorer.Options{KeepGoing: true, Symmetry: isSymmetric}
	whole := explore(t, sys, all)
	compareResumed(t, sys, all, explorer.Explore, whole, 1+whole.States/2)
	for i, r := range []*explorer.Report{
		whole,
		explore(t, sys, explorer.Options{}),
		exploreReduced(t, sys, all, 2),
		explore(t, sys, explorer.Options{Search: explorer.DFS}),
	} {
		got := never
		if v := r.Violation; v != nil {
			got = v.Moves
			one := sys
			if v.Start != nil {
				one.Starts = v.Start
			}
			o, err := trace.Replay(&one, trace.Path{Steps: v.Path})
			if err != nil || len(o.Made) != v.Moves || !strings.Contains(o.String(), "of the specification") {
				t.Errorf("search %d: the replay: %v, %v", i, o, err)
			}
		}
		if r.Search == explorer.DFS.String() {
			forgiveLength(&got, want)
		}
		if got != want {
			t.Errorf("search %d: the violation has %d moves, want %d", i, got, want)
		}
	}
}

// countingUp returns a system that counts from 0 to 3, and whose specification counts from a start.
func countingUp(start int, mapping func(v model.View) []int) model.System {
	sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](3)}))
	next := func(n []int, step func(string, []int)) { step("add 1", []int{n[0] + 1}) }
	sys.Properties = []model.Property{model.Refines("counts", model.Spec[[]int]{Starts: [][]int{{start}}, Next: next}, mapping)}
	return sys
}

func theCount(v model.View) []int { return []int{model.StateOf[int](v, 1)} }

var everyOrder = []explorer.Options{{}, {Search: explorer.DFS}, {Search: explorer.Random, MaxStates: 50}, {Effort: 1}}

func TestRefinementChecksTheStart(t *testing.T) {
	for _, o := range append(everyOrder, explorer.Options{Depth: new(0)}, explorer.Options{Graph: explorer.StateGraph}) {
		if v := explore(t, countingUp(1, theCount), o).Violation; v == nil || v.Moves != 0 {
			t.Errorf("with %+v: got %+v", o, v)
		}
	}
	for from, want := range map[string]explorer.Verdict{"": explorer.Violated, "traces": explorer.Holds} {
		sys := countingUp(0, theCount)
		sys.Snapshot = &model.Snapshot{Locals: []model.Local{{State: 1}}, From: from}
		if got := explore(t, sys, explorer.Options{}).Verdict; got != want {
			t.Errorf("a snapshot from %q: %s, want %s", from, got, want)
		}
	}
}

func TestMappingMustNotReadTheNetwork(t *testing.T) {
	for _, read := range []func(v model.View){
		func(v model.View) { v.InFlight() },
		func(v model.View) { model.AnyInFlight(v, func(model.Message[int]) bool { return true }) },
		func(v model.View) { model.CutsOf(v) },
		func(v model.View) {
			defer func() { _ = recover() }()
			v.InFlight()
		},
	} {
		for _, at := range []int{0, 3} {
			sys := countingUp(0, func(v model.View) []int {
				if theCount(v)[0] == at {
					read(v)
				}
				return theCount(v)
			})
			for _, o := range everyOrder {
				if err := exploreFails(t, sys, o); !strings.HasPrefix(err.Error(), `the property "counts": its mapping reads the`) {
					t.Error(err)
				}
			}
		}
	}
}

// If both results were compared afterwards, every move would seem to change nothing.
func TestMappingThatReusesItsResult(t *testing.T) {
	shared := []int{0}
	sys := countingUp(0, func(v model.View) []int {
		shared[0] = 2 * theCount(v)[0]
		return shared
	})
	if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Violated {
		t.Error(r.Verdict)
	}
}

func TestVerdictNamesAnUncheckedStart(t *testing.T) {
	for from, want := range map[string]string{"": "", "trace@5": `the real run satisfies "counts" up to trace@5`} {
		sys := countingUp(0, theCount)
		sys.Snapshot = &model.Snapshot{Locals: []model.Local{{State: 0}}, From: from}
		if got := strings.Join(explore(t, sys, explorer.Options{}).Assumptions, ", "); got != want {
			t.Errorf("from %q: assuming %q, want %q", from, got, want)
		}
	}
}
