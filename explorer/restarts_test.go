package explorer_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// compactor empties its first file into the second at a restart. It does so in two writes, and one of
// their orders leaves a moment in which both files are empty.
type compactor struct {
	scripted[files, ticket]
	deletesFirst bool
}

func (compactor) Fresh(model.ID, []model.ID, int) (files, []model.Message[ticket]) {
	return files{First: 1}, nil
}

func (compactor) Persist(s files) files      { return s }
func (compactor) PowerFailure(files) []files { return nil }

func (compactor) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	return files{Second: max(disk.First, disk.Second)}, nil
}

func (c compactor) Writes(before, after files) []files {
	if c.deletesFirst {
		return []files{{after.First, before.Second}}
	}
	return []files{{before.First, after.Second}}
}

// fragile loses its data only if two restarts in a row are interrupted. Second counts these.
type fragile struct{ compactor }

func (fragile) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	return files{First: disk.First}, nil
}

func (fragile) DescribesRewrites() {}

func (fragile) Writes(before, _ files) []files {
	if before.Second > 0 {
		return []files{{}}
	}
	return []files{{before.First, 1}}
}

// sloppy has Write in place of Writes.
type sloppy struct{ scripted[files, ticket] }

func (sloppy) Persist(s files) files    { return s }
func (sloppy) Write(_, _ files) []files { return nil }

func (sloppy) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	return disk, nil
}

func TestAMisspeltWritesIsACaveat(t *testing.T) {
	fine := model.Always("fine", func(model.View) error { return nil })
	r := explore(t, model.System{Agents: []model.Node{model.Of(sloppy{})}, Restart: []model.ID{1}, Properties: []model.Property{fine}}, explorer.Options{})
	if len(r.Caveats) != 1 || !strings.Contains(r.Caveats[0].Text, "no method Writes, so the faults of its method Write never happen") {
		t.Errorf("the caveats are %+v", r.Caveats)
	}
}

func TestAFaultInterruptsRestart(t *testing.T) {
	type budgets = map[model.Budget]int
	broken := model.Of(compactor{deletesFirst: true})
	for name, c := range map[string]struct {
		agent   model.Node
		budgets budgets
		isSlow  bool
		label   string // of the move that loses the data; empty: none does
	}{
		"one restart":        {broken, budgets{model.Restarts: 1}, false, ""},
		"one power failure":  {broken, budgets{model.Restarts: 0, model.PowerFailures: 1}, false, ""},
		"the right order":    {model.Of(compactor{}), nil, false, ""},
		"two restarts":       {broken, budgets{model.Restarts: 2}, false, "Restart 1 and in its restart is interrupted after write 1"},
		"slow restarts":      {broken, budgets{model.Restarts: 2}, true, "Restart 1 and in its restart is interrupted after write 1"},
		"no limit":           {model.Named("store", broken), nil, false, "Restart 1 and in its restart is interrupted after write 1"},
		"one of each":        {broken, budgets{model.Restarts: 1, model.PowerFailures: 1}, false, "and in its restart"},
		"two power failures": {broken, budgets{model.Restarts: 0, model.PowerFailures: 2}, false, "1: loses power and in its restart loses power after write 1"},
		"two are too few":    {model.Of(fragile{}), budgets{model.Restarts: 2}, false, ""},
		"three in a row":     {model.Of(fragile{}), budgets{model.Restarts: 3}, false, "after write 1 and in its restart"},
	} {
		stays := model.Always("the data stays", func(v model.View) error {
			if model.StateOf[files](v, 1) == (files{}) {
				return errors.New("both files are empty")
			}
			return nil
		})
		sys := model.System{Agents: []model.Node{c.agent}, Restart: []model.ID{1}, Budgets: c.budgets, SlowRestarts: c.isSlow, Properties: []model.Property{stays}}
		for _, o := range append(searches(), explorer.Options{Effort: 1}) {
			r := explore(t, sys, o)
			isFound := r.Violation != nil && slices.ContainsFunc(r.Violation.Path, func(s trace.Step) bool { return strings.Contains(s.Label, c.label) })
			if isFound != (c.label != "") {
				t.Errorf("%s, %s: %s, with the violation %+v", name, o.Search, r.Verdict, r.Violation)
			}
		}
	}
}

