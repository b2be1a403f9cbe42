package rolling

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// A player is a part of its node, and a client calls a node through the program of that node. So
// between a real node and the outside world, each message has the version of the node, and none is
// converted. The search has only the newer version of a stand-in. Where an old node and the stand-in
// disagree about a message, its receiver gets what the two versions of the message have in common.

func (n *node) Part() version.Part { return n.r.parts[n.id-1] }

// partsOf returns the part of each agent of the newer system.
func partsOf(newer *release) (parts []version.Part) {
	for _, id := range newer.Sys.Population() {
		switch {
		case slices.Contains(newer.members, id):
			parts = append(parts, version.Member)
		case hasInitiative(newer.Sys, id):
			parts = append(parts, version.Client)
		default:
			parts = append(parts, version.Player)
		}
	}
	return parts
}

// hasInitiative reports whether an agent can send before it has received anything.
func hasInitiative(sys *model.System, id model.ID) bool {
	defer func() { _ = recover() }() // the search reports a Fresh that panics
	n := sys.Node(id)
	return n.CanStart() || len(n.Actions()) > 0 || len(n.Fresh(id, sys.Population(), 0).Sent) > 0
}

// isStandIn reports whether an agent is a stand-in. The ID 0 is that of a hidden sender.
func (r *rollout) isStandIn(id model.ID) bool { return id != 0 && r.parts[id-1] != version.Member }

// fromStandIn returns what the network has of a message body that a stand-in sends. If an old node
// cannot take it, the receiver must know its sender, so it cannot stay model.Anonymous.
func (r *rollout) fromStandIn(body any) any {
	if hidesSender(body) && r.misfit(body) != nil {
		return version.Signed{Value: body}
	}
	return body
}

// forStandIn returns what a stand-in gets of an old message that the newer version cannot take. That
// is what properties see of it.
func (n *node) forStandIn(old version.Old, misfit error) any {
	if old.Lacks != "" {
		panic(version.Refusal(fmt.Sprintf("a stand-in has only the newer version, which cannot take this message, because %v, "+
			"and the message does not supply %s: add a view to Rollout.Views, or list a new field in Rollout.Added", misfit, old.Lacks)))
	}
	return old.Shown
}

// forOldNode returns a newer message without the fields that the older version lacks. It returns
// false if that is no whole older message: its kind is new, a value does not fit, or a field may
// have been renamed.
func (r *rollout) forOldNode(body any) (_ any, exists bool) {
	common, gaps, err := r.older.Body.ConvertCommon(r.newer.schema, encode(r.newer.encoders.Body, version.Own(body)))
	isUnfit := func(g canonical.Gap) bool { return g.Absent == "" }
	if err != nil || slices.ContainsFunc(gaps, isUnfit) {
		return nil, false
	}
	// A field that only the older version has can be the former name of a new one, unless all new
	// fields are listed as added.
	areAllAdded := len(r.messages.views) == 0 && r.messages.show(common).Lacks == ""
	return common, len(gaps) == 0 || areAllAdded
}

// fromOutside returns what an old node gets of a stand-in's message that it cannot take. It returns
// false for a request that the older version does not have, which no client can make there.
func (n *node) fromOutside(m model.Message[any], misfit error) (body any, exists bool) {
	body, exists = n.r.forOldNode(m.Body)
	if !exists && n.r.parts[m.From-1] == version.Player {
		panic(version.Refusal(fmt.Sprintf("the stand-in %s has only the newer version, and the search cannot tell what an older player "+
			"answers in place of this message, because %v: keep the older answer until all nodes are upgraded, "+
			"and check the change as a second upgrade", n.r.roleOf(m.From), misfit)))
	}
	return body, exists
}

func (r *rollout) roleOf(id model.ID) string { return r.newer.Sys.Node(id).Role() }

// OfArrival implements version.Agent.
func (n *node) OfArrival(isOld bool, sender int, body any) version.Remark {
	from := model.ID(sender)
	isToOldNode := isOld && n.r.isStandIn(from)
	isFromOldNode := version.IsOld(body) && n.r.isStandIn(n.id)
	if !isToOldNode && !isFromOldNode {
		return version.Remark{}
	}
	misfit := n.r.misfit(body)
	if misfit == nil {
		return version.Remark{}
	}
	if isFromOldNode {
		return version.Remark{Text: fmt.Sprintf("what only the older version has in a message makes no difference to the stand-in %s, "+
			"unless a view reads it", n.Role())}
	}
	if _, exists := n.r.forOldNode(body); exists {
		return version.Remark{Text: fmt.Sprintf("an old node gets the messages of the stand-in %s without their new fields", n.r.roleOf(from))}
	}
	return version.Remark{IsCaveat: true, Text: fmt.Sprintf("old agents ignore the message %s of the stand-in %s, which they cannot take (%v): "+
		"if clients send them another one in its place, also check the upgrade without this role in Rollout.Outside",
		n.KindOf(body), n.r.roleOf(from), misfit)}
}

// OfAnswer implements version.Agent.
func (n *node) OfAnswer(body any, isAtOnce bool) version.Remark {
	misfit := n.r.misfit(body)
	if misfit == nil {
		return version.Remark{}
	}
	if isAtOnce {
		return version.Remark{Text: fmt.Sprintf("an answer to the stand-in %s in the step of its request is for that request, "+
			"and not for one that another node has passed on", n.Role())}
	}
	other := n.r.older
	if version.IsOld(body) {
		other = n.r.newer
	}
	return version.Remark{IsCaveat: true, Text: fmt.Sprintf("a node of the %s version drops the answer %s if the stand-in %s waits there "+
		"and another node answers (%v): keep the answer the same in both versions, unless only the node that a client has called answers it",
		other.name, n.KindOf(body), n.Role(), misfit)}
}
