package rolling

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// A player is a part of its node, and a client calls a node through the program of that node. So
// between a real node and the outside world, each message has the version of the node.
//
// In the search, there is one outside world, and the newer stand-in says what happens there. It gets
// old messages as properties see them. An old node gets its messages without the new fields. If the
// older type has a field or a kind of its own, the older stand-in tells what that node would get.

func (r *rollout) isStandIn(id model.ID) bool {
	return r.newer.Sys.Has(id) == nil && !slices.Contains(r.newer.members, id)
}

// IsStandIn implements version.Agent.
func (n *node) IsStandIn() bool { return n.states == nil }

// forStandIn returns what a stand-in gets of an old message.
func (r *rollout) forStandIn(old version.Old) any {
	if old.Lacks == "" {
		return old.Shown
	}
	converted, misfit := r.convert(old)
	if misfit != nil {
		panic(version.Refusal(fmt.Sprintf("a stand-in has only the newer version, which cannot take this message, because %v, "+
			"and the message does not supply %s: add a view to Rollout.Views, or list a new field in Rollout.Added", misfit, old.Lacks)))
	}
	return converted
}

// forOldNode returns what an old node gets of a stand-in's message in flight, or false if it gets
// nothing.
func (r *rollout) forOldNode(body any) (_ any, exists bool) {
	if both, isTwofold := body.(version.Twofold); isTwofold {
		return both.Older, !both.IsNew
	}
	if converted, misfit := r.convert(body); misfit == nil {
		return converted, true
	}
	common, gaps := r.inOlderType(body)
	return common, len(gaps) == 0
}

// inOlderType returns what the older type has in common with a newer message, and what else it has.
func (r *rollout) inOlderType(body any) (common any, gaps []canonical.Gap) {
	return project(r.newer.encoders.Body, r.older.Body, body)
}

// occasion is the cause of a step. Only those of stand-ins are used.
type occasion struct {
	state any // before the step; nil for Fresh

	// repeat makes the same step with an instance of the older stand-in, and its state. It is nil if
	// there is no such step.
	repeat func(older model.Node, state any) model.Result

	// newSender is the sender of the step's message, if no old node could have sent that.
	newSender model.ID
}

// receiving returns the occasion of a step that handles a message in flight.
func (n *node) receiving(state any, m model.Message[any]) occasion {
	o := occasion{state: state}
	if !n.IsStandIn() || n.r.messages.isPlain() {
		return o
	}
	if !version.IsOld(m.Body) {
		if n.r.misfit(m.Body) != nil {
			o.newSender = m.From
		}
		common, gaps := n.r.inOlderType(m.Body)
		if slices.ContainsFunc(gaps, func(g canonical.Gap) bool { return g.Absent == "" }) { // its kind is new
			return o
		}
		m.Body = common
	}
	m.Body = version.Own(m.Body)
	o.repeat = func(older model.Node, state any) model.Result { return older.Receive(state, m) }
	return o
}

// fromStandIn returns what the network has of a message that this stand-in sends. It is the body
// itself wherever forOldNode can do without more.
func (n *node) fromStandIn(m model.Message[any], o occasion) any {
	r := n.r
	if r.messages.isPlain() || !slices.Contains(r.newer.members, m.To) {
		return m.Body
	}
	older, exists := r.forOldNode(m.Body)
	if own, isFound := n.counterpart(m, o); isFound && !(exists && r.older.isSameBody(own, older)) {
		return version.Twofold{Newer: m.Body, Older: own}
	}
	// An answer to a new node reaches an old one only after a rollback, which ends all real calls.
	isUnknown := !exists && m.To != o.newSender
	needsSender := hidesSender(m.Body) && r.misfit(m.Body) != nil // or it looks like a message of a node
	if isUnknown || needsSender {
		return version.Twofold{Newer: m.Body, Older: older, IsNew: !exists}
	}
	return m.Body
}

// counterpart returns what the older stand-in sends in place of a message, if the newer type cannot
// tell. That is one of its messages on the same occasion and to the same receiver. It must look the
// same to properties, or else agree in the views and in the fields that both versions have.
func (n *node) counterpart(m model.Message[any], o occasion) (body any, isFound bool) {
	r := n.r
	common, gaps := r.inOlderType(m.Body)
	if len(gaps) == 0 && len(r.messages.views) == 0 {
		return nil, false
	}
	var same, alike, unsure []any
	for _, candidate := range n.sentByOlder(o, m.To) {
		old := r.messages.show(candidate)
		seen := old.Shown
		if old.Lacks != "" {
			seen, _ = r.messages.byName(candidate)
		}
		shared, _ := r.inOlderType(seen)
		switch {
		case !r.older.isSameBody(shared, common):
		case old.Lacks != "":
			unsure = append(unsure, candidate)
		case r.newer.isSameBody(seen, m.Body):
			same = append(same, candidate)
		case r.messages.haveSameViews(seen, m.Body):
			alike = append(alike, candidate)
		}
	}
	switch {
	case same != nil:
		return n.chooseAmong(same)
	case alike != nil:
		return n.chooseAmong(alike)
	case len(unsure) == 1: // with more, nothing says which of them means the same
		return unsure[0], true
	}
	return nil, false
}

