package bubble

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
)

func TestOverdue(t *testing.T) {
	rt := open(t)
	ago := func(d time.Duration) time.Time { return time.Now().Add(-d) }
	ctx, interrupt := context.WithCancel(t.Context())
	done := rt.Obey(ctx, time.Hour)
	if rt.IsOverdue(ago(2*grace)) || !rt.IsOverdue(ago(rt.limit+time.Second)) {
		t.Error("while the search goes on, the limit is not that of Open")
	}
	interrupt()
	if !rt.IsOverdue(ago(2*grace)) || rt.IsOverdue(ago(-time.Hour)) {
		t.Error("after an interrupt, the limit is not short")
	}
	done()
	if rt.IsOverdue(ago(2 * grace)) {
		t.Error("after the search, the limit is still short")
	}
}

func TestEndlessLoopObeysMaxTime(t *testing.T) {
	longtest.Require(t)
	rt := open(t)
	defer rt.Obey(t.Context(), time.Nanosecond)()
	var stop atomic.Bool
	b := rt.New()
	err := b.Do(func() {
		for !stop.Load() {
		}
	})
	stop.Store(true)
	if err == nil || !strings.Contains(err.Error(), "the search is stopped while the service runs without a call (hang_test.go:") {
		t.Errorf("the error is %v", err)
	}
}
