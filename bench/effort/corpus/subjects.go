package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/bench/effort/corpus/assign"
	"github.com/caulk-go/caulk/bench/effort/corpus/diverge"
	"github.com/caulk-go/caulk/bench/effort/corpus/expect"
	"github.com/caulk-go/caulk/bench/effort/corpus/handoff"
	"github.com/caulk-go/caulk/bench/effort/corpus/hotstuff"
	"github.com/caulk-go/caulk/bench/effort/corpus/ibft"
	"github.com/caulk-go/caulk/bench/effort/corpus/isr"
	"github.com/caulk-go/caulk/bench/effort/corpus/joint"
	"github.com/caulk-go/caulk/bench/effort/corpus/mesh"
	"github.com/caulk-go/caulk/bench/effort/corpus/nonvoter"
	"github.com/caulk-go/caulk/bench/effort/corpus/oneballot"
	"github.com/caulk-go/caulk/bench/effort/corpus/preupgrade"
	"github.com/caulk-go/caulk/bench/effort/corpus/rebalance"
	"github.com/caulk-go/caulk/bench/effort/corpus/reconfig"
	"github.com/caulk-go/caulk/bench/effort/corpus/sequencer"
	"github.com/caulk-go/caulk/bench/effort/corpus/snapshot"
	"github.com/caulk-go/caulk/bench/effort/corpus/staging"
	"github.com/caulk-go/caulk/bench/effort/corpus/standby"
	"github.com/caulk-go/caulk/bench/effort/corpus/timetravel"
	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/bench/effort/rounds"
	"github.com/caulk-go/caulk/bench/users/dbft"
	"github.com/caulk-go/caulk/bench/users/lease"
	"github.com/caulk-go/caulk/bench/users/prevote"
	"github.com/caulk-go/caulk/bench/users/txn"
	"github.com/caulk-go/caulk/examples/protocols/fencing"
	"github.com/caulk-go/caulk/examples/protocols/splitbrain"
	"github.com/caulk-go/caulk/examples/protocols/splitlocks"
	"github.com/caulk-go/caulk/examples/protocols/staleisr"
	"github.com/caulk-go/caulk/examples/protocols/viewchange"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/serialread"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/zyzzyva"
)

// names returns those of all tests. Each begins with what its test wants: "holds/", "violated/",
// "sample/" or "twins/". One that begins with "smaller/" wants a violation, which is much easier to
// find in a smaller setting. One that begins with "part/" has no aim, and wants a proof of some setting.
// For "recall/", see recall.go.
func names() []string {
	all := slices.Concat(slices.Collect(maps.Keys(cases())), slices.Collect(maps.Keys(pairs())))
	slices.Sort(all)
	return all
}

// cases returns the tests of single systems, by their names.
func cases() map[string]scenario.Case {
	all := map[string]scenario.Case{}
	add := func(prefix string, want scenario.Want, systems map[string]explorer.Twin) {
		for name, s := range systems { //tidy:unordered it fills a map
			o := explorer.Options{Algorithm: s.Algorithm, Shift: needsShift(s.Algorithm), Effort: largerEfforts[prefix+name]}
			if s.Algorithm == isr.Algorithm { // its liveness needs another network
				o.Properties = isr.Safety
			}
			all[prefix+name] = scenario.Case{Name: name, System: s.System, Options: o, Want: want}
		}
	}
	add("holds/", scenario.Want{Verdict: explorer.Holds}, correct())
	add("violated/", scenario.Want{Verdict: explorer.Violated}, broken())
	add("smaller/", scenario.Want{Verdict: explorer.Violated}, oversized())
	add("recall/", scenario.Want{}, mistaken())
	add("sample/", scenario.Want{NoViolation: true}, unproved())
	add("part/", provesPart("one leader", "terms", 2), map[string]explorer.Twin{"reconfig": variant(&reconfig.Algorithm, 1)})
	add("part/", provesPart("nothing lost", "changes", 1), map[string]explorer.Twin{"queue": with(&queue.Algorithm, nil)})
	add("part/", provesWhole(), map[string]explorer.Twin{"alllogs": {System: withEnd(allLogs(8))}})

	// Each has a timer that never expires: in isr for a lagging follower, in serialread for
	// a request that is always answered first, and in standby those that only the other role uses.
	for _, name := range []string{"holds/isr-small", "holds/serialread", "holds/standby"} {
		c := all[name]
		c.Want.Accept = []explorer.Caveat{{Kind: explorer.CaveatIdleTimer}}
		all[name] = c
	}
	return all
}

