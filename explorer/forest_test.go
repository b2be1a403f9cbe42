package explorer_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/google/go-cmp/cmp"
)

// lateWriter sends one message to agent 2 before its first restart. Its state has the number of its restarts, up to most.
// After the last of these, it sends a message to the agent tells, unless that is 0.
type lateWriter struct {
	scripted[int, int]
	most  int
	tells model.ID
}

func (lateWriter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, send(2, 1) }
func (lateWriter) Persist(n int) int                                           { return n }

func (w lateWriter) Restart(_ model.ID, _ []model.ID, _, n int) (int, []model.Message[int]) {
	if n+1 == w.most && w.tells != 0 {
		return n + 1, send(w.tells, 2)
	}
	return min(n+1, w.most), nil
}

// heard has the messages that an agent has received, as digits.
func heard(n int, m model.Message[int]) (int, []model.Message[int]) { return 10*n + m.Body, nil }

// lateWrite returns a system in which agent 2 hears from agent 3 of some restarts of agent 1, and then gets what that has sent before them.
func lateWrite(restarts int) model.System {
	relay := scripted[int, int]{receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 1, send(2, 2) }}
	sys := systemOf(model.Of(lateWriter{most: restarts, tells: 3}), model.Of(scripted[int, int]{receive: heard}), model.Of(relay))
	sys.Network, sys.Restart = model.TCP, []model.ID{1}
	sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 2) != 21 })}
	return sys
}

func withRestarts(sys model.System, restarts int) model.System {
	sys.Budgets = map[model.Budget]int{model.Restarts: restarts}
	return sys
}

// latePair returns a system in which agent 2 can get a message after the one restart of its sender. Nothing in it can tell that.
func latePair() model.System {
	sys := withRestarts(systemOf(model.Of(lateWriter{most: 1}), model.Of(scripted[int, int]{receive: heard})), 1)
	sys.Network, sys.Restart = model.TCP, []model.ID{1}
	sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 2) < 10 })}
	return sys
}

func isOnlyRestarted(v model.View) bool {
	return model.StateOf[int](v, 1) == 1 && model.StateOf[int](v, 2) == 0
}

func hasBound(r *explorer.Report, name string) bool {
	return slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == name })
}

func TestTheDefaultLimitGivesNoProof(t *testing.T) {
	if r := explore(t, withRestarts(lateWrite(3), 3), explorer.Options{}); r.Verdict != explorer.Violated {
		t.Fatalf("with three restarts, the system is %s", r.Verdict)
	}
	sys := lateWrite(3)
	file := filepath.Join(t.TempDir(), "search")
	cutAt(t, sys, explorer.Options{}, explore(t, sys, explorer.Options{}).States, file)
	together, err := exploreTogether(t, sys, explorer.Options{}, newExchange(2))
	if err != nil {
		t.Fatal(err)
	}
	reports := map[string]*explorer.Report{
		"breadth first": explore(t, sys, explorer.Options{}),
		"depth first":   explore(t, sys, explorer.Options{Search: explorer.DFS}),
		"resumed":       explore(t, sys, explorer.Options{Resume: file}),
		"in a group":    together,
		"in order":      spend(t, sys, explorer.Options{Depth: new(1)}, littleWork, only(schedule.SymbolicSearch, schedule.InOrder)),
		"as a list":     spend(t, withMore(sys, model.Crashes), explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet)),
	}
	for how, r := range reports {
		if r.Verdict != explorer.Incomplete || r.Complete || !hasBound(r, explorer.BoundBehind) || len(r.Assumptions) > 0 {
			t.Errorf("%s: %s, with the bounds %v, assuming %q", how, r.Verdict, r.Bounds, r.Assumptions)
		}
	}
}

func TestAnAssumptionThatBoundsTheBreaksNeedsNoLimit(t *testing.T) {
	sys := lateWrite(3)
	sys.Assumptions = []model.Assumption{{Name: "two restarts", Holds: func(v model.View) bool { return model.StateOf[int](v, 1) <= 2 }}}
	if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Holds {
		t.Errorf("the system is %s, with the bounds %v", r.Verdict, r.Bounds)
	}
}

