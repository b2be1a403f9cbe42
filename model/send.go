package model

// IDs returns the IDs 1 to n, in a new slice.
func IDs(n int) []ID {
	ids := make([]ID, n)
	for i := range ids {
		ids[i] = ID(i + 1)
	}
	return ids
}

// Send returns one message, as the result of a handler. If M is an interface, the call must name it:
// Send[Body](leader, Vote{}).
func Send[M any](to ID, body M) []Message[M] { return []Message[M]{{To: to, Body: body}} }

// Reply returns one message to the sender of m, as the result of a handler. The body of m must not
// be [Anonymous], because its sender is then unknown.
func (m Message[M]) Reply(body M) []Message[M] { return []Message[M]{{To: m.From, Body: body}} }

// ToAll returns a message with the body to each of the agents, in their order. If M is an interface, the call must
// name it: ToAll[Body](ids, Commit{}).
func ToAll[M any](agents []ID, body M) []Message[M] {
	var sent []Message[M]
	for _, id := range agents {
		sent = append(sent, Message[M]{To: id, Body: body})
	}
	return sent
}

// ToOthers is ToAll without a message to self, which need not be among the agents.
func ToOthers[M any](self ID, agents []ID, body M) []Message[M] {
	var sent []Message[M]
	for _, id := range agents {
		if id != self {
			sent = append(sent, Message[M]{To: id, Body: body})
		}
	}
	return sent
}