// largerEfforts contains those that are not 1.
var largerEfforts = map[string]int{"holds/sequencer": 2}

// provesPart wants a proof of a property in a setting with at least a value of a parameter. It states
// no verdict, so the effort has no aim.
func provesPart(property, param string, least int) scenario.Want {
	isLarge := func(s explorer.SmallerSetting) bool {
		value, isLowered := s.Lowered[param]
		return slices.Contains(s.Holds, property) && (!isLowered || value >= least)
	}
	return scenario.Want{Check: func(r *explorer.Report) error {
		if r.Verdict == explorer.Holds || slices.ContainsFunc(r.Effort.Smaller, isLarge) {
			return nil
		}
		return fmt.Errorf("%q is proved in no setting with %s=%d", property, param, least)
	}}
}

// provesWhole is provesPart for all properties in the system itself.
func provesWhole() scenario.Want {
	return scenario.Want{Check: func(r *explorer.Report) error {
		if r.Verdict != explorer.Holds {
			return errors.New("the system is not proved")
		}
		return nil
	}}
}

func correct() map[string]explorer.Twin {
	fiveServers := included("raft", model.Config{Agents: 5})
	sys := &fiveServers.System
	sys.Restart, sys.Crash = sys.Persistent(), sys.Population()
	sys.Budgets = map[model.Budget]int{model.Restarts: 2, model.Crashes: 1, model.Partitions: 1}
	smallISR := with(isr.Algorithm, map[string]int{"producers": 1, "versions": 3})
	smallISR.System.Budgets[model.Restarts] = 0
	return map[string]explorer.Twin{
		"abd":           withFaults(included("abd", model.Config{})),
		"alllogs":       {System: allLogs(8)},
		"assign2":       with(&assign.Algorithm, nil),
		"assign3":       with(&assign.Algorithm, map[string]int{"workers": 3}),
		"sequencer":     variant(sequencer.Algorithm(), 1),
		"diverge":       variant(&diverge.Algorithm, 1),
		"handoff":       variant(&handoff.Algorithm, 1),
		"standby":       variant(&standby.Algorithm, 1),
		"txn":           variant(&txn.Algorithm, 1),
		"mark5":         rivals(),
		"election4":     included("election", model.Config{Agents: 4}),
		"fencing3":      {System: fencing.System(true, 3, 2)},
		"ibft":          variant(&ibft.Algorithm, 1),
		"isr-small":     smallISR,
		"leaseread5":    included("leaseread", model.Config{Agents: 5}),
		"mark7":         withFaults(included("mark7", model.Config{})),
		"master":        withFaults(included("master", model.Config{})),
		"raft4":         withFaults(included("raft", model.Config{Agents: 4})),
		"raft5":         fiveServers,
		"raft5-budgets": {System: withFaults(included("raft", model.Config{Agents: 5, Params: map[string]int{"terms": 3}})).System}, // no size can be lowered
		"serialread":    {System: serialread.System(true, false)},
		"timetravel":    variant(&timetravel.Algorithm, 1),
		"twophase9":     twoPhase(9),
		"twophase11":    twoPhase(11),
		"twophase12":    twoPhase(12),
		"zab":           withFaults(included("zab", model.Config{})),
	}
}

