package explorer_test

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The reference explorer evaluates properties of each agent, pair and change by their loops.
func TestRandomParts(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](10, 300), func(t *testing.T, seed uint64) (whole bool) {
		sys, _ := drawDeaf(seed)
		sys.Properties = drawParts(rand.New(rand.NewPCG(seed, 9)), &sys)
		o, depth := explorer.Options{KeepGoing: true, Graph: explorer.LabelGraph, MaxStates: 60}, never
		r := explore(t, sys, o)
		if whole = !isCutByStates(r); !whole {
			depth = max(1, r.Depth-1)
			o.MaxStates, o.Depth = 0, &depth
			r = explore(t, sys, o)
		}
		want := referenceTo(sys, depth)
		compareRandomCounts(t, r, want, depth)
		comparePaths(t, sys, r)
		o.Search, o.MaxStates = explorer.DFS, 0
		compareRandomCounts(t, explore(t, sys, o), want, depth)
		return whole
	})
}

// drawParts draws properties with parts, often more than their results have bits for. Some are wrapped in others.
func drawParts(r *rand.Rand, sys *model.System) (all []model.Property) {
	for i := range 1 + r.IntN(10) {
		name, who, x, y := fmt.Sprint("part ", i), model.ID(r.IntN(5)), r.IntN(4), r.IntN(6)
		forbid := func(id model.ID, s, t mood) error {
			if (id == who || who == 0) && s.at == x && t.at == y {
				return fmt.Errorf("agent %d is there", id)
			}
			return nil
		}
		p := []model.Property{
			model.EachAgent(name, func(id model.ID, s mood) error { return forbid(id, s, s) }),
			model.EachPair(name, func(a model.ID, s mood, _ model.ID, t mood) error { return forbid(a, s, t) }),
			model.EachChange(name, forbid),
			model.AllAgents(name, func(id model.ID, s mood) []bool { return []bool{s.at == x, id == who} }, func(all iter.Seq2[model.ID, []bool]) error {
				sum := 0
				for id, is := range all {
					if is[0] && !is[1] {
						sum += int(id)
					}
				}
				return errorIf(sum == y+1)
			}),
		}[r.IntN(4)]
		inner, is := p, drawFact(r, sys)
		switch wrap := r.IntN(8); {
		case wrap == 0:
			p = p.When(is)
		case wrap == 1 && p.Check != nil:
			p = model.Sometimes(name, func(v model.View) bool { return inner.Check(v) != nil || is(v) })
		case wrap == 2 && p.Check != nil:
			p = model.EveryStep(name, func(before, after model.View) error { return errors.Join(inner.Check(before), inner.Check(after)) })
		case wrap == 3 && p.CheckStep != nil:
			p.CheckStep = func(before, after model.View) error {
				return errors.Join(inner.CheckStep(before, after), inner.CheckStep(after, before))
			}
		}
		all = append(all, p)
	}
	return all
}

func TestPartsAreRemembered(t *testing.T) {
	const agents, states = 4, 8
	counter := model.Of(scripted[int, ticket]{actions: countTo[ticket](states - 1)})
	sys := systemOf(counter, counter, counter, counter, model.Of(scripted[bool, ticket]{}))
	calls := map[string]int{}
	count := func(name string) error {
		calls[name]++
		return nil
	}
	sys.Properties = []model.Property{
		model.EachAgent("agent", func(model.ID, int) error { return count("agent") }),
		model.EachPair("pair", func(model.ID, int, model.ID, int) error { return count("pair") }),
		model.EachChange("change", func(model.ID, int, int) error { return count("change") }),
	}
	r := explore(t, sys, explorer.Options{})
	if r.Verdict != explorer.Holds || r.Properties[1].Tested != 8*8*8*8 {
		t.Errorf("%s: %+v", r.Verdict, r.Properties)
	}
	for name, distinct := range map[string]int{"agent": agents * states, "pair": agents * (agents - 1) * states * states, "change": agents * (states - 1)} {
		if calls[name] < distinct || calls[name] > 2*distinct { // the first ones are repeated, until all parts are known
			t.Errorf("%s: %d calls for %d distinct arguments", name, calls[name], distinct)
		}
	}
}

