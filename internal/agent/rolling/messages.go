package rolling

import (
	"bytes"
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// inFlight returns what the network has of a message body that an old agent sends. That is a value
// of the newer type if nobody can tell it from the original: properties see just what a new receiver
// gets, and the conversion back changes nothing. Equal messages of both versions are then one
// message, which saves states.
func (r *rollout) inFlight(body any) any {
	if r.messages.isTrivial() && len(r.messages.views) == 0 {
		return body
	}
	old := r.messages.show(body)
	if old.Lacks != "" || len(r.messages.views) > 0 {
		return old
	}
	original := encode(r.older.encoders.Body, body)
	text, converted, err := r.newer.ConvertBody(r.older.schema, original)
	if err == nil {
		text, _, err = r.older.ConvertBody(r.newer.schema, text)
	}
	if err != nil || !bytes.Equal(text, original) || hidesSender(body) != hidesSender(converted) {
		return old
	}
	return converted
}

// arrived returns a message in flight as one version of its receiver gets it. It panics where a
// node would drop the message.
func (n *node) arrived(s *side, m model.Message[any]) model.Message[any] {
	from, body := n.r.newer, version.Own(m.Body)
	if version.IsOld(m.Body) {
		from = n.r.older
	}
	m.Body = body
	if from == s.release || n.r.messages.isTrivial() {
		return m
	}
	_, converted, err := s.release.ConvertBody(from.schema, encode(from.encoders.Body, body))
	switch {
	case err != nil && !n.first.isOld: // a real player has the version of its node, so this need not fail there
		panic(version.Refusal(fmt.Sprintf("a stand-in has only the newer version, which cannot take this message, because %v: "+
			"keep that in the newer type until no node has the older one", err)))
	case err != nil:
		panic(version.Conflict(fmt.Sprintf("the %s version of %s cannot take the message %s: %v", s.release.name, n.name(), model.MessageKind(body), err)))
	case m.From == 0 && !hidesSender(converted):
		panic(version.Refusal("only the newer version of this message is Anonymous, and a search has no sender for the older one: " +
			"give the method HidesSender to both, or to neither"))
	}
	m.Body = converted
	return m
}

func hidesSender(body any) bool {
	_, isAnonymous := body.(model.Anonymous)
	return isAnonymous
}
