package effort

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/sys/doubts"
	"github.com/caulk-go/caulk/model"
)

// This file gives the schedule its facts, above all the prover whose method has won in smaller settings.

// method is a search that can prove a system.
type method struct {
	kind schedule.Kind
	with relaxations // of its attempt
}

// win describes the search that has proved a system.
type win struct {
	method
	work   search.Work
	memory int64
}

func (t *Turn) method() method { return method{t.Kind, t.with} }

func (t *Turn) win() win { return win{t.method(), t.Work, t.memory} }

// favourite returns the strategy of a method, or nil if that is over. The method can be nil.
func (e *Effort) favourite(m *method) (found *Turn) {
	for _, t := range e.turns {
		if m == nil || t.IsOver || t.Kind != m.kind {
			continue
		}
		if found == nil || t.method() == *m {
			found = t
		}
	}
	return found
}

// lead returns the ladder that decides where the work goes, or nil.
func (e *Effort) lead() *climber {
	for _, c := range slices.Backward(e.climbers) {
		if !c.IsDone() {
			return c
		}
	}
	return nil
}

// facts returns what the schedule needs for the next slice, and brings the accounts up to date.
func (e *Effort) facts() schedule.Facts {
	for _, t := range e.turns {
		t.IsNeeded = t.IsNeeded || (t.isNeeded != nil && t.isNeeded(e))
	}
	f := schedule.Facts{Fails: e.found.Fails()}
	expected := e.expected
	if lead := e.lead(); lead != nil {
		expected = lead.winner
		done := float64(e.furthest(lead.winner).work)
		f.Ladder = &schedule.Ladder{
			Account: &lead.turn.Account, Price: lead.price, OfWhole: max(lead.ofWhole, done), Done: done,
			IsOfFix: lead.isFix, Needs: lead.needs, HasStep: lead.hasStep, OfStep: lead.ofStep,
		}
	}
	if winner := e.favourite(expected); winner != nil {
		f.Winner = &winner.Account
	}
	return f
}

// lastFacts is facts for the end of the effort.
func (e *Effort) lastFacts() schedule.Facts {
	hasDoubts := e.HasDoubts()
	f := e.facts()
	f.HasDoubts = hasDoubts
	return f
}

// HasDoubts reports whether a test would now fail for a caveat, or for something untested.
func (e *Effort) HasDoubts() bool {
	e.decide() // with the whole sample
	d := &e.decision
	isUntested := func(r verdict.Result) bool {
		isUnsampled := r.Kind.Liveness() && e.found.Sample.Runs[r.Name] == 0
		isOpen := r.Verdict == verdict.Incomplete && r.Kind != model.KindSometimes
		return r.Verdict == verdict.Untested || (isOpen && (r.Tested == 0 || isUnsampled))
	}
	return slices.ContainsFunc(d.Properties, isUntested) || slices.ContainsFunc(d.Caveats, e.session.FailsTest)
}

// FailsTest reports whether a caveat would fail the test that the searches are for.
func (x *Session) FailsTest(c verdict.Caveat) bool {
	return doubts.Fails(x.Ctx, string(c.Kind), cmp.Or(c.Property, c.Timer), c.IsOfSample)
}
