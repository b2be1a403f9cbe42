package explorer_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

func hasCaveat(r *explorer.Report, kind explorer.CaveatKind, property string) bool {
	return slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Kind == kind && c.Property == property })
}

// wantCaveats demands that a report has no violation, and caveats of exactly these kinds.
func wantCaveats(t *testing.T, r *explorer.Report, want ...explorer.CaveatKind) {
	t.Helper()
	var got []explorer.CaveatKind
	for _, c := range r.Caveats {
		got = append(got, c.Kind)
	}
	if r.Verdict == explorer.Violated || !slices.Equal(got, want) {
		t.Errorf("%s: %s, with the caveats %v; want %v", r.Search, r.Verdict, r.Caveats, want)
	}
}

// kindIf returns a list with a kind, or nil.
func kindIf(has bool, kind explorer.CaveatKind) []explorer.CaveatKind {
	if has {
		return []explorer.CaveatKind{kind}
	}
	return nil
}

// timerAt returns a timer that raises a number by one, if it is at a value.
func timerAt(name string, at int) model.Action[int, int] {
	return model.Action[int, int]{Name: name, Kind: model.Timer, Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n == at }}
}

func TestATimerThatNeverExpires(t *testing.T) {
	waiting := func(timers ...model.Action[int, int]) model.System {
		sys := spending(always(func(v model.View) bool { return coins(v) < 2 }))
		sys.Agents = append(sys.Agents, model.Of(scripted[int, int]{actions: timers}))
		return sys
	}
	limited := func(sys model.System, timeouts int) model.System {
		sys.Budgets = map[model.Budget]int{model.Timeouts: timeouts}
		return sys
	}
	last := func(sys model.System, isBusy bool) model.System {
		echo := scripted[string, int]{
			fresh: func(self model.ID, _ int) (string, []model.Message[int]) { return "", send(self, 0) },
			receive: func(s string, m model.Message[int]) (string, []model.Message[int]) {
				if !isBusy {
					return s, nil
				}
				return s, send(m.To, 1-m.Body)
			},
		}
		sys.Agents, sys.TimersLast = append(sys.Agents, model.Of(echo)), true
		return sys
	}
	first, second := timerAt("first", 0), timerAt("second", 1)
	peers := waiting(first)
	peers.Agents = append(peers.Agents, model.Of(scripted[int, int]{actions: []model.Action[int, int]{timerAt("first", 7)}}))
	for name, c := range map[string]struct {
		sys    model.System
		isIdle bool
	}{
		"both expire":            {waiting(first, second), false},
		"never set":              {waiting(second), true},
		"only that of a peer":    {peers, false},
		"enough timeouts":        {limited(waiting(first, second), 2), false},
		"the first spends all":   {limited(waiting(first, second), 1), true},
		"none is allowed":        {limited(waiting(first), 0), false},
		"the messages end":       {last(waiting(first), false), false},
		"the messages never end": {last(waiting(first), true), true},
	} {
		t.Run(name, func(t *testing.T) {
			want := kindIf(c.isIdle, explorer.CaveatIdleTimer)
			wantCaveats(t, explore(t, c.sys, explorer.Options{Workers: 2}), want...)
			large := c.sys
			large.Agents = append(slices.Clone(large.Agents), model.Of(scripted[int, int]{actions: countTo[int](50)}))
			wantCaveats(t, explore(t, large, explorer.Options{Search: explorer.DFS, Depth: new(12)}), want...)
			wantCaveats(t, spend(t, endless(c.sys), explorer.Options{}, littleWork/4, only(schedule.Hunting)), want...)
		})
	}
}

