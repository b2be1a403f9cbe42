// Package cache is memcached beside a database: Rajesh Nishtala et al., "Scaling
// Memcache at Facebook", NSDI 2013, section 3.2.1 (leases), and memcached's own
// option -M, which refuses a set when memory is full instead of evicting.
//
// The database is the source of truth. A writer updates it, and then the cache. A reader
// reads the cache. After a miss, it reads the database and fills the cache. There is one
// key, and its values are version numbers.
package cache

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Agents. Readers come after the writer.
const (
	database model.ID = iota + 1
	memory
	writer
)

// Message is a request, or its answer.
type Message = model.Message[Body]

// Body is the content of a message.
type Body interface{ body() }

type (
	Update  struct{ Version int } // to the database
	Updated struct{}              // and its answer
	Fetch   struct{}              // to the database
	Fetched struct{ Version int } // and its answer

	Get  struct{}              // to the cache
	Hit  struct{ Version int } // the cached version
	Miss struct{ Lease int }   // no version, but a lease to fill the cache

	Fill   struct{ Version, Lease int } // to the cache, by a reader
	Set    struct{ Version int }        // to the cache, by the writer
	SetAck struct{}                     // stored or refused
)

func (Update) body()  {}
func (Updated) body() {}
func (Fetch) body()   {}
func (Fetched) body() {}
func (Get) body()     {}
func (Hit) body()     {}
func (Miss) body()    {}
func (Fill) body()    {}
func (Set) body()     {}
func (SetAck) body()  {}

// Detail is the version.
func (b Update) Detail() string { return version(b.Version) }

// Detail is the version.
func (b Fetched) Detail() string { return version(b.Version) }

// Detail is the version.
func (b Hit) Detail() string { return version(b.Version) }

// Detail is the version.
func (b Fill) Detail() string { return version(b.Version) }

// Detail is the version.
func (b Set) Detail() string { return version(b.Version) }

func bodies() []any {
	return []any{Update{}, Updated{}, Fetch{}, Fetched{}, Get{}, Hit{}, Miss{}, Fill{}, Set{}, SetAck{}}
}

func version(n int) string { return fmt.Sprintf("v%d", n) }

// Variant selects the precautions of the cache and its clients. The correct algorithm has all of them.
type Variant struct {
	RefusalDeletes bool // a refused set deletes the old value
	Leases         bool // a fill counts only if nothing was set since its miss
	SetsWait       bool // a write is complete only when the cache has answered
}

// Database is the state of the database: the version.
type Database int

type db struct{}

func (db) Fresh(model.ID, []model.ID, int) (Database, []Message) { return 0, nil }

func (db) Receive(d Database, m Message) (Database, []Message) {
	switch b := m.Body.(type) {
	case Update:
		return Database(b.Version), []Message{{To: m.From, Body: Updated{}}}
	case Fetch:
		return d, []Message{{To: m.From, Body: Fetched{int(d)}}}
	}
	return d, nil
}

// Label is the version.
func (db) Label(d Database) string { return version(int(d)) }

// Entry is the state of the cache.
type Entry struct {
	Holds   bool
	Version int
	Lease   int  // the lease that a fill needs; each set changes it
	Full    bool // memory is full: new values are refused
}

type server struct{ Variant }

func (server) Fresh(model.ID, []model.ID, int) (Entry, []Message) { return Entry{}, nil }

func (v server) Receive(e Entry, m Message) (Entry, []Message) {
	switch b := m.Body.(type) {
	case Get:
		if e.Holds {
			return e, []Message{{To: m.From, Body: Hit{e.Version}}}
		}
		return e, []Message{{To: m.From, Body: Miss{e.Lease}}}
	case Fill:
		if v.Leases && b.Lease != e.Lease {
			return e, nil
		}
		return v.store(e, b.Version), nil
	case Set:
		e.Lease++
		return v.store(e, b.Version), []Message{{To: m.From, Body: SetAck{}}}
	}
	return e, nil
}

// store stores a value, or refuses it. The client does not learn which.
func (v server) store(e Entry, version int) Entry {
	switch {
	case !e.Full:
		e.Holds, e.Version = true, version
	case v.RefusalDeletes:
		e.Holds, e.Version = false, 0
	}
	return e
}

func (server) Actions() []model.Action[Entry, Body] {
	return []model.Action[Entry, Body]{{Name: "memory is full", Kind: model.Input, Do: func(e Entry) (Entry, []Message, bool) {
		full := e
		full.Full = true
		return full, nil, !e.Full
	}}}
}

// Label is the cached version, with ! once memory is full.
func (server) Label(e Entry) string {
	label := "-"
	if e.Holds {
		label = version(e.Version)
	}
	if e.Full {
		label += "!"
	}
	return label
}

// Writing is the state of the writer.
type Writing struct {
	Version int // of the current or last write
	Step    string
}

// setter writes one version after the other: the database, then the cache.
type setter struct {
	Variant
	writes int
}

func (setter) Fresh(model.ID, []model.ID, int) (Writing, []Message) { return Writing{}, nil }

func (s setter) Actions() []model.Action[Writing, Body] {
	return []model.Action[Writing, Body]{{Name: "write", Kind: model.Input, Do: func(w Writing) (Writing, []Message, bool) {
		next := Writing{w.Version + 1, "updates"}
		return next, []Message{{To: database, Body: Update{next.Version}}}, w.Step == "" && w.Version < s.writes
	}}}
}

func (s setter) Receive(w Writing, m Message) (Writing, []Message) {
	switch m.Body.(type) {
	case Updated:
		w.Step = ""
		if s.SetsWait {
			w.Step = "sets"
		}
		return w, []Message{{To: memory, Body: Set{w.Version}}}
	case SetAck:
		if s.SetsWait {
			w.Step = ""
		}
	}
	return w, nil
}

// Label is the version, with w while it is written.
func (setter) Label(w Writing) string {
	if w.Step != "" {
		return fmt.Sprintf("w%d", w.Version)
	}
	return fmt.Sprint(w.Version)
}

// Reading is the state of a reader.
type Reading struct {
	Reads int // the number of reads that it has started
	Waits bool
	Lease int // the lease for the fill, while it reads the database
	Got   int // the version that it read last
}

type getter struct{ reads int }

func (getter) Fresh(model.ID, []model.ID, int) (Reading, []Message) { return Reading{}, nil }

func (g getter) Actions() []model.Action[Reading, Body] {
	return []model.Action[Reading, Body]{{Name: "read", Kind: model.Input, Do: func(r Reading) (Reading, []Message, bool) {
		return Reading{Reads: r.Reads + 1, Waits: true, Got: r.Got}, []Message{{To: memory, Body: Get{}}}, !r.Waits && r.Reads < g.reads
	}}}
}

func (getter) Receive(r Reading, m Message) (Reading, []Message) {
	switch b := m.Body.(type) {
	case Hit:
		r.Waits, r.Got = false, b.Version
	case Miss:
		r.Lease = b.Lease
		return r, []Message{{To: database, Body: Fetch{}}}
	case Fetched:
		fill := Fill{b.Version, r.Lease}
		r.Waits, r.Got, r.Lease = false, b.Version, 0
		return r, []Message{{To: memory, Body: fill}}
	}
	return r, nil
}

// Label is the version that was read last, with ? while the reader waits.
func (getter) Label(r Reading) string {
	if r.Waits {
		return "?"
	}
	return fmt.Sprint(r.Got)
}
