package explorer_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// untouched is touchy without the method Disconnected.
type untouched struct{ model.Agent[int, int] }

func connectedPair(agent model.Node, disconnects int) model.System {
	return model.System{
		Agents: []model.Node{agent, agent}, Network: model.TCP, Budgets: map[model.Budget]int{model.Disconnects: disconnects},
		Properties: []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 1) < 2 })},
	}
}

func TestCoverageOfNotices(t *testing.T) {
	for disconnects, want := range [][]explorer.KindPair{{{Agent: "int", State: "int", Message: "broken connection"}}, {}} {
		r, err := explorer.Explore(t.Context(), connectedPair(model.Of(touchy{}), disconnects), explorer.Options{Cover: true})
		if err != nil {
			t.Fatal(err)
		}
		if c := r.Coverage; c.Pairs != 2 || !slices.Equal(c.NeverMet, want) {
			t.Errorf("with %d disconnects, the coverage is %+v", disconnects, c)
		}
	}
}

func TestACheckpointFromBeforeTheMethodDisconnected(t *testing.T) {
	file := filepath.Join(t.TempDir(), "checkpoint")
	before := connectedPair(model.Of(untouched{touchy{}}), 1)
	if _, err := explorer.Explore(t.Context(), before, explorer.Options{MaxStates: 2, Checkpoint: file}); err != nil {
		t.Fatal(err)
	}
	_, err := explorer.Explore(t.Context(), connectedPair(model.Of(touchy{}), 1), explorer.Options{Resume: file})
	if err == nil || !strings.Contains(err.Error(), "other agents have the method Disconnected") {
		t.Errorf("the error is %v", err)
	}
}

// mourner sends to some agents, and counts its notices on disk.
type mourner struct{ to []model.ID }

func (c mourner) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) {
	return 0, model.ToAll(c.to, 1)
}
func (mourner) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }
func (mourner) Disconnected(n int, _ model.Break) (int, []model.Message[int])   { return n + 1, nil }
func (mourner) Persist(n int) int                                               { return n }

func (mourner) Restart(_ model.ID, _ []model.ID, _, n int) (int, []model.Message[int]) {
	return n, nil
}

func TestMergedShardsSayThatDisconnectedNeverRan(t *testing.T) {
	var shards []*explorer.Report
	for number := 1; number <= 2; number++ {
		o := explorer.Options{Search: explorer.Random, MaxStates: 10, Shard: explorer.Shard{Number: number, Of: 2}}
		shards = append(shards, explore(t, restartingMourner(), o))
	}
	says := func() bool {
		r, err := explorer.Merge(shards)
		return err == nil && strings.Contains(strings.Join(r.Notes, "\n"), "Disconnected never ran")
	}
	if !says() {
		t.Error("the note of all shards is lost")
	}
	shards[1].Notes = nil
	if says() {
		t.Error("the note of only one shard stays")
	}
}

// restartingMourner returns a system in which only the other agent could be told of the restart.
func restartingMourner() model.System {
	sys := connectedPair(model.Of(mourner{}), 0)
	sys.Restart, sys.Budgets[model.Restarts] = []model.ID{1}, 1
	sys.Agents[1] = model.Of(untouched{touchy{}})
	return sys
}

func TestDisconnectedGetsNoNoteWithoutFaults(t *testing.T) {
	if r := explore(t, connectedPair(model.Of(mourner{[]model.ID{1}}), 0), explorer.Options{}); strings.Contains(strings.Join(r.Notes, "\n"), "Disconnected") {
		t.Errorf("the notes are %q", r.Notes)
	}
}

type (
	pointerMourner  struct{ passive }
	wrongMourner    struct{ passive }
	misspeltMourner struct{ passive }
)

func (*pointerMourner) Disconnected(n int, _ model.Break) (int, []model.Message[int]) { return n, nil }
func (wrongMourner) Disconnected(n int, _ model.ID) (int, []model.Message[int])       { return n, nil }
func (*misspeltMourner) Disconnect(n int, _ model.Break) (int, []model.Message[int])  { return n, nil }

func TestAMethodDisconnectedThatIsNeverCalled(t *testing.T) {
	for _, agent := range []model.Node{model.Of(pointerMourner{}), model.Of(wrongMourner{}), model.Of(misspeltMourner{})} {
		onBag := connectedPair(agent, 0)
		onBag.Network, onBag.Budgets, onBag.Wipe = model.Bag, nil, []model.ID{1}
		for i, sys := range []model.System{connectedPair(agent, 1), connectedPair(agent, 0), onBag} {
			r := explore(t, sys, explorer.Options{})
			hasCaveat := slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatIgnoredNotices })
			if canBreak := i == 0; hasCaveat != canBreak || !strings.Contains(strings.Join(r.Notes, "\n"), "Disconnect") {
				t.Errorf("setting %d has the caveats %v, and the notes %q", i, r.Caveats, r.Notes)
			}
		}
	}
}

