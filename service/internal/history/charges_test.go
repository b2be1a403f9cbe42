package history_test

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// alternate lets two processes take turns, and returns the work and the number of starts. after is called after each turn.
func alternate(t *testing.T, turns int, keeps bool, after func(h *process.Host)) (work history.Work, starts int) {
	job := func(ctx context.Context, s *counter.Service) error {
		for range turns {
			counter.Increment(ctx, s)
		}
		return nil
	}
	t.Run("", func(t *testing.T) {
		table := history.New(counter.Rules(t, rules.Faults{}, job, job).Table.Host, false)
		if keeps {
			table.RetainProcesses()
		}
		var all [2]*history.Node
		for i := range all {
			all[i] = table.Step(table.Step(nil, process.Input{Kind: process.Boot, Job: i}), process.Input{Kind: process.Begin})
		}
		for range turns {
			for i, n := range all {
				all[i] = table.Step(n, process.Input{Kind: process.Reset, Call: n.Calls[0].Call})
				after(table.Host)
			}
		}
		work, starts = table.Meter.Work, table.Host.Starts
	})
	return work, starts
}

func TestWorkOfTurns(t *testing.T) {
	const turns = 10
	for _, test := range []struct {
		name   string
		keeps  bool
		after  func(*process.Host)
		work   history.Work
		starts int
	}{
		// Turn k is a start and k+1 inputs.
		{"replayed", false, func(*process.Host) {}, 2 * (60 + 2*6 + turns*60 + 6*turns*(turns+3)/2), 2 + 2*turns},
		// Each is a switch, a turn and an input.
		{"kept", true, func(*process.Host) {}, 2 * (60 + 15 + 6 + turns*(15+15+6)), 2},
		// What ends them can depend on timing.
		{"kept in vain", true, func(h *process.Host) { h.Processes.End() }, 2 * (60 + 15 + 6 + turns*(15+15+6)), 1 + 2*turns},
	} {
		work, starts := alternate(t, turns, test.keeps, test.after)
		if work != test.work || starts != test.starts {
			t.Errorf("%s: the work is %d with %d starts, want %d with %d", test.name, work, starts, test.work, test.starts)
		}
	}
}

func TestWorkOfSleep(t *testing.T) {
	const ticksPerHour = 3600
	table, n := begin(t, func(ctx context.Context, _ *counter.Service) error {
		for ctx.Err() == nil {
			<-time.After(time.Hour / ticksPerHour)
		}
		return nil
	})
	table.CountTicks(n)
	before := table.Meter.Work
	for range 2 { // a known step is free
		table.Step(n, process.Input{Kind: process.Pass, Time: time.Hour})
	}
	if got := table.Meter.Work - before; got != 6+ticksPerHour {
		t.Errorf("the work is %d, at %v ticks in an hour", got, table.Host.TicksPerHour)
	}
}

// No timer fires, so there is nothing to run, even in a direct table.
func TestQuietPassNeedsNoProcess(t *testing.T) {
	table := counter.Rules(t, rules.Faults{}, counter.Increment, counter.Increment).Table
	first := table.Step(nil, process.Input{Kind: process.Boot})
	table.Step(nil, process.Input{Kind: process.Boot, Job: 1})
	if n := table.Step(first, process.Input{Kind: process.Pass, Time: time.Hour}); !n.Quiet || table.Host.Starts != 2 {
		t.Errorf("quiet: %t, with %d starts", n.Quiet, table.Host.Starts)
	}
}
