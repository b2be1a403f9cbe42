package explorer_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// climber counts to 30. At 3, it can also stop for good, in the state -3.
type climber struct{}

func (climber) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (climber) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (climber) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{
		{Name: "climb", Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n >= 0 && n < 30 }},
		{Name: "stop", Do: func(n int) (int, []model.Message[int], bool) { return -n, nil, n == 3 }},
		{Name: "jump", Do: func(n int) (int, []model.Message[int], bool) { return -4, nil, n == -3 }},
	}
}

func TestAResumedSearchJudgesThePropertiesOfToday(t *testing.T) {
	height := func(v model.View) int { return model.StateOf[int](v, 1) }
	isNot := func(n int) func(model.View) error {
		return func(v model.View) error {
			if height(v) == n {
				return errors.New("it is forbidden")
			}
			return nil
		}
	}
	with := func(properties ...model.Property) model.System {
		return model.System{Name: "climb", Agents: []model.Node{model.Of(climber{})}, Properties: properties}
	}
	never := func(n int) model.System { return with(model.Always("p", isNot(n))) }
	atEnd := func(n int) model.System { return with(model.AtEnd("p", isNot(n))) }
	reaches := func(n int) model.System {
		return with(model.Sometimes("p", func(v model.View) bool { return height(v) == n }))
	}
	onlyAt := func(n int) model.System {
		return with(model.Always("p", isNot(99)).When(func(v model.View) bool { return height(v) == n }))
	}
	neverFrom := func(n int) model.System {
		return with(model.EveryStep("p", func(before, after model.View) error { return errors.Join(isNot(n)(before), isNot(99)(after)) }))
	}
	stopsAt := func(n int, sys model.System) model.System {
		sys.Boundary = func(v model.View) bool { return height(v) != n }
		return sys
	}
	for name, c := range map[string]struct {
		then, now model.System
		keepGoing bool
		says      string // empty: the search goes on
	}{
		"a state":           {then: never(99), now: never(2), says: `"p" has changed`},
		"a move":            {then: neverFrom(99), now: neverFrom(2), says: `"p" has changed`},
		"an end":            {then: atEnd(99), now: atEnd(-4), says: `"p" has changed`},
		"a goal":            {then: reaches(2), now: reaches(99), says: `"p" has changed`},
		"a condition":       {then: onlyAt(2), now: onlyAt(99), says: `"p" has changed`},
		"a former bug":      {then: never(-3), now: never(99), keepGoing: true, says: `"p" has changed`},
		"the boundary":      {then: stopsAt(-3, never(-4)), now: stopsAt(99, never(-4)), says: "the boundary"},
		"a lower boundary":  {then: stopsAt(99, never(99)), now: stopsAt(2, never(99)), says: "the boundary"},
		"one more":          {then: never(99), now: with(model.Always("p", isNot(99)), model.Always("q", isNot(2))), says: "the list of properties"},
		"a later state":     {then: never(99), now: never(25)},
		"the same boundary": {then: stopsAt(-3, never(-4)), now: stopsAt(-3, never(-4))},
	} {
		file := filepath.Join(t.TempDir(), "search")
		o := explorer.Options{KeepGoing: c.keepGoing}
		want := explore(t, c.now, o)
		cutAt(t, c.then, o, 15, file)
		stored, _ := os.ReadFile(file) // cutAt has found it
		o.Resume, o.Checkpoint = file, file
		r := explore(t, c.now, o)
		notes := strings.Join(r.Notes, "\n")
		if r.Verdict != want.Verdict || !strings.Contains(notes, c.says) || strings.Contains(notes, "searched again") != (c.says != "") {
			t.Errorf("%s: %s, want %s; the notes are %q", name, r.Verdict, want.Verdict, notes)
		}
		if kept, _ := os.ReadFile(file + ".old"); c.says != "" && !bytes.Equal(kept, stored) {
			t.Errorf("%s: the old checkpoint is lost", name)
		}
	}
}

func TestAResumedSearchHasTheCaveatsOfToday(t *testing.T) {
	with := func(p model.Property, mayCrash bool) model.System {
		assumption := model.Assumption{Name: "a", Holds: func(v model.View) bool { return mayCrash || !v.Crashed(1) }}
		fine := model.Always("fine", func(model.View) error { return nil })
		return model.System{
			Name: "climb", Agents: []model.Node{model.Of(climber{})}, Crash: []model.ID{1},
			Assumptions: []model.Assumption{assumption}, Properties: []model.Property{fine, p},
		}
	}
	right, wrong := model.EachAgent("p", func(model.ID, int) error { return nil }), model.EachAgent("p", func(model.ID, string) error { return nil })
	for name, systems := range map[string][2]model.System{
		"the type is corrected": {with(wrong, true), with(right, true)},
		"no crash is allowed":   {with(right, true), with(right, false)},
	} {
		file := filepath.Join(t.TempDir(), "search")
		cutAt(t, systems[0], explorer.Options{}, 15, file)
		want, r := explore(t, systems[1], explorer.Options{}), explore(t, systems[1], explorer.Options{Resume: file})
		if r.Verdict != want.Verdict || !slices.Equal(r.Caveats, want.Caveats) {
			t.Errorf("%s: %s with %v, want %s with %v", name, r.Verdict, r.Caveats, want.Verdict, want.Caveats)
		}
	}
}

func TestASearchKeepsTheCheckpointOfAnother(t *testing.T) {
	file := filepath.Join(t.TempDir(), "search")
	sys := wiped(t, "mark3", 3)
	cutAt(t, sys, explorer.Options{}, 20, file)
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{MaxStates: 5, Checkpoint: file})
	if !strings.Contains(text(err), "resume it, choose another name, or remove it") {
		t.Errorf("the error is %v", err)
	}
	if saved, err := explorer.ReadCheckpoint(file); err != nil || saved.States < 20 {
		t.Errorf("the checkpoint has %d states: %v", saved.States, err)
	}
}
