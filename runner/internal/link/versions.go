package link

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// This file has what a node does about the messages and the peers of other versions.

// peerVersion describes the sender of the latest packet from a peer.
type peerVersion struct {
	isKnown              bool
	version, incarnation int
}

// noteVersion records the version of a packet that is new, or that is refused for its version.
func (n *Net) noteVersion(h wire.Head) {
	l := n.linkTo(h.From)
	l.mu.Lock()
	before, after := l.heard, peerVersion{true, h.Version, h.Incarnation}
	l.heard = after
	l.mu.Unlock()
	if before == after {
		return
	}
	if n.c.Dialect.Version != 0 { // a new process does not know the version of this node yet
		l.mustGreet()
	}
	n.checkVersions()
}

// checkVersions reports if this node and its peers have more than two versions. To have none counts
// as one.
func (n *Net) checkVersions() {
	versions := []int{n.c.Dialect.Version}
	for _, l := range n.links {
		l.mu.Lock()
		if l.heard.isKnown && !slices.Contains(versions, l.heard.version) {
			versions = append(versions, l.heard.version)
		}
		l.mu.Unlock()
	}
	if len(versions) > 2 {
		slices.Sort(versions)
		list := strings.ReplaceAll(strings.Trim(fmt.Sprint(versions), "[]"), " ", ", ")
		n.c.Reports.Add(reports.Versions, fmt.Sprintf("agent %d has seen the versions %s at once, but a search mixes only two: "+
			"finish one upgrade before the next", n.c.Self, list))
	}
}

// convert returns a message body of another version in the encoding of this one. If it has no place
// there, convert reports that, and the caller drops and counts it.
func (n *Net) convert(body []byte, from *canonical.Schema, version int, sender model.ID) (_ machine.Converted, fits bool) {
	converted, err := n.c.Machine.ConvertBody(from, body)
	if err != nil {
		n.reportMisfit(version, sender, err)
	}
	return converted, err == nil
}

// reportMisfit reports a drop even if the system is lossy: a search loses any message by chance,
// but this one is lost each time.
func (n *Net) reportMisfit(version int, sender model.ID, cause error) {
	const longest = 200 // the names in it are untrusted
	what := fmt.Sprintf("a message of agent %d with version %d is dropped, because version %d cannot take it: %s",
		sender, version, n.c.Dialect.Version, nodelog.Shorten(cause.Error(), longest))
	if n.c.Reports.Has(reports.Conversions) {
		n.c.Log.With("peer", sender).PrintOnce(fmt.Sprint("the messages of agent ", sender), "%s", what)
	}
	n.c.Reports.Add(reports.Conversions, what+"; check the upgrade with scenario.Rolling")
}

// convertQueues converts the messages of a seal that another version has stored. It drops those that
// this version would not take from a peer.
//
// A search converts a message once, for its delivery. So it has no run in which a message loses an
// optional field, and then reaches a version that has it. That can follow if a received message has
// lost one before this start, or if an unsent message loses one now.
func (n *Net) convertQueues(s *queueSeal) {
	if s.Version == 0 || s.Meaning != n.meaningOf(s.Types) {
		return
	}
	s.Meaning = n.meaningOf(n.c.Machine.Messages)
	schema, refusal := n.c.Dialect.Read(s.Dialect, s.Types == n.c.Machine.Messages)
	if schema == nil && refusal == nil {
		return
	}
	fitting := func(messages []sealedMessage) (kept []sealedMessage) {
		for _, m := range messages {
			if refusal != nil {
				n.reportMisfit(s.Version, m.Agent, refusal)
				continue
			}
			converted, fits := n.convert(m.Body, schema, s.Version, m.Agent)
			if fits {
				kept = append(kept, sealedMessage{Ref: m.Ref, Body: converted.Text, HasLostField: converted.Skipped != nil})
			}
		}
		return kept
	}
	for _, l := range n.links {
		peer := s.Peers[l.to]
		received := fitting(peer.In.Waiting)
		n.Dropped.Add(int64(len(peer.In.Waiting) - len(received)))
		unsent := peer.Out.with(fitting)
		l.dropped += len(peer.Out.Waiting) - len(unsent.Waiting)
		n.reportLostField(peer.In.Waiting, l.to, n.c.Self)
		n.reportLostField(unsent.Waiting, n.c.Self, l.to)
		peer.In.Waiting, peer.Out = received, unsent
		s.Peers[l.to] = peer
	}
}

// reportLostField reports if one of some messages between two agents has lost an optional field.
func (n *Net) reportLostField(messages []sealedMessage, from, to model.ID) {
	if slices.ContainsFunc(messages, func(m sealedMessage) bool { return m.HasLostField }) {
		n.c.Reports.Add(reports.Conversions, fmt.Sprintf("a queued message from agent %d to agent %d has lost an optional field, "+
			"and can reach a version that has it, which no search tries: check that this version can do without the field", from, to))
	}
}

// with returns the link with what a function keeps of its messages.
func (s sealedLink) with(keep func([]sealedMessage) []sealedMessage) sealedLink {
	repeated, rest := keep(s.Waiting[:s.Repeated]), keep(s.Waiting[s.Repeated:])
	if s.Repeated > 0 && len(repeated) == 0 { // other messages must not get the number of that packet
		s.Sender = s.Abandoned()
	}
	s.Waiting, s.Repeated = append(repeated, rest...), len(repeated)
	return s
}
