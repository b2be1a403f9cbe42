package cases

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/threads"
)

// This file runs a threads.Program as Go. It is a test file because caulk's own packages have no switch points.

// shared is the memory of a process.
type shared struct {
	mutexes  [2]sync.Mutex
	rw       sync.RWMutex
	variable int
	number   atomic.Int32
	channels [2]chan int
	groups   [threads.MaxThreads]sync.WaitGroup // New does not know its process, so it prepares that of each
}

// logs is the response of a job. Only the elements of its own threads are set.
type logs = [threads.MaxThreads]string

// threadsTest returns the test of a program. With watch, a job does not wait for its threads, but responds after a
// minute with what they have done, so that their deadlocks can be told apart.
func threadsTest(p threads.Program, cell *service.Fake[int], watch bool) service.Test[*shared] {
	test := service.Test[*shared]{Fakes: fakes{cell}, OneProcess: p.OneProcess}
	test.New = func(testing.TB) *shared {
		m := &shared{channels: [2]chan int{make(chan int, p.Capacities[0]), make(chan int, p.Capacities[1])}}
		for process := range m.groups {
			if n := p.Dones(process); n > 0 {
				m.groups[process].Add(n)
			}
		}
		return m
	}
	for job := range p.Threads[len(p.Threads)-1].Job + 1 {
		do := func(ctx context.Context, m *shared) error {
			var response logs
			var all []func()
			for i, t := range p.Threads {
				if t.Job == job {
					g := &goroutine{shared: m, ctx: ctx, cell: cell, group: &m.groups[p.Process(job)]}
					all = append(all, func() { g.run(t.Code, &response[i]) })
				}
			}
			runAll(all, watch)
			service.Respond(ctx, response)
			return nil
		}
		test.Jobs = append(test.Jobs, service.Job[*shared]{Name: fmt.Sprint("job ", job), NoRetry: true, Do: do})
	}
	return test
}

func runAll(all []func(), watch bool) {
	switch {
	case watch:
		for _, f := range all {
			go f()
		}
		time.Sleep(time.Minute)
	case len(all) == 1:
		all[0]()
	default:
		together(all...)
	}
}

type goroutine struct {
	*shared
	ctx   context.Context
	cell  *service.Fake[int]
	group *sync.WaitGroup
	held  [threads.Locks]int
}

func (g *goroutine) run(code []threads.Statement, log *string) {
	last := 0
	for _, s := range code {
		if s.When.Holds(last) {
			last = g.execute(s)
			*log = threads.Log(*log, last)
		}
	}
}

func (g *goroutine) execute(s threads.Statement) (result int) {
	switch s.Op {
	case threads.Lock:
		g.lock(s.Arg)
		g.held[s.Arg]++
	case threads.TryLock:
		if g.tryLock(s.Arg) {
			g.held[s.Arg]++
			return 1
		}
	case threads.Unlock:
		if g.held[s.Arg] > 0 {
			g.held[s.Arg]--
			g.unlock(s.Arg)
		}
	case threads.Guarded:
		if g.held[threads.FirstMutex] > 0 {
			result = g.variable
			g.variable = s.Arg
		}
	case threads.Load:
		return int(g.number.Load())
	case threads.Swap:
		return int(g.number.Swap(int32(s.Arg)))
	case threads.Add:
		return int(g.number.Add(int32(s.Arg)))
	case threads.Select, threads.TrySelect, threads.Close:
		return g.communicate(s)
	case threads.Len:
		return len(g.channels[s.Arg])
	case threads.Done:
		g.group.Done()
	case threads.Wait:
		g.group.Wait()
	case threads.Range:
		m := map[int]bool{}
		for key := range s.Arg {
			m[key] = true
		}
		keys := orderOf(m)
		return 10*keys[0] + keys[1]
	case threads.IntN:
		return rand.IntN(s.Arg)
	case threads.Get, threads.Mix:
		return g.call(s)
	}
	return result
}

func (g *goroutine) lock(lock int) {
	switch lock {
	case threads.Writer:
		g.rw.Lock()
	case threads.Reader:
		g.rw.RLock()
	default:
		g.mutexes[lock].Lock()
	}
}

func (g *goroutine) tryLock(lock int) bool {
	switch lock {
	case threads.Writer:
		return g.rw.TryLock()
	case threads.Reader:
		return g.rw.TryRLock()
	}
	return g.mutexes[lock].TryLock()
}

func (g *goroutine) unlock(lock int) {
	switch lock {
	case threads.Writer:
		g.rw.Unlock()
	case threads.Reader:
		g.rw.RUnlock()
	default:
		g.mutexes[lock].Unlock()
	}
}

func (g *goroutine) communicate(s threads.Statement) (result int) {
	defer func() {
		if recover() != nil {
			result = threads.Panicked
		}
	}()
	switch {
	case s.Op == threads.Close:
		close(g.channels[s.Arg])
		return 0
	case len(s.Cases) == 1:
		return g.oneCase(s)
	}
	return g.twoCases(s)
}

// oneCase has the forms that the compiler does not translate into a select.
func (g *goroutine) oneCase(s threads.Statement) int {
	c := s.Cases[0]
	ch := g.channels[c.Channel]
	value := 0
	switch {
	case s.Op == threads.Select && c.Sends:
		ch <- s.Arg
	case s.Op == threads.Select:
		value = <-ch
	case c.Sends:
		select {
		case ch <- s.Arg:
		default:
			return 0
		}
	default:
		select {
		case value = <-ch:
		default:
			return 0
		}
	}
	return c.Result(value)
}

func (g *goroutine) twoCases(s threads.Statement) int {
	var sends, receives [2]chan int // nil is never ready
	for i, c := range s.Cases {
		if c.Sends {
			sends[i] = g.channels[c.Channel]
		} else {
			receives[i] = g.channels[c.Channel]
		}
	}
	taken, value := 0, 0
	if s.Op == threads.Select {
		select {
		case sends[0] <- s.Arg:
		case value = <-receives[0]:
		case sends[1] <- s.Arg:
			taken = 1
		case value = <-receives[1]:
			taken = 1
		}
		return s.Cases[taken].Result(value)
	}
	select {
	case sends[0] <- s.Arg:
	case value = <-receives[0]:
	case sends[1] <- s.Arg:
		taken = 1
	case value = <-receives[1]:
		taken = 1
	default:
		return 0
	}
	return s.Cases[taken].Result(value)
}

// call returns -1 if the call fails.
func (g *goroutine) call(s threads.Statement) int {
	old, err := service.CallExact(g.ctx, g.cell, string(s.Op), func(cell *int) (int, error) {
		old := *cell
		if s.Op == threads.Mix {
			*cell = threads.Mixed(old, s.Arg)
		}
		return old, nil
	}, s.Arg)
	if err != nil {
		return -1
	}
	return old
}
