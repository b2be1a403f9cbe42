package deadline

import (
	"context"
	"errors"
	"testing"
)

func TestStopped(t *testing.T) {
	cancelled := func(cause error) context.Context {
		ctx, cancel := context.WithCancelCause(t.Context())
		cancel(cause)
		return ctx
	}
	late, cancel := context.WithTimeoutCause(t.Context(), 0, errors.New("too slow"))
	defer cancel()
	for name, c := range map[string]struct {
		ctx  context.Context
		want string
	}{
		"cancelled":                 {cancelled(nil), "interrupted"},
		"cancelled for a deadline":  {cancelled(context.DeadlineExceeded), "stopped by the deadline"},
		"a deadline with its cause": {late, "stopped by the deadline"},
	} {
		if got := Stopped(c.ctx); got != c.want {
			t.Errorf("%s: %q, not %q", name, got, c.want)
		}
	}
}