// rivals returns mark5 with five agents, two proposals and a restart. It has an observer.
func rivals() explorer.Twin {
	s := included("mark5", model.Config{Agents: 5})
	s.System.Starts = map[model.ID]string{1: "x", 2: "y"}
	s.System.Restart = s.System.Persistent()
	if s.System.Budgets == nil {
		s.System.Budgets = map[model.Budget]int{}
	}
	s.System.Budgets[model.Restarts] = 1
	return s
}

func oversized() map[string]explorer.Twin {
	return map[string]explorer.Twin{
		"oneballot": with(&oneballot.Algorithm, nil),
		"staging":   with(&staging.Algorithm, map[string]int{"keys": 6, "pushers": 4}),
		"txn":       with(&txn.Algorithm, map[string]int{"parts": 5, "txns": 5}),
	}
}

func broken() map[string]explorer.Twin {
	all := map[string]explorer.Twin{
		"dbft":         variant(&dbft.Algorithm, 0),
		"deepbug":      {System: fullLog(280)},
		"fencing":      {System: fencing.System(false, 5, 3)},
		"hotstuff":     variant(&hotstuff.Algorithm, 0),
		"ibft":         variant(&ibft.Algorithm, 0),
		"lease":        variant(&lease.Algorithm, 0),
		"lease-second": variant(&lease.Algorithm, 1), // the fix is incomplete
		"mesh":         variant(&mesh.Algorithm, 0),
		"nonvoter":     variant(&nonvoter.Algorithm, 0),
		"prevote":      variant(&prevote.Algorithm, 0),
		"quorumoftwo":  {System: hotstuff.SmallQuorum()},
		"raft-oldterm": included("raft-oldterm", model.Config{Agents: 5}),
		"reconfig":     variant(&reconfig.Algorithm, 0),
		"splitbrain":   {System: splitbrain.System(false)},
		"splitlocks":   {System: splitlocks.System(false, -1)},
		"staleisr":     {System: staleisr.System(false, 4, 2, 3)},
		"standby":      variant(&standby.Algorithm, 0),
		"txn":          variant(&txn.Algorithm, 0),
		"viewchange":   {System: viewchange.System(false)},
		"zyzzyva":      {System: zyzzyva.System(false)},
	}
	for _, bug := range rounds.Bugs() {
		chosen := []rounds.Mistake{rounds.OldestCertificate, rounds.ForgetsCertificate, rounds.TwoEpochs, rounds.AnyEpochs, rounds.FinalizesTip}
		if slices.Contains(chosen, bug.Mistake) {
			all[string(bug.Mistake)] = explorer.Twin{System: bug.Protocol(bug.Mistake)}
		}
	}
	return all
}

// unproved returns correct systems that an effort of 1 does not prove.
func unproved() map[string]explorer.Twin {
	return map[string]explorer.Twin{
		"dbft":      variant(&dbft.Algorithm, 1),
		"isr":       with(isr.Algorithm, nil),
		"endless":   {System: logicalClocks()},
		"nonvoter":  variant(&nonvoter.Algorithm, 1),
		"prevote":   variant(&prevote.Algorithm, 1),
		"staleisr1": {System: staleisr.System(true, 3, 1, 1)},
		"txn":       variant(&txn.Algorithm, 1),
	}
}

