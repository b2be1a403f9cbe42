package explorer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

func assumesClocks(r *explorer.Report) bool {
	return slices.ContainsFunc(r.Assumptions, func(a string) bool { return strings.HasPrefix(a, "clocks") })
}

func TestOnlyAProofWithoutClocksAssumesNoDrift(t *testing.T) {
	readsNetwork := model.Always("few", func(v model.View) error { return errorIf(len(v.InFlight()) > 9) })
	for _, properties := range [][]model.Property{{fine}, {fine, readsNetwork}} {
		sys := withWheels(model.System{Agents: []model.Node{producer(4), remembering(), leasing(2)}, Properties: properties}, 12)
		r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch, schedule.Hunting))
		isWhole := len(properties) == 1
		if !r.Effort.IsWithoutClocks || (r.Verdict == explorer.Holds) != isWhole || assumesClocks(r) == isWhole {
			t.Errorf("with %d properties: %s, assuming %q, after %+v", len(properties), r.Verdict, r.Assumptions, r.Effort)
		}
	}
}

type keptLease struct{ Beat, Lease model.Countdown }

// keepingLease returns an agent whose beat renews its lease in time.
func keepingLease() model.Node {
	renew := func(s keptLease) (keptLease, []model.Message[int]) {
		s.Beat.Start()
		s.Lease.Start()
		return s, nil
	}
	return model.Of(scripted[keptLease, int]{
		fresh: func(model.ID, int) (keptLease, []model.Message[int]) { return renew(keptLease{}) },
		actions: []model.Action[keptLease, int]{
			model.Expiry("beat", 1, func(s *keptLease) *model.Countdown { return &s.Beat }, renew),
			model.Expiry[keptLease, int]("lease ends", 3, func(s *keptLease) *model.Countdown { return &s.Lease }, nil),
		},
	})
}

func TestAnExpiryWithoutClocksRemovesNoCaveat(t *testing.T) {
	sys := model.System{Agents: []model.Node{producer(4), remembering(), keepingLease()}, Properties: []model.Property{fine}}
	complete := explore(t, sys, explorer.Options{})
	r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch, schedule.Hunting))
	if len(r.Caveats) != 1 || !slices.Equal(r.Caveats, complete.Caveats) || r.NeverHappened != complete.NeverHappened || !assumesClocks(r) {
		t.Errorf("the caveats are %v, with the note %q; want %v, with %q", r.Caveats, r.NeverHappened, complete.Caveats, complete.NeverHappened)
	}

	// With so many ticks, only the proof without clocks ends.
	sys.Agents = append(sys.Agents, leasing(1<<20))
	r = spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch, schedule.Hunting))
	isSample := func(c explorer.Caveat) bool {
		return c.Timer == "lease ends" && strings.Contains(c.Text, "as far as the search went")
	}
	if r.Verdict != explorer.Holds || !r.Effort.IsWithoutClocks || !slices.ContainsFunc(r.Caveats, isSample) {
		t.Errorf("%s, with the caveats %v", r.Verdict, r.Caveats)
	}
}

// Agent 4 never starts its lease, and that of agent 3 ends only without clocks.
func TestAnExpiryWithoutClocksRemovesNoAgentFromACaveat(t *testing.T) {
	idle := model.Of(scripted[tenant, int]{actions: []model.Action[tenant, int]{
		model.Expiry[tenant, int]("lease ends", 3, func(s *tenant) *model.Countdown { return &s.Lease }, nil),
	}})
	sys := model.System{Agents: []model.Node{producer(4), remembering(), keepingLease(), idle}, Properties: []model.Property{fine}}
	complete := explore(t, sys, explorer.Options{})
	r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch, schedule.Hunting))
	if len(r.Caveats) != 1 || !slices.Equal(r.Caveats, complete.Caveats) {
		t.Errorf("the caveats are %v, want %v", r.Caveats, complete.Caveats)
	}
}

// withSizes returns a system whose size 1 has some agents. Size 2 has others, and a counter that
// prevents its proof.
func withSizes(t *testing.T, small, large []model.Node, p model.Property) explorer.Twin {
	counter := stepping(func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n < 1<<30 })
	a := &model.Algorithm{
		Name:   "sizes",
		Params: []model.Param{{Name: "n", Default: 2, Min: 1, Max: 2, IsSize: true}},
		Make: func(c model.Config) model.System {
			agents := small
			if c.Params["n"] == 2 {
				agents = append(slices.Clone(large), counter)
			}
			return model.System{Agents: agents, Properties: []model.Property{p}}
		},
	}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: a}
}

