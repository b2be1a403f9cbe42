package world

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// The properties that a world checks.
const (
	NodesStart       = "nodes start"
	OperationsReturn = "operations return"
)

// Unmet is an error of a repeated check that has several properties. It names the one that does not hold yet.
type Unmet struct{ Property, Reason string }

func (u *Unmet) Error() string { return u.Reason }

var errNoReturn = errors.New("the check does not return")

// await runs some checks on the test's machine, after its own, each until it succeeds, and then calls a function there. It is a
// violation if that takes longer than the test's Recovery. since names the present moment.
func (w *World) await(checks []check, since string, then func()) {
	var isDone bool
	var property string
	var last error
	var checker bubble.Thread
	var tried time.Duration // when the last try has begun
	begin := w.timed()
	pause := max(w.test.Recovery/200, 1)
	if w.phase == inPrelude { // idle time would be a part of every execution
		pause = min(pause, w.test.Duration/100)
	}
	w.nodes[0].process.Go(func() {
		checker = bubble.Running()
		own := []check{{property: OperationsReturn, do: w.checkOperations}, {property: NodesStart, do: w.checkUp}}
		for _, c := range slices.Concat(own, checks) {
			if c.isProbe { // a late write has as much time as the others to arrive
				w.untimed += w.timed() - begin
			}
			property, last = c.property, errNoReturn
			for {
				tried = w.timed()
				last = c.do()
				if last == nil {
					break
				}
				time.Sleep(pause)
			}
		}
		isDone = true
		then()
	})
	w.atTimed(begin+w.test.Recovery, func() {
		if isDone {
			return
		}
		var stack bubble.Stack
		if last != errNoReturn && w.timed()-tried > w.test.Recovery/2 {
			last = fmt.Errorf("%w; the try before it has returned: %v", errNoReturn, last)
		}
		if errors.Is(last, errNoReturn) {
			stack = w.blockedAt(checker)
		}
		if unmet, ok := errors.AsType[*Unmet](last); ok {
			property = unmet.Property
		}
		w.isHang = true
		w.violate(0, property, fmt.Sprintf("%v after %s: %v", w.test.Recovery, since, last), stack)
	})
}

// Untimed calls a part of a check. If the part succeeds, its time does not count towards the Recovery: the cluster is not to blame
// for the number of reads that a workload makes.
func (w *World) Untimed(part func() error) error {
	begin := w.kernel.Now()
	err := part()
	if err == nil {
		w.untimed += w.kernel.Now() - begin
	}
	return err
}

// timed is the clock that measures the Recovery.
func (w *World) timed() time.Duration { return w.kernel.Now() - w.untimed }

// atTimed calls a function when timed has reached a deadline.
func (w *World) atTimed(deadline time.Duration, f func()) {
	w.kernel.After(deadline-w.timed(), func() {
		if w.timed() < deadline {
			w.atTimed(deadline, f)
			return
		}
		f()
	})
}

func (w *World) checkOperations() error {
	for i, a := range w.actions {
		if a.IsOperation && w.Returns[i] < w.Actions[i] {
			return fmt.Errorf("the operation %q has not returned", w.Shape.Actions[i].Name)
		}
	}
	for _, c := range w.awaited {
		if !c.hasReturned && !c.process.IsDead {
			return fmt.Errorf("%s has not returned; give it a timeout if it can block for ever", c.text)
		}
	}
	return nil
}

// awaitedCall is a call of Awaited.
type awaitedCall struct {
	text        string
	process     *kernel.Process
	hasReturned bool
}

// Awaited calls a function in an action. The checks of Eventually wait until it has returned, or its process has ended.
func (w *World) Awaited(text string, do func() error) error {
	c := &awaitedCall{text: text, process: w.kernel.Current()}
	w.awaited = append(w.awaited, c)
	err := do()
	c.hasReturned = true
	return err
}

func (e *execution) checkUp() error {
	for _, n := range e.nodes[1:] {
		if n.isAwaited() {
			return fmt.Errorf("the function of node %d has not returned; if it serves for ever, let it do that in a goroutine", n.ID)
		}
	}
	return nil
}
