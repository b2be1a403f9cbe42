package explorer_test

import (
	"errors"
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

// A reduced search finds in random systems what a whole one finds, wherever it begins to
// remove messages.
func TestReducedRandomSystems(t *testing.T) {
	forReducedSeeds(t, longtest.Scale[uint64](10, 1500), func(seed uint64) (reduced bool) {
		sys := draw(seed)
		if seed%16 == 0 {
			sys = drawLong(seed)
		}
		addFeatures(seed, &sys)
		for _, o := range []explorer.Options{{}, {KeepGoing: true, Graph: explorer.LabelGraph}} {
			o.MaxStates, o.NoReduction, o.Cover = 3000, true, seed%4 == 1
			whole := explore(t, sys, o)
			if isCutByStates(whole) {
				break // also if it keeps going
			}
			o.MaxStates, o.NoReduction, o.Workers = 0, false, 1+int(seed%3)
			from := 1 + int64(seed%7)*int64(seed%5)
			r := exploreReduced(t, sys, o, from)
			reduced = reduced || r.Reduced
			for i, p := range r.Properties {
				everywhere := whole.Properties[i].Tested == whole.States
				if p.Kind != model.KindStep.String() && (p.Tested > r.States || everywhere && p.Tested != r.States) {
					t.Errorf("seed %d: %s was tested in %d of %d states", seed, p.Name, p.Tested, r.States)
				}
			}
			if diff := cmp.Diff(findings(whole, whole), findings(r, whole)); diff != "" {
				t.Errorf("seed %d from %d states, to the end: %t (-whole +reduced):\n%s", seed, from, o.KeepGoing, diff)
			}
			if r.Reduced && seed%3 == 0 {
				o.MaxStates = 1 + int64(seed)%r.States
				if diff := cmp.Diff(render(t, r), render(t, resumeReduced(t, sys, o, from))); diff != "" {
					t.Errorf("seed %d from %d states (-at once +resumed at %d states):\n%s", seed, from, o.MaxStates, diff)
				}
			}
		}
		return reduced
	})
}

// A reduced search finds the violations, witnesses and labels that the reference explorer finds: at
// once, up to a depth, and resumed. If a limit ends it, it claims nothing else.
func TestReducedAgreesWithTheReference(t *testing.T) {
	forReducedSeeds(t, longtest.Scale[uint64](10, 1000), func(seed uint64) (reduced bool) {
		sys := drawReducible(seed)
		o, depth := explorer.Options{KeepGoing: true, Graph: explorer.LabelGraph, Workers: 1 + int(seed%2), Cover: seed%4 == 1}, never
		if r := explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: 80, Workers: 1}); isCutByStates(r) {
			depth = max(2, r.Depth-1)
			o.Depth = &depth
		}
		want, from := referenceTo(sys, depth), 1+int64(seed%5)
		r := exploreReduced(t, sys, o, from)
		if o.MaxStates = 1 + int64(seed/3)%r.States; seed%3 == 0 {
			r = resumeReduced(t, sys, o, from)
		}
		if comparePaths(t, sys, r); want.Cut == 0 {
			compareVerdicts(t, r, want)
			for i, p := range exploreReduced(t, sys, o, from).Properties {
				if p.Verdict != explorer.Incomplete && p.Verdict != r.Properties[i].Verdict {
					t.Errorf("up to %d states, %q is %q, not %q", o.MaxStates, p.Name, p.Verdict, r.Properties[i].Verdict)
				}
			}
		}
		got := countsOf(r, want)
		found := func(c counts) []any {
			return []any{c.ShortestViolation, c.Violations, c.Sometimes, c.ShortestHalt, c.LabelNodes, c.Edges, c.Unhandled}
		}
		if diff := cmp.Diff(found(want), found(got)); diff != "" {
			t.Errorf("(-reference +reduced):\n%s", diff)
		}
		return r.Reduced
	})
}

