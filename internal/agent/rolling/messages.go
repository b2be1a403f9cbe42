package rolling

import (
	"bytes"
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// inFlight returns what the network has of a message body that an old agent sends. That is a value
// of the newer type if nobody can tell it from the original: properties see just what a new receiver
// gets, and the conversion back changes nothing. Equal messages of both versions are then one
// message, which saves states.
func (r *rollout) inFlight(body any) any {
	if r.messages.isPlain() {
		return body
	}
	old := r.messages.show(body)
	if old.Lacks != "" || len(r.messages.views) > 0 {
		return old
	}
	original := encode(r.older.encoders.Body, body)
	converted, err := r.newer.ConvertBody(r.older.schema, original)
	if err != nil {
		return old
	}
	back, err := r.older.ConvertBody(r.newer.schema, converted.Text)
	if err != nil || !bytes.Equal(back.Text, original) || hidesSender(body) != hidesSender(converted.Value) {
		return old
	}
	return converted.Value
}

// convert returns a message in flight in the type of the other version, or an error if that cannot
// hold all of it. Only a node skips optional fields, and only in the messages of its peers.
func (r *rollout) convert(body any) (any, error) {
	converted, err := r.conversion(body)
	if converted.Skipped != nil {
		return nil, fmt.Errorf("it would lose the value of %s", printable.Enumerate(converted.Skipped, "and"))
	}
	return converted.Value, err
}

// conversion returns a message in flight as the version that has not sent it gets it from a peer.
func (r *rollout) conversion(body any) (machine.Converted, error) {
	from, to := r.newer, r.older
	if version.IsOld(body) {
		from, to = r.older, r.newer
	}
	if r.messages.isTrivial() {
		return machine.Converted{Value: version.Own(body)}, nil
	}
	return to.ConvertBody(from.schema, encode(from.encoders.Body, version.Own(body)))
}

// skipped returns the optional fields of a message in flight that the other version skips.
func (r *rollout) skipped(body any) []string {
	converted, _ := r.conversion(body) // a misfit skips nothing
	return converted.Skipped
}

// Skips implements version.Agent.
func (n *node) Skips(state, body any) []string {
	s, _ := n.open(state)
	if n.IsStandIn() || version.IsOld(body) == s.isOld {
		return nil
	}
	return n.r.skipped(body)
}

// AsSent implements version.Agent. It is the inverse of inFlight.
func (n *node) AsSent(state, body any) any {
	if n.IsStandIn() || !version.IsOld(state) || version.IsWrapped(body) {
		return body
	}
	older, misfit := n.r.convert(body)
	if misfit != nil {
		return body
	}
	return older
}

// misfit returns why the version that has not sent a message in flight cannot take all of it, or nil.
func (r *rollout) misfit(body any) error {
	_, err := r.convert(body)
	return err
}

// arrived returns a message in flight as one version of its receiver gets it. It returns false if
// that version gets nothing, and panics where a node would drop the message.
func (n *node) arrived(s *side, m model.Message[any]) (_ model.Message[any], exists bool) {
	if version.IsOld(m.Body) == s.isOld {
		m.Body = version.Own(m.Body)
		return m, true
	}
	var body any
	exists = true
	switch {
	case n.IsStandIn():
		body = n.r.forStandIn(m.Body.(version.Old))
	case n.r.isStandIn(m.From):
		body, exists = n.r.forOldNode(m.Body)
	default:
		converted, misfit := n.r.conversion(m.Body)
		body = converted.Value
		if misfit != nil {
			panic(version.Conflict(fmt.Sprintf("the %s version of %s cannot take the message %s: %v", s.release.name, n.name(), model.MessageKind(m.Body), misfit)))
		}
	}
	if m.From == 0 && !hidesSender(body) {
		panic(version.Refusal("only the newer version of this message is Anonymous, and a search has no sender for the older one: " +
			"give the method HidesSender to both, or to neither"))
	}
	m.Body = body
	return m, exists
}

// KindOf implements version.Agent.
func (n *node) KindOf(body any) (kind string) {
	kind = model.MessageKind(body)
	defer func() { _ = recover() }() // Kind is user code, and the search may never have called it for the newer value
	old, isOld := body.(version.Old)
	if !isOld {
		return kind
	}
	if old.Lacks == "" {
		return model.MessageKind(old.Shown)
	}
	if newer, misfit := n.r.conversion(old); misfit == nil {
		return model.MessageKind(newer.Value)
	}
	return kind
}

func hidesSender(body any) bool {
	_, isAnonymous := body.(model.Anonymous)
	return isAnonymous
}
