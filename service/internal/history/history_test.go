package history_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// begin returns a table, and the history in which a job has begun.
func begin(t *testing.T, job counter.Job) (*history.Table, *history.Node) {
	table := history.New(counter.Rules(t, rules.Faults{}, job).Table.Host, false)
	return table, table.Step(table.Step(nil, process.Input{Kind: process.Boot}), process.Input{Kind: process.Begin})
}

func TestStepsAreRemembered(t *testing.T) {
	table, n := begin(t, counter.Increment)
	for range 3 {
		table.Step(n, process.Input{Kind: process.Reset, Call: n.Calls[0].Call})
		table.Step(n, process.Input{Kind: process.TimeOut, Call: n.Calls[0].Call})
	}
	if table.Host.Starts != 2 || len(n.Children) != 2 {
		t.Errorf("%d processes for %d branches, want 2 and 2", table.Host.Starts, len(n.Children))
	}
}

// Looking ahead must not skip a timer, wherever it is.
func TestPassStopsAtWakeUp(t *testing.T) {
	const sleep = 30 * time.Second
	table, n := begin(t, func(context.Context, *counter.Service) error {
		<-time.After(sleep)
		return nil
	})
	for _, limit := range []time.Duration{time.Second, 29 * time.Second, sleep, time.Hour} {
		next := table.Step(n, process.Input{Kind: process.Pass, Time: limit})
		if next.Now != min(limit, sleep+time.Millisecond) || next.Jobs[0].Running != (limit < sleep) || next.Quiet != (limit < sleep) {
			t.Errorf("until %v: %+v", limit, next.Status)
		}
	}
}

func TestNotices(t *testing.T) {
	table, n := begin(t, func(ctx context.Context, s *counter.Service) error {
		_, err := s.Add(ctx, time.Now().Hour())
		return err
	})
	for delay, want := range map[time.Duration]bool{time.Second: false, time.Hour: true} {
		got := table.Notices(n, func(*history.Node) time.Duration { return delay })
		if got != want || table.Err() != nil {
			t.Errorf("%v: %t, %v", delay, got, table.Err())
		}
	}
}

func TestReplayRefusesOtherBehaviour(t *testing.T) {
	runs := 0
	table, n := begin(t, func(ctx context.Context, s *counter.Service) error {
		runs++
		_, err := s.Add(ctx, runs)
		return err
	})
	table.Replay(n)
	if err := table.Err(); err == nil || !strings.Contains(err.Error(), "first calls counter.Add 1 (history_test.go:") {
		t.Errorf("the error is %v", err)
	}
}

func TestLeaksCostMoreAndMore(t *testing.T) {
	work := func(t *testing.T, leaks bool) history.Work {
		var once sync.Once // only the first process counts, so the others need not slow down later tests
		table, n := begin(t, func(context.Context, *counter.Service) error {
			if leaks {
				once.Do(func() { go func() { select {} }() })
			}
			return nil
		})
		table.Host.ForgetFeatures()
		for range 2100 {
			table.Replay(n)
		}
		return table.Meter.Work
	}
	var with, without history.Work
	t.Run("with", func(t *testing.T) { with = work(t, true) })
	t.Run("without", func(t *testing.T) { without = work(t, false) })
	if extra := with - without; extra < 90*90/2 || extra > 110*110/2 {
		t.Errorf("%d with a leak, %d without", with, without)
	}
}
