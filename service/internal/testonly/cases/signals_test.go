package cases

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// The constructor prepares a graceful shutdown, as a main function does.
func TestNewAwaitsSignals(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	holds(t, service.Test[context.Context]{
		New: func(t testing.TB) context.Context {
			ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
			t.Cleanup(stop)
			return ctx
		},
		Fakes: fakes{rows},
		Jobs: []service.Job[context.Context]{{Name: "save", Times: 2, Do: func(ctx, running context.Context) error {
			return errors.Join(running.Err(), rows.Put(ctx, "a", 1))
		}}},
	})
}
