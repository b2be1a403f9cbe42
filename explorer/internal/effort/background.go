package effort

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Hunts share nothing, so later ones can run ahead on spare cores. Such a hunt never pauses, but stores its news. The strategy takes them
// in its turns, as if the hunt had sent them just then. So the answer does not depend on Question.Spare.

// background is a hunt that runs ahead.
type background struct {
	hunt   *plannedHunt
	cancel context.CancelFunc
	news   chan news // it is closed when the hunt is over

	search *search.Search // nil if it could not be prepared
	err    error          // valid when news is closed
}

func (x *Session) startAhead(h *plannedHunt) *background {
	ctx, cancel := context.WithCancel(x.Ctx)
	b := &background{hunt: h, cancel: cancel, news: make(chan news, h.Work/x.slice()+1)}
	task := h.Task
	task.tell = func(news) {} // so its news have findings
	b.search, b.err = x.prepare(ctx, task)
	if b.err != nil {
		close(b.news)
		return b
	}
	x.watch(b.search, task, func(n news) string {
		b.news <- n
		return ""
	})
	go func() {
		defer close(b.news)
		b.err = x.Engine.Run(b.search, task.Explore)
	}()
	return b
}

// await is Search for a hunt in the background.
func (t *Turn) await(b *background, task Task) (*search.Search, error) {
	var counted search.Work
	isStopped := t.pause() != ""
	for !isStopped {
		n, isRunning := <-b.news
		if !isRunning {
			break
		}
		counted += n.work
		isStopped = t.take(task, n) != ""
	}
	b.discard()
	if b.search == nil {
		return nil, b.err
	}
	b.search.Ctx = t.Ctx // for its report
	if isStopped {
		t.ahead = append(t.ahead, b) // for salvageAhead
		return b.search, nil
	}
	t.finish(b.search, b.search.Work()-counted)
	return b.search, b.err
}

// discard ends the hunt, and waits for that.
func (b *background) discard() {
	b.cancel()
	for range b.news {
	}
}

func (x *Session) discardAhead() {
	for _, b := range x.ahead {
		b.discard()
	}
	x.ahead = nil
}

// salvageAhead ends the hunts in the background. After the time limit or an interrupt, it takes a violation that one has found.
func (e *Effort) salvageAhead(t *Turn) {
	ahead := t.ahead
	t.discardAhead()
	for _, b := range ahead {
		if t.cut != "" && b.err == nil && b.search.Violated() != "" {
			b.search.Ctx = t.Ctx
			t.finish(b.search, 0)
			e.learn(e.Slot(), b.search, b.hunt.order)
		}
	}
}