// pairs returns the tests of twins, by their names.
func pairs() map[string]scenario.Twins {
	all := map[string]scenario.Twins{}
	add := func(name string, broken, fixed explorer.Twin, property string) {
		o := explorer.Options{Shift: needsShift(fixed.Algorithm)}
		all["twins/"+name] = scenario.Twins{Name: name, Broken: broken, Fixed: fixed, Options: o, Property: property, MustProve: true}
	}
	for a, property := range map[*model.Algorithm]string{ //tidy:unordered it fills a map
		&dbft.Algorithm:       "no fork",
		&diverge.Algorithm:    "no acknowledged record is lost",
		&handoff.Algorithm:    "every shard runs",
		&staging.Algorithm:    "the client is told the truth",
		&hotstuff.Algorithm:   "no fork",
		&ibft.Algorithm:       "agreement",
		&mesh.Algorithm:       "",
		&nonvoter.Algorithm:   "a leader",
		&prevote.Algorithm:    "a leader",
		&reconfig.Algorithm:   "one leader",
		&standby.Algorithm:    "",
		&timetravel.Algorithm: "a running cluster keeps its claims",
		&txn.Algorithm:        "nothing acknowledged is lost",
	} {
		add(a.Name, variant(a, 0), variant(a, 1), property)
	}
	add("sequencer", variant(sequencer.Algorithm(), 0), variant(sequencer.Algorithm(), 1), "the sequencer knows every acknowledged write")
	add("preupgrade", variant(preupgrade.Algorithm(), 0), variant(preupgrade.Algorithm(), 1), "a leader is elected")
	reusing := func(fixed int) explorer.Twin {
		return with(&expect.Algorithm, map[string]int{"fixed": fixed, "reuse": 1})
	}
	add("expect", reusing(0), reusing(1), "the pods match the set")
	for name, system := range map[string]func(isFixed bool) model.System{ //tidy:unordered likewise
		"fencing":    func(isFixed bool) model.System { return fencing.System(isFixed, 5, 3) },
		"splitlocks": func(isFixed bool) model.System { return splitlocks.System(isFixed, -1) },
		"staleisr":   func(isFixed bool) model.System { return staleisr.System(isFixed, 4, 2, 3) },
	} {
		add(name, explorer.Twin{System: system(false)}, explorer.Twin{System: system(true)}, "")
	}
	for _, a := range natural() {
		all["twins/"+a.Name] = scenario.Twins{Name: a.Name, Broken: variant(a, 0), Fixed: variant(a, 1), MustProve: true, Strict: true}
	}
	// The fix is proved with four agents, of which none ever has to back off.
	withoutBackoff := all["twins/mesh"]
	withoutBackoff.Accept = []explorer.Caveat{{Kind: explorer.CaveatLostActivity}}
	all["twins/mesh"] = withoutBackoff
	// The standby has idle timers, as in holds/standby, and the fix is that it takes no part in a view change.
	withIdleStandby := all["twins/standby"]
	withIdleStandby.Accept = []explorer.Caveat{{Kind: explorer.CaveatIdleTimer}, {Kind: explorer.CaveatLostActivity}}
	all["twins/standby"] = withIdleStandby
	// With late ends, an effort of 1 proves no setting of nonvoter that has the bug.
	atBothEnds := all["twins/nonvoter"]
	atBothEnds.Broken.System.MaxBehind = new(0)
	atBothEnds.Fixed.System.MaxBehind = new(0)
	all["twins/nonvoter"] = atBothEnds
	maps.Copy(all, mended())
	return all
}

// natural returns models of public bug reports that have their neighbouring features and the usual faults.
func natural() []*model.Algorithm {
	return []*model.Algorithm{joint.Algorithm, rebalance.Algorithm, snapshot.Algorithm}
}

// needsShift reports whether the terms of an algorithm grow for ever. It can be nil.
func needsShift(a *model.Algorithm) bool { return a == &nonvoter.Algorithm || a == &prevote.Algorithm }

// variant returns the system of an algorithm with a value of its parameter "fixed".
func variant(a *model.Algorithm, fixed int) explorer.Twin {
	return with(a, map[string]int{"fixed": fixed})
}

func with(a *model.Algorithm, params map[string]int) explorer.Twin {
	return explorer.Twin{System: must(a.System(model.Config{Params: params})), Algorithm: a}
}

func included(name string, c model.Config) explorer.Twin {
	a := must(model.FindAlgorithm(algos.All(), name))
	return explorer.Twin{System: must(a.System(c)), Algorithm: a}
}

func twoPhase(managers int) explorer.Twin {
	return included("twophase", model.Config{Params: map[string]int{"managers": managers}})
}

func withFaults(s explorer.Twin) explorer.Twin {
	s.System = s.System.WithFaults()
	return s
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
