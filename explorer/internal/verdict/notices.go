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
		j.Notes = append(j.Notes, "the method Disconnected never ran"+j.extent()+": allow a fault that breaks a connection, such as a disconnect")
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
// breaks demand opposite orders. For that, news must travel around a ring of connections.
func (j *judge) witnessOfLateEnds() string {
	sys, seen := j.sys, j.Evidence.Notices
	observed := slices.DeleteFunc(sys.Population(), func(id model.ID) bool { return sys.Observer == nil || !sys.Observer.Sees(id) })
	switch {
	case sys.HasCountdowns():
		return "a countdown"
	case len(observed) > 1:
		return "the observer"
	case seen.ComparesMoves:
		return "a property of moves"
	case canBreakTwo(sys) && hasRing(seen.Used, len(sys.Agents)):
		return "a second break"
	}
	return ""
}

// canBreakTwo reports whether two connections can break whose ends keep running.
func canBreakTwo(sys *model.System) bool {
	drops, isLimited := sys.Budgets[model.Drops]
	losesAny := sys.Lossy && !isLimited
	return losesAny || drops+sys.Budgets[model.Disconnects] > 1 || sys.Budgets[model.Partitions] > 0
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
