package rolling_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

var anything = model.Always("anything", func(model.View) error { return nil })

func TestUpgradesThatANodeRefuses(t *testing.T) {
	onlyOne := model.Migration{Convert: func(s counter1) (counter2, error) {
		if s.N > 1 {
			return counter2{}, errors.New("too high")
		}
		return counter2(s), nil
	}}
	forgetful := acting(func(*longer) {})
	forgetful.persist = func(longer) longer { return longer{} }
	tolerant := acting(count2)
	tolerant.upgrade.Compatible = func(_, _ model.Identity) bool { return true }
	withLimit := func(sys model.System) model.System {
		sys.Params = map[string]int{"limit": 1}
		return sys
	}
	for want, newer := range map[string]model.System{
		"cannot be upgraded: the field N has a value": pair(acting(func(*renamed) {})),
		"migration 1: too high":                       pair(acting(count2, onlyOne)),
		"Persist does not keep it":                    pair(forgetful),
		"has no method Persist":                       pair(acting(count2).agent),
		"new parameter limit, set its IsLocal":        withLimit(pair(acting(count2))),
		"refuses each packet of an old peer":          withLimit(pair(tolerant)),
	} {
		newer.Properties = []model.Property{anything}
		expect(t, rolling(t, pair(acting(count1)), newer, scenario.Rollout{}), "violated: "+want)
	}
}

// A node examines its disk only if its types have changed, and the copy of the older type has
// another name in any test.
func TestAFieldLeavesTheDisk(t *testing.T) {
	const premise = "the real builds keep the name and the package of counter2"
	forgetful := acting(count2)
	forgetful.persist = func(counter2) counter2 { return counter2{} }
	older, newer := pair(acting(count1)), pair(forgetful, anything)
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "holds: "+premise)

	r := expect(t, rolling(t, older, pair(acting(count2), anything), scenario.Rollout{}), "holds")
	if slices.ContainsFunc(r.Assumptions, func(a string) bool { return strings.Contains(a, premise) }) {
		t.Errorf("no field leaves the disk, but the verdict assumes %q", r.Assumptions)
	}

	// With one more type for interfaces, a node notices the upgrade whatever the names are.
	older.Values, newer.Values = []any{hello{}}, []any{hello{}}
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "holds: "+premise)
	newer.Values = append(newer.Values, plain{})
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "violated: Persist does not keep it")
}

func TestTheIdentityHasTheDeployedParameters(t *testing.T) {
	system := func(inTests, deployed int) model.System {
		a := model.Algorithm{
			Name: "counter", Params: []model.Param{{Name: "limit", Default: inTests, Max: 100}}, Deployed: map[string]int{"limit": deployed},
			Make: func(model.Config) model.System { return pair(acting(count2), neverFalls) },
		}
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		return sys
	}
	expect(t, rolling(t, system(1, 100), system(2, 100), scenario.Rollout{}), "holds")
	expect(t, rolling(t, system(1, 99), system(1, 100), scenario.Rollout{}), "violated: its parameters are map[limit:99]")
}

// The older version knows only the values up to 2, and lowers any other.
func TestRollbacks(t *testing.T) {
	older := pair(acting(count1))
	jump := func(s *counter2) { s.N = 3 }
	sys := rolling(t, older, pair(acting(jump), neverFalls), scenario.Rollout{})
	r := expect(t, sys, "violated: it never falls")
	var moves []string
	for _, step := range r.Violation.Path {
		moves = append(moves, step.Move)
	}
	if want := []string{"version-upgrade", "step", "version-rollback", "step"}; !slices.Equal(moves, want) {
		t.Errorf("the moves are %q, want %q", moves, want)
	}
	sys.Budgets[model.Rollbacks] = 0
	expect(t, sys, "holds")
	expect(t, rolling(t, older, pair(acting(jump, model.Migration{}), neverFalls), scenario.Rollout{}), "holds: no agent is rolled back after its migration")

	type marked struct {
		N      int
		IsHigh bool
	}
	rises := model.EachChange("it rises", func(_ model.ID, before, after marked) error { return failIf(after.N < before.N) })
	newer := pair(acting(func(s *marked) { *s = marked{3, true} }), rises)
	expect(t, rolling(t, older, newer, scenario.Rollout{Added: []string{"marked.IsHigh"}}), "holds: only if the older version accepts its disk")
}

