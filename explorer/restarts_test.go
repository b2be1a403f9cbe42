package explorer_test

import (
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
