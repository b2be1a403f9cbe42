package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// backgroundHunt implements effort.Running. The search in the foreground shows the progress, and gives the runtime its limit of memory.
type backgroundHunt struct {
	spender *spender
	cancel  context.CancelFunc
	done    chan struct{}

	// The results, which are valid when done is closed.
	search *search.Search
	err    error
}

// start implements effort.Question.Start.
func (x *spender) start(t effort.Task) effort.Running {
	ctx, cancel := context.WithCancel(x.ctx)
	h := &backgroundHunt{spender: x, cancel: cancel, done: make(chan struct{})}
	r, err := x.prepare(ctx, t)
	if err != nil {
		h.err = err
		close(h.done)
		return h
	}
	h.search = r.Search
	go func() {
		defer close(h.done)
		h.err = r.searchBy(t.Hunt)
	}()
	return h
}

func (h *backgroundHunt) Wait() (*search.Search, error) {
	<-h.done
	h.cancel()
	if h.search == nil {
		return nil, h.err
	}
	h.search.Ctx = h.spender.ctx // for its report
	return h.spender.finish(h.search, h.err)
}

func (h *backgroundHunt) Discard() {
	h.cancel()
	<-h.done
}
