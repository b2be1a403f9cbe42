package sample

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A real service makes dozens of calls in its constructor and its libraries for each one of the handler that is being tested, and
// a few hundred executions may be all that there is time for. Faults at random moves would hardly ever hit that handler.
//
// So some executions have a target: they start where an earlier one had a certain call open, and give it the kind of fault that it has had least.
// Calls from one file to one fake form a group, as do those of constructors, and all groups get the same share, however many calls they have.

// How many executions there are for each with a target: until each target has had each kind of fault, and afterwards.
const (
	earlyTargetEvery = 2
	laterTargetEvery = 8
)

// groupKey tells the groups of targets apart. All calls of constructors have the zero key.
type groupKey struct {
	fake           int
	file           string // empty for a library
	isBuilt, inJob bool
}

func groupKeyOf(p *rules.Process, c process.Open) groupKey {
	if !p.Built {
		return groupKey{}
	}
	file, _, _ := strings.Cut(c.Line, ":")
	return groupKey{c.Fake, file, true, c.Job != process.Background}
}

// targetKey tells the targets of a group apart.
type targetKey struct {
	method              string
	isBegun, isAnswered bool // the call has had a part of its effect, or all
}

type group struct {
	byKey   map[targetKey]*target
	targets []*target
	tries   int
}

// target is a call in some execution, before or after its effect.
type target struct {
	*judge.Execution
	process int
	call    *process.Call

	seen       int // in states with as few faults as that of the execution
	tries      int
	kinds      [rules.Hold + 1]int // the tries of each kind of fault
	hasHadEach bool
}

// targets contains all targets so far.
type targets struct {
	byKey  map[groupKey]*group
	groups []*group
}

// visit records the open calls of a process that has just moved. Of the states with the fewest faults, each is as likely to be kept.
func (ts *targets) visit(e *judge.Execution, mover int, rng *rand.Rand) {
	s := e.Last()
	if e.Rules.Left(s).Total() == 0 {
		return
	}
	p := &s.Processes[mover]
	for _, c := range p.Calls {
		if c.Traits.Has(fake.Private) {
			continue
		}
		mark := p.Mark(c.Call)
		t := ts.groupOf(groupKeyOf(p, c)).targetOf(targetKey{c.Method, mark.Begun, mark.Answer != nil})
		switch {
		case t.Execution == nil || s.Spent() < t.Last().Spent():
			t.seen = 0
		case s.Spent() > t.Last().Spent():
			continue
		}
		t.seen++
		if rng.IntN(t.seen) == 0 {
			t.Execution = e.Fork()
			t.process = mover
			t.call = c.Call
		}
	}
}

func (ts *targets) groupOf(key groupKey) *group {
	g := ts.byKey[key]
	if g == nil {
		g = &group{byKey: map[targetKey]*target{}}
		ts.byKey[key] = g
		ts.groups = append(ts.groups, g)
	}
	return g
}

func (g *group) targetOf(key targetKey) *target {
	t := g.byKey[key]
	if t == nil {
		t = &target{}
		g.byKey[key] = t
		g.targets = append(g.targets, t)
	}
	return t
}

func (g *group) isFresh() bool {
	return slices.ContainsFunc(g.targets, func(t *target) bool { return !t.hasHadEach })
}

// next returns the target of an execution with some number, or nil.
func (ts *targets) next(number int, rng *rand.Rand) *target {
	groups := slices.DeleteFunc(slices.Clone(ts.groups), func(g *group) bool { return !g.isFresh() })
	every := earlyTargetEvery
	if len(groups) == 0 {
		groups = ts.groups
		every = laterTargetEvery
	}
	if len(groups) == 0 || number%every != 0 {
		return nil
	}
	g := leastTried(groups, rng, func(g *group) int { return g.tries })
	t := leastTried(g.targets, rng, func(t *target) int { return t.tries })
	g.tries++
	t.tries++
	return t
}

// leastTried returns any of the elements with the fewest tries. There must be one.
func leastTried[T any](list []T, rng *rand.Rand, tries func(T) int) T {
	least := tries(slices.MinFunc(list, func(a, b T) int { return tries(a) - tries(b) }))
	candidates := slices.DeleteFunc(slices.Clone(list), func(e T) bool { return tries(e) > least })
	return candidates[rng.IntN(len(candidates))]
}

// targetKinds are the faults of a target, in the order of their first tries.
var targetKinds = [...]rules.Kind{rules.Error, rules.Crash, rules.Hold, rules.Timeout, rules.Stall, rules.Cancel, rules.Disconnect}

// hit makes a fault in an execution that has just started at the target. The first try of each kind has nothing else that could hide its
// consequences: no further fault, no late arrival of the request, and no early end of a hold.
func (t *target) hit(x *sample) {
	s := x.Last()
	x.listFaults(s, t.process)
	x.list = slices.DeleteFunc(x.list, func(m rules.Move) bool {
		isOfCall := m.Kind == rules.Timeout || m.Kind == rules.Error || m.Kind == rules.Hold && m.Call != rules.All
		return isOfCall && s.Call(m).Call != t.call
	})
	kinds := slices.DeleteFunc(slices.Clone(targetKinds[:]), func(k rules.Kind) bool {
		return !slices.ContainsFunc(x.list, func(m rules.Move) bool { return m.Kind == k })
	})
	if len(kinds) == 0 {
		t.hasHadEach = true
		return
	}
	kind := slices.MinFunc(kinds, func(a, b rules.Kind) int { return t.kinds[a] - t.kinds[b] })
	if t.kinds[kind] == 0 {
		x.faults = 0
		x.isLossy = true
		x.timesHolds = true
	}
	t.kinds[kind]++
	t.hasHadEach = t.hasHadEach || !slices.ContainsFunc(kinds, func(k rules.Kind) bool { return t.kinds[k] == 0 })
	p := &s.Processes[t.process]
	x.awaitsRetry = p.Built && t.call.Job == process.Background && !x.corpus.isOfLibrary(p.Open(t.call))
	x.makeFault(x.anyOf(func(m rules.Move) bool { return m.Kind == kind }), t.process)
}
