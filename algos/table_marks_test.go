package algos_test

import (
	"fmt"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/algos/synod"
	"github.com/caulk-go/caulk/model"
)

// laterMarkRows has mark4 to mark7, each with faults that it tolerates and faults that
// break it. Each broken twin has a setting that shows its bug, and one that hides it.
func laterMarkRows() []row {
	one := starts(map[model.ID]string{1: "x"})
	two := starts(map[model.ID]string{1: "x", 2: "y"})
	three := starts(map[model.ID]string{1: "x", 2: "y", 3: "z"})
	none := map[string]int{"retries": 0}
	apart := map[string]int{"proposers": 2}
	everybody := []model.ID{1, 2, 3}
	oneClient := map[string]int{"clients": 1}
	twoCalls := map[string]int{"calls": 2}
	oneCall := map[string]int{"clients": 1, "calls": 1}
	forward := map[string]int{"forward": 1}
	short := map[string]int{"bytes": 1}
	deployed := map[string]int{"forward": 1, "bytes": 1}
	timed := map[string]int{"forward": 1, "bytes": 1, "timer": 1, "clients": 1, "calls": 2}
	strict := map[string]int{"forward": 2, "bytes": 1}
	large := map[string]int{"forward": 1, "large": 1, "keep": 1}
	largeTimed := map[string]int{"forward": 1, "large": 1, "keep": 1, "clients": 1, "calls": 2, "timer": 1}
	largeRounds := map[string]int{"forward": 1, "large": 1, "keep": 1, "clients": 1, "calls": 3, "rounds": 9}
	return []row{
		{algo: "mark4", setting: two, want: holds(5_483_330), long: true},
		{algo: "mark4", params: none, setting: both(two, competing), want: holds(3_507)},
		{algo: "mark4", want: holds(61)},
		{algo: "mark4", params: none, setting: three, want: holds(41_307), long: true},
		{algo: "mark4", agents: 4, params: none, setting: two, want: holds(56_747), long: true},
		{algo: "mark4", setting: both(two, wipe(1, 3)), want: violated("agreement", 9)},
		{algo: "mark4-forgets", want: violated("agreement", 8)},
		{algo: "mark4-forgets", setting: one, want: holds(49)},
		{algo: "mark4-belowpromise", want: violated("agreement", 8)},
		{algo: "mark4-belowpromise", setting: one, want: holds(61)},

		{algo: "mark5", params: none, setting: both(two, restarts(2, everybody...)), want: holds(34_688)},
		{algo: "mark5", params: none, setting: both(three, restarts(1, everybody...)), want: holds(191_322)},
		{algo: "mark5", setting: both(two, restarts(1, 3)), reduced: true, want: holds(1_378_232), long: true},
		{algo: "mark5", setting: both(two, wipe(1, 3)), want: violated("agreement", 9)},
		{algo: "mark5-forgetspromise", setting: restarts(1, 3), want: violated("agreement", 9)},
		{algo: "mark5-forgetspromise", params: none, want: holds(3_507)},
		{algo: "mark5-forgetsvote", setting: restarts(1, 3), want: violated("agreement", 9)},
		{algo: "mark5-forgetsvote", params: none, want: holds(3_507)},

		{algo: "mark6", setting: both(two, wipe(1, everybody...)), want: holds(486_996), long: true},
		{algo: "mark6", setting: both(two, wipe(2, 3)), reduced: true, want: holds(282_057), long: true},
		{algo: "mark6", setting: both(one, wipe(1, everybody...)), want: holds(5_292)},
		{algo: "mark6-promises", params: apart, setting: wipe(1, 1), reduced: true, want: violated("agreement", 21), long: true},
		{algo: "mark6-promises", setting: both(two, wipe(1, everybody...)), want: holds(483_271), long: true},
		{algo: "mark6-promises", setting: both(one, wipe(1, everybody...)), want: holds(5_260)},
		{algo: "mark6-nonce", params: apart, setting: wipe(1, 1), reduced: true, want: violated("agreement", 21), long: true},
		{algo: "mark6-nonce", setting: both(two, wipe(1, everybody...)), want: holds(325_717), long: true},
		{algo: "mark6-nonce", params: apart, want: holds(345_695), long: true},
		{algo: "mark6-nonce", setting: both(one, wipe(1, everybody...)), want: holds(4_888)},

		{algo: "mark7", want: holds(2_885_065), long: true},
		{algo: "mark7", params: twoCalls, reduced: true, want: holds(382_416), long: true},
		{algo: "mark7", params: oneClient, want: holds(499)},
		{algo: "mark7", params: oneClient, setting: restarts(1, everybody...), want: holds(1_554)},
		{algo: "mark7", setting: restarts(1, everybody...), reduced: true, want: holds(13_041), long: true},
		{algo: "mark7", setting: wipe(1, 3), reduced: true, want: violated("one log", 13), long: true},
		{algo: "mark7-twice", setting: restarts(1, 1, 2), reduced: true, want: violated("linearizable", 15), long: true},
		{algo: "mark7-twice", params: oneCall, want: holds(499)},
		{algo: "mark7-localread", reduced: true, want: violated("linearizable", 14), long: true},
		{algo: "mark7-localread", params: oneCall, want: holds(499)},

		{algo: "mark7", params: short, reduced: true, want: holds(4_383), long: true},
		{algo: "mark7-gap", params: short, reduced: true, want: violated("linearizable", 14), long: true},
		{algo: "mark7-gap", params: oneCall, want: holds(499)},
		{algo: "mark7", params: forward, setting: everyCallReturns, reduced: true, want: holds(27_569), long: true},
		{algo: "mark7", setting: everyCallReturns, reduced: true, want: violated("every call returns", 15), long: true},
		{algo: "mark7-starves", params: forward, reduced: true, want: violated("every call returns", 17), long: true},
		{algo: "mark7-starves", params: oneCall, want: holds(171)},
		{algo: "mark7", params: deployed, setting: restarts(1, everybody...), reduced: true, want: holds(43_223), long: true},
		{algo: "mark7", params: timed, setting: oneTimeout, reduced: true, want: holds(32_917), long: true},
		{algo: "mark7", params: deployed, setting: notUpgraded(1), reduced: true, want: holds(5_713), long: true},
		{algo: "mark7", params: deployed, setting: notUpgraded(2, 3), reduced: true, want: holds(6_049), long: true},

		{algo: "mark7", params: strict, setting: everyCallReturns, reduced: true, want: holds(18_857), long: true},
		{algo: "mark7", params: strict, setting: both(ordered, restarts(1, everybody...)), reduced: true, want: holds(73_143), long: true},
		{algo: "mark7", params: strict, setting: notUpgraded(1), reduced: true, want: holds(6_851), long: true},

		{algo: "mark7", params: large, reduced: true, want: holds(1_395_537), long: true},
		{algo: "mark7", params: large, setting: both(ordered, fetching), want: holds(75_849), long: true},
		{algo: "mark7", params: largeRounds, setting: everyCallReturns, reduced: true, want: holds(254_463), long: true},
		{algo: "mark7", params: large, setting: both(ordered, restarts(1, everybody...)), reduced: true, want: holds(644_137), long: true},
		{algo: "mark7", params: largeTimed, setting: both(ordered, oneTimeout), reduced: true, want: holds(377_707), long: true},
		{algo: "mark7", params: large, setting: both(ordered, notUpgraded(1)), want: holds(49_913), long: true},
		{algo: "mark7", params: large, setting: both(ordered, notUpgraded(2, 3)), want: holds(40_123), long: true},
		{algo: "mark7", params: large, setting: both(ordered, withLocalParams(forward, 2)), want: holds(24_695), long: true},
		{algo: "mark7", params: large, setting: both(ordered, withLocalParams(forward, 1, 3)), want: holds(45_478), long: true},
	}
}

