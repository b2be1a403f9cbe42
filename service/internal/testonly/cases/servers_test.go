package cases

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// broker is a server that runs in the test binary. Like real ones, it counts its goroutines under a mutex.
type broker struct {
	mu         sync.Mutex
	goroutines sync.WaitGroup
	quit       chan struct{}
}

func startBroker(t testing.TB) *broker {
	b := &broker{quit: make(chan struct{})}
	b.connect()
	t.Cleanup(func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		close(b.quit)
		b.goroutines.Wait()
		t.Log("the broker has shut down")
	})
	return b
}

func (b *broker) connect() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.goroutines.Go(func() { <-b.quit })
}

// connectWithoutDefer leaves the mutex locked if its goroutine is ended.
func (b *broker) connectWithoutDefer() {
	b.mu.Lock()
	b.goroutines.Go(func() { <-b.quit })
	b.mu.Unlock()
}

// startsWith returns a test whose constructor calls a function.
func startsWith(f func()) plain {
	return plain{
		New: func(testing.TB) none {
			f()
			return none{}
		},
		Jobs: jobs{job("send", func(context.Context) error { return nil })},
	}
}

// requireRefusal requires that the output of a test advises package sim, has some texts, and has no verdict or crash.
func requireRefusal(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range append(texts, "make it in New", "use package sim", "(servers_test.go:") {
		if !strings.Contains(output, text) {
			t.Errorf("%q is missing in:\n%.2000s", text, output)
		}
	}
	for _, text := range []string{"deadlock", "fatal error", "test timed out"} {
		if strings.Contains(output, text) {
			t.Errorf("%q is in:\n%.2000s", text, output)
		}
	}
}

func TestControlledServerFromOutside(t *testing.T) {
	requireCheck(t)
	output := childOutput(t, func() { service.Check(t, startsWith(startBroker(t).connect)) })
	requireRefusal(t, output, "the broker has shut down")
}

func TestControlledServerThatStaysLocked(t *testing.T) {
	requireCheck(t)
	output := childOutput(t, func() {
		test := startsWith(startBroker(t).connectWithoutDefer)
		test.Options.HandlerTime = time.Second
		service.Check(t, test)
	})
	requireRefusal(t, output, "a cleanup of "+t.Name()+" does not return")
}

func TestControlledChannelOfAnEarlierReplay(t *testing.T) {
	requireCheck(t)
	inbox := sync.OnceValue(func() chan int { return make(chan int, 1000) })
	output := childOutput(t, func() { service.Check(t, startsWith(func() { inbox() <- 1 })) })
	requireRefusal(t, output)
}

func TestControlledServerFromOutsideUsesAChannelOfTheService(t *testing.T) {
	requireCheck(t)
	output := childOutput(t, func() {
		requests := make(chan chan int, 1000)
		go func() {
			for reply := range requests {
				reply <- 1
			}
		}()
		service.Check(t, startsWith(func() {
			reply := make(chan int)
			requests <- reply
			<-reply
		}))
	})
	if !strings.Contains(output, "use package sim") {
		t.Errorf("there is no advice in:\n%.2000s", output)
	}
}

// A client and a server in one process exchange whole requests at each tick, so fewer such ticks fit into an effort.
func TestControlledBusyTicksCostMore(t *testing.T) {
	requireCheck(t)
	work := map[int]int{}
	for _, messages := range []int{1, 2, 100} {
		t.Run("", func(t *testing.T) {
			r := counter.RulesWithNew(t, func(*counter.Service) { go heartbeats(messages) }, rules.Faults{}, func(context.Context, *counter.Service) error {
				time.Sleep(time.Minute)
				return nil
			})
			r.Table.CountTicks(r.Start().Processes[0].Node)
			counter.Walk(t, r, rules.Begin, rules.Wait)
			work[messages] = int(r.Table.Meter.Work)
		})
	}
	if work[2] != work[1] || work[100] <= work[1] {
		t.Errorf("the work by the messages of a tick is %v", work)
	}
}

// heartbeats exchanges some messages each second, for a while.
func heartbeats(messages int) {
	queue := make(chan int, 1)
	for range 3000 {
		time.Sleep(time.Second)
		for range messages {
			queue <- 1
			<-queue
		}
	}
}
