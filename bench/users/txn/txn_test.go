package txn

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// BenchmarkLateEnds searches the fix with two participants and one transaction: whole, and for a million states without reductions.
func BenchmarkLateEnds(b *testing.B) {
	sys, err := Algorithm.System(model.Config{Params: map[string]int{"fixed": 1, "parts": 2, "txns": 1}})
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		options explorer.Options
	}{
		{"reduced", explorer.Options{}},
		{"exact", explorer.Options{NoReduction: true, MaxStates: 1_000_000}},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				r, err := explorer.Explore(b.Context(), sys, c.options)
				if err != nil || r.Verdict != explorer.Holds && c.options.MaxStates == 0 {
					b.Fatalf("the report is %+v, with the error %v", r, err)
				}
				b.ReportMetric(float64(r.States), "states")
			}
		})
	}
}
