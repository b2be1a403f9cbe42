package sample

import (
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/rules"
)

// A bug often needs a delay within a window, such as after a lease and before a deadline. These are mostly round numbers, and a
// span ends just after its length. So the spans of random executions are round numbers, the delays of the search, or any.

var roundSpans = [...]time.Duration{
	2 * time.Second, 3 * time.Second, 5 * time.Second, 10 * time.Second, 15 * time.Second, 20 * time.Second, 30 * time.Second,
	2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
}

// waitSpan returns a random span if anything could happen meanwhile. A job that runs will probably wake up soon, and the
// tickers of other processes would run through a long span in vain.
func (x *sample) waitSpan(s *rules.State) (span rules.Span) {
	if len(x.list) > 1 || x.faults > 0 || len(s.Strays)+len(s.Messages) > 0 {
		span = x.span(s.Pause.Length, x.corpus.draw(x.rng))
	}
	next, _ := slices.BinarySearch(x.delays, s.Pause.Length+1)
	if span.Length == 0 && next < len(x.delays) && slices.ContainsFunc(s.Jobs, rules.Job.IsRunning) {
		span.Length = x.delays[next]
	}
	return span
}

// span returns a span that is longer than a pause, for a number from 0 up to 1.
func (x *sample) span(pause time.Duration, draw float64) rules.Span {
	next, _ := slices.BinarySearch(x.delays, pause+1)
	later := x.delays[next:]
	part, u := math.Modf(8 * draw)
	var d time.Duration
	switch {
	case part == 0 || len(later) == 0:
		return rules.Span{}
	case part <= 2:
		return rules.Span{Length: later[int((part-1+u)/2*float64(len(later)))]}
	case part <= 5:
		d = roundSpans[int((part-3+u)/3*float64(len(roundSpans)))]
	case part == 6:
		d = between(time.Second, time.Hour, u)
	default:
		d = between(time.Millisecond, x.Rules.Assume.Settle, u)
	}
	return rules.Span{Length: (pause + min(d, x.Rules.Assume.Settle)).Truncate(time.Millisecond), Exact: true}
}

// between returns the duration at a fraction of a logarithmic scale, rounded to about a tenth of itself.
func between(shortest, longest time.Duration, fraction float64) time.Duration {
	d := time.Duration(float64(shortest) * math.Pow(float64(longest/shortest), fraction))
	unit := time.Millisecond
	for _, u := range [...]time.Duration{10 * time.Millisecond, 100 * time.Millisecond, time.Second, 10 * time.Second, time.Minute, 10 * time.Minute} {
		if u <= d/10 {
			unit = u
		}
	}
	return d.Round(unit)
}