func TestAnExpiryWithoutClocksRemovesNoRemarkOfASmallerSetting(t *testing.T) {
	ending := model.Of(scripted[tenant, int]{fresh: startLease, actions: []model.Action[tenant, int]{
		model.Expiry[tenant, int]("lease ends", 3, func(s *tenant) *model.Countdown { return &s.Lease }, nil),
	}})
	agents := func(holder model.Node) []model.Node {
		return []model.Node{producer(2), remembering(), holder, leasing(1 << 20)}
	}
	twin := withSizes(t, agents(keepingLease()), agents(ending), fine)
	r := spend(t, twin.System, explorer.Options{Algorithm: twin.Algorithm}, 4*littleWork, nil)
	lacksTimer := func(s explorer.SmallerSetting) bool { return slices.Contains(s.IdleTimers, "lease ends") }
	if !slices.ContainsFunc(r.Effort.Smaller, lacksTimer) {
		t.Errorf("the smaller settings are %+v", r.Effort.Smaller)
	}
}

// The sample of the smaller setting is too short to see agent 4 change.
func TestAProofWithoutClocksGivesAFixNoFalseCaveat(t *testing.T) {
	longtest.RequireOrRace(t)
	type box struct{ N int }
	const wrong = 7
	twin := func(turns, body int) explorer.Twin {
		right := func(n int) (int, []model.Message[int], bool) {
			if n+1 == turns {
				return turns, []model.Message[int]{{To: 4, Body: body}}, true
			}
			return n + 1, nil, n < turns
		}
		reset := func(n int) (int, []model.Message[int], bool) { return 0, nil, n > 0 && n < turns }
		lock := model.Of(scripted[int, int]{actions: slices.Concat(action("right", right), action("reset", reset))})
		receiver := model.Of(scripted[box, int]{receive: func(_ box, m model.Message[int]) (box, []model.Message[int]) { return box{m.Body}, nil }})
		agents := withWheels(systemOf(producer(2), remembering(), lock, receiver, leasing(30)), 12).Agents
		return withSizes(t, agents, agents, model.EachChange("p", func(_ model.ID, _, after box) error { return errorIf(after.N == wrong) }))
	}
	r, err := explorer.ExploreTwinsWithWork(t.Context(), twin(1, wrong), twin(7, 1), 8*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	isIdle := func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatIdleProperty }
	if r.Proof == nil || slices.ContainsFunc(r.Fixed.Caveats, isIdle) {
		t.Errorf("the proof is %+v, with the caveats %v", r.Proof, r.Fixed.Caveats)
	}
}

type twoCountdowns struct {
	Short, Long model.Countdown
	IsLate      bool
}

// Both countdowns expire, but only without clocks does the long one come first.
func TestAnOrderWithoutClocksRemovesNoCaveat(t *testing.T) {
	racing := model.Of(scripted[twoCountdowns, int]{
		fresh: func(model.ID, int) (s twoCountdowns, _ []model.Message[int]) {
			s.Short.Start()
			s.Long.Start()
			return s, nil
		},
		actions: []model.Action[twoCountdowns, int]{
			model.Expiry[twoCountdowns, int]("short", 1, func(s *twoCountdowns) *model.Countdown { return &s.Short }, nil),
			model.Expiry("long", 3, func(s *twoCountdowns) *model.Countdown { return &s.Long }, func(s twoCountdowns) (twoCountdowns, []model.Message[int]) {
				s.IsLate = s.Short.Running()
				return s, nil
			}),
		},
	})
	sys := model.System{Agents: []model.Node{producer(4), remembering(), racing}, Properties: []model.Property{fine}}
	sys.Observer = model.Observe(false, func(_ bool, e model.Event) bool { return e.After.(twoCountdowns).IsLate }, 3)
	complete := explore(t, sys, explorer.Options{})
	r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch, schedule.Hunting))
	if len(r.Caveats) != 1 || !slices.Equal(r.Caveats, complete.Caveats) {
		t.Errorf("the caveats are %v, want %v", r.Caveats, complete.Caveats)
	}
}