func TestAProofOnASetNamesNoLimit(t *testing.T) {
	sys := lateWrite(3)
	sys.Agents[1] = model.Of(scripted[int, int]{receive: func(n int, m model.Message[int]) (int, []model.Message[int]) { return n | m.Body, nil }})
	for _, sys.MaxBehind = range []*int{nil, new(0), new(1)} {
		r := spend(t, sys, explorer.Options{Depth: new(2)}, littleWork, only(schedule.SymbolicSearch))
		if r.Verdict != explorer.Holds || len(r.Assumptions) > 0 || len(r.Bounds) > 0 {
			t.Errorf("the system is %s, with the bounds %v, assuming %q", r.Verdict, r.Bounds, r.Assumptions)
		}
	}
	sys.MaxBehind = nil
	if r := exploreWhole(t, sys, explorer.Options{Effort: 1}); r.Verdict != explorer.Holds {
		t.Errorf("an effort ends with its first search: %s, with the bounds %v", r.Verdict, r.Bounds)
	}
}

func TestAForestIsProvedForAnyNumberOfBreaks(t *testing.T) {
	sys := latePair()
	sys.Budgets = nil
	for _, o := range append(searches(), explorer.Options{Effort: 1}) {
		r := explore(t, sys, o)
		if r.Verdict != explorer.Holds || !r.Reduced || r.MaxBehind != nil || len(r.Assumptions) > 0 {
			t.Errorf("%s: %s, reduced: %t, with the flags %q, assuming %q", o.Search, r.Verdict, r.Reduced, r.Flags(), r.Assumptions)
		}
	}
	if r := explore(t, sys, explorer.Options{NoReduction: true}); r.Verdict != explorer.Incomplete || r.Reduced {
		t.Errorf("without reductions, the system is %s, reduced: %t", r.Verdict, r.Reduced)
	}
}

// informer tells agent 2 of each break.
type informer struct{ scripted[int, int] }

func (informer) Disconnected(int, model.Break) (int, []model.Message[int]) { return 1, send(2, 2) }

// lateNotice is lateWrite, but agent 3 learns of the restart by a notice.
func lateNotice() model.System {
	sys := withRestarts(lateWrite(1), 1)
	sys.Agents[0], sys.Agents[2] = model.Of(lateWriter{most: 1}), model.Of(informer{})
	return sys
}

// wary is a lateWriter that minds a break of its connection to agent 3, but only after a message.
type wary struct{ lateWriter }

func (wary) Disconnected(n int, b model.Break) (int, []model.Message[int]) {
	if n > 1 && b.Peer == 3 {
		return -1, nil
	}
	return n, nil
}

// clearedNotice returns a system in which agent 1 gets that message only if agent 2 has heard of the restart of agent 3, and then gets what
// agent 1 has sent before its own. With the limit 0, the restart of agent 1 must be the later one, and clears its notice.
func clearedNotice() model.System {
	one := wary{lateWriter{scripted: scripted[int, int]{receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) { return 2 * n, nil }}, most: 1}}
	hub := scripted[int, int]{receive: heard, actions: action("tell", func(n int) (int, []model.Message[int], bool) { return -1, send(1, 0), n == 21 })}
	sys := withRestarts(systemOf(model.Of(one), model.Of(hub), model.Of(afterRestart{lateWriter{most: 1, tells: 2}})), 2)
	sys.Network, sys.Restart = model.TCP, []model.ID{1, 3}
	sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 1) >= 0 })}
	return sys
}

// lateCut returns a system in which a crash saves a message from a cut, which loses the next that its receiver sends.
func lateCut() model.System {
	sys := withMore(relaying(), model.Crashes)
	sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 3) != 2 })}
	return sys
}

// busyWriter keeps all timers waiting until its restart.
type busyWriter struct{ lateWriter }

func (busyWriter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) {
	return 0, append(send(2, 1), send(1, 0)...)
}

func (busyWriter) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) {
	return -1 - n, send(1, 0)
}

// lateRiser takes no message before its timer has expired.
type lateRiser struct{ scripted[int, int] }

func (lateRiser) Accepts(n int, _ model.Message[int]) bool { return n > 0 }

