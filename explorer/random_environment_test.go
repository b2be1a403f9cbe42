package explorer_test

import (
	"errors"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The same as TestRandomSystems, for systems with partitions, countdowns, or timers that expire last.
func TestRandomEnvironments(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](5, 150), compareInEnvironment)
}

// Many more of these systems, each with one search breadth first.
func TestRandomEnvironmentsBreadthFirst(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](20, 1000), func(t *testing.T, seed uint64) (whole bool) {
		return compareBreadthFirst(t, drawInEnvironment(1<<32+seed))
	})
}

func compareBreadthFirst(t *testing.T, sys model.System) (whole bool) {
	depth := never
	o := explorer.Options{KeepGoing: true, Graph: explorer.LabelGraph, MaxStates: 50, Workers: 1}
	r := explore(t, sys, o)
	whole = !slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name != "boundary" && b.Name != "halt" && b.Name != "behind" })
	if !whole {
		depth = max(1, r.Depth-1) // the levels that are complete
		o.MaxStates, o.Depth = 0, &depth
		r = explore(t, sys, o)
	}
	compareRandomCounts(t, r, referenceTo(sys, depth), depth)
	compareRuns(t, sys, r)
	comparePaths(t, sys, r)
	return whole
}

// A search that is cut and resumed gives the same report.
func TestRandomEnvironmentsAreResumed(t *testing.T) {
	longtest.Require(t)
	for seed := range longtest.Scale[uint64](5, 100) {
		sys := drawInEnvironment(seed)
		o := explorer.Options{KeepGoing: true, Depth: new(4), Workers: 1}
		whole := explore(t, sys, o)
		if whole.States < 10 {
			continue
		}
		file := filepath.Join(t.TempDir(), "search")
		cut := o
		cut.MaxStates, cut.Checkpoint = whole.States/2, file
		explore(t, sys, cut)
		o.Resume = file
		if diff := cmp.Diff(render(t, whole), render(t, explore(t, sys, o))); diff != "" {
			t.Errorf("seed %d (-whole +resumed):\n%s", seed, diff)
		}
	}
}

func FuzzRandomEnvironments(f *testing.F) {
	f.Add(uint64(0))
	f.Fuzz(func(t *testing.T, seed uint64) { compareInEnvironment(t, seed) })
}

func compareInEnvironment(t *testing.T, seed uint64) (whole bool) {
	return compareSystem(t, seed, drawInEnvironment(seed), 60)
}

// Each feature changes what the comparison checks, so it would notice if the engine ignored one. Partitions always
// change the counts, and drift hardly ever a verdict.
func TestEnvironmentsMatterInRandomSystems(t *testing.T) {
	longtest.Require(t)
	verdicts := func(a, b *explorer.Report) bool {
		return !slices.EqualFunc(a.Properties, b.Properties, func(p, q explorer.PropertyReport) bool { return p.Verdict == q.Verdict })
	}
	states := func(a, b *explorer.Report) bool { return a.States != b.States }
	for name, c := range map[string]struct {
		remove func(s *model.System)
		differ func(a, b *explorer.Report) bool
	}{
		"partitions":  {func(s *model.System) { delete(s.Budgets, model.Partitions) }, verdicts},
		"timers last": {func(s *model.System) { s.TimersLast = false }, verdicts},
		"drift":       {func(s *model.System) { s.Drift = 0 }, states},
	} {
		const enough = 3
		differ := 0
		for seed := uint64(0); seed < 3000 && differ < enough; seed++ {
			o := explorer.Options{KeepGoing: true, MaxStates: 60, Workers: 1}
			sys, plain := drawInEnvironment(seed), drawInEnvironment(seed)
			c.remove(&plain)
			if len(sys.Budgets) == len(plain.Budgets) && sys.TimersLast == plain.TimersLast && sys.Drift == plain.Drift {
				continue // it lacks the feature
			}
			with := explore(t, sys, o)
			if !with.Complete {
				continue
			}
			if without := explore(t, plain, o); without.Complete && c.differ(with, without) {
				differ++
			}
		}
		if differ < enough {
			t.Errorf("without %s, %d systems differ, which is too few to show much", name, differ)
		}
	}
}

// drawInEnvironment draws a system that has at least one of the three.
func drawInEnvironment(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 8))
	sys, _ := drawAny(seed)
	if seed%4 == 1 {
		sys = drawChatty(r)
	}
	canCut := len(sys.Agents) > 1
	features := 1 + r.IntN(7)
	if features&1 != 0 && canCut {
		addPartitions(r, &sys)
	}
	sys.TimersLast = features&2 != 0 || sys.Name == "chatty"
	if features&4 != 0 || features == 1 && !canCut || sys.Check() != nil { // there is no timer that could expire last
		addAlarms(r, &sys)
	}
	return sys
}

// drawChatty draws a system in which messages are answered for ever while fair timers wait, so that it depends on
// fairness what they come to.
func drawChatty(r *rand.Rand) model.System {
	sys := model.System{Name: "chatty", Network: model.Network(r.IntN(4)), Bodies: speeches()}
	agents := 1 + r.IntN(2)
	for range agents {
		bot := drawRobot(r, agents, 4, 2)
		bot.endless, bot.haltsAt, bot.budget = true, -1, 2
		bot.own, bot.kinds, bot.fair = append(bot.own, drawReactions(r, agents)), append(bot.kinds, model.Timer), append(bot.fair, true)
		for at := range bot.own[len(bot.own)-1] {
			bot.own[len(bot.own)-1][at].sends = nil
		}
		sys.Agents = append(sys.Agents, model.Of(pinging{bot, word{model.ID(1 + r.IntN(agents)), r.IntN(2)}}))
	}
	for len(sys.Properties) == 0 {
		sys.Fairness = nil
		addRuns(r, &sys)
	}
	return sys
}

