package history

import (
	"cmp"
	"errors"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/process"
)

// at calls a function in a process that has a history, and can take an input. It reports whether the clock got stuck in the
// function.
func (t *Table) at(n *Node, next process.Input, f func(p *process.Process)) (stuck bool) {
	if t.retained != nil && t.err == nil {
		t.switchTo(n, next)
	}
	for t.err == nil {
		if n == nil || t.live.at != n || !t.live.process.Alive() {
			t.restore(n)
		}
		if t.err != nil {
			break
		}
		p := t.live.process
		err := t.run(func() { f(p) })
		if !errors.Is(err, process.ErrAgain) {
			return errors.Is(err, bubble.ErrMutex)
		}
	}
	return false
}

// run calls a function in the live process.
func (t *Table) run(f func()) error {
	t.Guesses.allow(true)
	err := t.live.process.Run(f)
	t.Guesses.allow(false)
	t.fail(t.Host.Err())
	if t.Host.Features() != t.features || t.Guesses.areWrong() {
		t.fail(ErrStale)
	}
	return err
}

// deviation is the first status of a replay that differs from the table. It is zero if there is none.
type deviation struct {
	at  *Node
	got *process.Status // nil: the process woke up during a delay, or got stuck
}

// Delays returns how much time a probe inserts before the last input of a history, and for nil,
// after all inputs.
type Delays func(n *Node) time.Duration

// replayOnce gives a new process the inputs of a path. delays can be nil.
func (t *Table) replayOnce(path []*Node, delays Delays, quick bool) deviation {
	t.live = cursor{process: t.Host.Start(t.Catalog), advanced: t.live.advanced} // its work is counted as if it had
	if len(path) == 0 {
		return deviation{}
	}
	d, err := t.follow(path, delays, quick)
	if errors.Is(err, process.ErrAgain) {
		return t.replayOnce(path, delays, quick)
	}
	return d
}

// follow gives the live process the inputs of a part of a path, which is not empty.
func (t *Table) follow(path []*Node, delays Delays, quick bool) (d deviation, err error) {
	p := t.live.process
	wakes := func(n *Node) (woke bool) {
		if delays == nil || delays(n) <= 0 {
			return false
		}
		_, isCut := t.countTicks(p, func() { woke = p.Delay(delays(n)) })
		return woke || isCut
	}
	err = t.run(func() {
		for i, n := range path {
			if n.Input.Kind == process.Pass && n.Now < n.Parent.quietUntil && i+1 < len(path) && path[i+1].Input.Kind == process.Pass {
				continue // the next Pass includes this one
			}
			d = deviation{at: n}
			if wakes(n) {
				return
			}
			var expected *process.Status
			if quick {
				expected = n.Status
			}
			p.Around = n.Around
			d.got = p.Apply(n.Input, expected)
			if d.got != n.Status {
				return
			}
		}
		d.got = nil
		if d.at.Failure != nil || d.at.Input.Kind == process.LateEffect || !wakes(nil) {
			d = deviation{}
		}
	})
	return d, err
}

// replay is replayOnce, but where the race detector shuffles goroutines, it tries until they run in
// the same order as before.
func (t *Table) replay(path []*Node, delays Delays, quick bool) deviation {
	const tries = 500
	d := t.replayOnce(path, delays, quick)
	for i := 0; bubble.RandomScheduler && d.got != nil && t.live.process.Concurrent() && t.err == nil && i < tries; i++ {
		d = t.replayOnce(path, delays, quick)
	}
	return d
}

// Replay runs a history again, alone. If the process behaves differently, the table fails.
func (t *Table) Replay(n *Node) {
	t.chargeReplay(n)
	t.endProcesses()
	t.restore(n)
}

// restore is Replay where an input needs it. Whether it does depends on timing, so it costs no work. If the live process has a
// part of the history, it gets only the rest.
func (t *Table) restore(n *Node) {
	if rest := n.pathAfter(t.live.at); t.live.at != nil && len(rest) > 0 && t.live.process.Alive() {
		d, err := t.follow(rest, nil, true)
		if d.at == nil && err == nil {
			t.live.at = n
			return
		}
	}
	if n != nil && t.isDebugged() {
		t.retained.onReplay(n)
	}
	path := n.Path()
	d := t.replay(path, nil, true)
	for d.at != nil && t.err == nil {
		t.investigate(d)
		d = t.replay(path, nil, false)
	}
	t.live.at = n
}

// CountTicks measures Host.TicksPerHour after each input of a history.
func (t *Table) CountTicks(last *Node) {
	for n := last; n != nil && t.Host.TicksPerHour == 0; n = n.Parent {
		stuck := t.at(n, process.Input{Kind: process.Pass}, func(p *process.Process) { p.CountTicks() })
		t.live.at = nil
		if stuck {
			return
		}
	}
}

// staleError is an ErrStale whose text says what has differed, for the refusal after too many.
type staleError struct{ error }

func (staleError) Unwrap() error { return ErrStale }

// IsDisturbed reports whether an error says that a first run has differed from its replays, as it does if the runtime has changed the order of
// its goroutines. A new table will probably not have that error.
func IsDisturbed(err error) bool { return errors.As(err, new(staleError)) }

// investigate finds out why a replay has deviated. Go's runtime changes the order of goroutines now and then: mostly in
// runs that it is known to have disturbed, and in one of thousands of the others. Anything more frequent is the service's own doing.
func (t *Table) investigate(first deviation) {
	t.Host.Processes.End()
	var all repeats
	for t.err == nil && all.needMore() {
		var d deviation
		isDisturbed := bubble.Disturbed(func() { d = t.replay(first.at.Path(), nil, false) })
		all.add(d, isDisturbed)
		all.isConcurrent = t.err == nil && t.live.process.Concurrent()
	}
	isUsual := all.agreeOn
	switch {
	case t.Retains() && (isUsual(deviation{}) || isUsual(first)): // the exception can be the doing of another process
		t.Host.Processes.Suspect()
		if isUsual(first) {
			t.fail(ErrStale)
		}
	case isUsual(deviation{}): // the replay was the exception
	case isUsual(first) && first.got != nil && (cmp.Or(first.got.Failure, first.got.NewFailure) != nil || t.live.process.Concurrent()):
		t.fail(staleError{t.nondeterminism(first)}) // the first run was the exception
	default:
		t.fail(t.nondeterminism(first))
	}
}

// Notices reports whether a process behaves differently if time passes between the inputs of a
// history.
func (t *Table) Notices(n *Node, delays Delays) bool {
	t.chargeReplay(n)
	t.endProcesses()
	path := n.Path()
	d := t.replay(path, delays, true)
	if d.at == nil || t.err != nil {
		return false
	}
	t.Replay(d.at) // the cause can also be that the service is not deterministic
	again := t.replay(path, delays, false)
	if again.at == nil {
		t.investigate(d)
	}
	return again.at != nil
}
