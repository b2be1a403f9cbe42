package explorer

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// longSearch is the time after which any growing quantity is worth a warning.
const longSearch = 5 * time.Second

// progress returns a function that calls Options.Progress, or nil.
func (r *reporter) progress() func(search.Progress) {
	if r.opts.Progress == nil {
		return nil
	}
	w := &growthWatch{s: r.Search}
	return func(p search.Progress) {
		r.opts.Progress(Progress{
			States: p.States, Depth: p.Depth, Frontier: p.Frontier, Memory: p.Memory, Elapsed: p.Elapsed,
			Growing: w.warnings(p), Violated: p.Violated, Unsaved: checkpointError(r.opts.Checkpoint, p.Unsaved),
			IsCheckingLiveness: p.IsCheckingLiveness,
		})
	}
}

// guardProgress wraps Options.Progress, which searches call from goroutines that no user can
// recover in. If it does not return, the new context ends, so that all searches stop in order.
// finish must be deferred. It repeats the panic or the runtime.Goexit in the caller's goroutine.
func guardProgress(ctx context.Context, o *Options) (_ context.Context, finish func()) {
	progress := o.Progress
	if progress == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	var hasFailed bool
	var panicked any
	calls, returns := make(chan Progress), make(chan bool)
	go func() { // nothing can stop a Goexit, so it needs a goroutine to end
		defer close(returns)
		defer func() { panicked = recover() }()
		for p := range calls {
			progress(p)
			returns <- true
		}
	}()
	o.Progress = func(p Progress) {
		if hasFailed {
			return
		}
		calls <- p
		hasFailed = !<-returns
		if hasFailed {
			cancel()
		}
	}
	return ctx, func() {
		cancel()
		close(calls) // all searches have ended
		<-returns
		if panicked != nil {
			panic(panicked)
		}
		if hasFailed {
			runtime.Goexit()
		}
	}
}

// growthWatch computes Progress.Growing.
type growthWatch struct {
	s            *search.Search
	next         time.Duration // when to look for growing quantities again
	hasSuspected bool
	hasNamedPile bool
}

// warnings names a pile as soon as the search has one. Until then, it looks for quantities that keep growing at its
// first call, and each time the duration has doubled, until it finds some.
func (w *growthWatch) warnings(p search.Progress) []string {
	endsAtViolation := w.s.Violated() != "" && !w.s.KeepGoing
	switch {
	case w.hasNamedPile || endsAtViolation:
		return nil
	case p.IsCheckingLiveness: // nothing grows, and other goroutines can be reading the tables
		return nil
	case w.s.Pile != nil:
		w.hasNamedPile = true
		return advice.Pile(w.s)
	case w.hasSuspected || p.Elapsed < w.next || p.Frontier == 0: // without a frontier, the search is over
		return nil
	}
	w.next = 2 * p.Elapsed
	if p.Elapsed < longSearch {
		w.next = min(w.next, longSearch)
	}
	notes := advice.Warnings(w.s, p.Elapsed >= longSearch)
	w.hasSuspected = len(notes) > 0
	return notes
}

// keepingViolation adds the violated property to the error of a report that was interrupted.
func (r *reporter) keepingViolation(err error) error {
	if name := r.Violated(); name != "" && errors.Is(err, context.Canceled) {
		return fmt.Errorf("%w; %q is violated", err, name)
	}
	return err
}