func TestANewProcessIsToldOfAPeerThatIsGone(t *testing.T) {
	sys := restartingMourner()
	r := explore(t, sys, explorer.Options{})
	if r.Violation != nil || !strings.Contains(strings.Join(r.Notes, "\n"), "Disconnected never ran") {
		t.Errorf("beside a running peer, the verdict is %s, with the notes %q", r.Verdict, r.Notes)
	}
	sys.Crash = []model.ID{2}
	if v := explore(t, sys, explorer.Options{}).Violation; v == nil || v.Moves != 4 {
		t.Errorf("the violation is %+v, want a crash, a notice, a restart and a notice", v)
	}
}

func TestWhoCanSeeALateEnd(t *testing.T) {
	ring := func(sys *model.System) { sys.Agents[2] = model.Of(mourner{[]model.ID{2}}) }
	anyChange := model.EachChange("any", func(_ model.ID, _, _ int) error { return nil })
	anyStep := model.EveryStep("any", func(before, after model.View) error {
		return errorIf(model.StateOf[int](before, 1)+model.StateOf[int](after, 2) < 0)
	})
	isTold := func(id model.ID) func(model.View) bool {
		return func(v model.View) bool { return model.StateOf[int](v, id) > 0 }
	}
	areCalm := func(v model.View) bool { return model.StateOf[int](v, 1)+model.StateOf[int](v, 2) >= 0 }
	ofOne := model.EveryStep("any", func(_, after model.View) error { return errorIf(model.StateOf[int](after, 1) < 0) })
	with := func(p model.Property) func(*model.System) {
		return func(sys *model.System) { sys.Properties[0] = p }
	}
	for name, c := range map[string]struct {
		disconnects int
		change      func(*model.System)
		canSee      bool
	}{
		"a star":                {2, func(*model.System) {}, false},
		"a ring with one break": {1, ring, false},
		"a ring with two":       {2, ring, true},
		"a stand-in":            {1, func(sys *model.System) { sys.Agents[2] = model.Named("store", model.Of(untouched{touchy{}})) }, true},
		"the network": {1, func(sys *model.System) {
			sys.Properties[0] = always(func(v model.View) bool { return len(v.InFlight()) < 3 })
		}, true},
		"changes":                  {1, func(sys *model.System) { sys.Properties[0] = anyChange }, false},
		"steps":                    {1, func(sys *model.System) { sys.Properties[0] = anyStep }, true},
		"steps without a break":    {0, func(sys *model.System) { sys.Properties[0] = anyStep }, false},
		"steps of one agent":       {1, with(ofOne), false},
		"those, under a condition": {1, with(ofOne.When(isTold(2))), true},
		"a goal of the same agent": {1, with(model.LeadsTo("any", isTold(1), isTold(1))), false},
		"a goal of another agent":  {1, with(model.LeadsTo("any", isTold(2), func(v model.View) bool { return model.StateOf[int](v, 1) >= 0 })), true},
		"a goal without a trigger": {1, with(model.AlwaysEventually("any", areCalm)), false},
		"steps without a message": {1, func(sys *model.System) {
			sys.Agents[0] = model.Of(mourner{})
			sys.Properties[0] = anyStep
		}, false},
		"an observer": {1, func(sys *model.System) { sys.Observer = model.Observe(0, func(int, model.Event) int { return 1 }) }, true},
	} {
		sys := connectedPair(model.Of(mourner{}), c.disconnects)
		sys.Agents = slices.Insert(sys.Agents, 0, model.Of(mourner{[]model.ID{2, 3}}))
		sys.Properties[0] = always(func(v model.View) bool { return model.StateOf[int](v, 1) < 3 })
		c.change(&sys)
		if r := explore(t, sys, explorer.Options{}); hasLateEnd(r) != c.canSee {
			t.Errorf("%s: the caveats are %v", name, r.Caveats)
		}
	}
}

// watchdog tells agent 2 when it has lost agent 1.
type watchdog struct{ mourner }

func (watchdog) Disconnected(n int, b model.Break) (int, []model.Message[int]) {
	if b.Peer != 1 || n > 0 {
		return n, nil
	}
	return 1, model.Send(2, 2)
}

// stoic is a mourner that ignores its notices.
type stoic struct{ mourner }

func (stoic) Disconnected(n int, _ model.Break) (int, []model.Message[int]) { return n, nil }

type buffered struct{ stoic }

func (buffered) PowerFailure(int) []int { return []int{0} }