// drawReducible returns a random system without the features that turn the reduction off from the start.
func drawReducible(seed uint64) model.System {
	for ; ; seed += 1<<32 + 1 {
		sys := draw(seed)
		addFeatures(seed, &sys)
		sys.Assumptions = nil
		sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() || p.Kind == model.KindAtEnd })
		if len(sys.Agents) > 1 && !sys.Network.Ordered() {
			return sys
		}
	}
}

// forReducedSeeds calls f for n seeds. It reports whether a search was reduced, which must not be rare.
func forReducedSeeds(t *testing.T, n uint64, f func(seed uint64) (reduced bool)) {
	t.Parallel()
	reduced := uint64(0)
	for seed := range n {
		if f(seed) {
			reduced++
		}
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	if t.Logf("%d of %d systems were reduced", reduced, n); reduced < n/10 {
		t.Error("that is too few to show much")
	}
}

func isCutByStates(r *explorer.Report) bool {
	return slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == "states" })
}

func exploreReduced(t *testing.T, sys model.System, o explorer.Options, from int64) *explorer.Report {
	t.Helper()
	r, err := explorer.ExploreReduced(t.Context(), sys, o, from)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// resumeReduced searches up to o.MaxStates, and then continues from the checkpoint.
func resumeReduced(t *testing.T, sys model.System, o explorer.Options, from int64) *explorer.Report {
	t.Helper()
	o.Checkpoint = filepath.Join(t.TempDir(), "search")
	r, err := explorer.ExploreReduced(t.Context(), sys, o, from)
	if _, missing := os.Stat(o.Checkpoint); err == nil && missing == nil {
		o.Resume, o.MaxStates = o.Checkpoint, 0
		r, err = explorer.ExploreReduced(t.Context(), sys, o, from)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// findings is what a reduced search must say like a whole one. Of a property that the whole
// one left undecided it may say more, since it has less to search.
func findings(r, whole *explorer.Report) string {
	var b strings.Builder
	fmt.Fprintln(&b, r.Verdict)
	if v := r.Violation; v != nil {
		fmt.Fprintln(&b, v.Property, v.Moves)
	}
	for i, p := range r.Properties {
		if whole.Properties[i].Verdict != explorer.Incomplete {
			fmt.Fprintln(&b, p.Name, p.Verdict, len(p.Witness))
		}
	}
	if c := r.Coverage; c != nil && whole.Complete {
		fmt.Fprintln(&b, c.Pairs, c.NeverMet, c.NeverSent, c.NeverTaken, c.NeverTested)
	}
	if r.ShortestHalt != nil {
		fmt.Fprintln(&b, "halts after", *r.ShortestHalt)
	}
	if r.Diagram != nil && r.Diagram.Note == "" {
		for _, n := range r.Diagram.Nodes {
			fmt.Fprintln(&b, n.Name, n.Halted, n.Inconsistent)
		}
		for _, e := range r.Diagram.Edges {
			fmt.Fprintln(&b, r.Diagram.Nodes[e.From].Name, r.Diagram.Nodes[e.To].Name, e.Label)
		}
	}
	return b.String()
}

// sender sends six tickets to agent 2.
func sender() model.Node {
	return model.Of(scripted[int, ticket]{actions: action("send", func(s int) (int, []model.Message[ticket], bool) {
		return s + 1, send(2, ticket{s}), s < 6
	})})
}

// A property that begins to read the network when messages have been removed would miss them:
// the search is made again with all messages.
func TestReducedNetworkThatIsRead(t *testing.T) {
	sys := systemOf(sender(), model.Of(scripted[int, ticket]{}))
	sys.Properties = []model.Property{model.Always("not all in flight", func(v model.View) error {
		if model.StateOf[int](v, 1) == 6 && len(model.InFlightOf[ticket](v)) == 6 {
			return errors.New("six tickets are in flight")
		}
		return nil
	})}
	wantReduced(t, sys, 6, false)
}

// Where a message matters even if its receiver ignores it, none may be removed: the verdict or the
// path would be wrong.
func TestRefusedReductions(t *testing.T) {
	sends := func(n int) model.Node {
		return model.Of(scripted[int, ticket]{actions: []model.Action[int, ticket]{{Name: "send", Fair: true, Do: func(s int) (int, []model.Message[ticket], bool) {
			return s + 1, send(2, ticket{s}), s < n
		}}}})
	}
	second := scripted[int, ticket]{receive: func(s int, m model.Message[ticket]) (int, []model.Message[ticket]) {
		if m.Body.N == 1 {
			return 100, nil
		}
		return s, nil
	}}
	once := model.Of(scripted[int, ticket]{receive: func(int, model.Message[ticket]) (int, []model.Message[ticket]) { return 1, nil }})
	idle := model.Of(scripted[int, ticket]{})
	waits := model.Of(scripted[int, ticket]{actions: action("wait", func(s int) (int, []model.Message[ticket], bool) { return s + 1, nil, s < 6 })})
	sendsAndCounts := model.Of(scripted[int, ticket]{
		fresh:   func(model.ID, int) (int, []model.Message[ticket]) { return 0, send(2, ticket{}) },
		actions: countTo[ticket](10),
	})
	inFlight := func(v model.View) int { return len(model.InFlightOf[ticket](v)) }
	for name, c := range map[string]struct {
		sys     model.System
		verdict explorer.Verdict
		moves   int
	}{
		"a queue, in which the ignored ticket is first": {model.System{
			Agents: []model.Node{sends(2), model.Of(second)}, Network: model.Fifo,
			Properties: []model.Property{neverAt(2, 100)},
		}, explorer.Violated, 4},
		"an end, which is reached when the ignored ticket has arrived": {model.System{
			Agents: []model.Node{sends(1), idle},
			Properties: []model.Property{model.AtEnd("nothing was sent", func(v model.View) error {
				if model.StateOf[int](v, 1) > 0 {
					return errors.New("a ticket was sent")
				}
				return nil
			})},
		}, explorer.Violated, 2},
		"a run, which ends when the ignored ticket has arrived": {model.System{
			Agents:     []model.Node{sends(1), idle},
			Properties: []model.Property{model.Eventually("two were sent", func(v model.View) bool { return model.StateOf[int](v, 1) == 2 })},
		}, explorer.Violated, 2},
		"a boundary that counts ignored tickets": {model.System{
			Agents: []model.Node{sends(6), idle}, Network: model.Set,
			Boundary:   func(v model.View) bool { return inFlight(v) < 3 },
			Properties: []model.Property{neverAt(1, 6)},
		}, explorer.Incomplete, 0},
		"a boundary that reads a ticket long after it was ignored": {model.System{
			Agents: []model.Node{sendsAndCounts, idle}, Network: model.Set,
			Boundary:   func(v model.View) bool { return inFlight(v) == 0 || model.StateOf[int](v, 1) < 9 },
			Properties: []model.Property{neverAt(1, 10)},
		}, explorer.Incomplete, 0},
		"an assumption about ignored tickets": {model.System{
			Agents: []model.Node{sends(1), once, waits}, Network: model.Set, Crash: []model.ID{1},
			Assumptions: []model.Assumption{{Name: "no crash after sending", Holds: func(v model.View) bool { return !v.Crashed(1) || inFlight(v) == 0 }}},
			Properties: []model.Property{model.Always("no crash after sending", func(v model.View) error {
				if v.Crashed(1) && model.StateOf[int](v, 1) == 1 {
					return errors.New("agent 1 has crashed")
				}
				return nil
			})},
		}, explorer.Holds, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c.sys.Name = "test"
			r, err := explorer.ExploreReduced(t.Context(), c.sys, explorer.Options{}, 1)
			if err != nil {
				t.Fatal(err)
			}
			moves := 0
			if r.Violation != nil {
				moves = r.Violation.Moves
			}
			if r.Verdict != c.verdict || moves != c.moves {
				t.Errorf("%s after %d moves; want %s after %d", r.Verdict, moves, c.verdict, c.moves)
			}
		})
	}
}

// An agent that ignores a ticket for long, and then takes it after all: it must not have been
// removed.
func TestReducedMessageThatIsWanted(t *testing.T) {
	late := scripted[int, ticket]{
		actions: countTo[ticket](5),
		receive: func(s int, _ model.Message[ticket]) (int, []model.Message[ticket]) {
			if s == 5 {
				return 100, nil
			}
			return s, nil
		},
	}
	sys := systemOf(sender(), model.Of(late))
	sys.Properties = []model.Property{model.Always("below 100", func(v model.View) error {
		if model.StateOf[int](v, 2) == 100 {
			return errors.New("agent 2 took a ticket")
		}
		return nil
	})}
	wantReduced(t, sys, 1+5+1, true)
}

// wantReduced wants a violation after so many moves, of a search that removes what it can from
// the start.
func wantReduced(t *testing.T, sys model.System, moves int, reduced bool) {
	t.Helper()
	r, err := explorer.ExploreReduced(t.Context(), sys, explorer.Options{}, 1)
	if err != nil {
		t.Fatal(err)
	}
	if r.Violation == nil || r.Violation.Moves != moves || r.Reduced != reduced {
		t.Errorf("%s, reduced: %t, violation %+v; want one after %d moves, reduced: %t", r.Verdict, r.Reduced, r.Violation, moves, reduced)
	}
}

// A reduced search goes on from its checkpoint as one that was never cut.
func TestReducedSearchIsResumed(t *testing.T) {
	longtest.Require(t)
	reduced := 0
	for name, c := range resumable(t) {
		c.o.NoReduction = true
		whole := explore(t, c.sys, c.o)
		c.o.NoReduction = false
		for _, share := range []int64{3, 2} {
			o := c.o
			o.Checkpoint, o.MaxStates = filepath.Join(t.TempDir(), "search"), whole.States/share
			r, err := explorer.ExploreReduced(t.Context(), c.sys, o, 10)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := os.Stat(o.Checkpoint); err != nil {
				continue // it had so few states that it came to its end
			}
			if r.Reduced {
				reduced++
			}
			o.Resume, o.MaxStates = o.Checkpoint, 0
			if r, err = explorer.ExploreReduced(t.Context(), c.sys, o, 10); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if diff := cmp.Diff(findings(whole, whole), findings(r, whole)); diff != "" {
				t.Errorf("%s, cut at a %dth and resumed (-whole +reduced):\n%s", name, share, diff)
			}
		}
	}
	if reduced < 3 {
		t.Errorf("only %d searches were reduced when they were cut", reduced)
	}
}

// stages ignores all tickets, while its label changes from a to f.
type stages struct{ scripted[int, ticket] }

func (stages) Label(s int) string { return string(rune('a' + s)) }

// A ticket that is ignored for ever still meets each later state of its receiver.
func TestReducedCoverage(t *testing.T) {
	once := scripted[int, ticket]{fresh: func(model.ID, int) (int, []model.Message[ticket]) { return 0, send(2, ticket{}) }}
	sys := systemOf(model.Of(once), model.Of(stages{scripted[int, ticket]{actions: countTo[ticket](5)}}))
	o := explorer.Options{Cover: true}
	whole, r := explore(t, sys, o), exploreReduced(t, sys, o, 1)
	if diff := cmp.Diff(findings(whole, whole), findings(r, whole)); diff != "" || !r.Reduced {
		t.Errorf("reduced: %t (-whole +reduced):\n%s", r.Reduced, diff)
	}
	if _, err := explorer.Compare(whole, r); err == nil {
		t.Error("a reduced report was compared")
	}
	file := filepath.Join(t.TempDir(), "search")
	exploreReduced(t, sys, explorer.Options{Checkpoint: file, Depth: new(4)}, 1)
	if _, err := explorer.ExploreReduced(t.Context(), sys, explorer.Options{Resume: file, Cover: true}, 1); err == nil {
		t.Error("a search that has removed the ticket was resumed with coverage")
	}
}
