package service

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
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
				return fmt.Errorf("%s waits for ever: %s", w.title(o.attempt), o.Call)
			}
		}
		return nil
	})}
	for i, j := range w.Jobs {
		all = append(all, model.Sometimes(j.Name+" succeeds", func(v model.View) bool {
			for _, s := range model.StatesOf[state](v) {
				if slices.ContainsFunc(s.Jobs, func(j progress) bool { return j.Job == i+1 && j.Ended == succeeded }) {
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

// failures lists the errors with which jobs have ended, sorted.
func (w *world) failures() []string {
	lines := map[string]bool{}
	for _, e := range w.effects.Range { //tidy:unordered into another map
		for a, how := range e.(*effect).ended { //tidy:unordered into another map
			if a.Job > 0 && how != succeeded {
				lines[w.title(a)+" ends: "+how] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(lines))
}

// caveats describes what a search without a violation has not checked.
func (w *world) caveats() string {
	const most = 5
	var lines []string
	failures := slices.DeleteFunc(w.failures(), func(line string) bool {
		return strings.Contains(line, context.DeadlineExceeded.Error()) || strings.Contains(line, ErrConflict.Error()) || strings.Contains(line, ErrEmpty.Error())
	})
	if len(failures) > most {
		failures = append(failures[:most], "…")
	}
	if len(failures) > 0 {
		lines = append([]string{"these errors count as correct results; to forbid one, panic in Do:"}, failures...)
	}
	if w.skipsDeadlines.Load() {
		lines = append(lines, "not checked: a context that expires while a goroutine waits for a mutex; there, only the call times out")
	}
	if w.memory.note != "" {
		lines = append(lines, w.memory.note, "so the search is larger; and other jobs run only while a job calls a fake, not between two uses of this memory")
	}
	return strings.Join(lines, "\n")
}
