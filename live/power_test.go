package live_test

import (
	"errors"
	"fmt"
	"strings"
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

func TestAFaultInterruptsRestart(t *testing.T) {
	replace := func(f *folder) *folder {
		f.syncFirst(nil)
		return f
	}
	writeOnce := func(f *folder) *folder {
		f.write(&f.written)
		return f
	}
	for name, c := range map[string]struct {
		restart func(old *folder) *folder
		says    string // the verdict, or a part of the error; the system has no messages, so it is untested at best
	}{
		"the old counter": {replace, "violated"},
		"a new counter":   {func(*folder) *folder { return replace(&folder{}) }, "a copy of the storage"},
		"both counters":   {func(old *folder) *folder { return writeOnce(&folder{written: writeOnce(old).written}) }, "a copy of the storage"},
		"one write":       {writeOnce, "untested"},
		"no write":        {func(old *folder) *folder { return new(*old) }, "untested"},
	} {
		nodes := live.New(live.Adapter[folder, letter]{
			New: func(model.ID, []model.ID) *folder { return &folder{} },
			Restart: func(_ model.ID, _ []model.ID, old *folder) *folder {
				if name == "the old counter" && old.written && !old.oldDeleted {
					panic("the replacement is half done")
				}
				return c.restart(old)
			},
			Writes: func(f *folder) *live.Writes { return &f.writes },
		})
		sys := model.System{Agents: nodes.Agents(1), Restart: []model.ID{1}, Properties: []model.Property{model.Always("fine", func(model.View) error { return nil })}}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		said := fmt.Sprint(err)
		if err == nil {
			said = string(r.Verdict)
		}
		if !strings.Contains(said, c.says) {
			t.Errorf("%s: %s; want %q", name, said, c.says)
		}
	}
}
