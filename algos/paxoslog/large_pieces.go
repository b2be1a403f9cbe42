package paxoslog

import (
	"math"

	"github.com/caulk-go/caulk/model"
)

// A large server that lacks much fetches a store in pieces, one at a time. The sender keeps nothing
// for that, and its store goes on changing. So a piece has the next entries, and also the present
// values of those that were written since the previous piece, which the sender finds in its log.
//
// The receiver keeps this invariant: each entry that it has is as it was after some number of
// slots from At.Slot to Store.Applied. When it has all entries and these two numbers are equal, it
// has the store after this number of slots, and adopts it. Entries are never deleted.

// transfer is a store that a server receives. The zero transfer means none.
type transfer struct {
	Store    largeStore // Applied is that of the last piece
	At       position
	Patience int // the number of timeouts after which it gives up
}

func (t transfer) isRunning() bool { return t.Patience > 0 }

// position says what the receiver of a store lacks.
type position struct {
	Slot   int // the writes from this slot on
	Lacks  lack
	Client model.ID // the first of lackResponses
	Key    string   // the first of lackValues
}

// lack names the entries that were not sent yet.
type lack int

const (
	lackNothing   lack = iota
	lackValues         // from a key on
	lackResponses      // from a client on, and all values
)

// lacksMuch reports whether more than a piece is needed by a server that knows only the slots before this one.
func (r large) lacksMuch(s largeServer, slot int) bool {
	if slot < s.First {
		return s.Store.Bytes > r.piece
	}
	size := 0
	for _, b := range s.Log[min(slot-s.First, len(s.Log)):] {
		size += b.size()
	}
	return size > r.piece
}

// beginTransfer sends the first piece. The receiver may have restarted as a plain server, which ignores that.
// So it gets the whole store if it asks again without saying that it is large.
func (r large) beginTransfer(s largeServer, to model.ID, slot int) (largeServer, []Message) {
	s.Large = s.Large.Without(to)
	return s, r.sendPiece(s, to, position{Slot: slot})
}

// sendPiece sends the piece for a position. Each of its two parts ends with the slot or the entry that fills it.
func (r large) sendPiece(s largeServer, to model.ID, at position) []Message {
	if at.Slot > s.nextSlot() {
		return nil
	}
	p := piece{At: at, Next: at, Entries: Store{s.nextSlot(), map[string]string{}, map[model.ID]Response{}}}
	if at.Slot < s.First { // the log does not say what has changed
		p.Next = position{Slot: s.nextSlot(), Lacks: lackResponses, Client: math.MinInt}
	}
	for size := 0; size < r.piece && p.Next.Slot < s.nextSlot(); p.Next.Slot++ {
		size += s.Store.copyWritten(p.Entries, s.Log[p.Next.Slot-s.First])
	}
	p.Next = s.Store.copyNext(p.Entries, p.Next, r.piece)
	sent := []Message{{To: to, Body: p.body()}}
	if p.isLast() && s.plain(nil).isProposing() { // the receiver had to ignore the proposal
		sent = append(sent, Message{To: to, Body: Accept{s.Ballot, s.nextSlot(), s.Proposed}})
	}
	return sent
}

// copyWritten copies the entries that a batch can have written, and returns their size.
func (s largeStore) copyWritten(to Store, b Batch) (size int) {
	for _, c := range b {
		for _, id := range []model.ID{c.Client, -c.Client} {
			if r, ok := s.Responses.Lookup(id); ok {
				to.Responses[id] = r
				size += responseSize(r)
			}
		}
		if value, ok := s.Values.Lookup(c.Call.Key); ok && c.Call.Op != Read {
			to.Values[c.Call.Key] = value
			size += valueSize(c.Call.Key, value)
		}
	}
	return size
}

// copyNext copies the entries that a position lacks, until a number of bytes is used. It returns the next position.
func (s largeStore) copyNext(to Store, at position, room int) position {
	if at.Lacks == lackResponses {
		for client, r := range s.Responses.From(at.Client) {
			if room <= 0 {
				return position{Slot: at.Slot, Lacks: lackResponses, Client: client}
			}
			to.Responses[client] = r
			room -= responseSize(r)
		}
	}
	if at.Lacks != lackNothing {
		for key, value := range s.Values.From(at.Key) {
			if room <= 0 {
				return position{Slot: at.Slot, Lacks: lackValues, Key: key}
			}
			to.Values[key] = value
			room -= valueSize(key, value)
		}
	}
	return position{Slot: at.Slot}
}

func (p piece) isLast() bool { return p.Next == position{Slot: p.Entries.Applied} }

// receivePiece takes the piece that the server lacks next, from any server that is not behind the earlier senders.
func (r large) receivePiece(s largeServer, from model.ID, p piece) (largeServer, []Message) {
	t := s.Transfer
	if !t.isRunning() {
		t = transfer{Store: s.Store, At: position{Slot: s.nextSlot()}}
	}
	if p.At != t.At || p.Entries.Applied < t.Store.Applied || p.Entries.Applied <= s.nextSlot() {
		return s, s.prepareAgain(from)
	}
	store := t.Store.with(p.Entries)
	store.Applied = p.Entries.Applied
	if !p.isLast() {
		s.Transfer = transfer{store, p.Next, gapPatience}
		return s, []Message{{To: from, Body: fetch{p.Next}.body()}}
	}
	s.Store, s.Transfer = store, transfer{}
	s, sent := r.step(s, nil, r.adopt)
	return s, append(sent, s.prepareAgain(from)...)
}

// adopt lets the log begin after the store.
func (r large) adopt(p Server) (Server, []Message) {
	return r.paxos.Receive(p, Message{Body: Chosen{Store: p.Store, First: p.Store.Applied}})
}

// prepareAgain lets a candidate that waits for no more pieces ask their sender for the promise that it has withheld.
func (s largeServer) prepareAgain(to model.ID) []Message {
	if s.Ballot == 0 || s.Master || s.Transfer.isRunning() {
		return nil
	}
	return s.outgoing([]Message{{To: to, Body: Prepare{s.Ballot, s.nextSlot()}}})
}

// fetchAgain asks all large servers for the piece that has not come, or gives up.
func (s largeServer) fetchAgain() (_ largeServer, sent []Message) {
	s.Transfer.Patience--
	if !s.Transfer.isRunning() {
		s.Transfer = transfer{}
		return s, nil
	}
	for _, id := range model.IDs(servers) {
		if s.Large[id] {
			sent = append(sent, Message{To: id, Body: fetch{s.Transfer.At}.body()})
		}
	}
	return s, sent
}
