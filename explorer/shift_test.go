package explorer_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestLivelockIsReplayed(t *testing.T) {
	broken, fixed := duel(false), duel(true)
	if r := explore(t, broken, explorer.Options{MaxStates: 2000}); r.Verdict != explorer.Incomplete {
		t.Errorf("without shifts: %s", r.Verdict)
	}
	r, err := explorer.ExploreWithFewShifts(t.Context(), broken, explorer.Options{Graph: explorer.LabelGraph})
	if err != nil {
		t.Fatal(err)
	}
	v := r.Violation
	path := trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom}
	bounded := duel(false)
	bounded.Agents[2] = reluctant{bounded.Agents[2], func(_, body any) bool { return body.(ballot).Number < 1000 }}
	for name, c := range map[string]struct {
		sys  model.System
		want trace.Verdict
	}{"broken": {broken, trace.StillFails}, "fixed": {fixed, trace.Diverged}, "with a last ballot": {bounded, trace.Fixed}} {
		o, err := trace.Replay(&c.sys, path)
		if err != nil || o.Verdict != c.want {
			t.Errorf("%s: %v, %v; want %s", name, o, err, c.want)
		}
	}
}

// The message of the next term is always in flight, and only that of the current term is ever delivered. But it is a new message in
// each round, so the run is fair.
func TestMessagesAgeInALivelock(t *testing.T) {
	longtest.Require(t)
	sys := systemOf(model.Of(scripted[epoch, model.Counter]{
		fresh: func(model.ID, int) (epoch, []model.Message[model.Counter]) {
			return epoch{Term: 1}, append(send(1, model.Counter(1)), send(1, model.Counter(2))...)
		},
		receive: func(s epoch, m model.Message[model.Counter]) (epoch, []model.Message[model.Counter]) {
			if s.At == 0 && m.Body == s.Term {
				return epoch{Term: s.Term + 1}, send(1, s.Term+2)
			}
			return epoch{1, s.Term}, nil
		},
	}))
	sys.Properties = []model.Property{model.Eventually("one is early", func(v model.View) bool { return model.StateOf[epoch](v, 1).At == 1 })}
	v := explore(t, sys, explorer.Options{Shift: true}).Violation
	if v == nil || v.Moves != 1 {
		t.Fatalf("the violation is %+v", v)
	}
	o, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom})
	if err != nil || o.Verdict != trace.StillFails {
		t.Errorf("the replay: %v, %v", o, err)
	}
}

func TestShiftsAreRefused(t *testing.T) {
	promised := func(v model.View) model.Counter { return model.StateOf[model.Counter](v, 3) }
	forbid := func(so bool) error {
		if so {
			return errors.New("it is so")
		}
		return nil
	}
	add := func(p model.Property) func(*model.System, *explorer.Options) {
		return func(s *model.System, _ *explorer.Options) { s.Properties = append(s.Properties, p) }
	}
	for want, change := range map[string]func(*model.System, *explorer.Options){
		"larger by 1000000, the move {Prepare": func(s *model.System, _ *explorer.Options) {
			s.Agents[2] = reluctant{s.Agents[2], func(_, body any) bool { return body.(ballot).Number < 1000 }}
		},
		"moves instead of": func(s *model.System, _ *explorer.Options) {
			tire := func(n model.Counter) (model.Counter, []model.Message[ballot], bool) { return n, nil, n > 1000 }
			s.Agents[2] = model.Of(scripted[model.Counter, ballot]{receive: acceptor{}.Receive, actions: action("tire", tire)})
		},
		"Halted has another result": func(s *model.System, _ *explorer.Options) {
			s.Agents[2] = model.Of(scripted[model.Counter, ballot]{receive: acceptor{}.Receive, halted: func(n model.Counter) bool { return n > 1000 }})
		},
		"the least one decreases": func(s *model.System, _ *explorer.Options) {
			s.Agents[2] = model.Of(scripted[model.Counter, ballot]{receive: func(n model.Counter, m model.Message[ballot]) (model.Counter, []model.Message[ballot]) {
				n, sent := acceptor{}.Receive(n, m)
				if m.Body.Type == "Accept" {
					sent = append(sent, send(1, ballot{"Reject", n - 3})...)
				}
				return n, sent
			}})
		},
		"the boundary has another result": func(s *model.System, _ *explorer.Options) {
			s.Boundary = func(v model.View) bool { return promised(v) < 1000 }
		},
		`the property "small" has another result`: add(model.Always("small", func(v model.View) error { return forbid(promised(v) > 1000) })),
		`the property "step" has another result`:  add(model.EveryStep("step", func(_, v model.View) error { return forbid(promised(v) > 1000) })),
		"own fairness": func(s *model.System, _ *explorer.Options) {
			s.Fairness = []model.Fairness{{Class: func(model.Move) string { return "all" }}}
		},
		"only a breadth-first search":     func(_ *model.System, o *explorer.Options) { o.Search = explorer.DFS },
		"neither symmetry nor checkpoint": func(_ *model.System, o *explorer.Options) { o.Checkpoint = t.TempDir() + "/search" },
	} {
		sys, o := duel(true), explorer.Options{Shift: true, MaxStates: 10_000}
		change(&sys, &o)
		if err := exploreFails(t, sys, o); !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want %q", err, want)
		}
	}
}

