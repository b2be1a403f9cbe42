package cases

import (
	"context"
	"crypto/sha256"
	"log"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
)

// slowWriter keeps the mutex of its logger for as long as a function takes, the first time.
type slowWriter struct{ first func() }

func (w *slowWriter) Write(b []byte) (int, error) {
	if first := w.first; first != nil {
		w.first = nil
		first()
	}
	return len(b), nil
}

// contended returns a job in whose every other run a goroutine waits for a library's mutex, while the job does something.
func contended(meanwhile func(context.Context)) jobs {
	runs := 0
	return jobs{job("log", func(ctx context.Context) error {
		runs++
		w := &slowWriter{}
		logger := log.New(w, "", 0)
		w.first = func() {
			if runs%2 == 0 {
				go logger.Print("second")
			}
			meanwhile(ctx)
		}
		logger.Print("first")
		return nil
	})}
}

func TestControlledContentionDuringCall(t *testing.T) {
	requireCheck(t)
	rows := service.NewTable("rows", map[string]int{})
	holds(t, plain{Fakes: fakes{rows}, Jobs: contended(func(ctx context.Context) { rows.Put(ctx, "a", 1) })})
}

func TestControlledRefusalNamesContention(t *testing.T) {
	requireCheck(t)
	out := childOutput(t, func() {
		holds(t, plain{Jobs: contended(func(context.Context) { time.Sleep(time.Second) })})
	})
	if want := "has a goroutine that waits for a mutex"; !strings.Contains(out, want) {
		t.Errorf("the refusal lacks %q:\n%s", want, out)
	}
}

type lineWriter func([]byte)

func (f lineWriter) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}

// Go hands a mutex to a goroutine that has waited for a millisecond of real time. Under control, no real time counts.
func TestControlledMutexIgnoresTheRealClock(t *testing.T) {
	requireCheck(t)
	holds(t, plain{Faults: &service.Faults{}, Jobs: jobs{job("log", func(context.Context) error {
		order := ""
		logger := log.New(lineWriter(func(b []byte) {
			order += string(b[:1])
			time.Sleep(time.Second)
			if order == "a" {
				sha256.Sum256(make([]byte, 4<<20)) // takes real time
			}
		}), "", 0)
		var wg sync.WaitGroup
		wg.Go(func() {
			time.Sleep(time.Millisecond)
			logger.Print("b")
		})
		for range 4 {
			logger.Print("a")
		}
		wg.Wait()
		if order != "aaaab" {
			panic(order)
		}
		return nil
	})}})
}
