package cases

import (
	"context"
	"log"
	"strings"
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
// With sync.Mutex, that can depend on the real clock: a goroutine that has waited for a millisecond comes first.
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
