package explorer_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// A search with symmetry finds the verdicts and distances that the reference explorer finds without, shows real
// paths, and has one state for each orbit. It can refuse a system only if that tells agents apart.
func TestSymmetryAgreesWithTheReference(t *testing.T) {
	t.Parallel()
	n, seen := longtest.Scale[uint64](15, 600), map[string]uint64{}
	for seed := range n {
		for _, what := range compareSymmetric(t, seed) {
			seen[what]++
		}
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	t.Logf("of %d systems: %v", n, seen)
	for _, what := range []string{"refused", "flaw without effect", "violated", "complete", "reduced", "fewer states", "a part is violated", "a part holds"} {
		if n >= 100 && seen[what] < n/20 {
			t.Errorf("%s: %d systems are too few to show much", what, seen[what])
		}
	}
	for f := noFlaw + 1; f < flaws && n >= 2000; f++ {
		if seen[fmt.Sprint("flaw ", f)] == 0 {
			t.Errorf("no system with flaw %d was refused", f)
		}
	}
}

func FuzzSymmetry(f *testing.F) {
	f.Add(uint64(0))
	f.Fuzz(func(t *testing.T, seed uint64) { compareSymmetric(t, seed) })
}

// compareSymmetric compares one system, to a depth if it is large. It returns what kind of case it was.
func compareSymmetric(t *testing.T, seed uint64) (cases []string) {
	return compareGossips(t, seed, drawNamedGossips(seed, seed%4 < 2))
}

func compareGossips(t *testing.T, seed uint64, g gossips) (cases []string) {
	depth := never
	o := explorer.Options{Symmetry: true, KeepGoing: seed%2 == 0, Workers: 1 + int(seed%5)/4}
	most := int64(100)
	if seed%50 == 0 {
		most = 1500
	}
	if r := explore(t, g.System, explorer.Options{KeepGoing: true, MaxStates: most, Workers: 1}); isCutByStates(r) {
		depth = max(1, r.Depth-1)
		o.Depth = &depth
	}
	reduceFrom := int64(seed % 3 * (1 + seed%7)) // 0: never
	search := func(ctx context.Context, sys model.System, o explorer.Options) (*explorer.Report, error) {
		return explorer.ExploreReduced(ctx, sys, o, reduceFrom)
	}
	r, err := search(t.Context(), g.System, o)
	if err != nil {
		byProperty := g.biased && o.KeepGoing && strings.HasPrefix(err.Error(), "the property")
		if !strings.Contains(err.Error(), "interchangeable") || g.flaw == noFlaw && !byProperty {
			t.Errorf("with flaw %d: %v", g.flaw, err)
		}
		return []string{"refused", fmt.Sprint("flaw ", g.flaw)}
	}
	want := referenceTo(g.System, depth)
	comparePaths(t, g.System, r)
	compareDistances(t, r, want, o.KeepGoing)
	if (o.KeepGoing || r.Violation == nil) && !r.Reduced {
		compareOrbits(t, &g.System, r, want, depth)
	}
	switch seed % 11 {
	case 0, 1, 2, 3:
		compareResumed(t, g.System, o, search, r, 1+int64(seed)%r.States)
	case 4:
		reports, errs := together(t, []model.System{g.System, g.System}, o, newExchange(2), search)
		if errs[1] != nil {
			t.Fatal(errs[1])
		}
		if diff := cmp.Diff(render(t, r), render(t, reports[1])); diff != "" && r.Violation == nil {
			t.Errorf("(-alone +together):\n%s", diff)
		} else if !cmp.Equal(r.Violation, reports[1].Violation) {
			t.Errorf("(-alone +together):\n%s", diff)
		}
	}
	for what, is := range map[string]bool{
		"flaw without effect": g.flaw != noFlaw, "violated": r.Violation != nil, "complete": r.Complete,
		"reduced": r.Reduced, "fewer states": r.States < int64(want.States), "agrees": true,
	} {
		if is {
			cases = append(cases, what)
		}
	}
	for _, p := range r.Properties {
		if what := map[explorer.Verdict]string{explorer.Violated: "is violated", explorer.Holds: "holds"}[p.Verdict]; strings.HasPrefix(p.Name, "part") && what != "" {
			cases = append(cases, "a part "+what)
		}
	}
	return cases
}

// compareDistances compares the verdicts, and the lengths of the paths.
func compareDistances(t *testing.T, r *explorer.Report, want counts, keepGoing bool) {
	t.Helper()
	moves := never
	if r.Violation != nil {
		moves = r.Violation.Moves
	}
	if moves != want.ShortestViolation {
		t.Errorf("the violation has %d moves, want %d", moves, want.ShortestViolation)
	}
	whole := keepGoing || moves == never
	isSeen := func(distance int) bool { return distance != never && (whole || distance <= want.HaltDepth) }
	for _, p := range r.Properties {
		distance, reached := want.Sometimes[p.Name]
		if reached = reached && isSeen(distance); reached != (p.Witness != nil) || reached && len(p.Witness) != distance {
			t.Errorf("%q has the witness %v; it is reached: %t, after %d moves", p.Name, p.Witness, reached, distance)
		}
		if _, violated := want.Violations[p.Name]; violated != (p.Verdict == explorer.Violated) && (whole || !violated) {
			t.Errorf("%q is %q; it is violated: %t", p.Name, p.Verdict, violated)
		}
	}
	if halts := isSeen(want.ShortestHalt); halts != (r.ShortestHalt != nil) || halts && *r.ShortestHalt != want.ShortestHalt {
		t.Errorf("the nearest halt is at %v, want %d", r.ShortestHalt, want.ShortestHalt)
	}
	if whole && (want.Cut == 0 || !r.Reduced) { // a reduced search can be complete at a smaller depth
		compareVerdicts(t, r, want)
	}
}

func compareResumed(t *testing.T, sys model.System, o explorer.Options, search exploreFunc, want *explorer.Report, states int64) {
	t.Helper()
	first := o
	first.MaxStates, first.Checkpoint = states, filepath.Join(t.TempDir(), "search")
	r, err := search(t.Context(), sys, first)
	if err == nil {
		comparePaths(t, sys, r)
	}
	if _, missing := os.Stat(first.Checkpoint); err == nil && missing == nil {
		o.Resume = first.Checkpoint
		r, err = search(t.Context(), sys, o)
	}
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(render(t, want), render(t, r)); diff != "" {
		t.Errorf("(-at once +resumed at %d states):\n%s", states, diff)
	}
}

// compareOrbits counts the orbits by trying every permutation.
func compareOrbits(t *testing.T, s *model.System, r *explorer.Report, want counts, depth int) {
	t.Helper()
	orbits, known, all := int64(0), set{}, permutations(len(s.Agents), r.Symmetry)
	traverse(s, func(w world) []moved {
		if !known[w.key(s)] {
			orbits++
			for _, to := range all {
				known.add(w.renamed(s, to).key(s))
			}
		}
		if scratch := newCounts(); w.moves == depth || scratch.judge(s, w) || s.Boundary != nil && !s.Boundary(view{s: s, w: w}) {
			return nil
		}
		return w.allMoves(s)
	})
	if r.States != orbits || r.Depth != want.Depth || len(known) != want.States {
		t.Errorf("%d states to depth %d; want %d to depth %d, whose orbits have %d of %d states", r.States, r.Depth, orbits, want.Depth, len(known), want.States)
	}
}

// permutations returns those within some classes. Each contains the new ID by the old one.
func permutations(agents int, classes [][]model.ID) [][]model.ID {
	all := [][]model.ID{{}}
	for id := range model.ID(agents + 1) {
		all[0] = append(all[0], id)
	}
	for _, class := range classes {
		for i, id := range class {
			for _, to := range slices.Clone(all) {
				for _, other := range class[:i] {
					to := slices.Clone(to)
					to[id], to[other] = to[other], to[id]
					all = append(all, to)
				}
			}
		}
	}
	return all
}

// renamed returns a state of gossips with other IDs.
func (w world) renamed(s *model.System, to []model.ID) world {
	image := world{agents: slices.Clone(w.agents), left: w.left, memory: w.memory, cuts: map[int]bool{}, deadlines: map[[2]int]int{}, known: new("")}
	for _, l := range w.agents {
		m := l.State.(mind)
		heard := model.IDSet{}
		for id := range m.heard {
			heard[to[id]] = true
		}
		m.self, m.friend, m.heard = to[m.self], to[m.friend], heard
		l.State = m
		image.agents[m.self-1] = l
	}
	for _, m := range w.inFlight {
		if r, ok := m.Body.(rumour); ok {
			m.Body = rumour{r.kind, r.hops, to[r.about]}
		}
		image.inFlight = append(image.inFlight, model.Message[any]{From: to[m.From], To: to[m.To], Body: m.Body})
	}
	if o, ok := w.memory.(witnessed); ok {
		image.memory = witnessed{to[o.last], o.count}
	}
	for end, counts := range w.broken {
		image.setBroken(pairEnd{to[end[0]], to[end[1]]}, counts...)
	}
	for at, ticks := range w.deadlines {
		image.deadlines[[2]int{int(to[at[0]]), at[1]}] = ticks
	}
	cuts := s.AllCuts()
	sameLinks := func(c model.Cut, to []model.ID) (indexes []int) {
		for i, other := range cuts {
			if !slices.ContainsFunc(s.Population(), func(a model.ID) bool {
				return slices.ContainsFunc(s.Population(), func(b model.ID) bool { return c.Severs(a, b) != other.Severs(to[a], to[b]) })
			}) {
				indexes = append(indexes, i)
			}
		}
		return indexes
	}
	for i := range w.cuts { // a system can list a cut twice, with its sides exchanged
		image.cuts[sameLinks(cuts[i], to)[slices.Index(sameLinks(cuts[i], permutations(len(s.Agents), nil)[0]), i)]] = true
	}
	return image
}
