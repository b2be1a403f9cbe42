package plain_test

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer/internal/plain"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Package explorer has the tests of what a sample finds.

// faulty returns the system of an algorithm with the faults that its agents can have.
func faulty(t testing.TB, a model.Algorithm) *model.System {
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Properties = sys.AllProperties()
	with := sys
	with.Lossy = sys.Network == model.Bag || sys.Network == model.Fifo
	with.Restart = nil
	for _, id := range sys.Population() {
		if sys.Node(id).Persists() {
			with.Restart = append(with.Restart, id)
		}
	}
	if with.Check() != nil {
		return &sys
	}
	return &with
}

func sample(t testing.TB, sys *model.System, work search.Work) plain.Result {
	r, err := plain.Sample(context.Background(), sys, plain.Options{Work: work, Moves: 1 << 30, Length: 60})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// The broken algorithms violate their properties with copies, too, so these are no findings.
func TestAlgorithmsRunAlike(t *testing.T) {
	work := longtest.Scale[search.Work](2_000_000, 60_000_000)
	for _, a := range algos.All() {
		r := sample(t, faulty(t, a), work)
		if r.Difference != "" || r.Violation != nil || r.Moves == 0 {
			t.Errorf("%s: %+v", a.Name, r)
		}
	}
}

func TestAnInterruptEndsTheSample(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r, err := plain.Sample(ctx, faulty(t, algos.All()[0]), plain.Options{Work: 1 << 50, Moves: 1 << 50, Length: 60})
	if err != nil || !r.IsCut {
		t.Errorf("%+v, %v", r, err)
	}
}

// BenchmarkSample shows how well the prices fit: a unit of work should take about a nanosecond.
func BenchmarkSample(b *testing.B) {
	for _, a := range algos.All() {
		b.Run(a.Name, func(b *testing.B) {
			sys := faulty(b, a)
			var r plain.Result
			for b.Loop() {
				r = sample(b, sys, 12_000_000)
			}
			b.ReportMetric(float64(r.Moves), "moves")
			b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(r.Work), "ns/work")
		})
	}
}

func TestASampleCanReportWhatASearchWouldFind(t *testing.T) {
	a, err := model.FindAlgorithm(algos.All(), "mark2")
	if err != nil {
		t.Fatal(err)
	}
	sys := faulty(t, *a)
	sys.Wipe = []model.ID{3}
	r, err := plain.Sample(t.Context(), sys, plain.Options{Work: 100_000_000, Moves: 1 << 30, Length: 60, ReportsAll: true})
	if err != nil || r.Violation == nil || r.Violation.Property != "consistent" || r.Difference != "" {
		t.Errorf("%+v, %v", r, err)
	}
}
