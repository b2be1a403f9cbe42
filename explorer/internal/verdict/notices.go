package verdict

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/unchecked"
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
		note := aboutAgent(node, clause)
		if !slices.Contains(j.Notes, note) {
			j.Notes = append(j.Notes, note)
		}
	}
}

func aboutAgent(node model.Node, clause string) string {
	return fmt.Sprintf("the agent %s %s", audit.AgentType(node), clause)
}

// checkIgnoredNotices adds a caveat for each type of agents that would be told of breaks, if its
// method Disconnected were declared correctly. It has the text of the note, so a report prints it once.
func (j *judge) checkIgnoredNotices() {
	for _, node := range j.sys.Agents {
		if clause := audit.IgnoredNotices(node); clause != "" && call.CanBreak(j.sys) {
			j.addAbout(Caveat{Kind: IgnoredNotices, Subject: fmt.Sprint(audit.AgentType(node))}, "%s", aboutAgent(node, clause))
		}
	}
}

// checkNotices says if Disconnected has never run, or if the system can tell the model's breaks from
// real ones.
func (j *judge) checkNotices() {
	if !call.CanNotice(j.sys) {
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
	if !canBeLate(j.sys, j.Evidence.Notices) {
		return
	}
	const cure = "accept this if nothing relies on a notice to fence off the peer"
	witness := j.witnessOfLateEnds()
	switch {
	case witness != "":
		j.add(LateEnd, "", "a real node can still receive or lose a message after its peer was told of the break, which no search tries, and %s can show that: %s",
			witness, cure)
	case canOvertakeCrash(j.sys, j.Evidence.Notices):
		j.add(LateEnd, "", "a real node can hear from a third that a peer is down, and then still receive a message of that peer, which no search tries: %s", cure)
	}
}

// canBeLate reports whether one agent can get a message of a broken connection after another has
// reacted to the break. A crash leaves only one end of each connection, so it needs a third agent.
func canBeLate(sys *model.System, seen search.Notices) bool {
	withoutCrashes := *sys
	withoutCrashes.Crash = nil
	hasOtherBreaks := call.CanNotice(&withoutCrashes)
	for ends := range seen.Watched { //tidy:unordered any one suffices
		for used := range seen.Used { //tidy:unordered the same
			leadsToThird := slices.Contains(used[:], ends[1]) && !slices.Contains(used[:], ends[0])
			if hasOtherBreaks || leadsToThird {
				return true
			}
		}
	}
	return false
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
	case canBreak(sys, 2) && hasRing(seen.Used):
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

// canOvertakeCrash reports whether an agent reacts to the silence of a peer, and can pass that on
// to another agent with which the peer exchanges messages. The news of a restart breaks all
// connections of that peer, but a timeout breaks only one. News also travels by other silences.
func canOvertakeCrash(sys *model.System, seen search.Notices) bool {
	var silences [][2]model.ID
	for ends := range seen.Watched { //tidy:unordered they are used as a set
		if canFallSilent(*sys, ends[1]) {
			silences = append(silences, ends)
		}
	}
	return slices.ContainsFunc(silences, func(ends [2]model.ID) bool {
		ways := maps.Clone(seen.Used)
		for _, other := range silences {
			if other[1] != ends[1] {
				ways[connectionOf(other)] = true
			}
		}
		return hasDetour(ways, ends)
	})
}

// canFallSilent reports whether an agent can crash, or be down for a while.
func canFallSilent(sys model.System, id model.ID) bool {
	restarts, isLimited := sys.Budgets[model.Restarts]
	if isLimited && restarts == 0 {
		sys.Restart = nil
	}
	return model.Recover.Concerns(&sys, id) || unchecked.AllowsCrash(&sys, id)
}

// connectionOf puts the lower ID first.
func connectionOf(ends [2]model.ID) [2]model.ID {
	return [2]model.ID{min(ends[0], ends[1]), max(ends[0], ends[1])}
}

// hasRing reports whether some connections form a cycle.
func hasRing(connections map[[2]model.ID]bool) bool {
	for ends := range connections { //tidy:unordered any one suffices
		if hasDetour(connections, ends) {
			return true
		}
	}
	return false
}

// hasDetour reports whether connections join two agents by way of others.
func hasDetour(connections map[[2]model.ID]bool, ends [2]model.ID) bool {
	direct := connectionOf(ends)
	reached := map[model.ID]bool{ends[0]: true}
	for before := 0; len(reached) > before; {
		before = len(reached)
		for c := range connections { //tidy:unordered it runs until nothing is added
			if c != direct && reached[c[0]] != reached[c[1]] {
				reached[c[0]] = true
				reached[c[1]] = true
			}
		}
	}
	return reached[ends[1]]
}
