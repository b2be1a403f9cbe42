package rules_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/internal/counter"
	"github.com/caulk-go/caulk/service/internal/process"
	r "github.com/caulk-go/caulk/service/internal/rules"
)

type kinds = []r.Kind

func withDeadline(ctx context.Context, s *counter.Service) error {
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	return counter.Increment(ctx, s)
}

func fails(context.Context, *counter.Service) error { return errors.New("no") }

func addsLater(_ context.Context, s *counter.Service) error {
	time.AfterFunc(time.Hour, func() { s.Add(context.Background(), 1) })
	return nil
}

// Each row is a sentence of docs/service-rules.md.
func TestRules(t *testing.T) {
	timeout, crash := r.Faults{Timeouts: 1}, r.Faults{Crashes: 1}
	for _, c := range []struct {
		name   string
		job    counter.Job
		faults r.Faults
		moves  kinds
		value  int
		now    time.Duration // rounded to a tenth of a second
		next   kinds
	}{
		{"the end comes after the longest rung", counter.Increment, r.Faults{}, kinds{r.Begin, r.Effect, r.Answer, r.End, r.Wait}, 1, 26 * time.Hour, nil},
		{"a timeout without a deadline takes a minute", counter.Increment, timeout, kinds{r.Begin, r.Timeout}, 0, 65 * time.Second, kinds{r.End, r.Land}},
		{"a timeout comes at the deadline", withDeadline, timeout, kinds{r.Begin, r.Effect, r.Timeout}, 1, 500 * time.Millisecond, kinds{r.End}},
		{"a call gives up when its context ends", withDeadline, timeout, kinds{r.Begin, r.Stall}, 0, 500 * time.Millisecond, kinds{r.GiveUp}},
		{"after its effect, it need not", withDeadline, timeout, kinds{r.Begin, r.Effect, r.Stall}, 1, 500 * time.Millisecond, kinds{r.Answer, r.GiveUp}},
		{"a caller can cancel", counter.Increment, r.Faults{Cancels: 1}, kinds{r.Begin, r.Cancel}, 0, 0, kinds{r.GiveUp}},
		{"a repeat comes at once or later", counter.Increment, timeout, kinds{r.Begin, r.Effect, r.Error, r.End}, 1, 0, kinds{r.Repeat, r.Wait}},
		{"and is due after the last rung", counter.Increment, crash, kinds{r.Begin, r.Effect, r.Crash, r.Wait, r.Wait, r.Wait, r.Wait}, 1, 26 * time.Hour, kinds{r.Begin}},
		{"a stray can land after each rung", counter.Increment, crash, kinds{r.Begin, r.Crash, r.Repeat, r.Effect, r.Answer, r.End, r.Wait}, 1, 1100 * time.Millisecond, kinds{r.Wait, r.Land}},
		{"nothing waits for a stray", counter.Increment, crash, kinds{r.Begin, r.Crash, r.Repeat, r.Effect, r.Answer, r.End, r.Wait, r.Wait, r.Wait, r.Wait, r.Wait}, 1, 26 * time.Hour, kinds{r.Land}},
		{"an error without a fault is a result", fails, r.Faults{}, kinds{r.Begin, r.End, r.Wait}, 0, 26 * time.Hour, nil},
		{"after a fault, there is a last try", fails, crash, kinds{r.Crash, r.Begin, r.End, r.Wait}, 0, 26 * time.Hour, kinds{r.Begin}},
		{"timers fire after the jobs", addsLater, r.Faults{}, kinds{r.Begin, r.End, r.Wait}, 0, time.Hour, kinds{r.Effect}},
		{"but not after a crash", addsLater, crash, kinds{r.Begin, r.End, r.Crash, r.Wait}, 0, 26 * time.Hour, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			rules := counter.Rules(t, c.faults, c.job)
			_, s := counter.Walk(t, rules, c.moves...)
			var next kinds
			for _, m := range rules.Moves(nil, s) {
				next = append(next, m.Kind)
			}
			now := s.Now.Round(100 * time.Millisecond)
			if counter.Value(s) != c.value || now != c.now || !slices.Equal(next, c.next) || s.Failure != nil {
				t.Errorf("counter %d at %v, then %v, failure %v; want %d at %v, then %v", counter.Value(s), now, next, s.Failure, c.value, c.now, c.next)
			}
		})
	}
}

func TestPollingForEverIsAViolation(t *testing.T) {
	rules := counter.Rules(t, r.Faults{}, func(ctx context.Context, s *counter.Service) error {
		for ctx.Err() == nil {
			s.Add(ctx, 0)
			<-time.After(time.Second)
		}
		return nil
	})
	s := rules.Start()
	for s.Failure == nil && !s.Rest.Over {
		s = rules.Apply(s, rules.Moves(nil, s)[0])
	}
	want := process.Failure{Property: process.Ends, Reason: "a calls counter.Add for ever"}
	if s.Failure == nil || *s.Failure != want || rules.Met&r.LoopParked == 0 {
		t.Errorf("failure %v, cases %b; want %v after the loop was parked", s.Failure, rules.Met, want)
	}
}

func TestLadder(t *testing.T) {
	got := r.Ladder(40*time.Second, time.Minute)
	want := []time.Duration{time.Second, 40 * time.Second, time.Minute, time.Hour, 25 * time.Hour}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
