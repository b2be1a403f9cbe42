package rounds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/internal/sys/memory"
)

// helpers make rounds beside the parent: in goroutines if the system permits that, and otherwise in child
// processes. They begin during the first effort, and their results are dropped if that decides.
type helpers struct {
	maker
	plan  Plan
	board *board

	digest       string // of the parent; "" if the helpers are goroutines
	memory       int64  // for the parent and all helpers
	isAfterFirst atomic.Bool

	cancel  context.CancelCauseFunc
	ctx     context.Context
	running sync.WaitGroup
	active  atomic.Int64 // those that have a core
}

// The reasons for which the parent makes all further rounds. Only these get a note.
var (
	errDiffers = errors.New("the system behaves differently in a child process, as it does if it depends on the time, on chance or on an earlier test")
	errNoChild = errors.New("no child process gets to this search")
)

// The memory that is set aside.
const (
	ofRound       = 512 << 20 // most hunts need about half of it; the parent repeats one that needs more
	ofFirstEffort = 2 << 30
)

// poll is the time between two looks for a free core, or for the results of others.
const poll = 20 * time.Millisecond

// startHelpers starts them, unless the parent must make all rounds. The stop of the result must be called.
func startHelpers(ctx context.Context, m maker, p Plan, b *board) *helpers {
	h := &helpers{maker: m, plan: p, board: b, memory: cmp.Or(p.MaxMemory, memory.OfMachine())}
	h.ctx, h.cancel = context.WithCancelCause(ctx)
	if p.Workers < 2 || !b.hasNew() || !(p.IsConcurrent || children.CanStart(ctx)) {
		return h
	}
	if !p.IsConcurrent {
		own := m.digest(ctx)
		if own.err != nil { // the first effort will meet it, too
			return h
		}
		h.digest = own.Digest
	}
	for range p.Workers - 1 {
		h.running.Go(h.help)
	}
	return h
}

// stop ends the rounds of all helpers, and waits until they have told what these have covered.
func (h *helpers) stop(cause error) {
	h.cancel(cause)
	h.running.Wait()
}

// note returns why the helpers have ended early, or "".
func (h *helpers) note() string {
	cause := context.Cause(h.ctx)
	if !errors.Is(cause, errDiffers) && !errors.Is(cause, errNoChild) {
		return ""
	}
	return "the rounds have used only one core, because " + cause.Error()
}

// help is the goroutine of one helper.
func (h *helpers) help() {
	const smallSearch = time.Second // one that ends by then needs no help
	for began := time.Now(); h.ctx.Err() == nil; time.Sleep(poll) {
		isDue := h.isAfterFirst.Load() || time.Since(began) >= smallSearch
		if isDue && h.board.hasNew() && cores.take(h.hasRoom) {
			h.active.Add(1)
			h.work()
			h.active.Add(-1)
			cores.add(0, -1)
		}
	}
}

// hasRoom reports whether so many searches and helpers of this process fit into the cores and the memory.
func (h *helpers) hasRoom(searches, helpers int) bool {
	ofSearch := int64(ofFirstEffort)
	if h.isAfterFirst.Load() {
		ofSearch = 2 * ofRound // it keeps a search for its report
	}
	return searches+helpers <= h.plan.Workers && int64(searches)*ofSearch+int64(helpers)*ofRound <= h.memory
}

// work makes rounds until none is left, another search needs the core, or the child dies.
func (h *helpers) work() {
	run := func(j job) (outcome, error) { return h.run(h.ctx, j).outcome, nil }
	if !h.plan.IsConcurrent {
		child, err := h.startChild()
		if err != nil {
			h.cancel(err) // it does nothing if the search is over
			return
		}
		defer child.Close()
		run = func(j job) (o outcome, err error) {
			if h.plan.MaxMemory > 0 {
				j.MaxMemory = ofRound
			}
			err = child.Ask(h.ctx, j, &o)
			return o, err
		}
	}
	for h.ctx.Err() == nil && cores.fits(h.hasRoom) {
		n, exists := h.board.takeForHelper()
		if !exists || !h.make(n, run) {
			return
		}
	}
}

// make puts the outcome of a round on the board, and reports whether there is one.
func (h *helpers) make(n int, run func(job) (outcome, error)) bool {
	var made *outcome
	defer func() { h.board.putOfHelper(n, made) }() // also if user code ends the goroutine
	o, err := run(job{Number: n})
	if err == nil {
		made = &o
	}
	return err == nil
}

// startChild returns one that has the system of the parent.
func (h *helpers) startChild() (*children.Child, error) {
	child, err := children.Start(h.ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNoChild, err)
	}
	var answer outcome
	err = child.Ask(h.ctx, job{WantsDigest: true}, &answer)
	if err == nil && answer.Digest == h.digest {
		return child, nil
	}
	child.Close()
	if err != nil {
		return nil, errNoChild
	}
	return nil, errDiffers
}

// Serve makes the rounds that the parent of this process asks for, until it has no more.
func Serve(x *effort.Session, q effort.Question) error {
	m := maker{x, q}
	return children.Serve(func(ctx context.Context, j job) outcome { return m.run(ctx, j).outcome })
}
