package baseline

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/isr"
	"github.com/caulk-go/caulk/bench/effort/corpus/joint"
	"github.com/caulk-go/caulk/bench/effort/corpus/rebalance"
	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/model"
)

type params = map[string]int

func system(t testing.TB, a *model.Algorithm, p params) model.System {
	t.Helper()
	sys, err := a.System(model.Config{Params: p})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

func run(t testing.TB, sys model.System, seed uint64, moves int) Result {
	t.Helper()
	r, err := Run(sys, seed, func(r Result) bool { return r.Moves >= moves })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEasyMistakesAreFound(t *testing.T) {
	systems := map[string]model.System{}
	for _, m := range []isr.Mistake{isr.TruncateToHW, isr.AckDuplicateAtOnce} {
		systems[isr.Mistakes[m-1]] = system(t, isr.Algorithm, params{"mistake": int(m)})
	}
	for _, bug := range queue.Bugs() {
		if bug.Name == "append-with-gap" || bug.Name == "restarts-as-primary" {
			systems[bug.Name] = system(t, &queue.Algorithm, bug.Params)
		}
	}
	if len(systems) != 4 {
		t.Fatal("the queue lacks a bug of this test")
	}
	for name, sys := range systems {
		if r := run(t, sys, 0, 100_000); r.Violation == "" || r.Unconfirmed > 0 {
			t.Errorf("%s: %+v, want a violation that the stepper repeats at once", name, r)
		}
	}
}

func TestNothingIsFoundInCorrectSystems(t *testing.T) {
	for _, sys := range []model.System{
		system(t, isr.Algorithm, nil),
		system(t, &queue.Algorithm, nil),
		system(t, rebalance.Algorithm, params{"fixed": 1}),
	} {
		if r := run(t, sys, 0, 20_000); r.Violation != "" || r.Unconfirmed > 0 {
			t.Errorf("%s: %+v", sys.Name, r)
		}
	}
}

func TestTheSeedDecidesTheWalks(t *testing.T) {
	sys := system(t, &queue.Algorithm, nil)
	first, again, other := run(t, sys, 1, 2000), run(t, sys, 1, 2000), run(t, sys, 2, 2000)
	if first != again || first == other {
		t.Errorf("the seeds 1, 1 and 2 give %+v, %+v and %+v", first, again, other)
	}
}

// A walk that breaks a rule of the network or a budget would be wasted. Here a property fails some moves
// after the first fault, so the stepper has to repeat a path with a fault.
func TestWalksFollowTheRules(t *testing.T) {
	onNetwork := func(n model.Network) model.System {
		sys := system(t, isr.Algorithm, nil)
		sys.Network = n
		return sys.WithFaults()
	}
	for _, sys := range []model.System{
		onNetwork(model.Bag), onNetwork(model.Fifo), onNetwork(model.TCP),
		system(t, &queue.Algorithm, nil), system(t, rebalance.Algorithm, nil),
	} {
		movesSinceFault := func(n int, e model.Event) int {
			if n > 0 || e.Move.Kind.Fault() {
				return n + 1
			}
			return 0
		}
		sys.Observer = model.Observe(0, movesSinceFault)
		sys.Properties = []model.Property{model.Always("short", func(v model.View) error {
			if model.ObserverOf[int](v) > 20 {
				return errors.New("20 moves have followed a fault")
			}
			return nil
		})}
		for seed := range uint64(6) {
			if r := run(t, sys, seed, 10_000); r.Violation == "" || r.Unconfirmed > 0 {
				t.Errorf("%s on %v, seed %d: %+v", sys.Name, sys.Network, seed, r)
			}
		}
	}
}

// The walks ignore assumptions, so they reach a state that the system does not have.
func TestAViolationThatTheSystemLacksIsNotReported(t *testing.T) {
	sys := system(t, &queue.Algorithm, nil)
	sys.Crash = []model.ID{1}
	sys.Assumptions = []model.Assumption{{Name: "node 1 is up", Holds: func(v model.View) bool { return !v.Crashed(1) }}}
	sys.Properties = []model.Property{model.Always("up", func(v model.View) error {
		if v.Crashed(1) {
			return errors.New("node 1 has crashed")
		}
		return nil
	})}
	if r := run(t, sys, 0, 2000); r.Violation != "" || r.Unconfirmed == 0 {
		t.Errorf("%+v, want only unconfirmed walks", r)
	}
}

func TestCountdownsAreRefused(t *testing.T) {
	_, err := Run(system(t, joint.Algorithm, nil), 0, func(Result) bool { return true })
	if !strings.Contains(fmt.Sprint(err), "refuses countdowns") {
		t.Errorf("the error is %v", err)
	}
}

// BenchmarkMoves has a move as its operation.
func BenchmarkMoves(b *testing.B) {
	for _, a := range []*model.Algorithm{isr.Algorithm, &queue.Algorithm} {
		b.Run(a.Name, func(b *testing.B) { run(b, system(b, a, nil), 0, b.N) })
	}
}
