package process_test

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

func TestWaitForMutexOfProcess(t *testing.T) {
	longtest.RequireOrRace(t)
	var mu sync.Mutex
	host, _ := begin(t, func(ctx context.Context, s *counter.Service) error {
		mu.Lock()
		defer mu.Unlock()
		s.Add(ctx, 1)
		return nil
	})
	process.Guard("a property", func() { mu.Lock() })
	host.ForgetFeatures() // waits until the look is over
	if err := host.Err(); err == nil || !strings.Contains(err.Error(), "(watchdog_test.go:23) for a mutex that the service holds") {
		t.Errorf("the error is %v", err)
	}
}