// If counters stay close together, they can also be counted modulo a small number. That system is finite, and has the same
// runs. So a search with shifts must have its verdicts, and finite paths of its lengths.
func TestRandomShifts(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	n, seen := longtest.Scale[uint64](20, 500), map[string]uint64{}
	for seed := range n {
		sys, finite := drawEpochs(seed, 0), drawEpochs(seed, 7)
		want := explore(t, finite, explorer.Options{KeepGoing: true, NoReduction: true, Workers: 1, MaxStates: 5000})
		if isCutByStates(want) {
			continue
		}
		compareRuns(t, finite, want)
		r, err := explorer.ExploreWithFewShifts(t.Context(), sys, explorer.Options{KeepGoing: true})
		if err != nil {
			t.Fatalf("with seed %d: %v", seed, err)
		}
		if r.NeverHappened != "" {
			seen["a note"]++
			reference(finite).Activities.compareNote(t, fmt.Sprint("with seed ", seed), r)
		}
		isFolded := strings.Contains(fmt.Sprint(r.Assumptions), "larger counters")
		for i, p := range r.Properties {
			if q := want.Properties[i]; p.Verdict != q.Verdict || len(p.Witness) != len(q.Witness) {
				t.Fatalf("with seed %d, %q is %s after %d moves; want %s after %d", seed, p.Name, p.Verdict, len(p.Witness), q.Verdict, len(q.Witness))
			}
			if isFolded && isLiveness(p.Kind) {
				seen[string(p.Verdict)]++
			}
		}
		if v := r.Violation; v != nil {
			o, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom})
			if err != nil || o.Verdict != trace.StillFails {
				t.Fatalf("with seed %d, the replay: %v, %v", seed, o, err)
			}
			if strings.Contains(v.Reason, "counters that grow") {
				seen["livelock"]++
			}
		}
	}
	t.Logf("in %d systems: %v", n, seen)
	for _, what := range []string{"holds", "violated", "livelock", "a note"} {
		if n >= 500 && seen[what] < n/20 {
			t.Errorf("%s: %d are too few to show much", what, seen[what])
		}
	}
}

// epoch is the state of a random agent, and a token that two of them pass to each other.
type epoch struct {
	At   int
	Term model.Counter
}

func (e epoch) Kind() string { return fmt.Sprintf("token %d in term %d", e.At, min(e.Term, 2)) }

// modulus is the number modulo which counters are counted; 0: none.
type modulus model.Counter

