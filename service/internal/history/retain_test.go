package history_test

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	randv2 "math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// The tests in this file also run under caulk check.

// poller returns a job that calls at every fifth tick, and shows its time and random numbers.
func poller(period time.Duration) counter.Job {
	return func(ctx context.Context, s *counter.Service) error {
		for tick := 1; tick <= 40 && ctx.Err() == nil; tick++ {
			<-time.After(period)
			fmt.Println("tick", tick)
			if tick%5 == 0 {
				var b [1]byte
				cryptorand.Read(b[:])
				s.Add(ctx, int(time.Now().UnixMicro()%1e9+rand.Int63()%1000)+int(b[0]))
			}
		}
		return nil
	}
}

// walks makes seeded random executions on a new table, and describes their states. Each second one starts within the one before.
func walks(t *testing.T, test *rules.Rules, direct, keeps bool) (lines []string, starts int) {
	host := test.Table.Host
	table := history.New(host, direct)
	if keeps {
		table.RetainProcesses()
	}
	r := rules.New(test.Test, table)
	before := host.Starts
	var states []*rules.State
	for seed := range uint64(longtest.Scale(4, 20)) {
		rng := randv2.New(randv2.NewPCG(seed, 0))
		if seed%2 == 0 {
			states = []*rules.State{r.Start()}
		}
		states = states[:1+rng.IntN(len(states))]
		for s := states[len(states)-1]; len(states) < 100 && !s.Pause.Over && s.Failure == nil; s = states[len(states)-1] {
			moves := r.Moves(nil, s)
			if rng.IntN(20) > 0 {
				moves = slices.DeleteFunc(moves, func(m rules.Move) bool { return m.Kind.IsFault() })
			}
			m := moves[rng.IntN(len(moves))]
			if m.Kind == rules.Wait || m.Kind == rules.Stall {
				m.Span = rules.Span{Length: s.Pause.Length + time.Duration(1+rng.IntN(60))*time.Millisecond, Exact: true}
			}
			if next := r.Apply(s, m); next != nil {
				states = append(states, next)
				lines = append(lines, fmt.Sprint(seed, m, describe(table, next)))
			}
		}
	}
	if err := table.Err(); err != nil {
		t.Fatal(err)
	}
	return lines, host.Starts - before
}

func describe(table *history.Table, s *rules.State) string {
	text := fmt.Sprint(s.Now, s.Pause, s.Failure, counter.Value(s))
	for _, p := range s.Processes {
		text += fmt.Sprint(" | ", p.Life, p.Now, p.Jobs[0].Running, len(p.Ready), p.Choice != nil, table.Logs[p.Node])
		for _, c := range p.Calls {
			text += " " + c.Text
		}
	}
	return text
}

// compare checks that kept processes change no state, and returns how many have been started without and with them.
func compare(t *testing.T, direct bool, jobs ...counter.Job) (host *process.Host, plain, kept int) {
	test := counter.Rules(t, rules.Faults{Crashes: 1, Timeouts: 1}, jobs...)
	test.Table.Host.AssumeFeatures()
	want, plain := walks(t, test, direct, false)
	got, kept := walks(t, test, direct, true)
	for i := range max(len(got), len(want)) {
		if i >= min(len(got), len(want)) || got[i] != want[i] {
			t.Fatalf("state %d differs:\n%s\nwant\n%s", i, strings.Join(got[max(i-1, 0):min(i+1, len(got))], "\n"), want[min(i, len(want)-1)])
		}
	}
	return test.Table.Host, plain, kept
}

func TestRetainedProcessesChangeNoState(t *testing.T) {
	for _, direct := range []bool{false, true} {
		t.Run(fmt.Sprint("direct=", direct), func(t *testing.T) {
			// Some timers fire in the same millisecond, and some just at its end.
			host, plain, kept := compare(t, direct, poller(3*time.Millisecond), poller(7*time.Millisecond-time.Microsecond), poller(2500*time.Microsecond))
			if host.Processes.Alone || kept > plain/3 {
				t.Errorf("%d starts instead of %d; alone: %t", kept, plain, host.Processes.Alone)
			}
		})
	}
}

