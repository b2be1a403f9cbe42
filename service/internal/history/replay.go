package history

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/internal/diff"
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

// investigate finds out why a replay has deviated. Go's scheduler preempts goroutines now and then,
// which can change one run in thousands. Anything more frequent is the service's own doing.
func (t *Table) investigate(first deviation) {
	const runs = 100
	seen := map[deviation]int{}
	for i := 0; i < runs && t.err == nil; i++ {
		seen[t.replay(first.at.Path(), nil, false)]++
	}
	switch {
	case seen[deviation{}] >= runs-1: // the replay was the exception
	case seen[first] >= runs-1 && first.got != nil && (first.got.Failure != nil || t.live.Concurrent()):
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

// nondeterminism returns the refusal of a service whose replay has deviated.
func nondeterminism(t *Table, d deviation) error {
	who := "the service"
	first, then := describe(d.at.Status, d.got), describe(d.got, d.at.Status)
	if d.got != nil && d.got.Effect.Data != nil && d.at.Effect.Data != nil && d.got.Effect.Data != d.at.Effect.Data {
		f := t.Host.Fakes[d.at.Input.Call.Fake]
		for _, c := range slices.Backward(diff.Fields(f.Present(d.at.Effect.Data.Value), f.Present(d.got.Effect.Data.Value))) {
			first, then = fmt.Sprintf("makes %s%s %s", f.Name, c.Field, c.Old), c.New
		}
	} else if jobs := t.Host.Jobs[d.at.Path()[0].Input.Job]; len(jobs) == 1 && d.at.Parent != nil {
		who = jobs[0].Name
	}
	if d.at.Input.Kind == process.Pass {
		then += waitsBefore(t, d.at)
	}
	cure := "It must not depend on the order of a map, on a select with several ready cases, on math/rand/v2 or on package-level variables; " +
		"caulk check explores the first three"
	if t.Host.Control != nil {
		cure = "It must not depend on package-level variables, such as a mutex or a sync.Once: create them in New"
	}
	return fmt.Errorf("%s is not deterministic: with the same answers it first %s, and then %s. %s", who, first, then, cure)
}

// waitsBefore names the waits that time ends after the parent of a history. They can be long or short by chance.
func waitsBefore(t *Table, n *Node) string {
	var lines []string
	if t.replay(n.Parent.Path(), nil, false).at == nil {
		p := process.Timers{Process: t.live}
		t.run(func() { lines = p.NextWakeUp(n.Input.Time - n.Parent.Now + time.Hour) })
	}
	if len(lines) == 0 {
		return ""
	}
	return ", after its wait at " + strings.Join(lines, " or ")
}

// describe returns what a status has that another one lacks. Both can be nil.
func describe(s, other *process.Status) string {
	switch {
	case s == nil:
		return "blocks"
	case s.Failure != nil:
		return "fails (" + s.Failure.Reason + ")"
	case other != nil && other.Failure == nil && s.Now != other.Now:
		return fmt.Sprint("wakes up at ", s.Now)
	case s.Effect.Answer != nil:
		return "gets " + s.Effect.Answer.String()
	}
	var texts []string
	for _, o := range s.Calls {
		if other == nil || !slices.Contains(other.Calls, o) {
			texts = append(texts, "calls "+o.Text+o.Line)
		}
	}
	for _, a := range s.Jobs {
		if a.Result != nil && (other == nil || !slices.Contains(other.Jobs, a)) {
			texts = append(texts, "returns "+a.Result.Text)
		}
	}
	if s.Choice != nil {
		texts = append(texts, "gets to "+s.Choice.Site.Text+s.Choice.Where())
	}
	for _, t := range s.Ready {
		if other == nil || !slices.Contains(other.Ready, t) {
			texts = append(texts, "gets to "+t.Text+t.Where())
		}
	}
	if len(texts) == 0 {
		return "waits"
	}
	return strings.Join(texts, " and ")
}
