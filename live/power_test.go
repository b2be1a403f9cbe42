package live_test

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// folder replaces a file by a new one.
type folder struct {
	written, synced, oldDeleted bool
	writes                      live.Writes
}

func (f *folder) write(field *bool) {
	*field = true
	f.writes.Done()
}

func (f *folder) syncFirst(live.Send[letter]) {
	f.write(&f.written)
	f.synced = true
	f.write(&f.oldDeleted)
}

func (f *folder) syncLast(live.Send[letter]) {
	f.write(&f.written)
	f.write(&f.oldDeleted)
	f.synced = true
}

func TestPowerFailsWithinAStep(t *testing.T) {
	type action = live.Action[folder, letter]
	sys := func(actions ...action) model.System {
		nodes := live.New(live.Adapter[folder, letter]{
			New: func(model.ID, []model.ID) *folder { return &folder{} },
			Restart: func(_ model.ID, _ []model.ID, old *folder) *folder {
				return &folder{written: old.written, synced: old.written, oldDeleted: old.oldDeleted}
			},
			Actions:      actions,
			Writes:       func(f *folder) *live.Writes { return &f.writes },
			PowerFailure: func(f *folder) { f.written = f.synced },
		})
		stays := model.Always("a file stays", func(v model.View) error {
			if f := nodes.Object(v, 1); f.oldDeleted && !f.written {
				return errors.New("both files are gone")
			}
			return nil
		})
		return model.System{Agents: nodes.Agents(1), Budgets: map[model.Budget]int{model.PowerFailures: 1}, Properties: []model.Property{stays}}
	}
	first, last := action{Name: "sync first", Do: (*folder).syncFirst}, action{Name: "sync last", Do: (*folder).syncLast}
	lost := scenario.Want{Verdict: explorer.Violated, Property: "a file stays", Moves: new(1)}
	scenario.Run(t, []scenario.Case{
		{Name: "sync first", System: sys(first), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "sync last", System: sys(last), Want: lost},
		{Name: "both lead to one state", System: sys(last, first), Want: lost},
	})
}

func TestVerdictNamesWritesOfRestart(t *testing.T) {
	replace := func(f *folder) *folder {
		f.syncFirst(nil)
		return f
	}
	writeOnce := func(f *folder) *folder {
		f.write(&f.written)
		return f
	}
	for name, c := range map[string]struct {
		restart     func(old *folder) *folder
		assumptions int
	}{
		"the old counter": {replace, 1},
		"a new counter":   {func(*folder) *folder { return replace(&folder{}) }, 1},
		"both counters":   {func(old *folder) *folder { return writeOnce(&folder{written: writeOnce(old).written}) }, 1},
		"one write":       {writeOnce, 0},
		"no write":        {func(old *folder) *folder { return new(*old) }, 0},
	} {
		nodes := live.New(live.Adapter[folder, letter]{
			New:     func(model.ID, []model.ID) *folder { return replace(&folder{}) },
			Restart: func(_ model.ID, _ []model.ID, old *folder) *folder { return c.restart(old) },
			Writes:  func(f *folder) *live.Writes { return &f.writes },
		})
		sys := model.System{Agents: nodes.Agents(1), Restart: []model.ID{1}}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Assumptions) != c.assumptions {
			t.Errorf("%s: the assumptions are %q; want %d", name, r.Assumptions, c.assumptions)
		}
	}
}
