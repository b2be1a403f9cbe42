package paxoslog

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// strict is a forwarder that does not rely on clients to number their calls correctly, nor on its master to
// take forwarded commands. A large server does the same, but this one has states of type Server.
//
// A response says only to which number it belongs. So a strict server responds only to the calls that
// were made to itself, after it has compared them with the digest of the call that was executed.
type strict struct{ forwarder }

func newStrict(r server) strict {
	r.keepsDigests = true
	return strict{forwarder{r}}
}

// isProbe reports whether a message is the Request that follows forwarded commands. Its number is 0, so a server that
// is neither strict nor large takes it for a repetition, and responds. That tells the follower not to wait for this master.
func isProbe(m Message) bool {
	_, isRequest := m.Body.(Request)
	return isRequest && m.From <= servers
}

func (r strict) Receive(s Server, m Message) (Server, []Message) {
	if isProbe(m) {
		return s, nil
	}
	s, calls := s.withoutCalls()
	var sent []Message
	switch b := m.Body.(type) {
	case Request:
		calls = calls.with(Batch{{m.From, b.Number, b.Call}})
		s, sent = r.forwarder.Receive(s, m)
	case Response:
		if s.Ballot == 0 && len(s.Pending) > 0 && m.From == r.owner(s.Promised) {
			s, sent = r.prepare(s)
		}
	default:
		s, sent = r.forwarder.Receive(s, m)
	}
	return s.serve(calls, sent)
}

// Actions are those of the forwarder.
func (r strict) Actions() []model.Action[Server, Body] {
	actions := r.forwarder.Actions()
	for i, inner := range actions {
		actions[i].Do = func(s Server) (Server, []Message, bool) {
			s, calls := s.withoutCalls()
			s, sent, enabled := inner.Do(s)
			s, sent = s.serve(calls, sent)
			return s, sent, enabled
		}
	}
	return actions
}

// withoutCalls returns the state of the forwarder, and the calls that wait for a response. Server has no field
// for these, so they are at the end of Pending, with the negated IDs of their clients.
func (s Server) withoutCalls() (_ Server, calls Batch) {
	for _, c := range s.Pending {
		if c.Client < 0 {
			calls = append(calls, Command{-c.Client, c.Number, c.Call})
		}
	}
	s.Pending = slices.Clip(s.Pending[:len(s.Pending)-len(calls)])
	return s, calls
}

// serve ends a step of the forwarder. It responds to the calls that are executed, and keeps the others.
func (s Server) serve(calls Batch, inner []Message) (_ Server, sent []Message) {
	for _, m := range inner {
		if response, ok := m.Body.(Response); ok && response == s.Store.Responses[m.To] {
			continue // it can be for a call that another server has forwarded
		}
		sent = append(sent, m)
		if isForward(m) {
			sent = append(sent, Message{To: m.To, Body: Request{}})
		}
	}
	s.Pending = slices.Clone(s.Pending)
	for _, c := range calls {
		switch {
		case !s.Store.hasExecuted(c):
			s.Pending = append(s.Pending, Command{-c.Client, c.Number, c.Call})
		case c.reusesNumber(s.Store.Responses[c.Client], s.Store.Responses[-c.Client]):
			sent = append(sent, Message{To: c.Client, Body: c.refusal()})
		default:
			sent = append(sent, Message{To: c.Client, Body: s.Store.Responses[c.Client]})
		}
	}
	return s, sent
}

// refusal is the response to a call whose number was used before. The response to a later call could be taken
// for that to a third one, with the later number.
func (c Command) refusal() Response { return Response{Number: -c.Number} }

// digest tells a command from another one with the same number. Nodes store it, so it must not change.
func (c Command) digest() Response {
	text := fmt.Appendf(nil, "%d %d %s%s", c.Call.Op, len(c.Call.Key), c.Call.Key, c.Call.Value)
	return Response{c.Number, fmt.Sprintf("%08x", crc32.ChecksumIEEE(text))}
}

// reusesNumber reports whether the client's last executed call has a higher number, or is another one with the same number.
func (c Command) reusesNumber(last, digest Response) bool {
	isAnother := digest.Number == c.Number && digest != c.digest()
	return last.Number > c.Number || isAnother
}
