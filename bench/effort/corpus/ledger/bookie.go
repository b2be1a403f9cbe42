package ledger

import (
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/model"
)

// An entry carries the last entry that the writer had confirmed when it created the entry.
type entry struct{ ID, Confirmed int }

type (
	// add stores an entry. A fenced bookie accepts only copies, which come from a recovery or from the replicator.
	add struct {
		Entry  entry
		IsCopy bool
	}
	added   struct{ ID int }
	refused struct{}

	// fence stops the writer, and asks for the last confirmed entry that the bookie knows of.
	fence  struct{}
	fenced struct{ Confirmed int }

	read struct {
		ID     int
		Fences bool
	}
	found   struct{ Entry entry }
	missing struct{ ID int }

	// unknown says that the entry may have been on a lost disk.
	unknown struct{ ID int }
)

func (m add) Detail() string     { return fmt.Sprint(m.Entry.ID) }
func (m added) Detail() string   { return fmt.Sprint(m.ID) }
func (m read) Detail() string    { return fmt.Sprint(m.ID) }
func (m found) Detail() string   { return fmt.Sprint(m.Entry.ID) }
func (m missing) Detail() string { return fmt.Sprint(m.ID) }
func (m unknown) Detail() string { return fmt.Sprint(m.ID) }

type storage struct {
	Entries       map[int]entry
	IsFenced      bool
	IsReplacement bool // an earlier disk was lost
}

func (s storage) has(id int) bool {
	_, ok := s.Entries[id]
	return ok
}

func (s storage) with(e entry) storage {
	entries := map[int]entry{}
	maps.Copy(entries, s.Entries)
	entries[e.ID] = e
	s.Entries = entries
	return s
}

func (s storage) confirmed() (last int) {
	for _, e := range s.Entries { //tidy:unordered The maximum does not depend on the order.
		last = max(last, e.Confirmed)
	}
	return last
}

type bookieState struct {
	Disk      storage
	Cache     storage   // the disk with the changes that are not synced
	Waiting   []message // the answers to send after the next sync
	IsInLimbo bool      // the bookie cannot deny that it has had an entry
}

type bookie struct{ cluster }

func (bookie) AsksIncarnation() {}

// Fresh fences the ledger after the loss of a disk, because that disk may have had a fence.
func (bookie) Fresh(_ model.ID, _ []model.ID, incarnation int) (bookieState, []message) {
	hasLostDisk := incarnation > 0
	disk := storage{IsFenced: hasLostDisk, IsReplacement: hasLostDisk}
	return bookieState{Disk: disk, Cache: disk, IsInLimbo: hasLostDisk}, nil
}

func (bookie) Persist(s bookieState) bookieState {
	return bookieState{Disk: s.Disk}
}

func (bookie) Restart(_ model.ID, _ []model.ID, _ int, s bookieState) (bookieState, []message) {
	s.Cache = s.Disk
	s.IsInLimbo = s.Disk.IsReplacement
	return s, nil
}

func (bookie) Actions() []model.Action[bookieState, any] {
	return []model.Action[bookieState, any]{{Name: "sync", Fair: true, Do: syncJournal}}
}

func syncJournal(s bookieState) (bookieState, []message, bool) {
	sent := s.Waiting
	s.Disk = s.Cache
	s.Waiting = nil
	return s, sent, len(sent) > 0
}

func (a bookie) Receive(s bookieState, m message) (bookieState, []message) {
	switch body := m.Body.(type) {
	case add:
		if s.Cache.IsFenced && !body.IsCopy {
			return s, send(m.From, refused{})
		}
		s.Cache = s.Cache.with(body.Entry)
		return s.answer(m.From, added{body.Entry.ID}, s.Disk.has(body.Entry.ID))
	case fence:
		return a.fenceAndAnswer(s, m.From, fenced{s.Cache.confirmed()})
	case read:
		if body.Fences {
			return a.fenceAndAnswer(s, m.From, s.lookUp(body.ID))
		}
		return s, send(m.From, s.lookUp(body.ID))
	}
	return s, nil
}

func (a bookie) fenceAndAnswer(s bookieState, to model.ID, body any) (bookieState, []message) {
	isDurable := s.Disk.IsFenced
	if a.mistake == cachedFenceAcked {
		isDurable = s.Cache.IsFenced
	}
	s.Cache.IsFenced = true
	return s.answer(to, body, isDurable)
}

// answer holds an answer back until the change that it reports is on disk.
func (s bookieState) answer(to model.ID, body any, isDurable bool) (bookieState, []message) {
	if isDurable {
		return s, send(to, body)
	}
	s.Waiting = append(s.Waiting, message{To: to, Body: body})
	return s, nil
}

func (s bookieState) lookUp(id int) any {
	if e, ok := s.Cache.Entries[id]; ok {
		return found{e}
	}
	if s.IsInLimbo {
		return unknown{id}
	}
	return missing{id}
}
