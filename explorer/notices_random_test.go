package explorer_test

import (
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/harness/debug"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Most systems are searched breadth first, and some in each of the other ways.
func TestRandomNotices(t *testing.T) {
	var efforts effortClaims
	proofs := simplerClaims{counts: map[string]int{}}
	n := longtest.Scale[uint64](60, 1000)
	compareMany(t, n, func(t *testing.T, seed uint64) bool {
		sys := drawListening(seed)
		switch rand.New(rand.NewPCG(seed, 31)).IntN(40) {
		case 0:
			return compareSystem(t, seed, sys, 60)
		case 1:
			efforts.compareSystem(t, seed, sys, 60)
		case 2, 3, 4, 5:
			proofs.compareSystem(t, seed, withMore(drawListening(seed), model.Restarts), schedule.OnSet)
		case 6:
			proofs.compareSystem(t, seed, drawListening(seed))
		case 7, 8:
			sys = withChoices(seed, sys)
		case 10, 11:
			proofs.compareSystem(t, seed, withoutFaults(drawListening(seed)))
		case 9:
			compareReplays(t, sys)
		}
		return compareBreadthFirst(t, sys)
	})
	t.Logf("proofs in a simpler system: %v", proofs.counts)
	if n >= 1000 && !weakHash && proofs.counts["explicit"] == 0 {
		t.Error("no simpler system was proved")
	}
}

func TestRandomSymbolicNotices(t *testing.T) {
	c := newSymbolicClaims()
	compareMany(t, longtest.Scale[uint64](20, 500), c.compareListening)
	t.Logf("what was compared: %v", c.counts)
}

// Each of these systems shows a mistake in one rule, which the first 20 do not.
func TestSymbolicNoticesOnRareSystems(t *testing.T) {
	for rule, seed := range map[string]uint64{
		"a new process is told of a peer that is gone": 311,
		"what an untold agent sends is lost":           128,
		"timers wait for a message behind a notice":    107,
		"all breaks are made in rounds":                165,
		"a cut of either direction disconnects":        64,
	} {
		t.Run(rule, func(t *testing.T) {
			sys := drawListening(seed)
			sys.MaxBehind = new(0) // otherwise, some are too large
			if !newSymbolicClaims().compareOnTCP(t, seed, sys) {
				t.Error("the system is too large to compare")
			}
		})
	}
}

// insistent greets a peer again after each break.
type insistent struct{ touchy }

func (insistent) Disconnected(n int, b model.Break) (int, []model.Message[int]) {
	return n, model.Send(b.Peer, 1)
}

func TestANoticeCanBeOnACycle(t *testing.T) {
	sys := connectedPair(model.Of(insistent{}), 0)
	sys.Lossy = true
	sys.Properties[0] = model.Eventually("greeted", func(v model.View) bool { return model.StateOf[int](v, 1) == 1 })
	if r, _ := exploreSymbolically(t, sys, symbolic.Options{}); !r.EndsOnCycle {
		t.Errorf("the result is %+v", r)
	}
}

func (c *symbolicClaims) compareListening(t *testing.T, seed uint64) (isSmall bool) {
	return c.compareOnTCP(t, seed, drawListening(seed))
}

func (c *symbolicClaims) compareOnTCP(t *testing.T, seed uint64, sys model.System) (isSmall bool) {
	sys.Boundary = nil
	if !hasLiveness(&sys) {
		addRuns(rand.New(rand.NewPCG(seed, 33)), &sys)
	}
	if seed%7 == 3 {
		sys = withChoices(seed, sys)
	}
	return c.compareDrawn(t, seed, sys)
}

// withoutFaults returns a system in which all provers apply.
func withoutFaults(sys model.System) model.System {
	sys.Cuts, sys.Assumptions = nil, nil
	if sys.Budgets == nil {
		sys.Budgets = map[model.Budget]int{}
	}
	for _, f := range model.Faults() {
		if f.Allowed(&sys) {
			sys.Budgets[f.Budget] = 0
		}
	}
	return sys
}

// compareReplays repeats the path of a violation, also as a debugger does, and resumes the search.
func compareReplays(t *testing.T, sys model.System) {
	sys.OtherStarts = nil
	o := explorer.Options{Depth: new(5), Workers: 1}
	r := exploreWhole(t, sys, o)
	compareResumed(t, sys, o, explorer.Explore, r, 1+r.States/2)
	v := r.Violation
	if v == nil {
		return
	}
	path := trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom}
	if o, err := trace.Replay(&sys, path); err != nil || o.Verdict != trace.StillFails {
		t.Errorf("the replay: %v, %v", o.Verdict, err)
	}
	if result, err := debug.Follow(sys, path, io.Discard); err != nil || result.Diverges {
		t.Errorf("the debugger: %+v, %v", result, err)
	}
}

// Paths are short, so they alone would show little of the stepper.
func TestRandomNoticesInTheStepper(t *testing.T) {
	for seed := range longtest.Scale[uint64](40, 300) {
		compareStepper(t, seed, drawListening(seed))
	}
}

// compareStepper makes a random walk in the stepper and in the reference.
func compareStepper(t *testing.T, seed uint64, sys model.System) {
	r := rand.New(rand.NewPCG(seed, 32))
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	at, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	for w := start(&sys, sys.Starts); w.moves < 20 && !w.halted(&sys); {
		choices, err := s.Moves(at)
		moves := w.allMoves(&sys)
		if err != nil || len(choices) != len(moves) || len(at.Envelopes()) != len(w.inFlight) {
			t.Fatalf("seed %d, move %d: %d moves and %d messages, want %d and %d (%v)",
				seed, w.moves, len(choices), len(at.Envelopes()), len(moves), len(w.inFlight), err)
		}
		if len(moves) == 0 {
			break
		}
		m := moves[r.IntN(len(moves))]
		c, err := stepper.Find(choices, m.Move.Label(), "")
		if err != nil {
			t.Fatalf("seed %d: %s: %v", seed, m.Move.Label(), err)
		}
		w, at = m.next, c.Next
	}
}