func TestRetainedProcessesWithLostRandomNumbers(t *testing.T) {
	for name, lose := range map[string]func(){
		//lint:ignore SA1019 services do this
		"Seed": func() { rand.Seed(7) },
		//lint:ignore SA1019 and this
		"Read": func() { rand.Read(make([]byte, 3)) },
	} {
		t.Run(name, func(t *testing.T) {
			job := func(ctx context.Context, s *counter.Service) error {
				lose()
				s.Add(ctx, 1)
				b := make([]byte, 1)
				//lint:ignore SA1019 it gets the rest of the last number
				rand.Read(b)
				_, err := s.Add(ctx, int(b[0]))
				return err
			}
			if host, _, _ := compare(t, false, job, job); !host.Processes.Alone {
				t.Error("processes are still suspended")
			}
		})
	}
}

func TestRetainedProcessesWithOneMutex(t *testing.T) {
	var mu sync.RWMutex
	locked := func(ctx context.Context, s *counter.Service) error {
		mu.Lock()
		defer mu.Unlock()
		for range 100 {
			counter.Increment(ctx, s)
		}
		return nil
	}
	lockedAtEnd := func(ctx context.Context, s *counter.Service) error {
		<-ctx.Done()
		mu.RLock()
		defer mu.RUnlock()
		return nil
	}
	for name, other := range map[string]counter.Job{"running": locked, "ending": lockedAtEnd} {
		t.Run(name, func(t *testing.T) {
			if controllable, _ := bubble.Controllable(); !controllable {
				t.Skip("needs caulk check")
			}
			host, _, _ := compare(t, false, other, locked)
			host.Processes.End()
			if !host.Processes.Alone {
				t.Error("processes are still suspended")
			}
			if !mu.TryLock() {
				t.Fatal("the mutex is still locked")
			}
			mu.Unlock()
		})
	}
}

func TestRetainedProcessesEnd(t *testing.T) {
	var alive, most int
	var mu sync.Mutex
	add := func(n int) {
		mu.Lock()
		defer mu.Unlock()
		alive += n
		most = max(most, alive)
	}
	job := func(ctx context.Context, s *counter.Service) error {
		bubble.Quiet(true) // no switch may come between a start and its count
		add(1)
		defer add(-1)
		return poller(time.Millisecond)(ctx, s)
	}
	test := counter.Rules(t, rules.Faults{Crashes: 1}, job, job)
	test.Table.Host.AssumeFeatures()
	walks(t, test, false, true)
	test.Start() // on another table
	if most != 2 || alive != 0 {
		t.Errorf("at most %d jobs have run at a time, and %d still do; want 2 and 0", most, alive)
	}
}

// Each process sets a variable, and later shows it.
func TestRetainedProcessIsReplayedAlone(t *testing.T) {
	last := 0
	job := func(number int) counter.Job {
		return func(ctx context.Context, s *counter.Service) error {
			last = number
			s.Add(ctx, 0)
			_, err := s.Add(ctx, last)
			return err
		}
	}
	table := history.New(counter.Rules(t, rules.Faults{}, job(1), job(2)).Table.Host, false)
	table.RetainProcesses()
	var begun []*history.Node
	for i := range 2 {
		begun = append(begun, table.Step(table.Step(nil, process.Input{Kind: process.Boot, Job: i}), process.Input{Kind: process.Begin}))
	}
	n := table.Step(begun[0], process.Input{Kind: process.Reset, Call: begun[0].Calls[0].Call})
	table.Replay(n)
	if n.Calls[0].Text != "counter.Add 2" || table.Err() != history.ErrStale {
		t.Errorf("it calls %s, and the error is %v", n.Calls[0].Text, table.Err())
	}
}
