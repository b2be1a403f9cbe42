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
	Responses map[model.ID]Response // the response to the last call of each client; under its negated ID, there can be a digest of the call
}

// apply executes the commands of the next slot, except those that were executed before.
func (r server) apply(s Store, b Batch) Store {
	values, responses := writable(s.Values), writable(s.Responses)
	for _, c := range b {
		if c.Number <= responses[c.Client].Number {
			continue
		}
		value, read := c.Call.apply(values[c.Call.Key])
		if c.Call.Op != Read {
			values[c.Call.Key] = value
		}
		responses[c.Client] = Response{c.Number, read}
		if r.keepsDigests {
			responses[-c.Client] = c.digest()
		}
	}
	return Store{s.Applied + 1, values, responses}
}

// writable returns a copy of a map that is not nil.
func writable[K comparable, V any](m map[K]V) map[K]V {
	if m == nil {
		return map[K]V{}
	}
	return maps.Clone(m)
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
	s.Store = r.apply(s.Store, b)
	s.Accepted, s.Highest = Proposal{}, Proposal{}
	return r.trim(s, s.Store.sizeUpTo)
}

// trim drops the oldest slots of a log that has too many, or too many bytes. A log can
// always have a quarter of the size of the store, so that a large store is not sent to a
// server that has missed little. storeSize returns that size, or at least the limit.
func (r server) trim(s Server, storeSize func(limit int) int) Server {
	if surplus := len(s.Log) - r.keep; r.keep > 0 && surplus > 0 {
		s.First, s.Log = s.First+surplus, s.Log[surplus:]
	}
	size := 0
	for _, b := range s.Log {
		size += b.size()
	}
	if r.bytes == 0 || size <= r.bytes {
		return s
	}
	limit := max(r.bytes, storeSize(4*size)/4)
	for size > limit {
		size -= s.Log[0].size()
		s.First, s.Log = s.First+1, s.Log[1:]
	}
	return s
}

// size counts the bytes of the operations, keys and values.
func (b Batch) size() (bytes int) {
	for _, c := range b {
		bytes += 1 + len(c.Call.Key) + len(c.Call.Value)
	}
	return bytes
}

// sizeUpTo counts the bytes of the keys and values, up to a limit.
func (s Store) sizeUpTo(limit int) (bytes int) {
	for key, value := range s.Values { //tidy:unordered a sum
		bytes += len(key) + len(value)
		if bytes >= limit {
			return limit
		}
	}
	return bytes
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
