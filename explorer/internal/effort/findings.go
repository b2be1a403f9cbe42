package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/model"
)

// This file collects the findings of an effort, and keeps the searches that its report must show.

// Findings returns those of all searches so far.
func (e *Effort) Findings() *verdict.Findings { return &e.found }

// Decision returns what they mean.
func (e *Effort) Decision() *verdict.Decision { return &e.decision }

// Slot returns a place for the findings of a search that goes on; see Tell.
func (e *Effort) Slot() int {
	e.slots = append(e.slots, verdict.Findings{})
	return len(e.slots) - 1
}

// Tell replaces the findings in a slot. After a violation, it does nothing.
func (e *Effort) Tell(slot int, f verdict.Findings) {
	if !e.found.IsViolated() {
		e.slots[slot] = f
		e.decide()
	}
}

// Show makes a search the one of Answer.Shown, unless another has found a violation.
func (e *Effort) Show(s *search.Search) {
	if !e.found.IsViolated() {
		e.answer.Shown = s
	}
}

func (e *Effort) add(f verdict.Findings) { e.Tell(e.Slot(), f) }

func (e *Effort) decide() {
	e.found = verdict.Findings{IsEffort: true, IsFix: e.IsFix}
	for _, f := range e.slots {
		e.found = e.found.With(f)
	}
	e.decision = verdict.Decide(e.System, e.Properties, e.found)
}

// listener returns a Task.tell that fills a slot.
func (e *Effort) listener(slot int) func(news) {
	return func(n news) {
		if n.isFresh {
			e.Tell(slot, n.findings)
			e.keepWitnesses(n.findings, nil)
		}
		e.slots[slot].Sample = n.findings.Sample // it counts from the next decision on
	}
}

// learn fills a slot with the findings of a search of the system that is over. finder is for Answer.FoundBy.
func (e *Effort) learn(slot int, s *search.Search, finder string) {
	f := verdict.Of(s, s.Found != nil)
	if f.IsComplete && e.session.WantsActivities {
		f.Activities, f.Fields = s.Activities(), s.Fields(e.session.EnoughValues)
	}
	if f.IsViolated() && !e.found.IsViolated() {
		e.answer.Shown, e.answer.FoundBy = s, finder
	}
	e.Tell(slot, f)
	e.keepWitnesses(f, s)
}

// keepWitnesses keeps a search for each sometimes property that some findings have reached. source has found them, or is nil if it is
// not over. A search that only follows the path takes no memory, and shortens it.
func (e *Effort) keepWitnesses(f verdict.Findings, source *search.Search) {
	kept := e.answer.Witnesses
	for _, p := range e.Properties {
		found := f.Properties[p.Name]
		switch {
		case kept == nil || !found.IsReached || found.Path == nil:
		case source != nil && source == e.answer.Shown:
			kept[p.Name] = source
		case kept[p.Name] == nil:
			s, err := e.session.Alone("a witness").Follow(e.System, []model.Property{p}, *found.Path)
			if err != nil || !s.Checker.Properties[0].Reached() {
				s = source
			}
			kept[p.Name] = s
		}
	}
}

// Confirm makes the moves of a script in the system, and learns from that.
func (e *Effort) Confirm(t *Turn, script hunt.Script) error {
	s, err := t.Follow(e.System, e.Properties, script)
	if err != nil {
		return err
	}
	e.learnFromPath(t, s)
	return nil
}

// learnFromPath adds the findings of a search that has followed a script in the system.
func (e *Effort) learnFromPath(t *Turn, s *search.Search) {
	slot := e.Slot()
	e.learn(slot, s, t.step)
	e.slots[slot].Sample = verdict.Sample{Runs: e.slots[slot].Sample.Runs} // its moves were not chosen at random
}