func TestRandomNoticesWithSymmetry(t *testing.T) {
	saved := 0
	for seed := range longtest.Scale[uint64](6, 49) {
		g := drawGossipsOf(seed+1, false, func(g *gossip) model.Node { return model.Of(attentive{g}) })
		g.Network = model.TCP
		g.System = withMore(g.System, model.Disconnects)
		delete(g.Budgets, model.Duplicates)
		if slices.Contains(compareGossips(t, seed+1, g), "fewer states") {
			saved++
		}
	}
	if saved == 0 {
		t.Error("symmetry has saved no state")
	}
}

// attentive is a gossip that takes a break for a rumour about the peer.
type attentive struct{ *gossip }

func (a attentive) Disconnected(s mind, b model.Break) (mind, []model.Message[speech]) {
	return a.Receive(s, model.Message[speech]{From: b.Peer, To: s.self, Body: rumour{hops: 1, about: b.Peer}})
}

// listener is a durable robot that is told of breaks.
type listener struct {
	durable
	told [][]reaction // by peer and state
}

func (l listener) Disconnected(s mood, b model.Break) (mood, []model.Message[speech]) {
	does := l.told[b.Peer-1][s.at]
	return l.wind(s.at, mood{does.next, s.left, s.alarms}), say(does.sends, 1)
}

// kindOf returns the kind of a speech. For a signal, it returns 0.
func kindOf(body any) (kind int) {
	if said, isSpeech := body.(speech); isSpeech {
		kind, _ = said.said()
	}
	return kind
}

// drawListening draws a system on tcp in which at least one agent is told of breaks.
func drawListening(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 30))
	agents := 2 + r.IntN(5)/4 // most must be small enough for a complete search
	for {
		sys, _ := drawAny(r.Uint64())
		if r.IntN(2) == 0 {
			sys = drawInEnvironment(r.Uint64())
		}
		if len(sys.Agents) != agents || sys.Name == "long" {
			continue
		}
		sys.Network = model.TCP
		delete(sys.Budgets, model.Duplicates)
		if !slices.ContainsFunc(model.Faults(), func(f model.Fault) bool { return f.Allowed(&sys) }) {
			sys = withMore(sys, []model.Budget{model.Disconnects, model.Disconnects, model.Drops, model.Crashes}[r.IntN(4)])
		}
		for _, i := range r.Perm(len(sys.Agents))[:1+r.IntN(2)] {
			sys.Agents[i] = drawListener(r, &sys, model.ID(i+1))
		}
		for b, limit := range sys.Budgets {
			sys.Budgets[b] = min(limit, 1+int(seed%4)/3)
		}
		if sys.Check() == nil {
			return sys
		}
	}
}

// drawListener draws a replacement for an agent, which can have the same faults.
func drawListener(r *rand.Rand, sys *model.System, id model.ID) model.Node {
	agents, old := len(sys.Agents), sys.Node(id)
	l := listener{durable: durable{drawRobot(r, agents, 4, 4)}}
	l.quiet = r.IntN(2) == 0
	l.own = l.own[:min(len(l.own), 1)]
	for range agents {
		l.told = append(l.told, drawReactions(r, agents))
	}
	for range model.Countdowns(old) {
		l.alarms = append(l.alarms, drawAlarm(r, agents))
	}
	node := model.Of(l)
	if old.CanRefuse() {
		node = reluctant{node, func(state, body any) bool { return connection.IsSignal(body) || kindOf(body) != state.(mood).at }}
	}
	if old.CanInterrupt() {
		node = writing{node, 1, r.IntN(4)}
	}
	if old.Buffers() {
		node = buffering{node}
	}
	return node
}

// Without its one fault, this system would be proved.
func TestNoProverLeavesOutTheCauseOfANotice(t *testing.T) {
	for _, fault := range []model.Budget{model.Disconnects, model.Drops, model.Crashes, model.Partitions} {
		sys := withMore(model.System{Agents: []model.Node{model.Of(touchy{}), model.Of(touchy{})}, Network: model.TCP}, fault)
		sys.Properties = []model.Property{always(func(v model.View) bool { return model.StateOf[int](v, 1) >= 0 })}
		for _, prover := range []schedule.Kind{schedule.SymbolicSearch, schedule.Skipping, schedule.InOrder, schedule.Sweep, schedule.OnSet} {
			proof, err := explorer.ProveSimpler(t.Context(), sys, 0, prover, littleWork)
			if err != nil {
				t.Fatal(err)
			}
			if proof != nil && len(proof.Covers) > 0 {
				t.Errorf("with %s, %s proves a broken system", fault, prover)
			}
		}
	}
}

// touchy greets the others, and has a negative state after a break.
type touchy struct{}

func (touchy) Fresh(self model.ID, all []model.ID, _ int) (int, []model.Message[int]) {
	return 0, model.ToOthers(self, all, 1)
}

func (touchy) Receive(_ int, m model.Message[int]) (int, []model.Message[int]) { return m.Body, nil }
func (touchy) Disconnected(int, model.Break) (int, []model.Message[int])       { return -1, nil }