// pinging is a robot with one more timer, which sends a message.
type pinging struct {
	*robot
	ping word
}

func (p pinging) Actions() []model.Action[mood, speech] {
	ping := func(s mood) (mood, []model.Message[speech], bool) { return s, say([]word{p.ping}, 1), true }
	return append(p.robot.Actions(), model.Action[mood, speech]{Name: "ping", Kind: model.Timer, Fair: true, Do: ping})
}

// addPartitions allows partitions, mostly by few cuts, and lets properties and assumptions ask for them.
func addPartitions(r *rand.Rand, sys *model.System) {
	if sys.Budgets == nil {
		sys.Budgets = map[model.Budget]int{}
	}
	sys.Budgets[model.Partitions] = 1 + r.IntN(4)/3
	if r.IntN(8) > 0 {
		cuts := sys.AllCuts()
		r.Shuffle(len(cuts), func(i, j int) { cuts[i], cuts[j] = cuts[j], cuts[i] })
		sys.Cuts = cuts[:1+r.IntN(2)]
	}
	cut, is := sys.AllCuts()[0], drawFact(r, sys)
	isSo := func(v model.View) bool { return is(v) && !model.Reaches(v, cut.From[0], cut.To[0]) }
	isNotSo := func(v model.View) bool { return !isSo(v) }
	forbid := func(v model.View) error {
		if isSo(v) {
			return errors.New("it is so")
		}
		return nil
	}
	switch r.IntN(8) {
	case 0:
		sys.Assumptions = append(sys.Assumptions, model.Assumption{Name: "no fault leads there", Holds: isNotSo})
	case 1:
		sys.Assumptions = append(sys.Assumptions, model.Assumption{Name: "every fault leads there", Holds: isSo})
	case 2:
		sys.Boundary = isNotSo
	case 3:
		sys.Properties = append(sys.Properties, model.Always("never cut", forbid))
	case 4:
		sys.Properties = append(sys.Properties, model.AlwaysEventually("up again", isNotSo))
	case 5:
		sys.Properties = append(sys.Properties, model.EveryStep("no step while cut", func(before, _ model.View) error { return forbid(before) }))
	}
}

// alarm is a countdown of a robot.
type alarm struct {
	ticks   int
	winds   [4][4]int  // by the states before and after a step: 0 and 1 start the countdown, 2 stops it
	expires []reaction // by state
}

// wind starts and stops the countdowns after a step from a state.
func (r *robot) wind(before int, s mood) mood {
	for i, a := range r.alarms {
		switch a.winds[before][s.at] {
		case 0, 1:
			s.alarms[i].Start()
		case 2:
			s.alarms[i].Stop()
		}
	}
	return s
}

func (r *robot) expiries() (actions []model.Action[mood, speech]) {
	for i, a := range r.alarms {
		of := func(s *mood) *model.Countdown { return &s.alarms[i] }
		actions = append(actions, model.Expiry([]string{"alarm0", "alarm1"}[i], a.ticks, of, func(s mood) (mood, []model.Message[speech]) {
			does := a.expires[s.at]
			s = r.wind(s.at, mood{does.next, s.left, s.alarms})
			if len(does.sends) == 0 || s.left <= 0 {
				return s, nil
			}
			s.left--
			return s, say(does.sends, 1)
		}))
	}
	return actions
}

func drawReactions(r *rand.Rand, agents int) (byState []reaction) {
	for _, row := range drawRobot(r, agents, 4, 1).receive {
		byState = append(byState, row[0])
	}
	return byState
}

func drawAlarm(r *rand.Rand, agents int) alarm {
	a := alarm{ticks: 1 + r.IntN(3), expires: drawReactions(r, agents)}
	for step := range 16 {
		a.winds[step/4][step%4] = r.IntN(6)
	}
	return a
}

// sleeper is a durable robot whose countdowns are on disk.
type sleeper struct{ durable }

func (sleeper) Persist(s mood) mood { return mood{at: s.at / 2, alarms: s.alarms} }

// addAlarms replaces one or two agents by robots with countdowns, which can have the same faults.
func addAlarms(r *rand.Rand, sys *model.System) {
	sys.Drift = r.IntN(5) / 2
	agents := len(sys.Agents)
	for _, i := range r.Perm(agents)[:min(agents, 1+r.IntN(2))] {
		bot := drawRobot(r, agents, 4, 4)
		bot.quiet = sys.Network != model.Set && slices.Contains(sys.Wipe, model.ID(i+1))
		for range 1 + r.IntN(2) {
			bot.alarms = append(bot.alarms, drawAlarm(r, agents))
		}
		old, node := sys.Agents[i], model.Of(bot)
		if old.Persists() {
			node = []model.Node{model.Of(durable{bot}), model.Of(sleeper{durable{bot}})}[r.IntN(2)]
		}
		if old.CanInterrupt() {
			node = writing{node, 1, r.IntN(4)}
		}
		if old.Buffers() {
			node = buffering{node}
		}
		sys.Agents[i] = node
	}
}
