package paxoslog

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Store is the state machine: the result of the slots up to Applied.
type Store struct {
	Applied   int                   // the number of slots
	Values    map[string]string     // by key
	Responses map[model.ID]Response // the response to the last call of each client
}

// apply executes the commands of the next slot, except those that were executed before.
func (s Store) apply(b Batch) Store {
	values, responses := map[string]string{}, map[model.ID]Response{}
	maps.Copy(values, s.Values)
	maps.Copy(responses, s.Responses)
	for _, c := range b {
		if c.Number <= responses[c.Client].Number {
			continue
		}
		value, read := c.Call.apply(values[c.Call.Key])
		if c.Call.Op != Read {
			values[c.Call.Key] = value
		}
		responses[c.Client] = Response{c.Number, read}
	}
	return Store{s.Applied + 1, values, responses}
}

// apply returns the value of the key after the call, and what the call reads.
func (c Call) apply(value string) (after, read string) {
	switch c.Op {
	case Append:
		return value + c.Value, ""
	case Put:
		return c.Value, ""
	}
	return value, value
}

// nextSlot returns the first slot whose chosen batch the server does not know.
func (s Server) nextSlot() int { return s.First + len(s.Log) }

// chosen appends the batch of the next slot to the log, and applies it.
func (r server) chosen(s Server, b Batch) Server {
	s.Log = append(slices.Clone(s.Log), b)
	s.Store = s.Store.apply(b)
	s.Accepted, s.Highest = Proposal{}, Proposal{}
	if surplus := len(s.Log) - r.keep; r.keep > 0 && surplus > 0 {
		s.First, s.Log = s.First+surplus, s.Log[surplus:]
	}
	return s
}

// chosenSince returns the message for a server that knows only the slots before this one.
func (s Server) chosenSince(slot int) Chosen {
	switch {
	case slot >= s.nextSlot():
		return Chosen{First: slot}
	case slot < s.First:
		return Chosen{Store: s.Store, First: s.nextSlot()}
	}
	return Chosen{First: slot, Log: s.Log[slot-s.First:]}
}

// learn adopts the store and the slots that the server lacks.
func (r server) learn(s Server, b Chosen) Server {
	if b.Store.Applied > s.nextSlot() {
		s.Store, s.First, s.Log = b.Store, b.Store.Applied, nil
		s.Accepted, s.Highest = Proposal{}, Proposal{}
	}
	for i, batch := range b.Log {
		if b.First+i == s.nextSlot() {
			s = r.chosen(s, batch)
		}
	}
	return s
}
