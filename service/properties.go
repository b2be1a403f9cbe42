package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
)

// properties returns the properties of the test, and two kinds of its own: every job ends, and each
// job succeeds in some state.
//
// The AtEnd properties of the test must hold in all states in which all jobs have ended, after the
// workers have handled the remaining messages. model.AtEnd would require that no timeout is left,
// because timeouts are actions of processes, not faults of the system.
func (w *world) properties() []model.Property {
	all := []model.Property{model.AtEnd("every job ends", func(v model.View) error {
		for _, s := range model.StatesOf[state](v) {
			for _, o := range s.Open {
				return fmt.Errorf("%s waits for ever: %s", w.title(o.Attempt), o.Call)
			}
		}
		return nil
	})}
	for i, j := range w.Jobs {
		all = append(all, model.Sometimes(j.Name+" succeeds", func(v model.View) bool {
			for _, s := range model.StatesOf[state](v) {
				if slices.ContainsFunc(s.Jobs, func(j progress) bool { return j.Job == i+1 && j.Ended == replay.Succeeded }) {
					return true
				}
			}
			return false
		}))
	}
	for _, p := range w.Properties {
		original := p
		if p.Kind == model.KindAtEnd {
			p = p.When(w.isDone)
		}
		if p.Kind == model.KindAtEnd || p.Kind == model.KindAlways {
			p.Kind, p.Check = model.KindAlways, func(v model.View) error {
				l, err := w.evaluate(original, v)
				if err != nil && len(l.lines) > 0 {
					err = fmt.Errorf("%w, when the workers continue after this path", err)
				}
				return err
			}
		}
		all = append(all, p)
	}
	return all
}

// isDone reports whether all jobs have ended and no call is in flight.
func (w *world) isDone(v model.View) bool {
	for _, s := range model.StatesOf[state](v) {
		if len(s.Open) > 0 || slices.ContainsFunc(s.Jobs, func(j progress) bool { return j.Ended == "" }) {
			return false
		}
	}
	return true
}

// failure is an error with which a job has ended.
type failure struct {
	line     string
	expected bool // a timeout, a conflict or an empty queue has caused it
}

// recordFailures records the errors of the jobs that have ended in a replay.
func (w *world) recordFailures(jobs []progress, e *replay.Effect) {
	for _, j := range jobs {
		if err := e.Ended[j.Attempt].Err; err != nil {
			expected := w.retries(j) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrConflict) || errors.Is(err, ErrEmpty)
			w.failures.Store(failure{w.title(j.Attempt) + " ends: " + j.Ended, expected}, nil)
		}
	}
}

// listFailures lists the errors with which jobs have ended, sorted.
func (w *world) listFailures(withExpected bool) (lines []string) {
	for key := range w.failures.Range { //tidy:unordered they are sorted below
		if f := key.(failure); withExpected || !f.expected {
			lines = append(lines, f.line)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// caveats describes what a search without a violation has not checked.
func (w *world) caveats() string {
	const most = 5
	var lines []string
	failures := w.listFailures(false)
	if len(failures) > most {
		failures = append(failures[:most], "…")
	}
	if len(failures) > 0 {
		lines = append([]string{"these errors count as correct results; to forbid one, panic in Do:"}, failures...)
	}
	return strings.Join(append(lines, w.replayer.Caveats()...), "\n")
}
