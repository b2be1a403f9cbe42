package sim

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// The tests that execute clusters are in internal/cases.

func TestOnlyCaulkCheckRunsACluster(t *testing.T) {
	var hasRun, isSkipped bool
	t.Run("cluster", func(t *testing.T) {
		defer func() { isSkipped = t.Skipped() }()
		Check(t, Options{Executions: 1}, func(w *World) { w.Node(func(*Node) { hasRun = true }) })
	})
	if want := bubble.UnderCheck() && !bubble.RandomScheduler; hasRun != want || isSkipped == want {
		t.Errorf("the node has run: %t; the test is skipped: %t", hasRun, isSkipped)
	}
}

func TestBadOptions(t *testing.T) {
	for want, o := range map[string]Options{
		"Duration of 10ns":       {Duration: 10},
		"Recovery of -1s":        {Recovery: -time.Second},
		"Drift of 5":             {Drift: 5},
		"Drift of NaN":           {Drift: math.NaN()},
		"effort is -1":           {Effort: -1},
		"-1 Executions":          {Executions: -1},
		"in With and in Without": {With: Wipes, Without: Wipes},
		"unknown faults":         {With: ^AllFaults},
		"2 Damaged":              {Damaged: 2},
		"Skew of 1s":             {Skew: time.Second},
		"the year 1970":          {Date: time.Unix(1e6, 0)},
		"the empty one":          {Packages: []string{""}},
	} {
		if _, err := o.complete(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", o, err, want)
		}
	}
}
