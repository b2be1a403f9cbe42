package explorer_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// The reductions on tcp show the properties all that the reference shows them, and their paths are real.
func TestRandomReductionsOfEnds(t *testing.T) {
	c := simplerClaims{counts: map[string]int{}}
	n := longtest.Scale[uint64](20, 400)
	compareMany(t, n, func(t *testing.T, seed uint64) (isSmall bool) {
		if seed%50 == 0 {
			c.compareEnds(t, seed, drawDiary(seed), 20_000)
			return false
		}
		for other := seed << 32; !c.compareEnds(t, seed, drawReducibleEnds(other), 300); {
			other++
		}
		return true
	})
	t.Logf("what was compared: %v", c.counts)
	for _, kind := range []string{"forest", "on demand", "fewer on demand", "reconnects on a path", "diary", "proof", "forest with " + model.KindAtEnd.String(), "forest with " + model.KindEventuallyAlways.String()} {
		if n >= 400 && !weakHash && c.counts[kind] == 0 {
			t.Errorf("no system has %q", kind)
		}
	}
}

// drawReducibleEnds is drawWithLateEnds, but most of its systems permit a reduction.
func drawReducibleEnds(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 35))
	sys, isPlain := drawWithLateEnds(seed), r.IntN(3) > 0
	for r.IntN(2) == 0 && len(sys.Agents) == 2 || isPlain && sys.Observer != nil {
		sys = drawWithLateEnds(r.Uint64())
	}
	if isPlain {
		sys.Boundary, sys.Assumptions, sys.TimersLast, sys.MaxBehind = nil, nil, false, nil
	}
	return sys
}

// scribbler sends some numbers to agent 2 after each restart. Its state is negative once it has told
// agent 2, by way of agent 3, to begin its diary. It then keeps the answer of agent 2.
type scribbler struct {
	scripted[int, int]
	sends [5][]int
}

func (scribbler) Persist(n int) int { return n }

func (a scribbler) Restart(_ model.ID, _ []model.ID, _, n int) (_ int, sent []model.Message[int]) {
	if n < 0 {
		return n, nil
	}
	for _, body := range a.sends[n] {
		sent = append(sent, send(2, body)...)
	}
	return min(n+1, len(a.sends)-1), sent
}

// toldOfBreaks also writes its notices into its diary.
type toldOfBreaks struct{ scripted[string, int] }

func (toldOfBreaks) Disconnected(diary string, _ model.Break) (string, []model.Message[int]) {
	return written(diary, "n"), nil
}

func written(diary, entry string) string {
	if diary == "" || len(diary) > 4 {
		return diary
	}
	return diary + entry
}

// drawDiary returns a system in which agent 2 can be four connections behind, writes down all that it then gets, and must reconnect to answer.
func drawDiary(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 36))
	var one scribbler
	for i := range one.sends {
		for range (1 + r.IntN(4)) / 2 {
			one.sends[i] = append(one.sends[i], r.IntN(2))
		}
	}
	one.actions = action("tell", func(n int) (int, []model.Message[int], bool) { return -1, send(3, 0), n >= 0 })
	one.receive = func(_ int, m model.Message[int]) (int, []model.Message[int]) { return -2 - m.Body, nil }
	answersAfter := 1 + r.IntN(3)
	two := scripted[string, int]{
		receive: func(diary string, m model.Message[int]) (string, []model.Message[int]) {
			if m.From == 3 {
				return ">", nil
			}
			return written(diary, fmt.Sprint(m.Body)), nil
		},
		actions: action("answer", func(diary string) (string, []model.Message[int], bool) {
			return diary + "!!!!!", send(1, len(diary)), len(diary) == answersAfter
		}),
	}
	three := scripted[int, int]{receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 1, send(2, 0) }}
	sys := systemOf(model.Of(one), model.Of(two), model.Of(three))
	if r.IntN(3) == 0 {
		sys.Agents[1] = model.Of(toldOfBreaks{two})
	}
	sys.Name, sys.Network, sys.Restart, sys.Budgets = "diary", model.TCP, []model.ID{1}, map[model.Budget]int{model.Restarts: 4}
	return sys
}

