package service

import (
	"context"

	"github.com/caulk-go/caulk/service/internal/process"
)

// UntilWrite is for a server that pushes messages, such as those of a subscription. ctx is that of serve in [NewConn].
// It sends what serve has appended to out, and returns a context that ends as soon as the client has written more than serve
// has got, or has closed the connection.
//
// When serve has answered all requests, it waits for messages in calls with this context, and returns nil once that has
// ended. Such a call can be given up after its effect, so it should not change the data.
func UntilWrite(ctx context.Context) context.Context {
	c, isServing := ctx.Value(process.ConnKey{}).(server)
	if !isServing {
		panic(process.Misuse("calls UntilWrite with a context that is not that of a connection"))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sendReplies()
	if c.idle.Context == nil || c.idle.Err() != nil {
		c.idle.Context, c.idle.cancel = context.WithCancel(c.ctx)
	}
	if len(c.written) > 0 || c.isClosed {
		c.idle.end()
	}
	return c.idle.Context
}

// idleContext is the last result of UntilWrite, or zero.
type idleContext struct {
	context.Context
	cancel func()
}

func (i idleContext) end() {
	if i.cancel != nil {
		i.cancel()
	}
}
