package rolling_test

import (
	"errors"
	"iter"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type (
	counter1 struct{ N int }
	counter2 struct{ N int }
	renamed  struct{ count int }
)

func count1(s *counter1) { s.N = min(s.N+1, 2) }
func count2(s *counter2) { s.N = min(s.N+1, 2) }

func failIf(isWrong bool) error {
	if isWrong {
		return errors.New("it is wrong")
	}
	return nil
}

var neverFalls = model.EachChange("it never falls", func(_ model.ID, before, after counter2) error { return failIf(after.N < before.N) })

func TestPropertiesSeeWhatAMigrationErases(t *testing.T) {
	spec := model.Spec[int]{Starts: []int{0}, Next: func(n int, step func(string, int)) { step("count", n+1) }}
	first := func(v model.View) int { return model.StateOf[counter2](v, 1).N }
	hasFallen := model.Observe(false, func(hasFallen bool, e model.Event) bool {
		return hasFallen || (e.Move.Kind == model.Restart && e.After.(counter2).N < e.Before.(counter2).N)
	})
	for _, p := range []model.Property{
		neverFalls,
		model.EveryStep("by steps", func(before, after model.View) error { return failIf(first(after) < first(before)) }),
		model.Refines("by refinement", spec, first),
		model.Always("by the observer", func(v model.View) error { return failIf(model.ObserverOf[bool](v)) }),
	} {
		for want, migrations := range map[string][]model.Migration{"holds": nil, "violated: " + p.Name: {renaming("N", "_")}} {
			sys := rolling(t, pair(acting(count1)), pair(acting(count2, migrations...)), scenario.Rollout{})
			sys.Properties, sys.Observer = []model.Property{p}, hasFallen // they can be set afterwards
			expect(t, sys, want)
		}
	}
}

func TestPropertiesDoNotSkipOldAgents(t *testing.T) {
	type lock1 struct{ Owns bool }
	type lock2 struct{ Owns bool }
	type held struct{ Holds bool }
	older := pair(acting(func(s *lock1) { s.Owns = true }))
	discard := renaming("Owns", "_")

	exclusive := model.EachPair("one owner", func(_ model.ID, a lock2, _ model.ID, b lock2) error { return failIf(a.Owns && b.Owns) })
	expect(t, rolling(t, older, pair(acting(func(*lock2) {}, discard), exclusive), scenario.Rollout{}), "violated: one owner")

	counted := model.AllAgents("one holder", func(_ model.ID, s held) bool { return s.Holds }, func(all iter.Seq2[model.ID, bool]) error {
		for _, holds := range all {
			if !holds {
				return nil
			}
		}
		return errors.New("all hold it")
	})
	newer := pair(acting(func(*held) {}, discard), counted)
	expect(t, rolling(t, older, newer, scenario.Rollout{}), `error: does not supply the field "Holds"`)
	views := []scenario.View{{Field: "Holds", Value: func(s lock1) bool { return s.Owns }}}
	expect(t, rolling(t, older, newer, scenario.Rollout{Views: views}), "violated: one holder")
}

func TestAVolatileFieldIsRenamed(t *testing.T) {
	older, newer := acting(count1), acting(func(s *renamed) { s.count = 2 })
	older.persist = func(counter1) counter1 { return counter1{} }
	newer.persist = func(renamed) renamed { return renamed{} }
	isFull := func(v model.View) bool { return model.StateOf[renamed](v, 1).count == 2 }
	for _, p := range []model.Property{
		model.AtEnd("at the end", func(v model.View) error { return failIf(!isFull(v)) }),
		model.EventuallyAlways("for ever", isFull),
	} {
		check := func(r scenario.Rollout, want string) {
			t.Helper()
			expect(t, rolling(t, pair(older), pair(newer, p), r), want)
		}
		check(scenario.Rollout{}, `error: the field "count"`)
		check(scenario.Rollout{Views: []scenario.View{{Field: "count", Value: func(s counter1) int { return s.N }}}}, "holds")
		check(scenario.Rollout{Views: []scenario.View{{Value: func(s counter1) renamed { return renamed{s.N} }}}}, "holds")
		check(scenario.Rollout{Added: []string{"renamed.count"}}, "violated: "+p.Name)
	}
}

func TestEachFieldNeedsASupply(t *testing.T) {
	type job1 struct{ ID int }
	type job2 struct{ ID, Priority int }
	type state1 struct {
		Role string
		Jobs [1]job1
	}
	type state2 struct {
		Role int
		Jobs [1]job2
	}
	older := pair(acting(func(s *state1) { s.Jobs[0].ID = 1 }))
	newer := pair(acting(func(*state2) {}), model.Sometimes("a job", func(v model.View) bool { return model.StateOf[state2](v, 1).Jobs[0].ID == 1 }))
	role := []scenario.View{{Field: "Role", Value: func(state1) int { return 0 }}}
	expect(t, rolling(t, older, newer, scenario.Rollout{}), `error: the field "Jobs.Priority" (new as "job2.Priority") or the field "Role" (its`)
	expect(t, rolling(t, older, newer, scenario.Rollout{Views: role, Added: []string{"state2.Priority"}}), `error: supply the field "Jobs.Priority"`)
	expect(t, rolling(t, older, newer, scenario.Rollout{Added: []string{"job2.Priority", "state2.Role", ""}}), `error: supply the field "Role"`)
	expect(t, rolling(t, older, newer, scenario.Rollout{Views: role, Added: []string{"job2.Priority"}}), "holds: has zero for job2.Priority")

	newer.Properties = []model.Property{model.Always("it reads no state", func(v model.View) error { return failIf(v.Crashed(1)) })}
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "holds")
}

