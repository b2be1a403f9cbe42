package paxoslog

// Nodes accept only packets with the types of their own messages. So the messages of large servers
// are those of plain ones, with numbers that no ballot, slot or store has. Other servers ignore them.
const (
	fromLarge   = -1 // Chosen.Store.Applied, if it has no store: the sender is large
	fetchSlot   = -2 // Accept.Slot: it is a fetch
	pieceBallot = -1 // Promise.Ballot: it is a piece
)

type (
	// fetch asks for a piece.
	fetch struct{ At position }

	// piece has entries of the sender's store, and says what the receiver lacks before and after it.
	piece struct {
		At, Next position
		Entries  Store
	}
)

func (f fetch) body() Body { return Accept{Slot: fetchSlot, Batch: Batch{f.At.command()}} }

func (p piece) body() Body {
	entries := Store{fromLarge, p.Entries.Values, p.Entries.Responses}
	return Promise{pieceBallot, Chosen{Store: entries, First: p.Entries.Applied}, Proposal{Batch: Batch{p.At.command(), p.Next.command()}}}
}

func (p position) command() Command {
	return Command{p.Client, p.Slot, Call{Op: Op(p.Lacks), Key: p.Key}}
}

func (c Command) position() position {
	return position{c.Number, lack(c.Call.Op), c.Client, c.Call.Key}
}

// decoded returns the fetch or the piece that a body stands for, or else the body.
func decoded(body Body) any {
	switch b := body.(type) {
	case Accept:
		if b.Slot == fetchSlot && len(b.Batch) == 1 {
			return fetch{b.Batch[0].position()}
		}
	case Promise:
		if positions := b.Accepted.Batch; b.Ballot == pieceBallot && len(positions) == 2 {
			return piece{positions[0].position(), positions[1].position(), Store{b.Chosen.First, b.Chosen.Store.Values, b.Chosen.Store.Responses}}
		}
	}
	return body
}

// outgoing returns the forwarder's messages as a large server sends them. Whatever asks for slots comes after a
// greeting, an empty Chosen, so that the answer can be a piece. If the greeting is lost, the answer is the whole store.
func (s largeServer) outgoing(plain []Message) (sent []Message) {
	for _, m := range plain {
		greeting := Message{To: m.To, Body: s.completed(Chosen{})}
		switch b := m.Body.(type) {
		case Response:
			continue // serve responds, and only to the server's own clients
		case Prepare:
			if !isFirstBallot(b.Ballot) {
				sent = append(sent, greeting)
			}
		case CatchUp:
			sent = append(sent, greeting)
		case Chosen:
			m.Body = s.completed(b)
		case Promise:
			b.Chosen = s.completed(b.Chosen)
			m.Body = b
		}
		sent = append(sent, m)
	}
	return sent
}

// isFirstBallot reports whether a ballot is the first of its server. It comes without a greeting, so that a new
// cluster begins with the same packets in every release. A plain server that gets a piece for it needs a second ballot.
func isFirstBallot(ballot int) bool { return ballot <= servers }

// completed returns a Chosen of the forwarder with the whole store if it needs one, and otherwise with the sign of a large server.
func (s largeServer) completed(b Chosen) Chosen {
	if b.Store.Applied > 0 {
		b.Store = s.Store.whole()
	} else {
		b.Store.Applied = fromLarge
	}
	return b
}

func isForward(m Message) bool {
	b, ok := m.Body.(Accept)
	return ok && b.Slot == anySlot
}
