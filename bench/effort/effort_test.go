package main

import (
	"testing"

	"github.com/caulk-go/caulk/bench/effort/rounds"
	"github.com/caulk-go/caulk/examples/protocols/fencing"
	"github.com/caulk-go/caulk/examples/protocols/staleisr"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/scenario"
)

func TestMistakesCanBePlanted(t *testing.T) {
	checkout.Require(t)
	t.Chdir("../..")
	var mistakes []subject
	for _, suite := range []string{"mistakes", "stalls"} {
		some, err := subjectsOf(suite)
		if err != nil || len(some) == 0 {
			t.Fatalf("%s has %d mistakes: %v", suite, len(some), err)
		}
		mistakes = append(mistakes, some...)
	}
	for _, m := range mistakes {
		if _, err := m.plant("."); err != nil {
			t.Error(err)
		}
		if _, _, err := m.system(); err != nil {
			t.Errorf("%s: %s", m.Name, err)
		}
	}
}

func TestHalfOfEachSuiteIsSetAside(t *testing.T) {
	checkout.Require(t)
	t.Chdir("../..")
	for _, suite := range []string{"bugs", "rounds", "mistakes", "stalls"} {
		tuning, _ := halfOf(suite, "tuning")
		aside, err := halfOf(suite, "aside")
		if err != nil || len(aside) == 0 || len(aside) != len(tuning) {
			t.Errorf("%s has %d bugs for tuning, and %d that are set aside; the error is %v", suite, len(tuning), len(aside), err)
		}
	}
}

// The first needs votes that are late in view after view, and the second a split in which only one side times out.
func TestHotStuff(t *testing.T) {
	longtest.Require(t)
	var cases []scenario.Case
	for _, m := range []rounds.Mistake{rounds.AnyThreeChain, rounds.QuorumOfTwo} {
		want := scenario.Want{Verdict: explorer.Violated, Property: "no fork"}
		cases = append(cases, scenario.Case{Name: string(m), System: rounds.HotStuff(m), Options: explorer.Options{Effort: 1}, Want: want})
	}
	scenario.Run(t, cases)
}

// Breadth first answers none of these in a minute.
func TestProtocols(t *testing.T) {
	longtest.Require(t)
	effort := explorer.Options{Effort: 1}
	broken := func(name, property string) scenario.Case {
		return scenario.Case{Name: name, System: protocols()[name], Options: effort, Want: scenario.Want{Verdict: explorer.Violated, Property: property}}
	}
	scenario.Run(t, []scenario.Case{
		broken("fencing", "nothing acknowledged is cut off"),
		broken("staleisr", "leaders have what was acknowledged"),
		broken("splitlocks", "somebody decides"),
		{Name: "fencing fixed", System: fencing.System(true, 3, 2), Options: effort, Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "staleisr fixed", System: staleisr.System(true, 3, 1, 2), Options: effort, Want: scenario.Want{Verdict: explorer.Incomplete, NoViolation: true}},
	})
}