func TestAnIdleTimerNamesItsOwnerAndItsCause(t *testing.T) {
	system := func(timer model.Action[int, int]) model.System {
		sys := spending(always(func(v model.View) bool { return coins(v) < 2 }))
		sys.Agents = append(sys.Agents, model.Of(scripted[int, int]{}), model.Of(scripted[int, int]{actions: []model.Action[int, int]{timer}}))
		return sys
	}
	for _, timersLast := range []bool{false, true} {
		sys := system(timerAt("never set", 7))
		sys.TimersLast = timersLast
		text := caveatText(t, explore(t, sys, explorer.Options{}), explorer.CaveatIdleTimer)
		checkText(t, "a timer that is never set", text, `"never set" of agent 4`, true)
		checkText(t, "a timer that is never set", text, "its condition", true)
		checkText(t, "a timer that is never set", text, "fault", false)
	}
	renewed := explore(t, renewal{byBeat: true}.system(neverFails()), explorer.Options{})
	checkText(t, "a lease that is always renewed", caveatText(t, renewed, explorer.CaveatIdleTimer), "allow the fault", true)
}

type wallet struct{ purse }

func TestAPropertySkipsAnAgentThatContainsItsType(t *testing.T) {
	type nested struct{ *wallet }
	type owner struct{ Purse purse }
	ofPurses := model.EachAgent("p", func(model.ID, purse) error { return nil })
	ofBoth := always(func(v model.View) bool { return !hasNo[purse](v) && !hasNo[wallet](v) })
	for name, c := range map[string]struct {
		other     model.Node
		property  model.Property
		isSkipped bool
	}{
		"embedded":            {model.Of(scripted[wallet, int]{}), ofPurses, true},
		"in a pair":           {model.Of(scripted[wallet, int]{}), always(func(v model.View) bool { return !hasNo[purse](v) }), true},
		"embedded twice":      {model.Of(scripted[nested, int]{}), ofPurses, true},
		"a named field":       {model.Of(scripted[owner, int]{}), ofPurses, false},
		"a loop over both":    {model.Of(scripted[wallet, int]{}), ofBoth, false},
		"a read of one alone": {model.Of(scripted[wallet, int]{}), always(func(v model.View) bool { return coins(v) < 2 }), false},
	} {
		t.Run(name, func(t *testing.T) {
			sys := spending(c.property)
			sys.Agents = append(sys.Agents, c.other)
			sys.AllowConcurrentCalls()
			wantCaveats(t, explore(t, sys, explorer.Options{Workers: 2}), kindIf(c.isSkipped, explorer.CaveatSkippedAgent)...)
		})
	}
}

// The only loop comes before the checkpoint.
func TestACheckpointKeepsTheLoops(t *testing.T) {
	sys := spending(always(func(v model.View) bool { return coins(v) < 1 || !hasNo[purse](v) }))
	sys.Agents = append(sys.Agents, model.Of(scripted[wallet, int]{}))
	file := filepath.Join(t.TempDir(), "checkpoint")
	explore(t, sys, explorer.Options{Depth: new(1), Checkpoint: file})
	wantCaveats(t, explore(t, sys, explorer.Options{Resume: file}), explorer.CaveatSkippedAgent)
}

// A client can fail. It then retries for ever, without success.
func TestAnAssumptionThatCannotBeMetFromSomeState(t *testing.T) {
	const failed, done = 1, 3
	move := func(name string, isFair bool, next map[int]int) model.Action[int, int] {
		return model.Action[int, int]{Name: name, Fair: isFair, Do: func(n int) (int, []model.Message[int], bool) {
			to, ok := next[n]
			return to, nil, ok
		}}
	}
	for name, c := range map[string]struct {
		after   int // the failure
		retries map[int]int
		isUnmet bool
	}{
		"for ever":            {failed, map[int]int{failed: 2, 2: failed}, true},
		"twice":               {failed, map[int]int{failed: 2, 2: done}, false},
		"only after the goal": {done, map[int]int{done: 4, 4: done}, false},
	} {
		t.Run(name, func(t *testing.T) {
			sys := systemOf(model.Of(scripted[int, int]{actions: []model.Action[int, int]{
				move("succeed", true, map[int]int{0: 9}), move("fail", false, map[int]int{0: c.after}), move("retry", true, c.retries),
			}}))
			isDone := func(v model.View) bool { return floorOf(v) >= done }
			sys.Properties = []model.Property{model.Eventually("p", isDone).AssumingStop("retries end", func(m model.Move) bool { return m.Action == "retry" })}
			r := explore(t, sys, explorer.Options{})
			if r.Verdict != explorer.Holds {
				t.Errorf("the verdict is %s", r.Verdict)
			}
			wantCaveats(t, r, kindIf(c.isUnmet, explorer.CaveatUnmetStop)...)
		})
	}
}

