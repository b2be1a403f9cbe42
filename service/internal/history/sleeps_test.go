package history_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// pollsAndTicks makes a call after each third tick, whose argument is the time.
func pollsAndTicks(ctx context.Context, s *counter.Service) error {
	began := time.Now()
	for ctx.Err() == nil {
		for range 3 {
			<-time.After(700 * time.Millisecond)
		}
		s.Add(ctx, int(time.Since(began).Microseconds()))
	}
	return nil
}

// sleepAtRandom returns what a process shows after each input of some random histories, and the size of their table.
func sleepAtRandom(t *testing.T, shares bool) (seen []string, size int) {
	spans := []time.Duration{time.Microsecond, time.Millisecond, 700 * time.Millisecond, 2099 * time.Millisecond, 2100 * time.Millisecond, time.Minute}
	t.Run("", func(t *testing.T) {
		table, first := begin(t, pollsAndTicks)
		if shares {
			table.ShareSleeps()
		}
		rng := rand.New(rand.NewPCG(1, 2))
		for range 200 {
			n := first
			for range 8 {
				in := process.Input{Kind: process.Pass, Time: n.Now + spans[rng.IntN(len(spans))]}
				if len(n.Calls) > 0 && rng.IntN(8) > 0 {
					in = process.Input{Kind: process.Reset, Call: n.Calls[0].Call}
				}
				n = table.Step(n, in)
				seen = append(seen, fmt.Sprint(n.Now, len(n.Calls)))
				for _, c := range n.Calls {
					seen = append(seen, c.Text)
				}
			}
		}
		size = table.Size
	})
	return seen, size
}

func TestSharedSleeps(t *testing.T) {
	want, plainSize := sleepAtRandom(t, false)
	got, size := sleepAtRandom(t, true)
	for i := range want {
		if got[i] != want[i] {
			t.Fatalf("after %q, the process shows %q, want %q", want[max(i-5, 0):i], got[i], want[i])
		}
	}
	if size > plainSize/2 {
		t.Errorf("there are %d histories, and %d without sharing", size, plainSize)
	}
}

// Nothing has predicted these ticks.
func TestExtraTicks(t *testing.T) {
	const usual, inputs = 2000, 100
	table, n := begin(t, func(ctx context.Context, _ *counter.Service) error {
		for ctx.Err() == nil {
			<-time.After(time.Second)
		}
		return nil
	})
	table.MaxTickWork = 5000
	for _, c := range []struct {
		sleep time.Duration
		work  history.Work
		isCut bool
	}{{time.Hour, 3 * (3600 - usual), false}, {1000 * time.Hour, table.MaxTickWork, true}} {
		before := table.Meter.Work
		next := table.Step(n, process.Input{Kind: process.Pass, Time: c.sleep})
		work := table.Meter.Work - before
		if work < c.work || work > c.work+inputs || table.HasCutSleep != c.isCut || (next.Failure == &history.TooManyTicks) != c.isCut {
			t.Errorf("a sleep of %v has the work %d and the failure %v", c.sleep, work, next.Failure)
		}
	}
}
