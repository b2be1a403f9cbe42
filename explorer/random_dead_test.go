package explorer_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// With the reduction forced, a search has the verdicts of the reference explorer, and finite paths of the same lengths: with
// crashes, countdowns, partitions, timers that expire last, assumptions, and properties of the end and of infinite runs.
func TestRandomDeadMessages(t *testing.T) {
	var endless atomic.Int64
	saved := map[string]*atomic.Int64{"crashed": {}, "runs": {}, "environment": {}, "other": {}}
	n := longtest.Scale[uint64](20, 1000)
	compareMany(t, n, func(t *testing.T, seed uint64) (whole bool) {
		sys, canCap := drawDeaf(seed)
		if seed%8 == 7 {
			sys, canCap = drawInEnvironment(seed), false
		}
		o, from := explorer.Options{KeepGoing: true, MaxStates: 100, Workers: 1}, 1+int64(seed%3)*int64(seed%7)
		r := exploreReduced(t, sys, o, from)
		o.NoReduction = true
		plain := explore(t, sys, o)
		isSmall := !isCutByStates(plain)
		if isSmall && r.States == plain.States && !isCutByStates(r) && seed%8 != 0 { // the reference takes ten times as long
			if diff := cmp.Diff(findings(plain, plain), findings(r, plain)); diff != "" && !hasLiveness(&sys) || !sameVerdicts(plain, r) {
				t.Errorf("(-whole +reduced):\n%s", diff)
			}
			return true
		}
		var want findingsOfReference
		if isSmall || canCap && len(sys.Crash) > 0 && r.States < 50 {
			want, whole = smallReference(sys, !isSmall)
		}
		if !whole {
			comparePaths(t, sys, r)
			return false
		}
		if !isSmall {
			endless.Add(1)
		}
		if compareWithoutDead(t, seed, sys, from, want).States < int64(want.States) {
			saved[reductionOf(&sys)].Add(1)
		}
		return true
	})
	t.Logf("for %d systems, the reference had a limit on messages to crashed agents", endless.Load())
	for name, count := range saved {
		t.Logf("%s: %d have fewer states", name, count.Load())
		if n >= 1000 && !weakHash && count.Load() < int64(n/100) {
			t.Errorf("%s: that is too few to show much", name)
		}
	}
}

func sameVerdicts(a, b *explorer.Report) bool {
	return slices.EqualFunc(a.Properties, b.Properties, func(p, q explorer.PropertyReport) bool { return p.Verdict == q.Verdict })
}

// reductionOf names the argument on which the reduction of a system rests.
func reductionOf(s *model.System) string {
	hasEnds := slices.ContainsFunc(s.Properties, func(p model.Property) bool { return p.Kind == model.KindAtEnd })
	switch {
	case s.Network.Ordered() || s.TimersLast || hasEnds || hasLiveness(s) && len(s.Fairness) > 0:
		return "crashed"
	case hasLiveness(s):
		return "runs"
	case s.HasCountdowns() || len(s.AllCuts()) > 0:
		return "environment"
	}
	return "other"
}

// findingsOfReference is what the reference explorer finds in a whole system.
type findingsOfReference struct {
	counts
	runs *runs
}

// smallReference explores a system, unless it is too large for the check of runs. If capped is set, it forgets all but the
// first message to each crashed agent. It still decides with all of them whether a move leads to another state.
func smallReference(s model.System, capped bool) (want findingsOfReference, isSmall bool) {
	const most = 120
	r := &tally{newCounts(), &s, never, set{}, set{}, set{}, set{}}
	g := &runs{s: &s, numbers: map[string]int{}}
	traverse(&s, func(w world) []moved {
		if r.States > most {
			return nil
		}
		inconsistent, cut := r.Inconsistent, r.Cut
		all := r.visit(w)
		var moves []classed
		if len(all) > 0 && hasLiveness(&s) {
			_, moves = w.classedMoves(&s)
		}
		keys := map[string]string{w.key(&s): w.key(&s)}
		for i := range all {
			key := all[i].next.key(&s)
			if capped {
				all[i].next = all[i].next.withPilesOf(1)
			}
			keys[key] = all[i].next.key(&s)
		}
		for i := range moves {
			moves[i].to = keys[moves[i].to]
		}
		g.numbers[w.key(&s)] = len(g.worlds)
		g.worlds, g.moves = append(g.worlds, w), append(g.moves, moves)
		g.expanded = append(g.expanded, r.Inconsistent == inconsistent && r.Cut == cut)
		return all
	})
	slices.Sort(r.ViolatingLabels)
	r.ViolatingLabels = slices.Compact(r.ViolatingLabels)
	r.Effects.caveatsOfAll = r.Effects.caveats(&s)
	return findingsOfReference{r.counts, g}, r.States <= most
}

