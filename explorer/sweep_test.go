package explorer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/model"
)

// swept searches the first levels of a system, and gives all other work to the sweep.
func swept(t *testing.T, sys model.System) *explorer.Report {
	return spend(t, sys, explorer.Options{Depth: new(2)}, 40*littleWork, only(effort.Sweep))
}

func hasNoteWith(r *explorer.Report, text string) bool {
	return slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, text) })
}

func withOnlySafety(sys model.System) model.System {
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return !effort.IsSafety(p) })
	return sys
}

func TestTheSweepProves(t *testing.T) {
	sys := withOnlySafety(made(t, "raft", model.Config{}))
	for _, sys.TimersLast = range []bool{false, true} {
		r := swept(t, sys)
		if r.Verdict != explorer.Holds || !r.Effort.IsSymbolic || len(r.Caveats) > 0 || hasNoteWith(r, "sweep") {
			t.Errorf("timers last: %t; the system is %s, with the caveats %v and the notes %q", sys.TimersLast, r.Verdict, r.Caveats, r.Notes)
		}
	}
}

func TestAViolationOfTheSweepIsAHint(t *testing.T) {
	sys := withOnlySafety(made(t, "raft-oldterm", model.Config{}))
	isOfProof := func(c explorer.Caveat) bool { return strings.HasPrefix(c.Text, "a proof has met a violation") }
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || !slices.ContainsFunc(r.Caveats, isOfProof) {
		t.Errorf("the system is %s, with the caveats %v", r.Verdict, r.Caveats)
	}
	sys.Network = model.Bag // which can lack the violation
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || slices.ContainsFunc(r.Caveats, isOfProof) || !hasNoteWith(r, "is violated in a simpler system") {
		t.Errorf("on a bag, the system is %s, with the caveats %v and the notes %q", r.Verdict, r.Caveats, r.Notes)
	}
}

func TestTheSweepAsksForAProjection(t *testing.T) {
	sys := made(t, "raft", model.Config{Agents: 4})
	sys.Properties = []model.Property{model.Always("reads all", func(v model.View) error {
		for _, id := range v.Population() {
			v.State(id)
		}
		return nil
	})}
	if r := swept(t, sys); r.Verdict != explorer.Incomplete || !hasNoteWith(r, "model.AllAgents") {
		t.Errorf("the system is %s, with the notes %q", r.Verdict, r.Notes)
	}
}
