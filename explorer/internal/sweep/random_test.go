package sweep

import (
	"errors"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The sweep must reach the vectors of classes and the activities that the reference reaches, and judge them alike.
func TestRandomSystems(t *testing.T) {
	want := longtest.Scale[int](300, 2000)
	var compared, phased, violated int
	for seed := uint64(0); compared < want; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		d := draw(r)
		found := d.reference(600)
		if found == nil || len(found.vectors) < 4 {
			continue
		}
		compared++
		o := Options{WantsActivities: r.IntN(3) == 0, FirstCollection: 1 + r.IntN(200), NoFusing: r.IntN(5) == 0}
		if compareVectors(t, d, found, o).Phases > 2 {
			phased++
		}
		if compared%4 == 0 && compareVerdict(t, r, d, found, o) {
			violated++
		}
		if t.Failed() {
			t.Fatalf("that is the seed %d, and system number %d", seed, compared)
		}
	}
	t.Logf("of %d systems, %d have more than two phases; of %d with a property, %d violate it", compared, phased, compared/4, violated)
	if phased < compared/4 || violated < compared/20 || violated > compared/5 {
		t.Error("that is too one-sided to show much")
	}
}

func compareVectors(t *testing.T, d *design, found *truth, o Options) Result {
	got, want := map[[mostAgents]int]bool{}, map[[mostAgents]int]bool{}
	for states := range found.vectors {
		var classes [mostAgents]int
		for a, bot := range d.robots {
			classes[a] = bot.class[states[a]]
		}
		want[classes] = true
	}
	sys := d.system()
	classOf := func(id model.ID, state int) int { return d.robots[id-1].class[state] }
	sys.Properties = []model.Property{model.AllAgents("spy", classOf, func(all iter.Seq2[model.ID, int]) error {
		var classes [mostAgents]int
		for id, class := range all {
			classes[id-1] = class
		}
		got[classes] = true
		return nil
	})}
	for a := range found.done {
		if a.Kind != "" {
			sys.Bodies = append(sys.Bodies, declared(a.Kind))
		}
	}
	r, s := sweepOf(t, sys, o)
	unused := s.Unused(r.Evidence)
	for a := range found.done {
		if slices.Contains(unused.Messages, a.Kind) || slices.Contains(unused.Actions, a.Action) {
			t.Errorf("%+v happens, but these are said to be unused: %+v", a, unused)
		}
	}
	switch {
	case r.Ending != Proved:
		t.Errorf("the result is %+v", r)
	case !maps.Equal(got, want):
		t.Errorf("the vectors of classes are %v, want %v", got, want)
	case o.WantsActivities && !maps.Equal(r.Activities, found.done):
		t.Errorf("the activities are %v, want %v", r.Activities, found.done)
	}
	return r
}

// declared is a body that stands for its kind.
type declared string

func (d declared) Kind() string { return string(d) }

// compareVerdict checks a property without a projection, and reports whether it is violated.
func compareVerdict(t *testing.T, r *rand.Rand, d *design, found *truth, o Options) (isViolated bool) {
	order := r.Perm(len(d.robots))
	a, b, c := order[0], order[1], order[len(order)-1]
	x, y, z := r.IntN(5), r.IntN(5), r.IntN(5)
	is := func(id model.ID, agent int) bool { return int(id) == agent+1 }
	failsIf := func(isSo bool) error {
		if isSo {
			return errors.New("it is so")
		}
		return nil
	}
	reaches := func(isGoal func(state func(agent int) int) bool) (isReached bool) {
		for states := range found.vectors {
			isReached = isReached || isGoal(func(agent int) int { return int(states[agent]) })
		}
		return isReached
	}
	var p model.Property
	switch r.IntN(4) {
	case 0:
		p = model.EachAgent("p", func(id model.ID, s int) error { return failsIf(is(id, a) && s == x) })
		isViolated = reaches(func(state func(int) int) bool { return state(a) == x })
	case 1:
		p = model.EachPair("p", func(i model.ID, s int, j model.ID, u int) error {
			return failsIf(is(i, a) && is(j, b) && s == x && u <= y)
		})
		isViolated = reaches(func(state func(int) int) bool { return state(a) == x && state(b) <= y })
	case 2:
		p = model.EachChange("p", func(id model.ID, before, after int) error { return failsIf(is(id, a) && before == x && after == x+1) })
		isViolated = found.changes[[3]int{a, x, x + 1}]
	default:
		isGoal := func(state func(int) int) bool { return state(a) == x && state(b) >= y && state(c) <= z }
		p = model.Always("p", func(v model.View) error {
			return failsIf(isGoal(func(agent int) int { return model.StateOf[int](v, model.ID(agent+1)) }))
		})
		isViolated = reaches(isGoal)
	}
	sys := d.system()
	sys.Properties = []model.Property{p}
	want := map[bool]Ending{false: Proved, true: Violated}[isViolated]
	if result, _ := sweepOf(t, sys, o); result.Ending != want {
		t.Errorf("the result is %+v, but the property is violated: %t", result, isViolated)
	}
	return isViolated
}

// Random systems seldom have these shapes.
func TestRareShapes(t *testing.T) {
	blank := func(class ...int) *robot {
		bot := &robot{class: class, receive: make([][kinds][mostAgents][]reaction, len(class)), own: make([][2][]reaction, len(class))}
		for state := range class {
			bot.restart = append(bot.restart, reaction{next: state})
		}
		return bot
	}

	// The states 1 and 2 differ only in whether their step needs a timeout, and none is left in either.
	spending := blank(0, 0, 0, 1, 0)
	spending.own[0] = [2][]reaction{{{next: 1, sends: []sending{{1, 0}}}}, {{next: 4}}}
	spending.own[4][0] = []reaction{{next: 2, sends: []sending{{1, 1}}}}
	spending.own[1][1] = []reaction{{next: 3}}
	spending.own[2][0] = []reaction{{next: 3}}
	witness := blank(0, 1, 2)
	witness.restarts = true // with a second budget, the closed table has both steps
	witness.receive[0][0][0] = []reaction{{next: 1}}
	witness.receive[0][1][0] = []reaction{{next: 2}}

	// A restart leads from 0 to 2, and from 1 to 3. So does the agent's own message, from 0 to 1 and from 2 to 3, unless the restart has lost it.
	losing := blank(0, 0, 1, 1, 2)
	losing.restarts, losing.fresh.sends = true, []sending{{0, 0}}
	losing.restart[0].next, losing.restart[1].next = 2, 3
	losing.receive[0][0][0] = []reaction{{next: 1}}
	losing.receive[2][0][0] = []reaction{{next: 3}}
	losing.own[3][1] = []reaction{{next: 4}}

	for _, robots := range [][]*robot{{spending, witness}, {losing}} {
		d := &design{robots: robots, budgets: [3]int{1, 1, 1}, starts: 1}
		for _, bot := range robots {
			bot.design = d
		}
		compareVectors(t, d, d.reference(600), Options{})
	}
}