// booting counts its restarts in First, with a write of its own. Second counts those that have ended.
type booting struct{ compactor }

func (booting) Fresh(model.ID, []model.ID, int) (files, []model.Message[ticket]) { return files{}, nil }

func (booting) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	return files{disk.First + 1, disk.Second + 1}, nil
}

func (booting) Label(s files) string { return fmt.Sprint(s) }

func (booting) Writes(before, after files) []files { return []files{{after.First, before.Second}} }

func TestEachFaultInARowSpendsItsBudget(t *testing.T) {
	type budgets = map[model.Budget]int
	atMost := func(boots int) []model.Property {
		return []model.Property{model.Always("few boots", func(v model.View) error {
			return errorIf(model.StateOf[files](v, 1).First+model.StateOf[files](v, 2).First > boots)
		})}
	}
	var working booting // a proof needs a move that is no fault
	working.actions = action("work", func(s files) (files, []model.Message[ticket], bool) { return files{s.First, 9}, nil, s.Second == 0 })
	for name, sys := range map[string]model.System{
		"restarts":      {Budgets: budgets{model.Restarts: 3}},
		"slow restarts": {Budgets: budgets{model.Restarts: 3}, SlowRestarts: true},
		"both faults":   {Budgets: budgets{model.Restarts: 1, model.PowerFailures: 2}},
		"on a set":      {Budgets: budgets{model.PowerFailures: 3}, Network: model.Set},
		"on fifo":       {Budgets: budgets{model.Restarts: 3}, Network: model.Fifo},
		"with cuts":     {Budgets: budgets{model.Restarts: 3, model.Partitions: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			sys.Agents = []model.Node{model.Of(working), model.Of(booting{})}
			if sys.Budgets[model.Restarts] > 0 {
				sys.Restart = []model.ID{1, 2}
			}
			sys.Properties = atMost(3)
			want := reference(sys)
			compareCounts(t, engineCounts(t, sys, 1, want), want)
			if r := explore(t, sys, explorer.Options{Search: explorer.DFS}); r.Verdict != explorer.Holds {
				t.Errorf("depth first, the system is %s, with the violation %+v", r.Verdict, r.Violation)
			}
			if err := compareDirectWalks(&sys, 1, map[model.MoveKind]bool{}); err != nil {
				t.Error(err)
			}
			if sys.Network == model.Set {
				if r := swept(t, sys); r.Verdict != explorer.Holds || !r.Effort.IsBySweep {
					t.Errorf("after a sweep, the system is %s, with the effort %+v", r.Verdict, r.Effort)
				}
			}
			sys.Properties = nil
			newSymbolicClaims().compareStates(t, sys, symbolic.Options{})
		})
	}
}

// uninterrupted is a compactor whose Restart v0.2.0 has not asked for its writes.
type uninterrupted struct{ compactor }

func (uninterrupted) Writes(_, _ files) []files { return nil }

func TestAnOlderCheckpointGetsTheFaultsInARow(t *testing.T) {
	stays := model.EachAgent("the data stays", func(_ model.ID, s files) error { return errorIf(s == files{}) })
	sys := model.System{Agents: []model.Node{model.Of(uninterrupted{})}, Restart: []model.ID{1}, Properties: []model.Property{stays}}
	older := bytes.Replace(checkpointOf(t, sys, explorer.Options{Depth: new(1)}), []byte(`"revision":5`), []byte(`"revision":3`), 1)
	file := filepath.Join(t.TempDir(), "search")
	if err := os.WriteFile(file, seal(older), 0o666); err != nil {
		t.Fatal(err)
	}
	sys.Agents[0] = model.Of(compactor{deletesFirst: true})
	if r := explore(t, sys, explorer.Options{Resume: file}); r.Violation == nil || !hasNoteWith(r, "searched again from the start") {
		t.Errorf("the system is %s, with the notes %q", r.Verdict, r.Notes)
	}
}