// everyCallReturns adds the property that no client of mark7 needs a timeout on a network that keeps the order.
func everyCallReturns(s *model.System) {
	s.Network = model.Fifo
	s.Properties = append(s.Properties, model.AtEnd("every call returns", func(v model.View) error {
		for id, c := range model.StatesOf[paxoslog.Client](v) {
			if c.Waits {
				return fmt.Errorf("client %d waits", id)
			}
		}
		return nil
	}))
}

// fetching adds the property that a server of mark7 sometimes needs more than one piece.
func fetching(s *model.System) {
	s.Properties = append(s.Properties, model.Sometimes("a piece is fetched", func(v model.View) bool {
		return model.AnyInFlight(v, func(m paxoslog.Message) bool { return m.Body.Detail() == "fetch" })
	}))
}

func ordered(s *model.System) { s.Network = model.Fifo }

func oneTimeout(s *model.System) { s.Budgets = map[model.Budget]int{model.Timeouts: 1} }

// notUpgraded gives some agents the defaults of the local parameters.
func notUpgraded(ids ...model.ID) func(*model.System) { return withLocalParams(nil, ids...) }

func withLocalParams(params map[string]int, ids ...model.ID) func(*model.System) {
	return func(s *model.System) {
		other, err := s.WithLocalParams(params)
		if err != nil {
			panic(err)
		}
		for _, id := range ids {
			s.Agents[id-1] = other.Node(id)
		}
	}
}

// competing adds the properties that each of the two values is sometimes decided.
func competing(s *model.System) {
	for _, value := range []string{"x", "y"} {
		s.Properties = append(s.Properties, model.Sometimes(value+" decided", func(v model.View) bool {
			for _, a := range model.StatesOf[synod.Agent](v) {
				if a.Decided == value {
					return true
				}
			}
			return false
		}))
	}
}

// starts sets the agents that start.
func starts(who map[model.ID]string) func(*model.System) {
	return func(s *model.System) { s.Starts = who }
}

// both combines two changes of a setting.
func both(first, second func(*model.System)) func(*model.System) {
	return func(s *model.System) {
		first(s)
		second(s)
	}
}