func lateTimer() model.System {
	wake := action("wake", func(n int) (int, []model.Message[int], bool) { return 1, nil, n == 0 })
	wake[0].Kind = model.Timer
	sys := latePair()
	sys.Agents = []model.Node{model.Of(busyWriter{lateWriter{most: 1}}), model.Of(lateRiser{scripted[int, int]{receive: heard, actions: wake}})}
	sys.TimersLast = true
	return sys
}

// Each of these systems has another verdict with the limit 0.
func TestWhatNeedsLateEnds(t *testing.T) {
	with := func(change func(sys *model.System)) model.System {
		sys := latePair()
		change(&sys)
		return sys
	}
	isNeverLate := model.EveryStep("p", func(before, after model.View) error {
		return errorIf(isOnlyRestarted(before) && !isOnlyRestarted(after))
	})
	hasNoMail := func(v model.View) bool { return !isOnlyRestarted(v) || len(v.InFlight()) == 0 }
	isBothDone := func(v model.View) bool { return model.StateOf[int](v, 1)+model.StateOf[int](v, 2) == 2 }
	isNeverBoth := []model.Property{always(func(v model.View) bool { return !isBothDone(v) })}
	for name, sys := range map[string]model.System{
		"a cycle":            withRestarts(lateWrite(1), 1),
		"a cycle of notices": lateNotice(),
		"a cleared notice":   clearedNotice(),
		"a cut of two pairs": lateCut(),
		"countdowns":         leaseOverTCP(),
		"timers last":        lateTimer(),
		"an observer":        withRestarts(returning(), 3),
		"a step":             with(func(sys *model.System) { sys.Properties[0] = isNeverLate }),
		"the network":        with(func(sys *model.System) { sys.Properties[0] = always(hasNoMail) }),
		"a sometimes": with(func(sys *model.System) {
			sys.Properties = append(sys.Properties, model.Sometimes("mail", func(v model.View) bool { return !hasNoMail(v) }))
		}),
		"an early loss": with(func(sys *model.System) {
			sys.Agents[1] = model.Of(noticing{scripted[int, int]{receive: heard}})
			sys.Properties[0] = model.Sometimes("lost", func(v model.View) bool { return isOnlyRestarted(v) && hasNoMail(v) })
		}),
		"an assumption": with(func(sys *model.System) {
			sys.Assumptions = []model.Assumption{{Name: "first", Holds: isOnlyRestarted}}
			sys.Properties = isNeverBoth
		}),
		"a boundary": with(func(sys *model.System) {
			sys.Boundary = func(v model.View) bool { return model.StateOf[int](v, 2) == 0 }
			sys.Properties = isNeverBoth
		}),
		"a halt": with(func(sys *model.System) {
			sys.Agents[1] = model.Of(scripted[int, int]{receive: heard, halted: func(n int) bool { return n > 0 }})
			sys.Properties = isNeverBoth
		}),
		"eventually": with(func(sys *model.System) {
			sys.Agents[0] = model.Of(lateWriter{most: 1, tells: 2})
			sys.Properties[0] = model.Eventually("p", func(v model.View) bool {
				pair := [2]int{model.StateOf[int](v, 1), model.StateOf[int](v, 2)}
				return pair == [2]int{0, 1} || pair == [2]int{1, 2}
			})
		}),
	} {
		got, o := explore(t, sys, explorer.Options{}), explorer.Options{NoReduction: true}
		want := explore(t, sys, o).Verdict
		sys.MaxBehind = new(0)
		if atOnce := explore(t, sys, o).Verdict; got.Verdict != want || got.Reduced || atOnce == want {
			t.Errorf("%s: %s, reduced: %t; want %s, and not %s as with the limit 0", name, got.Verdict, got.Reduced, want, atOnce)
		}
	}
}

// slowCycle is lateWrite, but agent 3 counts to 50 before it passes the news on.
func slowCycle() model.System {
	relay := scripted[int, int]{
		receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 1, nil },
		actions: action("count", func(n int) (int, []model.Message[int], bool) {
			if n == 50 {
				return n + 1, send(2, 2), true
			}
			return n + 1, nil, n > 0 && n < 50
		}),
	}
	sys := withRestarts(lateWrite(1), 1)
	sys.Agents[2] = model.Of(relay)
	return sys
}

