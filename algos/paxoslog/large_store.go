package paxoslog

import (
	"maps"

	"github.com/caulk-go/caulk/model"
)

// largeStore is a Store that need not be cloned. Both execute the same commands with the same
// results, or else the servers of a mixed cluster would diverge.
type largeStore struct {
	Applied int
	Values  model.Map[string, string]

	// Responses also has the digest of each client's last call, under the negated ID of the client.
	// A server that is not strict keeps these entries, but does not update them: so each has the number of its call.
	Responses model.Map[model.ID, Response]

	Bytes int // the size of all entries
}

// apply executes the commands of the next slot, except those that were executed before.
func (s largeStore) apply(b Batch) largeStore {
	for _, c := range b {
		if s.hasExecuted(c) {
			continue
		}
		value, read := c.Call.apply(s.Values.Get(c.Call.Key))
		if c.Call.Op != Read {
			s = s.withValue(c.Call.Key, value)
		}
		s = s.withResponse(c.Client, Response{c.Number, read})
		s = s.withResponse(-c.Client, c.digest())
	}
	s.Applied++
	return s
}

func (s largeStore) hasExecuted(c Command) bool { return s.Responses.Get(c.Client).Number >= c.Number }

func valueSize(key, value string) int { return 1 + len(key) + len(value) }

func responseSize(r Response) int { return 1 + len(r.Value) }

func (s largeStore) withValue(key, value string) largeStore {
	if old, ok := s.Values.Lookup(key); ok {
		s.Bytes -= valueSize(key, old)
	}
	s.Values = s.Values.With(key, value)
	s.Bytes += valueSize(key, value)
	return s
}

func (s largeStore) withResponse(client model.ID, r Response) largeStore {
	if old, ok := s.Responses.Lookup(client); ok {
		s.Bytes -= responseSize(old)
	}
	s.Responses = s.Responses.With(client, r)
	s.Bytes += responseSize(r)
	return s
}

// with returns the store with the entries of another one in place of its own.
func (s largeStore) with(entries Store) largeStore {
	for key, value := range entries.Values { //tidy:unordered into a map
		s = s.withValue(key, value)
	}
	for client, r := range entries.Responses { //tidy:unordered into a map
		s = s.withResponse(client, r)
	}
	return s
}

// measured returns the store with its size.
func (s largeStore) measured() largeStore {
	s.Bytes = 0
	for key, value := range s.Values.All() {
		s.Bytes += valueSize(key, value)
	}
	for _, r := range s.Responses.All() {
		s.Bytes += responseSize(r)
	}
	return s
}

// whole returns the store as other servers have it.
func (s largeStore) whole() Store {
	return Store{s.Applied, maps.Collect(s.Values.All()), maps.Collect(s.Responses.All())}
}
