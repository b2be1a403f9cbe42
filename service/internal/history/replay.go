package history

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/service/internal/process"
)

// at calls a function in a process that has a history. It reports whether the clock got stuck in the
// function.
func (t *Table) at(n *Node, f func(p *process.Process)) (stuck bool) {
	for t.err == nil {
		if n == nil || t.liveAt != n || !t.live.Alive() {
			t.switchTo(n)
		}
		if t.err != nil {
			break
		}
		p := t.live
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
	err := t.live.Run(f)
	t.Guesses.allow(false)
	t.fail(t.Host.Err())
	if t.Host.Habits() != t.habits || t.Guesses.areWrong() {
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
	t.live, t.liveAt = t.Host.Start(t.Catalog), nil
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
	p := t.live
	wakes := func(n *Node) bool { return delays != nil && delays(n) > 0 && p.Delay(delays(n)) }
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
	for i := 0; bubble.RandomScheduler && d.got != nil && t.live.Concurrent() && t.err == nil && i < tries; i++ {
		d = t.replayOnce(path, delays, quick)
	}
	return d
}

// Replay runs a history again. If the process behaves differently, the table fails.
func (t *Table) Replay(n *Node) {
	account{t}.chargeReplay(n)
	t.liveAt = nil
	t.restore(n)
}

// restore is Replay where an input needs it. Whether it does depends on timing, so it costs no work. If the live process has a
// part of the history, it gets only the rest.
func (t *Table) restore(n *Node) {
	path := n.Path()
	if i := slices.Index(path, t.liveAt); i >= 0 && i+1 < len(path) && t.live.Alive() {
		d, err := t.follow(path[i+1:], nil, true)
		if d.at == nil && err == nil {
			t.liveAt = n
			return
		}
	}
	d := t.replay(path, nil, true)
	for d.at != nil && t.err == nil {
		t.investigate(d)
		d = t.replay(path, nil, false)
	}
	t.liveAt = n
}

// CountTicks measures Host.TicksPerHour after each input of a history.
func (t *Table) CountTicks(last *Node) {
	for n := last; n != nil && t.Host.TicksPerHour == 0; n = n.Parent {
		stuck := t.at(n, func(p *process.Process) { process.Timers{Process: p}.CountTicks() })
		t.liveAt = nil
		if stuck {
			return
		}
	}
}

// investigate finds out why a replay has deviated. Go's runtime changes the order of goroutines now and then: mostly in
// runs that it is known to have disturbed, and in one of thousands of the others. Anything more frequent is the service's own doing.
func (t *Table) investigate(first deviation) {
	const runs, enough = 100, 25
	var seen, undisturbed []deviation
	for len(seen) < runs && t.err == nil {
		var d deviation
		isDisturbed := bubble.Disturbed(func() { d = t.replay(first.at.Path(), nil, false) })
		seen = append(seen, d)
		if !isDisturbed {
			undisturbed = append(undisturbed, d)
		}
	}
	if len(undisturbed) >= enough && t.live.Concurrent() {
		seen = undisturbed
	}
	isUsual := func(d deviation) bool {
		return len(slices.DeleteFunc(slices.Clone(seen), func(other deviation) bool { return other == d })) <= 1
	}
	switch {
	case isUsual(deviation{}): // the replay was the exception
	case isUsual(first) && first.got != nil && (cmp.Or(first.got.Failure, first.got.NewFailure) != nil || t.live.Concurrent()):
		t.fail(ErrStale) // the first run was the exception
	default:
		t.fail(nondeterminism(t, first))
	}
}

// Notices reports whether a process behaves differently if time passes between the inputs of a
// history.
func (t *Table) Notices(n *Node, delays Delays) bool {
	account{t}.chargeReplay(n)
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
