package explorer_test

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// repairer writes in Restart, but only after a step was interrupted.
type repairer struct{ bufferedWriter }

func (repairer) Restart(_ model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	if disk.First != disk.Second {
		return files{2, 2}, nil
	}
	return disk, nil
}

func TestVerdictNamesWritesOfRestart(t *testing.T) {
	type budgets = map[model.Budget]int
	var receives, acts bufferedWriter
	receives.receive = func(files, model.Message[ticket]) (files, []model.Message[ticket]) { return files{1, 1}, nil }
	acts.actions = action("save", func(s files) (files, []model.Message[ticket], bool) { return files{1, 1}, nil, s.First == 0 })
	named := []string{"no second fault interrupts the writes of Restart in agent 2"}
	for name, c := range map[string]struct {
		agent   model.Node
		budgets budgets
		want    []string
	}{
		"two restarts":       {model.Of(repairer{receives}), budgets{model.Restarts: 2}, named},
		"after an action":    {model.Of(repairer{acts}), budgets{model.Restarts: 2}, named},
		"no limit":           {model.Named("store", model.Of(repairer{receives})), nil, named},
		"one of each":        {model.Of(repairer{receives}), budgets{model.Restarts: 1, model.PowerFailures: 1}, named},
		"two power failures": {model.Of(repairer{receives}), budgets{model.Restarts: 0, model.PowerFailures: 2}, named},
		"one restart":        {model.Of(repairer{receives}), budgets{model.Restarts: 1}, nil},
		"nothing to repair":  {model.Of(repairer{}), budgets{model.Restarts: 2}, nil},
		"Restart only reads": {model.Of(receives), budgets{model.Restarts: 2, model.PowerFailures: 2}, nil},
	} {
		sys := writes(writer{}, 0)
		sys.Agents[1], sys.Budgets = c.agent, c.budgets
		file := filepath.Join(t.TempDir(), "search")
		cutAt(t, sys, explorer.Options{}, explore(t, sys, explorer.Options{}).States-1, file)
		for _, o := range append(searches(), explorer.Options{Resume: file}) {
			if r := explore(t, sys, o); !slices.Equal(r.Assumptions, c.want) {
				t.Errorf("%s, %s: the assumptions are %q, not %q", name, o.Search, r.Assumptions, c.want)
			}
		}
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
