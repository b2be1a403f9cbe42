package cases

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
)

// These verdicts need stack dumps, whose first lines can show the labels of goroutines.
func TestVerdictsWithLabelsInDumps(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=1")
	rows := service.NewTable("rows", map[string]int{})
	for _, c := range []struct {
		name, violated string
		do             func(context.Context, *sync.Mutex) error
	}{
		{"call under a mutex", "", func(ctx context.Context, mu *sync.Mutex) error {
			mu.Lock()
			defer mu.Unlock()
			return rows.Put(ctx, "a", 1)
		}},
		{"no unlock", "no panic", func(ctx context.Context, mu *sync.Mutex) error {
			mu.Lock()
			return rows.Put(ctx, "a", 1)
		}},
		{"blocked", "every job ends", func(ctx context.Context, _ *sync.Mutex) error {
			rows.Put(ctx, "a", 1)
			time.Sleep(time.Second)
			return <-make(chan error)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			expect(t, c.violated, service.Test[*sync.Mutex]{
				New:        func(testing.TB) *sync.Mutex { return new(sync.Mutex) },
				Fakes:      fakes{rows},
				Jobs:       []service.Job[*sync.Mutex]{{Name: "job", Times: 2, Do: c.do}},
				OneProcess: true,
				Faults:     &service.Faults{Crashes: 1},
			})
		})
	}
}
