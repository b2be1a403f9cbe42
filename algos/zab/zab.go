// Package zab is how ZooKeeper's servers agree on a log after an election: Junqueira, Reed and
// Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011), as ZooKeeper
// implements it, with two files that are not written at once.
package zab

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const doc = `Three ZooKeeper servers, each with a log. Agent 1 leads in epoch 1. A
transaction is committed when it is in the logs of two servers. A server that
times out requests votes in a new epoch. Another server votes for it if the
candidate's last epoch is later than its own, or is the same and the candidate's
log is at least as long. The new leader sends its log, and its followers replace
theirs.

A server keeps its epoch and its log in two files. A follower that receives
NewLeader writes the log first, then the epoch. It may crash in between.

zab-epochfirst writes the epoch first, as ZooKeeper did. A server that crashes
before it writes the log can win the next election because of its epoch. Then
the others truncate a committed transaction, which it lacks.

zab-nosync acknowledges a transaction before it syncs the log, as ZooKeeper does
with forceSync=no. That survives every crash of a process. But after one power
failure, only a minority has the transaction (compare nats-server issue 7567).

Labels, for each server: its epoch, L if it leads, the length of its log.`

const source = "Junqueira, Reed and Serafini, \"Zab\" (DSN 2011); ZOOKEEPER-4643 (2022)"

// Algorithms lists the correct algorithm, then those with a bug.
func Algorithms() []model.Algorithm {
	return []model.Algorithm{
		entry("zab", "ZooKeeper's log after an election, written before the epoch", "", server{}),
		entry("zab-epochfirst", "ZooKeeper's log after an election, written after the epoch",
			"a follower crashes after it writes the new epoch and before it writes the log: it wins the next election, and a committed transaction is truncated", server{epochFirst: true}),
		entry("zab-nosync", "ZooKeeper's log, acknowledged before it is synced",
			"a follower acknowledges a transaction and loses it in a power failure: the next leader lacks it, and a committed transaction is truncated", server{noSync: true}),
	}
}

func entry(name, summary, bug string, a server) model.Algorithm {
	twins := []string{"zab-epochfirst", "zab-nosync"}
	if bug != "" {
		twins = []string{"zab"}
	}
	return model.Algorithm{
		Name: name, Summary: summary, Doc: doc, Source: source, Bug: bug, Twins: twins,
		Make: func(model.Config) model.System {
			n := model.Named("server", model.Of(a))
			budgets := map[model.Budget]int{model.Restarts: 1, model.Timeouts: 2}
			if a.noSync {
				budgets[model.PowerFailures] = 1
			}
			return model.System{
				Agents: []model.Node{n, n, n}, Network: model.TCP, Restart: []model.ID{1, 2, 3},
				Budgets:    budgets,
				Symmetric:  [][]model.ID{{2, 3}}, // server 1 is the first leader
				Properties: []model.Property{committedStays(), model.Sometimes("a later leader commits", laterCommit)},
				Bodies:     []any{Elect{}, Vote{}, NewLeader{}, Propose{}, Ack{}},
			}
		},
	}
}

// Message is a message between servers.
type Message = model.Message[any]

// The messages. Each has the epoch of the leader or candidate.
type (
	// Elect asks for a vote. Current is the epoch that the sender was in, and Length that of its log.
	Elect struct{ Epoch, Current, Length int }

	// Vote is a vote for the sender of an Elect.
	Vote struct{ Epoch int }

	// NewLeader carries the leader's log, which replaces the follower's.
	NewLeader struct {
		Epoch int
		Log   []int
	}

	// Propose proposes the next transaction, with the number of those before it.
	Propose struct{ Epoch, After int }

	// Ack reports the number of transactions in the follower's log.
	Ack struct{ Epoch, Length int }
)

// Detail is the epoch: e=2.
func (m Elect) Detail() string { return fmt.Sprintf("e=%d", m.Epoch) }

// Detail is the epoch.
func (m Vote) Detail() string { return fmt.Sprintf("e=%d", m.Epoch) }

// Detail is the epoch.
func (m NewLeader) Detail() string { return fmt.Sprintf("e=%d", m.Epoch) }

// Detail is the epoch.
func (m Propose) Detail() string { return fmt.Sprintf("e=%d", m.Epoch) }

// Detail is the epoch.
func (m Ack) Detail() string { return fmt.Sprintf("e=%d", m.Epoch) }

// Role is what a server does.
type Role string

// The roles. A leader becomes active, and accepts writes, when a follower has its log.
const (
	Looking   Role = ""
	Following Role = "following"
	Leading   Role = "leading"
	Active    Role = "active"
)

// State is the state of a server.
type State struct {
	Self model.ID
	Role Role

	Accepted int   // on disk: the last epoch in which it voted
	Epoch    int   // on disk: the last epoch in which it had the leader's log
	Log      []int // on disk: the epoch in which each transaction was proposed
	Unsynced int   // the number of transactions at the end of the log that are written, but not synced

	Committed []int // the part of the log that it knows to be committed
}