// withPilesOf returns a state with at most so many messages to each crashed agent.
func (w world) withPilesOf(most int) world {
	piles := map[model.ID]int{}
	w.known = new("")
	w.inFlight = slices.DeleteFunc(slices.Clone(w.inFlight), func(m model.Message[any]) bool {
		piles[m.To]++
		return w.agents[m.To-1].Crashed && piles[m.To] > most
	})
	return w
}

func compareWithoutDead(t *testing.T, seed uint64, sys model.System, from int64, want findingsOfReference) *explorer.Report {
	o := explorer.Options{KeepGoing: true, Graph: explorer.LabelGraph, MaxStates: 100_000}
	r := exploreReduced(t, sys, o, from)
	compareVerdicts(t, r, want.counts)
	comparePaths(t, sys, r)
	got := countsOf(r, want.counts)
	found := func(c counts) []any {
		return []any{c.ShortestViolation, c.Violations, c.Sometimes, c.ShortestHalt, c.Unhandled}
	}
	if diff := cmp.Diff(found(want.counts), found(got)); diff != "" {
		t.Errorf("(-reference +reduced):\n%s", diff)
	}
	for i, p := range sys.Properties {
		if !p.Kind.Liveness() {
			continue
		}
		verdict := want.runs.verdict(p)
		if verdict != explorer.Violated && want.Cut > 0 {
			verdict = explorer.Incomplete
		}
		if got := r.Properties[i].Verdict; got != verdict {
			t.Errorf("%q, %s, is %s; want %s", p.Name, p.Kind, got, verdict)
		}
	}
	if v := r.Violation; v != nil && len(sys.OtherStarts) == 0 && r.ShortestHalt == nil && sys.Name == "deaf" {
		replayed, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom})
		if err != nil || replayed.Verdict != trace.StillFails {
			t.Errorf("the replay: %v, %v", replayed, err)
		}
	}
	if r.Reduced && seed%2 == 0 {
		compareAtLimit(t, seed, sys, o, from, r)
	}
	return r
}

// compareAtLimit checks that a reduced search claims nothing wrong if a limit ends it, and can be resumed.
func compareAtLimit(t *testing.T, seed uint64, sys model.System, o explorer.Options, from int64, whole *explorer.Report) {
	if o.MaxStates = 1 + int64(seed/2)%whole.States; seed%6 == 0 {
		o.MaxStates, o.Depth = 0, new(int(seed/6)%(whole.Depth+1))
	}
	cut := exploreReduced(t, sys, o, from)
	comparePaths(t, sys, cut)
	for i, p := range cut.Properties {
		if p.Verdict != explorer.Incomplete && p.Verdict != whole.Properties[i].Verdict {
			t.Errorf("with bounds %v, %q is %s, not %s", cut.Bounds, p.Name, p.Verdict, whole.Properties[i].Verdict)
		}
	}
	if seed%6 == 2 {
		if diff := cmp.Diff(render(t, whole), render(t, resumeReduced(t, sys, o, from))); diff != "" {
			t.Errorf("(-at once +resumed at %d states):\n%s", o.MaxStates, diff)
		}
	}
}

// drawDeaf draws a small system whose agents ignore many messages, and seldom return to earlier states. canCap reports
// that nothing in it can tell how many messages to a crashed agent are in flight.
func drawDeaf(seed uint64) (sys model.System, canCap bool) {
	r := rand.New(rand.NewPCG(seed, 42))
	one := func(in int) bool { return r.IntN(in) == 0 }
	agents := 2 + r.IntN(4)/3
	sys = model.System{Name: "deaf", Network: model.Network(r.IntN(2)), Starts: map[model.ID]string{1: "x"}, Budgets: map[model.Budget]int{}}
	sys.Bodies = speeches()
	if one(6) {
		sys.Network = model.Fifo + model.Network(r.IntN(2))
	}
	sys.TimersLast = one(5)
	in := func(id model.ID, at int) func(model.View) bool {
		return func(v model.View) bool { return model.StateOf[mood](v, id).at == at }
	}
	for i := range agents {
		bot := drawDeafRobot(r, agents)
		if i > 0 || !sys.TimersLast && !one(2) {
			sys.Agents = append(sys.Agents, model.Of(durable{bot}))
			continue
		}
		beat := beating{durable{bot}, r.IntN(4), word{2, r.IntN(3)}}
		sys.Agents = append(sys.Agents, model.Of(beat))
		if sys.Network != model.Set && !sys.TimersLast { // its messages would be endless even without a crash
			sys.Crash = []model.ID{2}
			sys.Boundary = func(v model.View) bool { return !in(1, beat.at)(v) || v.Crashed(2) }
		}
	}
	addDeafFaults(r, &sys)
	sys.SlowRestarts = len(sys.Restart) > 0 && seed%3 == 0
	canCap = !one(6)
	fact := func() func(model.View) bool {
		if !canCap {
			return drawFact(r, &sys)
		}
		is, other := in(model.ID(1+r.IntN(agents)), r.IntN(4)), model.ID(1+r.IntN(agents))
		if one(3) {
			return func(v model.View) bool { return is(v) != v.Crashed(other) }
		}
		return is
	}
	if !canCap && one(2) {
		sys.Observer = drawObserver(r, agents)
	}
	if one(8) {
		broken := fact()
		sys.Assumptions = []model.Assumption{{Name: "no fault does this", Holds: func(v model.View) bool { return !broken(v) }}}
	}
	addDeafProperties(r, &sys, fact)
	return sys, canCap
}