func TestTheCaveatsOfASample(t *testing.T) {
	fine := always(func(v model.View) bool { return coins(v) < 2 })
	at := func(n int) func(model.View) bool { return func(v model.View) bool { return coins(v) == n } }
	ignoring := systemOf(model.Of(scripted[purse, int]{}), sending(1, 1))
	ignoring.Properties = []model.Property{fine}
	for name, c := range map[string]struct {
		sys  model.System
		want explorer.CaveatKind
	}{
		"reached":  {spending(fine, model.Sometimes("q", at(-1))), ""},
		"too far":  {spending(fine, model.Sometimes("q", at(-2))), explorer.CaveatUnreached},
		"ignored":  {ignoring, explorer.CaveatIdleMessages},
		"liveness": {spending(model.Eventually("p", at(-1))), explorer.CaveatUnprovedLiveness},
	} {
		t.Run(name, func(t *testing.T) {
			wantCaveats(t, spend(t, endless(c.sys), explorer.Options{}, littleWork/4, only(schedule.Hunting)), kindIf(c.want != "", c.want)...)
		})
	}
}

// What has not happened when a limit ends a search says nothing about the system.
func TestASearchThatIsCutShortHasNoCaveats(t *testing.T) {
	sys := endless(spending(model.Sometimes("p", func(v model.View) bool { return coins(v) == -2 })))
	wantCaveats(t, explore(t, sys, explorer.Options{MaxStates: 10}))
	wantCaveats(t, explore(t, sys, explorer.Options{Depth: new(3)}), explorer.CaveatUnreached)
}

func TestShardsShareTheirCaveats(t *testing.T) {
	timer, halt := explorer.Caveat{Kind: explorer.CaveatIdleTimer}, explorer.Caveat{Kind: explorer.CaveatHalt}
	role := explorer.Caveat{Kind: explorer.CaveatAbsentRole, Property: "p"}
	var shards []*explorer.Report
	for i, caveats := range [][]explorer.Caveat{{role, timer}, {role, halt}} {
		r := explore(t, endless(spending(always(hasNo[auditor]))), explorer.Options{Search: explorer.Random, MaxStates: 50, Shard: explorer.Shard{Number: i + 1, Of: 2}})
		wantCaveats(t, r, explorer.CaveatAbsentRole)
		r.Caveats = caveats
		shards = append(shards, r)
	}
	r, err := explorer.Merge(shards)
	if err != nil {
		t.Fatal(err)
	}
	wantCaveats(t, r, explorer.CaveatAbsentRole, explorer.CaveatHalt)
}

func TestALoneSometimesThatIsTrueAtTheStart(t *testing.T) {
	sys := systemOf(model.Of(scripted[int, string]{actions: countTo[string](2)}))
	atLeast := func(n int) model.Property {
		return model.Sometimes("has counted", func(v model.View) bool { return model.StateOf[int](v, 1) >= n })
	}
	sys.Properties = []model.Property{atLeast(0)}
	wantCaveats(t, exploreWhole(t, sys, explorer.Options{}), explorer.CaveatTrivial)
	sys.Properties = []model.Property{atLeast(1)}
	wantCaveats(t, exploreWhole(t, sys, explorer.Options{}))
	sys.Properties = []model.Property{atLeast(0), neverIn(func(n int) bool { return n > 2 })}
	wantCaveats(t, exploreWhole(t, sys, explorer.Options{}))
}