// compareEnds reports whether the system has at most some states.
func (c *simplerClaims) compareEnds(t *testing.T, seed uint64, sys model.System, most int64) (isSmall bool) {
	random := rand.New(rand.NewPCG(seed, 37))
	s := spy{readsCrashes: random.IntN(3) == 0, readsCuts: random.IntN(3) == 0, readsSteps: random.IntN(5) == 0}
	spied, want := s.in(sys)
	whole := explore(t, spied, explorer.Options{MaxStates: most, NoReduction: true, Workers: 1})
	if isCutByStates(whole) {
		return false
	}
	if whole.States <= 2000 { // the engine without reductions is compared with the reference elsewhere
		spied, want = s.in(sys)
		reference(spied)
	}
	compare := func(how string, search func(model.System) *explorer.Report) *explorer.Report {
		spied, got := s.in(sys)
		r := search(spied)
		maps.DeleteFunc(got, func(text string, _ bool) bool { // that tells a property of moves from an EachChange
			before, after, _ := strings.Cut(text, " → ")
			return before == after && !want[text]
		})
		isCut := hasBound(whole, explorer.BoundBehind)
		if !maps.Equal(got, want) || r.Verdict != whole.Verdict && !isCut {
			t.Errorf("%s: %s, and the properties have seen %d states and changes; want %s, and %d", how, r.Verdict, len(got), whole.Verdict, len(want))
		}
		return r
	}
	o, from := explorer.Options{Workers: 1 + random.IntN(2)}, 1+random.Int64N(3)
	onDemand := compare("on demand", func(sys model.System) *explorer.Report { return exploreReduced(t, sys, o, from) })
	inForest := compare("by default", func(sys model.System) *explorer.Report { return explore(t, sys, o) })
	if seed%4 == 1 {
		o := o
		o.MaxStates = 1 + random.Int64N(onDemand.States)
		if r := resumeReduced(t, spied, o, from); r.States != onDemand.States || r.Verdict != onDemand.Verdict {
			t.Errorf("resumed, the system is %s in %d states, want %s in %d", r.Verdict, r.States, onDemand.Verdict, onDemand.States)
		}
	}
	c.countIf(inForest.Reduced, "forest")
	c.countIf(onDemand.Reduced, "on demand")
	c.countIf(onDemand.States < whole.States, "fewer on demand")
	c.countIf(sys.Name == "diary", "diary")
	c.compareViolation(t, random, sys, s, want, o)
	c.compareRuns(t, random, sys, most)
	return true
}

func (c *simplerClaims) countIf(is bool, kind string) {
	if is {
		c.count(kind)
	}
}

// compareRuns gives a system properties of its ends and of its infinite runs, of which a forest keeps some.
func (c *simplerClaims) compareRuns(t *testing.T, random *rand.Rand, sys model.System, most int64) {
	if sys.Name == "diary" {
		return
	}
	addRuns(random, &sys)
	if random.IntN(2) == 0 {
		is := drawFact(random, &sys)
		sys.Properties = append(sys.Properties, model.AtEnd("drawn end", func(v model.View) error {
			if is(v) {
				return nil
			}
			return errors.New("the drawn fact is false")
		}))
	}
	for _, p := range sys.Properties {
		sys.Properties = []model.Property{p}
		r := explore(t, sys, explorer.Options{MaxStates: most})
		if !r.Reduced {
			continue
		}
		c.count("forest with " + p.Kind.String())
		comparePaths(t, sys, r)
		want := explore(t, sys, explorer.Options{MaxStates: most, NoReduction: true})
		if r.Properties[0].Verdict != want.Properties[0].Verdict && !hasBound(want, explorer.BoundBehind) {
			t.Errorf("%q, %s, is %s, want %s", p.Name, p.Kind, r.Properties[0].Verdict, want.Properties[0].Verdict)
		}
	}
}

// compareViolation forbids one thing that the properties of a spy have seen. Each search must find a real path to it, and no prover a proof.
func (c *simplerClaims) compareViolation(t *testing.T, random *rand.Rand, sys model.System, s spy, seen set, o explorer.Options) {
	s.forbids = slices.Sorted(maps.Keys(seen))[random.IntN(len(seen))]
	broken, _ := s.in(sys)
	for how, r := range map[string]*explorer.Report{"on demand": exploreReduced(t, broken, o, 1), "by default": explore(t, broken, o)} {
		v := r.Violation
		if v == nil {
			t.Errorf("%s, the system is %s, although it reaches %s", how, r.Verdict, s.forbids)
			continue
		}
		at := broken
		if v.Start != nil {
			at.Starts, at.OtherStarts = v.Start, nil
		}
		if o, err := trace.Replay(&at, trace.Path{Property: v.Property, Steps: v.Path}); err != nil || o.Verdict != trace.StillFails {
			t.Errorf("%s, the replay says: %v, %v", how, o.Verdict, err)
		}
		c.countIf(slices.ContainsFunc(v.Path, func(s trace.Step) bool { return s.Move == model.Reconnect.String() }), "reconnects on a path")
	}
	provers := []schedule.Kind{schedule.SymbolicSearch, schedule.OnSet, schedule.Sweep, schedule.Skipping, schedule.InOrder}
	prover := provers[random.IntN(len(provers))]
	spied, got := spy{readsCrashes: s.readsCrashes, readsCuts: s.readsCuts, readsSteps: s.readsSteps}.in(sys)
	if proof := proveWith(t, spied, prover); proof != nil && len(proof.Covers) == len(spied.Properties) {
		c.count("proof", prover.String())
		for text := range seen {
			if !got[text] {
				t.Errorf("the prover %q has a proof, and has not seen %s", prover, text)
			}
		}
	}
}
