package pipelines

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// Strict twins accept a caveat by its timer, and prove their fix.
func TestProvedTwinsWithAnIdleTimer(t *testing.T) {
	scenario.RunTwins(t, []scenario.Twins{{
		Name:      "cap",
		Broken:    explorer.Twin{System: counters(4)},
		Fixed:     explorer.Twin{System: counters(3)},
		MustProve: true,
		Strict:    true,
		Accept:    []explorer.Caveat{{Kind: explorer.CaveatIdleTimer, Timer: "reset"}},
	}})
}

// A display tests the fields of Progress in their order. It relies on one piece of news in each call.
func TestProgressSwitchGetsTheBrokenTwin(t *testing.T) {
	var broken *explorer.Report
	options := explorer.Options{Effort: 1, Progress: func(p explorer.Progress) {
		switch {
		case p.Violated != "":
			t.Log(p.Violated, "is violated")
		case p.Broken != nil:
			broken = p.Broken
		}
	}}
	scenario.RunTwins(t, []scenario.Twins{{
		Name:    "cap",
		Broken:  explorer.Twin{System: counters(4)},
		Fixed:   explorer.Twin{System: counters(3)},
		Options: options,
	}})
	t.Cleanup(func() {
		if broken == nil {
			t.Error("the report of the broken twin has not arrived")
		}
	})
}

// A strict case states only the size of a system with a known bug. An empty Verdict accepts Violated.
func TestStrictCaseCountsABrokenSystem(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name:    "size",
		System:  counters(4),
		Options: explorer.Options{KeepGoing: true},
		Want:    scenario.Want{Strict: true, States: 112},
	}})
}

// A property of moves looks at one agent at a time, and so not at the order of independent steps.
func TestStrictNoticesWithALocalProperty(t *testing.T) {
	sys := greeters(model.EachChange("one greeting at a time", func(_ model.ID, before, after session) error {
		if after.Greetings > before.Greetings+1 {
			return errors.New("a greeting counts twice")
		}
		return nil
	}))
	want := scenario.Want{Verdict: explorer.Holds, Strict: true}
	scenario.Run(t, []scenario.Case{{Name: "restarts", System: sys, Want: want}})
}

// Only a crash breaks a connection, so only one end is left to learn of it. A property reads the network.
func TestStrictNoticesOfACrash(t *testing.T) {
	sys := greeters(model.Always("no greeting without a restart", func(v model.View) error {
		if len(v.InFlight()) > 0 || model.StateOf[session](v, 1).HasSent {
			return errors.New("a greeting was sent")
		}
		return nil
	}))
	sys.Restart = nil
	sys.SlowRestarts = false
	sys.Budgets = nil
	sys.Crash = []model.ID{2}
	want := scenario.Want{Verdict: explorer.Holds, Strict: true}
	scenario.Run(t, []scenario.Case{{Name: "crash", System: sys, Want: want}})
}

// A Change sets a budget. The system stays that of its algorithm, and has smaller settings.
func TestChangedBudgetWithASmallerProof(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name:      "three",
		Algorithm: new(own("polite", greeters(greetedOnce))),
		Change:    func(sys *model.System) { sys.Budgets[model.Restarts] = 3 },
		Options:   explorer.Options{Effort: 1},
		Want:      scenario.Want{Verdict: explorer.Holds, Proved: map[string]int{"max-restarts": 1}},
	}})
}