func TestEndlessFaultsInARowAreAnError(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(booting{})}, Restart: []model.ID{1}}
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err == nil || !strings.Contains(err.Error(), "more than 200 different disks") {
		t.Errorf("the error is %v", err)
	}
}

// replacer has only its first file on disk. Its Writes relies on a step that changes this file.
type replacer struct{ scripted[files, ticket] }

func (replacer) Persist(s files) files      { return files{First: s.First} }
func (replacer) PowerFailure(files) []files { return nil }

func (replacer) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	return disk, nil
}

func (replacer) Writes(before, after files) []files {
	if before.First == after.First {
		panic("the step has not changed the disk")
	}
	return nil
}

// rewriter deletes the file in every step, and writes it again.
type rewriter struct{ replacer }

func (rewriter) Writes(_, _ files) []files { return []files{{First: -1}} }
func (rewriter) DescribesRewrites()        {}

func TestStepThatWritesTheSameAgain(t *testing.T) {
	type budgets = map[model.Budget]int
	var ignores, receives, acts, changes replacer
	receives.receive = func(s files, _ model.Message[ticket]) (files, []model.Message[ticket]) { return files{s.First, 1}, nil }
	changes.receive = func(s files, _ model.Message[ticket]) (files, []model.Message[ticket]) {
		return files{First: s.First + 1}, nil
	}
	acts = changes
	acts.actions = action("save", func(s files) (files, []model.Message[ticket], bool) { return files{s.First, 1}, nil, s.Second == 0 })
	named := []string{"a step of agent 2 writes nothing if it leaves the disk as it was"}
	for name, c := range map[string]struct {
		agent   model.Node
		budgets budgets
		verdict explorer.Verdict
		want    []string
	}{
		"a message":               {model.Of(receives), budgets{model.Restarts: 1}, explorer.Holds, named},
		"an action":               {model.Named("store", model.Of(acts)), nil, explorer.Holds, named},
		"a power failure":         {model.Of(acts), budgets{model.Restarts: 0, model.PowerFailures: 1}, explorer.Holds, named},
		"no fault":                {model.Of(acts), budgets{model.Restarts: 0}, explorer.Holds, nil},
		"every step changes it":   {model.Of(changes), budgets{model.Restarts: 1}, explorer.Holds, nil},
		"described":               {model.Of(rewriter{ignores}), budgets{model.Restarts: 1}, explorer.Violated, nil},
		"described, power fails":  {model.Of(rewriter{ignores}), budgets{model.Restarts: 0, model.PowerFailures: 1}, explorer.Violated, nil},
		"described, and no fault": {model.Of(rewriter{acts}), budgets{model.Restarts: 0}, explorer.Holds, nil},
	} {
		sys := writes(writer{}, 0)
		sys.Agents[1], sys.Budgets = c.agent, c.budgets
		sys.Properties = []model.Property{model.Always("the file stays", func(v model.View) error {
			if model.StateOf[files](v, 2).First < 0 {
				return errors.New("it is gone")
			}
			return nil
		})}
		reports := []*explorer.Report{exploreReduced(t, sys, explorer.Options{}, 1)}
		for _, o := range searches() {
			reports = append(reports, explore(t, sys, o))
		}
		for _, r := range reports {
			if r.Verdict != c.verdict || !slices.Equal(r.Assumptions, c.want) {
				t.Errorf("%s, %s: %s, assuming %q; want %s, assuming %q", name, r.Search, r.Verdict, r.Assumptions, c.verdict, c.want)
			}
		}
	}
}
