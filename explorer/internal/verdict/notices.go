package verdict

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// noteIgnoredNotices adds a note for each type of agents whose method Disconnected is never called.
// That can explain a violation as well as hide one.
func (j *judge) noteIgnoredNotices() {
	for _, node := range j.sys.Agents {
		clause := audit.IgnoredNotices(node)
		if j.sys.Network != model.TCP && call.HasDisconnected(node) {
			clause = fmt.Sprintf("has a method Disconnected, which is never called, because the network is %s: only tcp has connections", j.sys.Network)
		}
		if clause == "" {
			continue
		}
		note := fmt.Sprintf("the agent %s %s", audit.AgentType(node), clause)
		if !slices.Contains(j.Notes, note) {
			j.Notes = append(j.Notes, note)
		}
	}
}

// checkNotices says if Disconnected has never run, or if the system can tell the model's breaks from
// real ones.
func (j *judge) checkNotices() {
	if !call.HasNotices(j.sys) {
		return
	}
	if !j.Evidence.Notices.HasRun {
		note := "the method Disconnected never ran" + j.extent()
		if !canBreak(j.sys, 1) {
			note += ": allow a fault that breaks a connection, such as a disconnect"
		}
		j.Notes = append(j.Notes, note)
		return
	}
	if witness := j.witnessOfLateEnds(); witness != "" {
		j.add(LateEnd, "", "a real node can still receive or lose a message after its peer was told of the break, which no search tries, and %s can show that: "+
			"accept this if nothing relies on a notice to fence off the peer", witness)
	}
}

// witnessOfLateEnds names what can show that one end has learned of a break later, or returns "".
//
// A node hears of a break before any message that depends on it. So a late step of one end could as
// well have come before the break, unless something sees the order of independent steps, or two
// breaks demand opposite orders. For that, news must travel around a ring of connections. Only
// nodes pass on the news of a break, so with a stand-in in that ring, one break is enough.
func (j *judge) witnessOfLateEnds() string {
	sys, seen := j.sys, j.Evidence.Notices
	observed := slices.DeleteFunc(sys.Population(), func(id model.ID) bool { return sys.Observer == nil || !sys.Observer.Sees(id) })
	switch {
	case !seen.HasEffect, len(seen.Used) == 0:
	case sys.HasCountdowns():
		return "a countdown"
	case len(observed) > 1:
		return "the observer"
	case seen.SeesOrder:
		return "a property that sees the order of steps"
	case slices.ContainsFunc(j.checked, func(p model.Property) bool { return j.found.Properties[p.Name].ReadsNetwork }):
		return "a property that reads the messages in flight"
	case canBreak(sys, 1) && sharesStandIn(sys, seen.Used):
		return "a stand-in that both use"
	case canBreak(sys, 2) && hasRing(seen.Used, len(sys.Agents)):
		return "a second break"
	}
	return ""
}

// canBreak reports whether so many connections can break whose ends keep running.
func canBreak(sys *model.System, count int) bool {
	drops, isLimited := sys.Budgets[model.Drops]
	losesAny := sys.Lossy && !isLimited
	return losesAny || drops+sys.Budgets[model.Disconnects] >= count || sys.Budgets[model.Partitions] > 0
}

// sharesStandIn reports whether both ends of a connection also use an agent that a player could
// replace: it has another role, and is not told of breaks.
func sharesStandIn(sys *model.System, connections map[[2]model.ID]bool) bool {
	for _, third := range sys.Population() {
		role := sys.Node(third).Role()
		if role == "" || model.Notice.Concerns(sys, third) {
			continue
		}
		uses := func(id model.ID) bool {
			return connections[[2]model.ID{min(id, third), max(id, third)}] && sys.Node(id).Role() != role
		}
		for ends := range connections { //tidy:unordered any one suffices
			if uses(ends[0]) && uses(ends[1]) {
				return true
			}
		}
	}
	return false
}

// hasRing reports whether some connections form a cycle.
func hasRing(connections map[[2]model.ID]bool, agents int) bool {
	groups := model.IDs(agents)
	for ends := range connections { //tidy:unordered a cycle is closed in every order
		a, b := groups[ends[0]-1], groups[ends[1]-1]
		if a == b {
			return true
		}
		for i := range groups {
			if groups[i] == b {
				groups[i] = a
			}
		}
	}
	return false
}
