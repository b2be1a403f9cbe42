package twins

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// A fix can stop the work and still send all messages, like a bank that never charges. It then leaves a field as it is. But so
// does a real fix, if that field only records the bug. The two differ in whether the broken twin changes the field in a good run: one
// that ends, or goes on, without a violation. This file samples such runs.

const (
	movesOfRuns = 4000 // for all runs together

	// A run of this length stands for an infinite one, in which a change counts only if half of the run follows it.
	movesOfLongRun = 200
)

func anyField(search.Field) bool { return true }

// likeChangedIn returns a function that selects the fields which a search has changed, in any setting. A proof reads only
// these, because a constant field needs its whole table. That saves a tenth of the time of twins/diverge in the corpus.
func likeChangedIn(s *search.Search) func(search.Field) bool {
	paths := map[string]bool{}
	for f, isChanged := range s.Fields(anyField) { //tidy:unordered it fills a set
		paths[f.Path] = paths[f.Path] || isChanged
	}
	return func(f search.Field) bool { return paths[f.Path] }
}

// changedInGoodRuns returns those of some fields that a system changes in a good run. It can miss some.
func changedInGoodRuns(ctx context.Context, sys model.System, properties []model.Property, fields map[search.Field]bool) map[search.Field]bool {
	changed := map[search.Field]bool{}
	sys.Properties = properties
	s, err := stepper.New(&sys, 0)
	if err != nil {
		return changed
	}
	w := walker{Stepper: s, fields: fields, random: rand.New(rand.NewPCG(0, 0))}
	for number := 0; w.moves < movesOfRuns && len(changed) < len(fields) && ctx.Err() == nil; number++ {
		found, err := w.run(number%2 == 0)
		if err != nil { // beyond the states of its searches, a broken twin can break the rules for handlers
			break
		}
		maps.Copy(changed, found)
	}
	return changed
}

type walker struct {
	*stepper.Stepper
	fields map[search.Field]bool
	random *rand.Rand
	moves  int

	delivered map[call.Envelope]bool // in this run, since their senders last sent them
}

// run returns the fields that a random run changes, or nil if that is not good. A calm run has no faults, no timeouts while a
// message can arrive, and no message that a set repeats, because most bugs need one of these.
func (w *walker) run(isCalm bool) (changed map[search.Field]bool, err error) {
	changed, w.delivered = map[search.Field]bool{}, map[call.Envelope]bool{}
	var before stepper.State
	var early map[search.Field]bool
	at, err := w.StartAt(w.random.IntN(len(w.System().AllStarts())))
	for length := 0; err == nil; length++ {
		w.moves++
		if at.IsZero() || w.Failures(at) != nil || w.StepFailures(before, at) != nil { // the zero state follows a panic
			return nil, nil
		}
		w.noteChanges(changed, before, at)
		switch length {
		case movesOfLongRun / 2:
			early = maps.Clone(changed)
		case movesOfLongRun:
			return w.ifGoalsHold(at, early), nil
		}
		moves, err := w.movesFor(at, isCalm)
		if err != nil {
			return nil, err
		}
		if len(moves) == 0 {
			failures, err := w.EndFailures(at)
			if failures != nil || err != nil {
				return nil, err
			}
			return w.ifGoalsHold(at, changed), nil
		}
		move := moves[w.random.IntN(len(moves))]
		if move.Move.Kind == model.Deliver && w.System().Network == model.Set {
			w.delivered[move.Envelope] = true
		}
		for _, m := range move.Sent {
			delete(w.delivered, m)
		}
		before, at = at, move.Next
	}
	return nil, err
}

// movesFor returns the moves among which a run chooses, or none if it can end. It stays within the boundary.
func (w *walker) movesFor(at stepper.State, isCalm bool) ([]stepper.Choice, error) {
	moves, err := w.Moves(at)
	moves = slices.DeleteFunc(moves, func(m stepper.Choice) bool {
		if m.Panic != nil {
			return false
		}
		isWithin, _ := w.Within(m.Next) // after an error, it is false
		isRough := m.Move.Kind.Fault() || m.Move.Kind == model.Deliver && w.delivered[m.Envelope]
		return !isWithin || m.Next.Equal(at) || isCalm && isRough
	})
	if !slices.ContainsFunc(moves, func(m stepper.Choice) bool { return !m.Move.Kind.Fault() }) {
		return nil, err
	}
	isDelivery := func(m stepper.Choice) bool { return m.Move.Kind == model.Deliver }
	if isCalm && slices.ContainsFunc(moves, isDelivery) {
		moves = slices.DeleteFunc(moves, func(m stepper.Choice) bool { return !isDelivery(m) })
	}
	return moves, err
}

func (w *walker) noteChanges(changed map[search.Field]bool, before, after stepper.State) {
	isOpen := func(f search.Field) bool { return w.fields[f] && !changed[f] }
	for _, id := range w.System().Population() {
		if before.IsZero() || before.Local(id) == after.Local(id) || !call.Runs(before.Local(id)) || !call.Runs(after.Local(id)) {
			continue
		}
		old := search.ValuesOf(w.System(), id, w.Local(before, id).State, isOpen)
		for f, value := range search.ValuesOf(w.System(), id, w.Local(after, id).State, isOpen) { //tidy:unordered it fills a set
			if was, had := old[f]; had && value != was { // an upgrade can add a field
				changed[f] = true
			}
		}
	}
}

// ifGoalsHold returns some fields, or nil unless the goal of each liveness property is true in the last state of a run.
func (w *walker) ifGoalsHold(last stepper.State, fields map[search.Field]bool) map[search.Field]bool {
	for _, p := range w.System().Properties {
		if !p.Kind.Liveness() {
			continue
		}
		if _, holds, _ := w.Satisfies(last, p.Name); !holds { // after an error, it is false
			return nil
		}
	}
	return fields
}