func TestASentinelErrorOfAnOldAgent(t *testing.T) {
	type state struct{ Err error }
	errOld, errNew := errors.New("corrupt"), errors.New("corrupt")
	older := acting(func(s *state) { s.Err = errOld })
	older.persist = func(state) state { return state{} }
	sound := model.EachAgent("sound", func(_ model.ID, s state) error { return failIf(errors.Is(s.Err, errNew)) })
	newer := pair(acting(func(*state) {}), sound)
	newer.Values = []any{errors.New("another")}
	expect(t, rolling(t, pair(older), newer, scenario.Rollout{}), `error: the field "Err"`)
	newer.Values = []any{errNew}
	expect(t, rolling(t, pair(older), newer, scenario.Rollout{}), "violated: sound")
}

func TestInvalidRollouts(t *testing.T) {
	view := func(field string, value any) func(*model.System, *scenario.Rollout) {
		return func(_ *model.System, r *scenario.Rollout) { r.Views = []scenario.View{{Field: field, Value: value}} }
	}
	for want, change := range map[string]func(newer *model.System, r *scenario.Rollout){
		"give it a function":          view("N", nil),
		"let it take the older state": view("N", func(counter2) int { return 0 }),
		"has no field M":              view("M", func(counter1) int { return 0 }),
		"the path leads into a int":   view("N.M", func(counter1) int { return 0 }),
		"it returns a bool":           view("N", func(counter1) bool { return true }),
		`no agent has the role "x"`:   func(_ *model.System, r *scenario.Rollout) { r.Outside = []string{"x"} },
		"none can be upgraded":        func(_ *model.System, r *scenario.Rollout) { r.Outside = []string{""} },
		"adds and removes none":       func(s *model.System, _ *scenario.Rollout) { s.Agents = s.Agents[:1] },
		"the newer one fifo":          func(s *model.System, _ *scenario.Rollout) { s.Network = model.Fifo },
		"the same Starts":             func(s *model.System, _ *scenario.Rollout) { s.OtherStarts = []map[model.ID]string{{}} },
		"begin in a Snapshot": func(s *model.System, _ *scenario.Rollout) {
			s.Snapshot = &model.Snapshot{Locals: make([]model.Local, 2)}
		},
		"only two versions":       func(s *model.System, r *scenario.Rollout) { *s = rolling(t, *s, *s, *r) },
		"it has only one version": func(s *model.System, _ *scenario.Rollout) { s.Upgrade = []model.ID{1} },
	} {
		newer, r := pair(acting(count2)), scenario.Rollout{}
		change(&newer, &r)
		if _, err := scenario.Rolling(pair(acting(count1)), newer, r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAViewForOneOfTwoNewerTypes(t *testing.T) {
	keeps := model.EachChange("it keeps its count", func(_ model.ID, before, after renamed) error { return failIf(after.count < before.count) })
	views := []scenario.View{{Field: "count", Value: func(s counter1) int { return s.N }}}
	for want, field := range map[string]string{"holds": "count", "violated: it keeps": "_"} {
		newer := pair(acting(count2), keeps, neverFalls)
		newer.Agents[1] = model.Of(acting(func(*renamed) {}, renaming("N", field)))
		expect(t, rolling(t, pair(acting(count1)), newer, scenario.Rollout{Views: views}), want)
	}
}

func TestEachTypeWithAViewedFieldNeedsAView(t *testing.T) {
	type wide struct{ N int64 }
	newer := pair(acting(count2), neverFalls)
	newer.Agents[1] = model.Of(acting(func(*wide) {}))
	views := []scenario.View{{Field: "N", Value: func(s counter1) int { return s.N }}}
	_, err := scenario.Rolling(pair(acting(count1)), newer, scenario.Rollout{Views: views})
	if want := "let it return a int64"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	views = append(views, scenario.View{Field: "N", Value: func(s counter1) int64 { return int64(s.N) }})
	expect(t, rolling(t, pair(acting(count1)), newer, scenario.Rollout{Views: views}), "holds")
}

func TestTheVerdictSaysThatRemovedFieldsAreNotSeen(t *testing.T) {
	type lock struct{ N, Owner int }
	older := pair(acting(func(s *lock) { s.Owner = 1 }))
	newer := pair(acting(count2, renaming("Owner", "_")), neverFalls)
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "holds: a field that only the older version has matters to no property")
}