func (m modulus) next(c model.Counter) model.Counter {
	if m == 0 {
		return c + 1
	}
	return (c + 1) % model.Counter(m)
}

func (m modulus) minus(a, b model.Counter) model.Counter {
	k := model.Counter(m)
	if k == 0 {
		return a - b
	}
	return (a-b+k+k/2)%k - k/2
}

func drawEpochs(seed uint64, m modulus) model.System {
	r := rand.New(rand.NewPCG(seed, 11))
	one := func(in int) bool { return r.IntN(in) == 0 }
	tokens := 1 + r.IntN(2)
	sys := systemOf(drawEpochAgent(r, m, tokens), drawEpochAgent(r, m, 0))
	sys.Network, sys.Budgets = []model.Network{model.Bag, model.Bag, model.Fifo}[r.IntN(3)], map[model.Budget]int{}
	sys.Bodies = []any{epoch{0, 1}, epoch{0, 2}, epoch{1, 1}, epoch{1, 2}}
	if one(5) {
		sys.Crash = []model.ID{2}
	}
	if one(5) {
		sys.Lossy, sys.Budgets[model.Drops] = true, 1
	}
	sys.Boundary = func(v model.View) bool {
		var terms []model.Counter
		for id, s := range model.StatesOf[epoch](v) {
			if !v.Crashed(id) {
				terms = append(terms, s.Term)
			}
		}
		for _, token := range model.InFlightOf[epoch](v) {
			terms = append(terms, token.Body.Term)
		}
		for i := range len(terms) * len(terms) {
			if m.minus(terms[i/len(terms)], terms[i%len(terms)]) > 2 {
				return false
			}
		}
		return true
	}
	for i := range 3 {
		name, id, at, other := fmt.Sprint("property ", i), model.ID(1+r.IntN(2)), r.IntN(3), r.IntN(3)
		is := func(v model.View) bool { return model.StateOf[epoch](v, id).At == at }
		was := func(v model.View) bool { return model.StateOf[epoch](v, 3-id).At == other }
		sys.Properties = append(sys.Properties, []model.Property{
			model.Sometimes(name, func(v model.View) bool { return is(v) && was(v) }),
			model.AlwaysEventually(name, is),
			model.LeadsTo(name, was, is),
			model.EventuallyAlways(name, func(v model.View) bool { return !is(v) }),
		}[r.IntN(4)])
	}
	return sys
}

// drawEpochAgent draws an agent that sends so many tokens at the start. It adopts the term of a token, and returns the token. If
// there are two, it begins a new term only if they have come in turns, so that they often stay close.
func drawEpochAgent(r *rand.Rand, m modulus, tokens int) model.Node {
	var next [3][2][2]int // by state, token, and whether that is of an earlier term
	for i := range 12 {
		next[i/4][i/2%2][i%2] = r.IntN(3)
	}
	begins, inTurns := r.IntN(3), tokens == 2 && r.IntN(4) > 0
	return model.Of(scripted[epoch, epoch]{
		fresh: func(model.ID, int) (_ epoch, sent []model.Message[epoch]) {
			for token := range tokens {
				sent = append(sent, send(2, epoch{token, 1})...)
			}
			return epoch{Term: 1}, sent
		},
		receive: func(s epoch, token model.Message[epoch]) (epoch, []model.Message[epoch]) {
			isOld := 0
			if m.minus(token.Body.Term, s.Term) < 0 {
				isOld = 1
			} else {
				s.Term = token.Body.Term
			}
			at := next[s.At][token.Body.At][isOld]
			if inTurns { // 0 waits for the first token, and the others for the second
				at = [3][2]int{{1 + at%2, 0}, {s.At, 0}, {s.At, 0}}[s.At][token.Body.At]
			}
			if at != s.At && (at == begins || inTurns && at == 0) && tokens > 0 {
				s.Term = m.next(s.Term)
			}
			return epoch{at, s.Term}, send(token.From, epoch{token.Body.At, s.Term})
		},
	})
}
