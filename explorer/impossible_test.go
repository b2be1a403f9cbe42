package explorer_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// barrier returns a correct system in which a leader calls its workers into one round after another.
// It calls again at each timeout, so the system is endless on a bag. A worker calls impossible if it
// must skip a round, which happens on no network.
func barrier(workers, rounds int, impossible func()) model.System {
	type leader struct {
		Done    int // rounds
		Arrived model.IDSet
	}
	type worker struct{ Round int }
	call := action("call", func(l leader) (leader, []model.Message[int], bool) {
		return l, model.ToOthers(1, model.IDs(1+workers), l.Done+1), l.Done < rounds
	})
	call[0].Kind = model.Timer
	first := model.Of(scripted[leader, int]{actions: call, receive: func(l leader, m model.Message[int]) (leader, []model.Message[int]) {
		if m.Body == l.Done+1 {
			l.Arrived = l.Arrived.With(m.From)
		}
		if len(l.Arrived) == workers {
			return leader{Done: l.Done + 1}, nil
		}
		return l, nil
	}})
	other := model.Of(scripted[worker, int]{receive: func(w worker, m model.Message[int]) (worker, []model.Message[int]) {
		if m.Body > w.Round+1 {
			impossible()
		}
		return worker{max(w.Round, m.Body)}, send(1, m.Body)
	}})
	sys := systemOf(append([]model.Node{first}, slices.Repeat([]model.Node{other}, workers)...)...)
	sys.Properties = []model.Property{model.EachPair("in step", func(_ model.ID, a worker, _ model.ID, b worker) error {
		return errorIf(a.Round > b.Round+1)
	})}
	return sys
}

func TestWithoutAnEffortTheSweepComesLast(t *testing.T) {
	longtest.Require(t)
	for _, ifEndless := range []explorer.IfEndless{explorer.TrySet, explorer.TrySetAndStop} {
		var calls atomic.Int64
		r := explore(t, barrier(5, 6, func() { calls.Add(1) }), explorer.Options{IfEndless: ifEndless})
		if r.Verdict != explorer.Holds || !r.Endless || calls.Load() > 0 {
			t.Errorf("the system is %s, after %d impossible calls", r.Verdict, calls.Load())
		}
	}
}

func TestAnEndlessSystemThatOnlyTheSweepProves(t *testing.T) {
	longtest.Require(t)
	sys := barrier(7, 6, func() { panic("a round is skipped") })
	for _, stops := range []bool{false, true} {
		r, err := explorer.ExploreEndless(t.Context(), sys, stops, 4*littleWork)
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != explorer.Holds || !r.Effort.IsBySweep || r.Effort.Spent <= 1 || r.Effort.Spent > 2 {
			t.Errorf("it stops: %t; the system is %s, with the effort %+v", stops, r.Verdict, r.Effort)
		}
	}

	// The hunts must still find a state to which the proved property applies.
	sys.Properties = append(sys.Properties, always(func(model.View) bool { return true }).When(func(model.View) bool { return false }))
	r, err := explorer.ExploreEndless(t.Context(), sys, true, 4*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != explorer.Incomplete || r.Effort.Spent < 2 {
		t.Errorf("with a property that never applies, the system is %s after %.2f efforts", r.Verdict, r.Effort.Spent)
	}
}

func TestOneCallThatHangsEndsAllSweeps(t *testing.T) {
	longtest.Require(t)
	synctest.Test(t, func(t *testing.T) {
		var hangs atomic.Int64
		algorithm := &model.Algorithm{Name: "barrier", Agents: 8, MinAgents: 7, Make: func(c model.Config) model.System {
			return barrier(c.Agents-1, 8, func() {
				hangs.Add(1)
				<-t.Context().Done()
			})
		}}
		sys, err := algorithm.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		r := spend(t, sys, explorer.Options{Algorithm: algorithm}, 20*littleWork, only(schedule.Sweep, schedule.SmallerSearch))
		if hangs.Load() != 1 || !hasNoteWith(r, "did not return") {
			t.Errorf("%d calls hang, and the notes are %q", hangs.Load(), r.Notes)
		}
	})
}