// A part that panics gives the report of the same loop in an ordinary property.
func TestPartThatPanics(t *testing.T) {
	counter := model.Of(scripted[int, ticket]{actions: countTo[ticket](3)})
	sys := systemOf(counter, counter)
	p := model.EachPair("p", func(_ model.ID, s int, _ model.ID, t int) error {
		if s == 2 && t == 1 {
			panic("not here")
		}
		return nil
	})
	sys.Properties = []model.Property{p}
	r := explore(t, sys, explorer.Options{})
	sys.Properties[0].Check = func(v model.View) error { return p.Check(struct{ model.View }{v}) }
	if diff := cmp.Diff(render(t, explore(t, sys, explorer.Options{})), render(t, r)); diff != "" || r.Violation == nil || r.Violation.Moves != 3 {
		t.Errorf("%s (-loop +part):\n%s", r.Verdict, diff)
	}
}

func TestProjectionsAreRemembered(t *testing.T) {
	const agents, states, classes = 4, 8, 2
	counter := model.Of(scripted[int, ticket]{actions: countTo[ticket](states - 1)})
	sys := systemOf(counter, counter, counter, counter, model.Of(scripted[bool, ticket]{}))
	sys.Symmetric = [][]model.ID{{1, 2, 3, 4}}
	for _, o := range []explorer.Options{{}, {Search: explorer.DFS}, {Symmetry: true}, {Search: explorer.Random, MaxStates: 4000}} {
		calls := 0
		sys.Properties = []model.Property{model.AllAgents("p", func(_ model.ID, s int) int { return s % classes }, func(all iter.Seq2[model.ID, int]) error {
			calls++
			for range all {
			}
			return nil
		})}
		r := explore(t, sys, o)
		const combinations = classes * classes * classes * classes // one more call comes before the search knows the projection
		if r.Violation != nil || r.Properties[0].Tested < 330 || calls > combinations+1 {
			t.Errorf("%+v: %d calls, and %+v", o, calls, r.Properties[0])
		}
	}
}

// In each case, only the last state of the agent violates the property, and its projection looks like those of the others.
func TestProjectionsThatLookAlike(t *testing.T) {
	failed, alike := errors.New("failed"), errors.New("failed")
	for name, p := range map[string]model.Property{
		"nil and empty": model.AllAgents("p", func(_ model.ID, s int) []int { return [][]int{nil, nil, {}}[s] },
			anyOf(func(list []int) bool { return list != nil })),
		"the sign of a zero": model.AllAgents("p", func(_ model.ID, s int) float64 { return []float64{0, 0, math.Copysign(0, -1)}[s] },
			anyOf(math.Signbit)),
		"two errors": model.AllAgents("p", func(_ model.ID, s int) error { return []error{alike, alike, failed}[s] },
			anyOf(func(err error) bool { return err == failed })),
		"a panic": model.AllAgents("p", func(_ model.ID, s int) int { return []int{0, 0}[s] },
			anyOf(func(int) bool { return false })),
	} {
		sys := systemOf(model.Of(scripted[int, ticket]{actions: countTo[ticket](2)}), model.Of(scripted[bool, ticket]{}))
		sys.Properties = []model.Property{p}
		if r := explore(t, sys, explorer.Options{}); r.Violation == nil || r.Violation.Moves != 2 {
			t.Errorf("%s: the verdict is %s", name, r.Verdict)
		}
	}
}

// anyOf returns a check that fails if some projection is bad.
func anyOf[P any](isBad func(P) bool) func(iter.Seq2[model.ID, P]) error {
	return func(all iter.Seq2[model.ID, P]) error {
		for _, p := range all {
			if isBad(p) {
				return errorIf(true)
			}
		}
		return nil
	}
}
