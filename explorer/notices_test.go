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
