package fair_test

import (
	"runtime"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/fair"
)

// wheel is a large graph whose moves are computed. Each state has moves to the next eight states,
// each with its own class. If turns is set, the last state also has a move to the first. The move
// of class 8 exists everywhere. It leads to a met state or, if slips is set, to the next state.
type wheel struct {
	states       int
	turns, slips bool
	asked        int
}

var classes = []int32{0, 1, 2, 3, 4, 5, 6, 7, 8}

func (w *wheel) States() int          { return w.states + 1 }
func (w *wheel) Starts() []uint32     { return []uint32{0} }
func (w *wheel) Classes() []bool      { return make([]bool, 9) }
func (w *wheel) Expanded(uint32) bool { return true }

func (w *wheel) met(i uint32) bool { return i == uint32(w.states) }

func (w *wheel) Moves(i uint32, moves []fair.Move) []fair.Move {
	w.asked++
	last := uint32(w.states - 1)
	for class := range uint32(8) {
		if to := i + 1 + class*class*class*31; to <= last {
			moves = append(moves, fair.Move{To: to, Classes: classes[class : class+1]})
		}
	}
	if i == last && w.turns {
		moves = append(moves, fair.Move{To: 0})
	}
	to := uint32(w.states)
	if w.slips && i < last {
		to = i + 1
	}
	return append(moves, fair.Move{To: to, Classes: classes[8:]})
}

func BenchmarkEventually(b *testing.B) {
	for _, c := range []struct {
		name  string
		wheel wheel
		want  fair.Verdict
	}{
		{"no way back", wheel{states: 1e6}, fair.Holds},
		{"one component", wheel{states: 1e6, turns: true}, fair.Holds},
		{"violated", wheel{states: 1e6, turns: true, slips: true}, fair.Violated},
	} {
		b.Run(c.name, func(b *testing.B) {
			benchmark(b, &c.wheel, c.want, func(w *wheel) (fair.Result, error) {
				return fair.Eventually(b.Context(), w, w.met)
			})
		})
	}
}

func BenchmarkLeadsTo(b *testing.B) {
	last := func(w *wheel) func(uint32) bool { return func(i uint32) bool { return i+1 == uint32(w.states) } }
	benchmark(b, &wheel{states: 1e6, turns: true, slips: true}, fair.Violated, func(w *wheel) (fair.Result, error) {
		return fair.LeadsTo(b.Context(), w, last(w), w.met)
	})
}

func benchmark(b *testing.B, w *wheel, want fair.Verdict, check func(*wheel) (fair.Result, error)) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for b.Loop() {
		if r, err := check(w); err != nil || r.Verdict != want {
			b.Fatal(r.Verdict, err)
		}
	}
	runtime.ReadMemStats(&after)
	states := float64(w.states) * float64(b.N)
	b.ReportMetric(states/b.Elapsed().Seconds(), "states/s")
	b.ReportMetric(float64(w.asked)/states, "asks/state")
	b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/states, "allocated-bytes/state")
}
