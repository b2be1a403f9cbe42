package process_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// begin runs a job until it blocks.
func begin(t *testing.T, job counter.Job) (host *process.Host, status *process.Status) {
	host = counter.Rules(t, rules.Faults{}, job).Table.Host
	p := host.Start(process.NewCatalog(true))
	err := p.Run(func() {
		p.Apply(process.Input{Kind: process.Boot}, nil)
		status = p.Apply(process.Input{Kind: process.Begin}, nil)
	})
	if err != nil {
		t.Fatal(err)
	}
	return host, status
}

func TestFailures(t *testing.T) {
	for want, do := range map[string]func(){
		"a panics: broken (process_test.go:":        func() { panic("broken") },
		"a exits with log.Fatal: 2 errors (process": func() { log.Fatal("2 errors") },
		"a ends its goroutine":                      runtime.Goexit,
	} {
		t.Run(want, func(t *testing.T) {
			_, status := begin(t, func(context.Context, *counter.Service) error {
				do()
				return nil
			})
			if status.Failure == nil || !strings.HasPrefix(status.Failure.Reason, want) {
				t.Errorf("the failure is %v", status.Failure)
			}
		})
	}
}

func TestGoroutinesBelongToTheirJob(t *testing.T) {
	_, status := begin(t, func(_ context.Context, s *counter.Service) error {
		go s.Add(context.Background(), 1)
		return nil
	})
	if len(status.Calls) != 1 || status.Calls[0].Job != 0 || !status.Jobs[0].Lingers {
		t.Errorf("the status is %+v", status)
	}
}

func TestProcessEndsWithTrueAnswers(t *testing.T) {
	sum := 0
	host, _ := begin(t, func(ctx context.Context, s *counter.Service) (err error) {
		s.Add(ctx, 2)
		sum, err = s.Add(ctx, 3)
		return err
	})
	host.ForgetFeatures() // ends the process
	if sum != 5 {
		t.Errorf("the last answer is %d, want 5", sum)
	}
}

func TestFeatures(t *testing.T) {
	for want, job := range map[process.Features]counter.Job{
		{}: counter.Increment,
		{Identity: true}: func(context.Context, *counter.Service) error {
			_, err := rand.Read(make([]byte, 1))
			return err
		},
		{EqualCalls: true}: func(ctx context.Context, s *counter.Service) error {
			var wg sync.WaitGroup
			defer wg.Wait()
			wg.Go(func() { s.Add(ctx, 1) })
			return counter.Increment(ctx, s)
		},
	} {
		t.Run("", func(t *testing.T) {
			host, _ := begin(t, job)
			if host.Features() != want {
				t.Errorf("got %+v, want %+v", host.Features(), want)
			}
		})
	}
}

// A goroutine of New dials while New is preempted, however often.
func TestFirstContact(t *testing.T) {
	for _, waits := range []bool{false, true} {
		t.Run(fmt.Sprint("waits=", waits), func(t *testing.T) {
			var host *process.Host
			isFirst := make(chan bool, 1)
			construct := func(*counter.Service) {
				dialed := make(chan struct{})
				go func() {
					isFirst <- process.IsFirstContact(context.Background(), host, host.Fakes[0])
					close(dialed)
				}()
				for range 10 {
					runtime.Gosched()
				}
				if waits {
					<-dialed
				}
			}
			r := counter.RulesWithNew(t, construct, rules.Faults{}, counter.Increment)
			host = r.Table.Host
			if s := r.Start(); !s.Processes[0].Built || <-isFirst != waits {
				t.Errorf("it is the first contact: %t; New has returned: %t", !waits, s.Processes[0].Built)
			}
		})
	}
}