// chooseAmong lets the search try each of some older messages that differ only in fields of their own.
func (n *node) chooseAmong(bodies []any) (body any, isFound bool) {
	switch {
	case len(bodies) == 1:
		return bodies[0], true
	case n.script == nil: // one step sends them all, so they are no alternatives
		return nil, false
	}
	return bodies[n.script.Answer(len(bodies), func(i int) string { return "to an old node " + canonical.BriefText(bodies[i]) })], true
}

// sentByOlder returns the distinct bodies that the older stand-in can send to an agent on an
// occasion, with any of its choices.
func (n *node) sentByOlder(o occasion, to model.ID) (bodies []any) {
	r := n.r
	if o.repeat == nil || r.older.Sys.Has(n.id) != nil {
		return nil
	}
	defer func() {
		if recover() != nil { // the newer stand-in can have states for which the older one is not written
			bodies = nil
		}
	}()
	add := func(older any, _ *choice.Script) bool {
		var state any
		if o.state != nil {
			state, _ = project(r.newer.encoders.States[n.id-1], r.older.States[n.id-1], o.state)
		}
		for _, m := range o.repeat(older.(model.Node), state).Sent {
			isKnown := slices.ContainsFunc(bodies, func(b any) bool { return r.older.isSameBody(b, m.Body) })
			if m.To == to && !isKnown {
				bodies = append(bodies, m.Body)
			}
		}
		return true
	}
	if pool := choice.PoolOf(r.older.Sys.Node(n.id)); pool != nil {
		pool.Each(choice.InOrder, add)
	} else {
		add(r.older.Sys.Node(n.id), nil)
	}
	return bodies
}

func (r *release) isSameBody(a, b any) bool {
	return bytes.Equal(encode(r.encoders.Body, a), encode(r.encoders.Body, b))
}

// changesMeaning reports whether a view says that a message in flight means something else after its
// conversion, which must be possible.
func (r *rollout) changesMeaning(body any) bool {
	converted, _ := r.convert(body)
	older, newer := converted, body
	if version.IsOld(body) {
		older, newer = version.Own(body), converted
	}
	old := r.messages.show(older)
	return old.Lacks == "" && !r.messages.haveSameViews(old.Shown, newer)
}

// OfCall implements version.Agent.
func (n *node) OfCall(body any) version.Remark {
	if both, isTwofold := body.(version.Twofold); !isTwofold || !both.IsNew {
		return version.Remark{}
	}
	subject := fmt.Sprintf("%s from %s", n.KindOf(body), n.Role())
	return version.Remark{Subject: subject, Text: fmt.Sprintf("old agents ignore the message %s of the stand-in %s, because they cannot take it (%v), "+
		"and the search cannot tell which older message they get in its place: unless there is none, give it a view, "+
		"and keep the fields of the stand-in's state",
		n.KindOf(body), n.Role(), n.r.misfit(body))}
}

// OfAnswer implements version.Agent.
func (n *node) OfAnswer(body any, isAtOnce bool) version.Remark {
	harm, why := "drops", n.r.misfit(body)
	if n.r.skipped(body) != nil {
		harm = "passes on only a part of"
	}
	if why == nil && n.r.changesMeaning(body) {
		harm, why = "misreads", errors.New("it applies no view")
	}
	if why == nil {
		return version.Remark{}
	}
	if isAtOnce {
		return version.Remark{Text: fmt.Sprintf("if a node answers the stand-in %s while it handles a call, the answer is for that caller, "+
			"and not for one who waits at another node", n.Role())}
	}
	other := n.r.older
	if version.IsOld(body) {
		other = n.r.newer
	}
	subject := fmt.Sprintf("%s to %s at the %s version", model.MessageKind(body), n.Role(), other.name)
	return version.Remark{Subject: subject, Text: fmt.Sprintf("a node of the %s version %s the answer %s if the stand-in %s waits there "+
		"and another node answers (%v): keep the answer the same in both versions, unless only the node that a client has called answers it",
		other.name, harm, model.MessageKind(body), n.Role(), why)}
}
