package effort

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Each strategy is ordinary sequential code in a goroutine of its own, and only one of them runs at a time. So they share their
// effort without locks. A strategy pauses after a slice of work, and before each search. Where it pauses depends only on the
// work that is counted, so the order of the turns is the same on every machine.

// ErrStopped is the result of a strategy that cannot begin a search, because its effort is over.
var ErrStopped = errors.New("the effort is over")

// Turn is a strategy at work. At any time, at most one turn of an effort runs.
type Turn struct {
	*Session
	schedule.Account
	with relaxations // of its last attempt
	step string      // what it is doing, for the progress

	// See Strategy.
	run      func(*Turn) error
	isNeeded func(*Effort) bool

	memory int64 // the most that one of its searches has held
	err    error
	stop   string // the name of the cut that ends all its searches, or ""

	resumed  chan string // receives the name of a cut, or ""; nil until it has begun
	paused   chan struct{}
	isPaused bool // it waits for resumed, and not for a strategy that it has resumed itself
}

// turns contains the strategies of an effort.
type turns []*Turn

// of returns the strategy that has an account.
func (all turns) of(a *schedule.Account) *Turn {
	return all[slices.IndexFunc(all, func(t *Turn) bool { return &t.Account == a })]
}

// err returns the first error of a strategy.
func (all turns) err() error {
	for _, t := range all {
		if t.err != nil && t.err != ErrStopped {
			return t.err
		}
	}
	return nil
}

// stop ends all strategies, and their searches with a cut.
func (all turns) stop(cut string) {
	for _, t := range all {
		for t.resumed != nil && !t.IsOver {
			t.resume(cut)
		}
		t.IsOver = true
	}
}

// resume lets the strategy run until it pauses or is over. Unless cut is empty, it ends the current search.
func (t *Turn) resume(cut string) {
	if t.resumed != nil {
		t.resumed <- cut
		<-t.paused
		return
	}
	t.resumed, t.paused = make(chan string), make(chan struct{})
	go func() {
		defer func() { // also if a callback of the user ends the goroutine
			t.IsOver = true
			t.paused <- struct{}{}
		}()
		t.err = t.run(t)
	}()
	<-t.paused
}

// pause lets the other strategies run. It returns the name of the cut that ends the current search, or "".
func (t *Turn) pause() (cut string) {
	if t.stop != "" || t.resumed == nil {
		return t.stop
	}
	t.isPaused = true
	t.paused <- struct{}{}
	cut = <-t.resumed
	t.isPaused = false
	if cut != search.OutOfMemory { // that ends one search, and not the strategy
		t.stop = cut
	}
	return cut
}

// Wait passes a slice, in which the strategy has nothing to do. It returns ErrStopped if the effort is over. Some strategy must not wait.
func (t *Turn) Wait() error {
	t.Waits(t.slice())
	if t.pause() != "" {
		return ErrStopped
	}
	return nil
}