func TestACycleThatAppearsLate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "search")
	if r := cutAt(t, slowCycle(), explorer.Options{}, 20, file); !r.Reduced {
		t.Fatal("the first states have the cycle")
	}
	together, err := exploreTogether(t, slowCycle(), explorer.Options{Resume: file}, newExchange(2))
	if err != nil {
		t.Fatal(err)
	}
	for how, r := range map[string]*explorer.Report{
		"resumed in a group": together,
		"resumed":            explore(t, slowCycle(), explorer.Options{Resume: file, Checkpoint: file}),
		"with checkpoints":   explore(t, slowCycle(), explorer.Options{Checkpoint: file + "2", CheckpointEvery: 1}),
		"depth first":        explore(t, slowCycle(), explorer.Options{Search: explorer.DFS}),
		"with an effort":     explore(t, slowCycle(), explorer.Options{Effort: 1}),
	} {
		if r.Verdict != explorer.Violated || r.Reduced {
			t.Errorf("%s: %s, reduced: %t", how, r.Verdict, r.Reduced)
		}
	}
	if proof := proveWith(t, slowCycle(), schedule.InOrder); proof != nil {
		t.Errorf("the symbolic search proves %q", proof.Covers)
	}
}

func TestACheckpointOfAForestGoesOnAsOne(t *testing.T) {
	sys := withRestarts(latePair(), 5)
	file := filepath.Join(t.TempDir(), "search")
	cutAt(t, sys, explorer.Options{}, 3, file)
	want, got := explore(t, sys, explorer.Options{}), explore(t, sys, explorer.Options{Resume: file})
	if diff := cmp.Diff(render(t, want), render(t, got)); diff != "" || !got.Reduced || got.MaxBehind != nil {
		t.Errorf("reduced: %t (-at once +resumed):\n%s", got.Reduced, diff)
	}
	if err := exploreFails(t, sys, explorer.Options{Resume: file, NoReduction: true}); !strings.Contains(err.Error(), "a reduced search") {
		t.Errorf("without reductions, the error is %v", err)
	}
}

func TestACheckpointOfV020KeepsTheLimit2(t *testing.T) {
	sys := lateWrite(3)
	older := bytes.Replace(checkpointOf(t, sys, explorer.Options{MaxStates: 20, NoReduction: true}), []byte(`"revision":5`), []byte(`"revision":3`), 1)
	file := filepath.Join(t.TempDir(), "search")
	if err := os.WriteFile(file, seal(older), 0o666); err != nil {
		t.Fatal(err)
	}
	r := explore(t, sys, explorer.Options{Resume: file})
	if r.Verdict != explorer.Holds || !slices.Equal(r.Assumptions, []string{"no agent is more than 2 connections behind its peer"}) {
		t.Errorf("the system is %s, assuming %q", r.Verdict, r.Assumptions)
	}
}

func TestAPathOfTheLimit0IsFollowedWithReconnects(t *testing.T) {
	for _, receiver := range []model.Node{model.Of(scripted[int, int]{receive: heard}), model.Of(noticing{scripted[int, int]{receive: heard}})} {
		sys := withRestarts(latePair(), 3)
		sys.Agents = []model.Node{model.Of(lateWriter{most: 3, tells: 2}), receiver}
		sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 2) != 2 && model.StateOf[int](v, 2) != 92 })}
		atOnce := sys
		atOnce.MaxBehind = new(0)
		if fails, err := explorer.FollowViolation(t.Context(), atOnce, sys); err != nil || !fails {
			t.Errorf("the path fails in the system: %t, with the error %v", fails, err)
		}
	}
}

// noticing adds the digit 9 for each notice.
type noticing struct{ scripted[int, int] }

func (noticing) Disconnected(n int, _ model.Break) (int, []model.Message[int]) { return 10*n + 9, nil }