// The watchdog exchanges no message with agent 1, so the messages form no ring.
func TestTheNewsOfACrashCanOvertakeAMessage(t *testing.T) {
	crashes := func(id model.ID) func(*model.System) {
		return func(sys *model.System) { sys.Crash = []model.ID{id} }
	}
	restarts := func(count int, isSlow bool) func(*model.System) {
		return func(sys *model.System) {
			sys.Restart, sys.SlowRestarts = []model.ID{1}, isSlow
			sys.Budgets[model.Restarts] = count
		}
	}
	for name, c := range map[string]struct {
		receiver model.ID // of the message of agent 1
		fault    func(*model.System)
		canSee   bool
	}{
		"a crash":        {2, crashes(1), true},
		"a slow restart": {2, restarts(1, true), true},
		"a slow power failure": {2, func(sys *model.System) {
			sys.Agents[0] = model.Of(buffered{stoic{mourner{[]model.ID{2}}}})
			sys.SlowRestarts, sys.Budgets[model.PowerFailures] = true, 1
		}, true},
		"a restart without a pause": {2, restarts(1, false), false},
		"no budget for restarts":    {2, restarts(0, true), false},
		"a crash without a watcher": {2, crashes(2), false},
		"a message to the watcher":  {3, crashes(1), false},
	} {
		sys := connectedPair(model.Of(untouched{mourner{}}), 1)
		sys.Agents[0] = model.Of(stoic{mourner{[]model.ID{c.receiver}}})
		sys.Agents = append(sys.Agents, model.Of(watchdog{}))
		c.fault(&sys)
		r := explore(t, sys, explorer.Options{})
		if r.Verdict != explorer.Holds || hasLateEnd(r) != c.canSee {
			t.Errorf("%s: the verdict is %s, with the caveats %v", name, r.Verdict, r.Caveats)
		}
	}
}

// widower counts only the notices about one peer.
type widower struct {
	mourner
	peer model.ID
}

func (w widower) Disconnected(n int, b model.Break) (int, []model.Message[int]) {
	if b.Peer != w.peer {
		return n, nil
	}
	return 1, nil
}

func TestLateEndsAfterCrashesAlone(t *testing.T) {
	writesTo := func(id model.ID) model.Node { return model.Of(stoic{mourner{[]model.ID{id}}}) }
	watches := func(id model.ID) model.Node { return model.Of(widower{peer: id}) }
	readsNetwork := always(func(v model.View) bool { return len(v.InFlight()) < 3 })
	readsAgent := always(func(v model.View) bool { return model.StateOf[int](v, 1) == 0 })
	for name, c := range map[string]struct {
		agents   []model.Node
		crash    []model.ID
		property model.Property
		canSee   bool
	}{
		"one end is left":         {[]model.Node{writesTo(2), watches(1)}, []model.ID{1}, readsNetwork, false},
		"a third agent":           {[]model.Node{writesTo(3), watches(1), writesTo(1)}, []model.ID{1}, readsNetwork, true},
		"a ring with two crashes": {[]model.Node{writesTo(4), writesTo(3), watches(1), watches(2)}, []model.ID{1, 2}, readsAgent, true},
		"the same with one":       {[]model.Node{writesTo(4), writesTo(3), watches(1), watches(2)}, []model.ID{1}, readsAgent, false},
	} {
		sys := model.System{Agents: c.agents, Network: model.TCP, Crash: c.crash, Properties: []model.Property{c.property}}
		if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Holds || hasLateEnd(r) != c.canSee {
			t.Errorf("%s: the verdict is %s, with the caveats %v", name, r.Verdict, r.Caveats)
		}
	}
}

func hasLateEnd(r *explorer.Report) bool {
	return slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatLateEnd })
}

func TestAllProversApplyWithoutFaultsAndClaimNone(t *testing.T) {
	for _, prover := range []schedule.Kind{schedule.SymbolicSearch, schedule.Skipping, schedule.InOrder, schedule.Sweep, schedule.OnSet} {
		sys := connectedPair(model.Of(touchy{}), 0)
		sys.Properties[0] = model.EachAgent("calm", func(_ model.ID, n int) error { return errorIf(n < 0) })
		proof, err := explorer.ProveSimpler(t.Context(), sys, 0, prover, littleWork)
		if err != nil || proof == nil || len(proof.Covers) != 1 || proof.Unlimited != nil {
			t.Errorf("%s: the proof is %+v: %v", prover, proof, err)
		}
	}
}

func TestARecoveryInASnapshotCausesANotice(t *testing.T) {
	sys := connectedPair(model.Of(mourner{}), 0)
	sys.Restart, sys.SlowRestarts, sys.Budgets[model.Restarts] = []model.ID{2}, true, 0
	sys.Snapshot = &model.Snapshot{Locals: []model.Local{{State: 1}, {State: 0, Down: true}}}
	if r, _ := exploreSymbolically(t, sys, symbolic.Options{}); r.Ending != symbolic.Violated {
		t.Errorf("the result is %+v", r)
	}
}