// If both builds have the same package, the older node sees no reason to examine the disk.
func TestARollbackToAVersionThatPersistsLess(t *testing.T) {
	older := acting(func(*counter1) {})
	older.persist = func(counter1) counter1 { return counter1{} }
	expect(t, rolling(t, pair(older), pair(acting(count2), neverFalls), scenario.Rollout{}), "violated: it never falls")
}

func TestOtherFaultsKeepTheVersion(t *testing.T) {
	older, newer := acting(func(*counter1) {}), acting(func(s *counter2) { s.N = 2 })
	newer.fresh = func(model.ID) (counter2, []model.Message[int]) { return counter2{2}, nil }
	sys := rolling(t, pair(older), pair(newer, neverFalls), scenario.Rollout{})
	sys.Wipe, sys.Restart, sys.SlowRestarts = model.IDs(2), model.IDs(2), true
	sys.Budgets = map[model.Budget]int{model.Rollbacks: 0}
	expect(t, sys, "holds")

	sys.Upgrade = []model.ID{2}
	sys.Properties = []model.Property{model.Always("agent 1 is old", func(v model.View) error { return failIf(model.StateOf[counter2](v, 1).N > 0) })}
	expect(t, sys, "holds: agent 1 keeps the older version")

	sys.Upgrade, sys.Budgets[model.Restarts] = model.IDs(2), 0
	expect(t, sys, "violated: agent 1 is old")
}

func TestAgentsWithoutADisk(t *testing.T) {
	older, newer := pair(acting(count1)), pair(acting(count2), neverFalls)
	older.Agents[1] = model.Named("client", model.Of(acting(count1).agent))
	newer.Agents[1] = model.Named("client", model.Of(acting(count2).agent))
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "violated: it never falls")
	expect(t, rolling(t, older, newer, scenario.Rollout{Outside: []string{"client"}}), "holds: the stand-in client behaves as in the newer version")
}

func TestAnAssumptionThatHidesAMigrationIsACaveat(t *testing.T) {
	spoil := model.Migration{Convert: func(s counter1) (counter2, error) { return counter2{-s.N}, nil }}
	newer := pair(acting(count2, spoil), neverFalls)
	newer.Assumptions = []model.Assumption{{Name: "no disk is damaged", Holds: func(v model.View) bool {
		return min(model.StateOf[counter2](v, 1).N, model.StateOf[counter2](v, 2).N) >= 0
	}}}
	r := expect(t, rolling(t, pair(acting(count1)), newer, scenario.Rollout{}), "holds")
	if len(r.Caveats) != 1 || r.Caveats[0].Kind != explorer.CaveatPreventedFault {
		t.Errorf("the caveats are %v", r.Caveats)
	}
}

// strict panics if it finds a value of the newer version on its disk.
type strict struct{ durable[counter1, int] }

func (strict) Restart(_ model.ID, _ []model.ID, _ int, s counter1) (counter1, []model.Message[int]) {
	if s.N > 2 {
		panic("an unknown value")
	}
	return s, nil
}

func TestARollbackThatANodeAcceptsCanPanic(t *testing.T) {
	newer := pair(acting(func(s *counter2) { s.N = 3 }), anything)
	expect(t, rolling(t, pair(strict{acting(count1)}), newer, scenario.Rollout{}), "violated: an unknown value")
}

func TestASlowUpgradeWithoutADiskMissesMessages(t *testing.T) {
	sys := sending(0, peer)
	sys.Observer = model.Observe(false, func(hasMissed bool, e model.Event) bool { return hasMissed || e.Move.Kind == model.Miss })
	sys.Properties = []model.Property{model.Always("all arrive", func(v model.View) error { return failIf(model.ObserverOf[bool](v)) })}
	expect(t, rolling(t, sys, sys, scenario.Rollout{}), "holds")
	sys.SlowRestarts = true
	expect(t, rolling(t, sys, sys, scenario.Rollout{}), "violated: all arrive")
}

func TestSymmetry(t *testing.T) {
	sys := rolling(t, pair(acting(count1)), pair(acting(count2), neverFalls), scenario.Rollout{})
	sys.Symmetric = [][]model.ID{{1, 2}}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Symmetry: true})
	if err != nil || r.Verdict != explorer.Holds || r.States >= expect(t, sys, "holds").States {
		t.Errorf("got %+v, %v", r, err)
	}
}