func TestAReducedPathHasItsReconnects(t *testing.T) {
	sys := twoGreetings()
	const note = "if reconnects are not counted"
	exact := explore(t, sys, explorer.Options{NoReduction: true})
	for how, r := range map[string]*explorer.Report{"in a forest": explore(t, sys, explorer.Options{}), "on demand": exploreReduced(t, sys, explorer.Options{}, 1)} {
		var labels []string
		for _, step := range r.Violation.Path {
			labels = append(labels, step.Label)
		}
		path := trace.Path{Property: "p", Steps: r.Violation.Path}
		if o, err := trace.Replay(&sys, path); err != nil || o.Verdict != trace.StillFails || path.MaxBehind() != 1 {
			t.Errorf("%s: the replay says %s, with the error %v", how, o.Verdict, err)
		}
		hasReconnect := slices.ContainsFunc(r.Violation.Path, func(s trace.Step) bool { return s.Move == model.Reconnect.String() })
		if !r.Reduced || r.Violation.Moves < exact.Violation.Moves || hasNoteWith(r, note) != hasReconnect || r.Violation.IsShortest == hasReconnect {
			t.Errorf("%s: the path is %q, with the notes %q", how, labels, r.Notes)
		}
	}
	sys.Agents[1] = model.Of(scripted[int, int]{receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 2, nil }})
	sys.Agents[0], sys.Wipe, sys.Restart = model.Of(afterRestart{lateWriter{most: 1, tells: 2}}), nil, []model.ID{1}
	r := explore(t, withRestarts(sys, 1), explorer.Options{})
	if r.Violation.Moves != 3 || !hasNoteWith(r, note) {
		t.Errorf("the path is %+v, with the notes %q", r.Violation.Path, r.Notes)
	}
}

// afterRestart sends nothing before its restart.
type afterRestart struct{ lateWriter }

func (afterRestart) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

func TestLeavesAreNotPostponedIfAPropertyReadsTheNetwork(t *testing.T) {
	sys := slowCycle()
	sys.Properties[0] = always(func(v model.View) bool { // only a leave without a later step empties the network
		return model.StateOf[int](v, 3) != 40 || model.StateOf[int](v, 2) > 0 || len(v.InFlight()) > 0
	})
	if r := exploreReduced(t, sys, explorer.Options{}, 1); r.Verdict != explorer.Violated || r.Reduced {
		t.Errorf("the system is %s, reduced: %t", r.Verdict, r.Reduced)
	}
}

func TestAPanicBehindALeaveHasItsPath(t *testing.T) {
	sys := withRestarts(latePair(), 3)
	fragile := scripted[int, int]{receive: func(n int, m model.Message[int]) (int, []model.Message[int]) { return 1 / (2 - m.Body), nil }}
	sys.Agents = []model.Node{model.Of(lateWriter{most: 3, tells: 2}), model.Of(fragile)}
	r := exploreReduced(t, sys, explorer.Options{}, 1)
	if v := r.Violation; v == nil || v.Property != "no panic" || v.Moves != 7 || !r.Reduced {
		t.Errorf("the violation is %+v, reduced: %t", v, r.Reduced)
	}
}

// Only the messages of the latest connection keep a timer waiting behind a break.
func TestTimersDoNotWaitForAConnectionBetweenTwoBreaks(t *testing.T) {
	wake := action("wake", func(n int) (int, []model.Message[int], bool) { return 10*n + 7, nil, n == 1 })
	wake[0].Kind = model.Timer
	for restarts, want := range map[int]explorer.Verdict{1: explorer.Holds, 2: explorer.Violated} {
		sys := withRestarts(latePair(), restarts)
		sys.Agents = []model.Node{model.Of(lateWriter{most: 1, tells: 2}), model.Of(scripted[int, int]{receive: heard, actions: wake})}
		sys.TimersLast = true
		sys.Observer = model.Observe(0, func(sent int, e model.Event) int { // 1: the second message is on its way; 2: the timer has overtaken it
			if e.Move.Kind == model.Restart && len(e.Sent) > 0 || sent == 1 && e.Move.Kind == model.Act {
				return sent + 1
			}
			return sent
		})
		sys.Properties[0] = always(func(v model.View) bool { return model.ObserverOf[int](v) < 2 || model.StateOf[int](v, 2) != 172 })
		if r := explore(t, sys, explorer.Options{}); r.Verdict != want {
			t.Errorf("with %d restarts, the system is %s, want %s", restarts, r.Verdict, want)
		}
	}
}
