package pace

import (
	"math"
	"slices"
	"testing"
	"time"
)

// report is the work that is done at some time after the start.
type report struct {
	at   time.Duration
	done int64
}

// warning is an estimate, and the time at which it is given.
type warning struct{ at, estimate time.Duration }

const (
	total = 1_000_000
	usual = 20 * time.Second
)

// steady returns a report for each second of an effort that takes some time.
func steady(duration time.Duration) (reports []report) {
	for at := time.Second; at <= duration; at += time.Second {
		reports = append(reports, report{at, total * int64(at) / int64(duration)})
	}
	return reports
}

func warningsFor(total int64, reports []report) (warnings []warning) {
	began := time.Unix(1000, 0)
	now := began
	g := Start(total, usual, func() time.Time { return now })
	for _, r := range reports {
		now = began.Add(r.at)
		estimate, isSlow := g.Observe(r.done)
		if isSlow {
			warnings = append(warnings, warning{r.at, estimate})
		}
	}
	return warnings
}

func TestObserve(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name    string
		reports []report
		want    []warning
	}{
		{"the usual pace", steady(usual), nil},
		{"a busy machine", steady(2 * usual), nil},
		{"slow code is reported once, and early", steady(1000 * s), []warning{{10 * s, 1000 * s}}},
		{"a slow start", []report{{3 * s, 1}, {10 * s, total / 3}, {23 * s, total}}, nil},
		{"the code becomes slow", []report{{10 * s, total / 2}, {20 * s, total/2 + 1}, {60 * s, total * 3 / 4}}, []warning{{60 * s, 80 * s}}},
		{"a single late report", []report{{90 * s, total / 10}}, []warning{{90 * s, 900 * s}}},
		{"irregular reports", []report{{s / 10, 5}, {9 * s, 90}, {17 * s, total / 100}, {300 * s, total / 5}}, []warning{{17 * s, 1700 * s}}},
		{"large parts at the usual pace", []report{{s, 1}, {10 * s, 1}, {14 * s, 1}, {15 * s, total * 3 / 4}}, nil},
		{"no work so far", []report{{100 * s, 0}}, nil},
		{"the work is complete", []report{{100 * s, total}, {101 * s, total + 1}}, nil},
	} {
		if got := warningsFor(total, c.reports); !slices.Equal(got, c.want) {
			t.Errorf("%s: the warnings are %v, not %v", c.name, got, c.want)
		}
	}
}

func TestAnEstimateDoesNotOverflow(t *testing.T) {
	got := warningsFor(math.MaxInt64, []report{{time.Minute, 1}})
	if want := []warning{{time.Minute, math.MaxInt64}}; !slices.Equal(got, want) {
		t.Errorf("the warnings are %v, not %v", got, want)
	}
}

func TestWords(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0:                        "1 second",
		40400 * time.Millisecond: "40 seconds",
		90 * time.Second:         "90 seconds",
		1490 * time.Second:       "25 minutes",
		170 * time.Minute:        "3 hours",
		100 * time.Hour:          "4 days",
		math.MaxInt64:            "106751 days",
	} {
		if got := Words(d); got != want {
			t.Errorf("%v is %q, not %q", d, got, want)
		}
	}
}
