// Package percolator commits transactions over several shards with locks. The primary key decides the fate of a
// transaction. A client that meets a lock of another one asks that primary, which rolls the owner back unless it has
// committed. If the primary has no lock yet and keeps no record of this rollback, a late prewrite still succeeds, and the
// transaction commits without the key that was rolled back.
package percolator

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const rolledBack = -1

type message struct {
	Type    string // Now, Time, Prewrite, Prewritten, Conflict, Locked, Check, Status, Resolve, Resolved, Commit or Outcome
	Start   int    // the timestamp that names a transaction
	Time    int    // a new timestamp, that of a commit, or rolledBack
	Primary model.ID
	Shard   model.ID // where the lock is that Check and Status are about
}

func (m message) Kind() string { return m.Type }

type envelope = model.Message[message]

func send(to model.ID, m message) []envelope { return []envelope{{To: to, Body: m}} }

type config struct {
	fixed  bool
	shards int
}

func (c config) oracle() model.ID { return model.ID(c.shards + 1) }

// toShards sends to all shards but one, or to all if that is 0.
func (c config) toShards(except model.ID, m message) (sent []envelope) {
	for id := model.ID(1); int(id) <= c.shards; id++ {
		if id != except {
			sent = append(sent, envelope{To: id, Body: m})
		}
	}
	return sent
}

type oracle struct{}

func (oracle) Fresh(model.ID, []model.ID, int) (int, []envelope) { return 0, nil }

func (oracle) Receive(now int, m envelope) (int, []envelope) {
	return now + 1, send(m.From, message{Type: "Time", Time: now + 1})
}

// A shard has one key.
type shard struct{ config }

type key struct {
	Lock     int // the start of its owner; 0 if there is none
	Primary  model.ID
	Outcomes map[int]int // by start: the time of the commit, or rolledBack
}

func (shard) Fresh(model.ID, []model.ID, int) (key, []envelope) { return key{}, nil }

func (s key) finish(start, outcome int) key {
	outcomes := map[int]int{start: outcome}
	maps.Copy(outcomes, s.Outcomes)
	if s.Lock == start {
		return key{Outcomes: outcomes}
	}
	s.Outcomes = outcomes
	return s
}

func (s key) conflicts(start int) bool {
	for _, outcome := range s.Outcomes {
		if outcome > start {
			return true
		}
	}
	return s.Outcomes[start] == rolledBack
}

func (a shard) Receive(s key, m envelope) (key, []envelope) {
	b := m.Body
	switch b.Type {
	case "Prewrite":
		if s.conflicts(b.Start) {
			return s, send(m.From, message{Type: "Conflict"})
		}
		if s.Lock != 0 {
			return s, send(m.From, message{Type: "Locked", Start: s.Lock, Primary: s.Primary})
		}
		s.Lock, s.Primary = b.Start, b.Primary
		return s, send(m.From, message{Type: "Prewritten"})
	case "Check":
		outcome, known := s.Outcomes[b.Start]
		if !known {
			outcome = rolledBack
			if s.Lock == b.Start || a.fixed {
				s = s.finish(b.Start, rolledBack)
			}
		}
		return s, send(m.From, message{Type: "Status", Start: b.Start, Time: outcome, Shard: b.Shard})
	case "Commit":
		if s.Lock == b.Start {
			s = s.finish(b.Start, b.Time)
		}
		return s, send(m.From, message{Type: "Outcome", Time: s.Outcomes[b.Start]})
	case "Resolve":
		if s.Lock == b.Start {
			s = s.finish(b.Start, b.Time)
		}
		return s, send(m.From, message{Type: "Resolved"})
	}
	return s, nil
}

// A client runs one transaction, which writes all keys. If it aborts, it leaves its locks to the others.
type client struct {
	config
	primary model.ID
}

type transaction struct {
	Phase  string // idle, start, prewrite, commit, committed or aborted
	Start  int
	Locked model.IDSet
}

func (client) Fresh(model.ID, []model.ID, int) (transaction, []envelope) {
	return transaction{Phase: "idle"}, nil
}

func (a client) Actions() []model.Action[transaction, message] {
	return []model.Action[transaction, message]{{Name: "begin", Kind: model.Input, Do: func(s transaction) (transaction, []envelope, bool) {
		return transaction{Phase: "start"}, send(a.oracle(), message{Type: "Now"}), s.Phase == "idle"
	}}}
}

func (a client) prewrite(start int) message {
	return message{Type: "Prewrite", Start: start, Primary: a.primary}
}

func (a client) Receive(s transaction, m envelope) (transaction, []envelope) {
	b := m.Body
	switch s.Phase + " " + b.Type {
	case "start Time":
		return transaction{Phase: "prewrite", Start: b.Time}, a.toShards(0, a.prewrite(b.Time))
	case "prewrite Prewritten":
		if s.Locked = s.Locked.With(m.From); len(s.Locked) == a.shards {
			return transaction{Phase: "commit", Start: s.Start}, send(a.oracle(), message{Type: "Now"})
		}
	case "prewrite Conflict":
		return transaction{Phase: "aborted"}, nil
	case "prewrite Locked": // the lock may have expired at any time
		return s, send(b.Primary, message{Type: "Check", Start: b.Start, Shard: m.From})
	case "prewrite Status":
		return s, send(b.Shard, message{Type: "Resolve", Start: b.Start, Time: b.Time})
	case "prewrite Resolved":
		return s, send(m.From, a.prewrite(s.Start))
	case "commit Time":
		return s, send(a.primary, message{Type: "Commit", Start: s.Start, Time: b.Time})
	case "commit Outcome":
		if b.Time == rolledBack {
			return transaction{Phase: "aborted"}, nil
		}
		return transaction{Phase: "committed"}, a.toShards(a.primary, message{Type: "Resolve", Start: s.Start, Time: b.Time})
	}
	return s, nil
}

// System has three shards and three clients.
func System(fixed bool) model.System { return Sized(fixed, 3, 3) }

// Sized has shards, an oracle of timestamps, and clients, whose primary keys take turns.
func Sized(fixed bool, shards, clients int) model.System {
	c := config{fixed, shards}
	sys := model.System{Agents: slices.Repeat([]model.Node{model.Named("shard", model.Of(shard{c}))}, shards)}
	sys.Agents = append(sys.Agents, model.Named("oracle", model.Of(oracle{})))
	for i := range clients {
		sys.Agents = append(sys.Agents, model.Named("client", model.Of(client{c, model.ID(i%shards + 1)})))
	}
	sys.Properties = []model.Property{
		model.EachPair("atomic", func(i model.ID, s key, j model.ID, t key) error {
			for _, start := range slices.Sorted(maps.Keys(s.Outcomes)) {
				if s.Outcomes[start] > 0 && t.Outcomes[start] == rolledBack {
					return fmt.Errorf("transaction %d is committed on shard %d, but rolled back on shard %d", start, i, j)
				}
			}
			return nil
		}),
		model.Sometimes("all transactions commit", func(v model.View) bool {
			for _, s := range model.StatesOf[transaction](v) {
				if s.Phase != "committed" {
					return false
				}
			}
			return true
		}),
	}
	return sys
}
