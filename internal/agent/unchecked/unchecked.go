// Package unchecked has the rules for what real nodes can do, although a search of their system has not tried it.
// A node applies them while it runs, and package validate applies them to traces.
package unchecked

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/model"
)

// AllowsLoss reports whether a system covers lost messages. A limit does not do, because nobody can count
// the messages that a killed process has lost.
func AllowsLoss(sys *model.System) bool {
	_, isLimited := sys.Budgets[model.Drops]
	return sys.Lossy && !isLimited
}

// AllowsCrash reports whether a system lets an agent stop for good.
func AllowsCrash(sys *model.System, id model.ID) bool {
	limit, isLimited := sys.Budgets[model.Crashes]
	isExcluded := isLimited && limit == 0
	return slices.Contains(sys.Crash, id) && !isExcluded
}

// PartitionsOf returns how often a system can cut the link between two agents.
func PartitionsOf(sys *model.System, a, b model.ID) int {
	severs := func(c model.Cut) bool { return c.Severs(a, b) || c.Severs(b, a) }
	if len(sys.Cuts) > 0 && !slices.ContainsFunc(sys.Cuts, severs) {
		return 0
	}
	return sys.Budgets[model.Partitions]
}

// LossFlags returns what explore needs to cover lost messages.
func LossFlags(sys *model.System) string {
	if sys.Lossy {
		return "--lossy and without --max-drops"
	}
	return "--lossy"
}

// Proposal returns a sentence if no search gives a start value to an agent at this point, and otherwise "". isFresh says
// that the agent has done nothing but begin, without a value. A system without any start values leaves them to its clients.
func Proposal(sys *model.System, id model.ID, isFresh bool) string {
	hasValues := func(starts map[model.ID]string) bool { return len(starts) > 0 }
	started := append(sys.StartOrder(), id) // nodes begin with the Starts by themselves
	startsAll := func(starts map[model.ID]string) bool {
		return !slices.ContainsFunc(started, func(agent model.ID) bool {
			_, isStarted := starts[agent]
			return !isStarted
		})
	}
	switch all := sys.AllStarts(); {
	case !isFresh:
		return fmt.Sprintf("agent %d has got a value after its beginning, but a search calls Start only once, on a fresh agent: "+
			"to check later values, make them messages or actions of kind Input", id)
	case slices.ContainsFunc(all, hasValues) && !slices.ContainsFunc(all, startsAll):
		return fmt.Sprintf("agent %d has got a value, but the checked system starts only other agents, or this one in their place: check it with --start %[1]d=VALUE too", id)
	}
	return ""
}

// Clock is the length of a tick on the node of an agent. It is 0 if the agent has no countdowns, or if it is not known.
type Clock struct {
	Agent model.ID
	Tick  time.Duration
}

// Drift returns a sentence if two clocks differ by more than the drift of the system, and otherwise "".
func Drift(sys *model.System, a, b Clock) string {
	fast, slow := a, b
	if slow.Tick < fast.Tick {
		fast, slow = b, a
	}
	if fast.Tick == 0 || fast.Tick == slow.Tick {
		return ""
	}
	longest := 0
	for _, c := range model.Countdowns(sys.Node(slow.Agent)) {
		longest = max(longest, c.Ticks)
	}
	lag := time.Duration(longest) * (slow.Tick - fast.Tick)
	drift := int((lag + fast.Tick - 1) / fast.Tick)
	if drift <= sys.Drift {
		return ""
	}
	return fmt.Sprintf("a tick lasts %s for agent %d and %s for agent %d, which is a drift of %d ticks, and the checked system allows %d: "+
		"give all nodes the same --timer, or check it with that System.Drift", fast.Tick, fast.Agent, slow.Tick, slow.Agent, drift, sys.Drift)
}

// Unnamed is the warning of a node that has peers, but no name of its cluster.
const Unnamed = "the cluster has no name, so a node of an earlier cluster can be taken for a peer, and can then change data or make healthy nodes exit: " +
	"give all nodes --cluster with a name that no other cluster has had"

// AllowsSlowRestart reports whether an agent of a system can be down for a while. A wipe is never slow.
func AllowsSlowRestart(sys *model.System, id model.ID) bool {
	return sys.SlowRestarts && slices.Contains(sys.Restart, id)
}