func drawDeafRobot(r *rand.Rand, agents int) *robot {
	bot := drawRobot(r, agents, 4, 3)
	bot.quiet, bot.hops, bot.endless, bot.fresh.next = r.IntN(2) == 0, 1, r.IntN(3) == 0, 0
	if r.IntN(4) > 0 {
		bot.haltsAt = -1
	}
	for at := range 4 {
		for _, does := range append([]*reaction{&bot.begin}, reactionsIn(bot, at)...) {
			does.sends = does.sends[:min(2, len(does.sends))]
			if r.IntN(6) > 0 {
				does.next = min(3, at+r.IntN(2))
			}
		}
		for kind := range bot.receive[at] {
			if r.IntN(6) < 2+at {
				bot.receive[at][kind] = reaction{next: at}
			}
		}
	}
	bot.begin.next = r.IntN(2)
	if r.IntN(4) == 0 {
		a := alarm{ticks: 1 + r.IntN(2), expires: drawReactions(r, agents)}
		for step := range 16 {
			a.winds[step/4][step%4] = r.IntN(6)
		}
		bot.alarms = []alarm{a}
	}
	return bot
}

func reactionsIn(bot *robot, at int) (all []*reaction) {
	for kind := range bot.receive[at] {
		all = append(all, &bot.receive[at][kind])
	}
	for _, row := range bot.own {
		all = append(all, &row[at])
	}
	return all
}

// beating is a robot that sends a message again and again in one of its states.
type beating struct {
	durable
	at   int
	beat word
}

func (b beating) Actions() []model.Action[mood, speech] {
	beat := func(s mood) (mood, []model.Message[speech], bool) { return s, say([]word{b.beat}, 0), s.at == b.at }
	return append(b.robot.Actions(), model.Action[mood, speech]{Name: "beat", Kind: model.Timer, Fair: true, Do: beat})
}

func addDeafFaults(r *rand.Rand, sys *model.System) {
	one := func(in int) bool { return r.IntN(in) == 0 }
	if sys.Crash == nil && (sys.TimersLast || sys.Network.Ordered() || one(3)) {
		sys.Crash = []model.ID{2}
	}
	if one(8) {
		sys.Restart, sys.Budgets[model.Restarts] = []model.ID{model.ID(1 + r.IntN(2))}, 1
		addWrites(r, sys)
	}
	if sys.Network == model.TCP {
		sys.Budgets[model.Disconnects] = r.IntN(2)
	}
	if sys.Lossy = one(5); sys.Lossy && one(2) {
		sys.Budgets[model.Drops] = 1
	}
	if sys.Network == model.Bag && one(10) {
		sys.Budgets[model.Duplicates] = 1
	}
	if one(6) {
		sys.Budgets[model.Partitions] = 1
		cuts := sys.AllCuts()
		sys.Cuts = []model.Cut{cuts[r.IntN(len(cuts))]}
	}
	if sys.HasCountdowns() && one(4) {
		sys.Drift = 1
	}
	if one(8) && sys.HasCountdowns() {
		sys.Budgets[model.Timeouts] = 1 + r.IntN(2)
	}
}

func addDeafProperties(r *rand.Rand, sys *model.System, fact func() func(model.View) bool) {
	forbid := func(so bool) error {
		if so {
			return errors.New("it is so")
		}
		return nil
	}
	kinds := []int{4, 7, 8}[r.IntN(3)]
	for i := range 1 + r.IntN(3) {
		name, is, was := fmt.Sprint("property ", i), fact(), fact()
		sys.Properties = append(sys.Properties, []model.Property{
			model.Sometimes(name, is),
			model.Sometimes(name, func(v model.View) bool { return is(v) && was(v) }),
			model.Always(name, func(v model.View) error { return forbid(is(v) && was(v)) }),
			model.EveryStep(name, func(before, after model.View) error { return forbid(was(before) && is(after)) }),
			model.Eventually(name, is),
			model.EventuallyAlways(name, func(v model.View) bool { return !is(v) }),
			model.LeadsTo(name, was, func(v model.View) bool { return is(v) || !was(v) }),
			model.AtEnd(name, func(v model.View) error { return forbid(is(v)) }),
		}[max(kinds-4, 0)*r.IntN(2)+r.IntN(4)])
	}
	if r.IntN(4) == 0 {
		byAgent := r.IntN(2) == 0
		sys.Fairness = []model.Fairness{{Strong: r.IntN(2) == 0, Class: func(m model.Move) string {
			if byAgent {
				return fmt.Sprint(m.To)
			}
			return "all"
		}}}
	}
}