type server struct {
	epochFirst bool // the bug of zab-epochfirst
	noSync     bool // the bug of zab-nosync
}

func (server) Fresh(self model.ID, _ []model.ID, _ int) (State, []Message) {
	s := State{Self: self, Role: Following, Accepted: 1, Epoch: 1}
	if self == 1 {
		s.Role = Active
	}
	return s, nil
}

func (server) Persist(s State) State {
	return State{Self: s.Self, Accepted: s.Accepted, Epoch: s.Epoch, Log: s.Log, Unsynced: s.Unsynced}
}

func (server) Restart(_ model.ID, _ []model.ID, _ int, disk State) (State, []Message) {
	return disk, nil
}

// Writes is what is on disk between the two writes of a step.
func (a server) Writes(before, after State) []State {
	if a.epochFirst {
		before.Epoch = after.Epoch
	} else {
		before.Log, before.Unsynced = after.Log, after.Unsynced
	}
	return []State{before}
}

// DescribesRewrites says that Writes is also right for steps that leave the disk as it was.
func (server) DescribesRewrites() {}

// PowerFailure loses the end of the log, if it is not synced.
func (server) PowerFailure(disk State) []State {
	disk.Log, disk.Unsynced = disk.Log[:len(disk.Log)-disk.Unsynced], 0
	return []State{disk}
}

// Actions lists the election timeout and a client's write.
func (server) Actions() []model.Action[State, any] {
	elect := func(s State) (State, []Message, bool) {
		s.Accepted++
		s.Role = Looking
		return s, model.ToOthers[any](s.Self, model.IDs(3), Elect{s.Accepted, s.Epoch, len(s.Log)}), true
	}
	write := func(s State) (State, []Message, bool) {
		if s.Role != Active || len(s.Log) > 0 {
			return s, nil, false
		}
		s.Log = append(s.Log, s.Epoch)
		return s, model.ToOthers[any](s.Self, model.IDs(3), Propose{s.Epoch, len(s.Log) - 1}), true
	}
	return []model.Action[State, any]{{Name: "elect", Kind: model.Timer, Do: elect}, {Name: "write", Kind: model.Input, Do: write}}
}

func (a server) Receive(s State, m Message) (State, []Message) {
	reply := func(body any) []Message { return []Message{{To: m.From, Body: body}} }
	switch b := m.Body.(type) {
	case Elect:
		if b.Epoch <= s.Accepted || b.Current < s.Epoch || b.Current == s.Epoch && b.Length < len(s.Log) {
			return s, nil
		}
		s.Accepted, s.Role = b.Epoch, Following
		return s, reply(Vote{b.Epoch})
	case Vote: // with its own vote, it has two of three
		if b.Epoch != s.Accepted || s.Role == Following {
			return s, nil
		}
		if s.Role == Looking {
			s.Epoch, s.Role = b.Epoch, Leading
		}
		return s, reply(NewLeader{s.Epoch, s.Log})
	case NewLeader:
		if b.Epoch != s.Accepted || s.Role != Following {
			return s, nil
		}
		s.Epoch, s.Log, s.Unsynced = b.Epoch, b.Log, 0
		return s, reply(Ack{s.Epoch, len(s.Log)})
	case Propose:
		if b.Epoch != s.Epoch || s.Epoch != s.Accepted || s.Role != Following || b.After != len(s.Log) {
			return s, nil
		}
		s.Log = append(s.Log, b.Epoch)
		if a.noSync {
			s.Unsynced++
		}
		return s, reply(Ack{s.Epoch, len(s.Log)})
	case Ack:
		if b.Epoch != s.Accepted || s.Role != Leading && s.Role != Active {
			return s, nil
		}
		s.Role, s.Committed = Active, s.Log[:max(b.Length, len(s.Committed))]
	}
	return s, nil
}

func (server) Label(s State) string {
	role := map[Role]string{Leading: "L", Active: "L"}[s.Role]
	return fmt.Sprintf("%d%s%d ", s.Epoch, role, len(s.Log))
}

func committedStays() model.Property {
	p := model.EachAgent("committed transactions stay", func(id model.ID, s State) error {
		if n := len(s.Committed); len(s.Log) < n || !slices.Equal(s.Log[:n], s.Committed) {
			return fmt.Errorf("server %d has truncated a committed transaction", id)
		}
		return nil
	})
	p.Doc = "no server truncates a transaction that it knows to be committed"
	return p
}

func laterCommit(v model.View) bool {
	for _, s := range model.StatesOf[State](v) {
		if s.Epoch > 1 && s.Role == Active && len(s.Committed) > 0 {
			return true
		}
	}
	return false
}
