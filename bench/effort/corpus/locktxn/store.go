package locktxn

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Lock is a prewritten mutation.
type Lock struct {
	Key, Primary Key
	Start        TS
	Op           Op
	MinCommit    TS // readers raise it on the primary key
	IsExpired    bool
}

// Record says that a transaction has committed a key or rolled it back. A rollback has At == Start.
type Record struct {
	Key         Key
	Start, At   TS
	Op          Op
	IsProtected bool // a later rollback must not replace this rollback
}

func (r Record) isVersion() bool { return r.Op == put || r.Op == remove }

// Store is the state of a storage server.
type Store struct {
	Locks     map[Key]Lock
	Records   map[Key][]Record // newest first
	SafePoint TS               // older transactions can neither read nor prewrite
	Collected TS               // the safe point of the last collection

	// History contains what became of every lock. Only the properties read it.
	History []Record
}

func (s Store) clone() Store {
	s.Locks = maps.Clone(s.Locks)
	s.Records = maps.Clone(s.Records)
	return s
}

func (s *Store) lockOf(k Key, start TS) (Lock, bool) {
	l, ok := s.Locks[k]
	return l, ok && l.Start == start
}

func (s *Store) recordOf(k Key, start TS) (Record, bool) {
	for _, r := range s.Records[k] {
		if r.Start == start {
			return r, true
		}
	}
	return Record{}, false
}

func inserted(records []Record, r Record) []Record {
	records = append(slices.Clone(records), r)
	slices.SortStableFunc(records, func(a, b Record) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Key, b.Key)) })
	return records
}

type store struct{ config }

func (a store) Fresh(self model.ID, _ []model.ID, _ int) (Store, []message) {
	s := Store{Locks: map[Key]Lock{}, Records: map[Key][]Record{}}
	for _, k := range keys {
		if a.storeOf(k) == self {
			r := Record{Key: k, Start: loadedAt, At: loadedAt, Op: put}
			s.Records[k] = []Record{r}
			s.History = inserted(s.History, r)
		}
	}
	return s, nil
}

// Persist keeps everything but the expiry of locks, whose time to live starts again.
func (a store) Persist(s Store) Store {
	s = s.clone()
	for _, k := range keys {
		if l, ok := s.Locks[k]; ok {
			l.IsExpired = false
			if a.mistake == volatilePush {
				l.MinCommit = 0
			}
			s.Locks[k] = l
		}
	}
	return s
}

func (store) Restart(_ model.ID, _ []model.ID, _ int, s Store) (Store, []message) { return s, nil }

func (store) Actions() (actions []model.Action[Store, packet]) {
	for _, k := range keys {
		expire := func(s Store) (Store, []message, bool) {
			l, ok := s.Locks[k]
			if !ok || l.IsExpired {
				return s, nil, false
			}
			s = s.clone()
			l.IsExpired = true
			s.Locks[k] = l
			return s, nil, true
		}
		actions = append(actions, model.Action[Store, packet]{Name: "expire " + k.String(), Kind: model.Timer, Do: expire})
	}
	return actions
}

func (a store) Receive(s Store, m message) (Store, []message) {
	s = s.clone()
	var answer any = done{}
	switch req := m.Body.Body.(type) {
	case get:
		answer = a.get(&s, req)
	case prewrite:
		answer = a.prewrite(&s, req)
	case commit:
		answer = a.commit(&s, req)
	case undo:
		a.undo(&s, req.Key, req.Start, req.Key == req.Primary)
	case checkStatus:
		answer = a.checkStatus(&s, req)
	case scanLocks:
		answer = a.scanLocks(&s, req)
	case collect:
		a.collect(&s, req)
	}
	return s, reply(m, answer)
}

func (store) get(s *Store, req get) any {
	if req.At < s.SafePoint {
		return tooOld{}
	}
	if l, ok := s.Locks[req.Key]; ok && l.Start < req.At && l.Op != guard && !slices.Contains(req.Bypass, l.Start) {
		return locked{l}
	}
	return value{valueAt(s.Records[req.Key], req.Key, req.At)}
}

// valueAt returns the value of a key in a snapshot, or 0. The newest record must come first.
func valueAt(records []Record, k Key, at TS) TS {
	i := slices.IndexFunc(records, func(r Record) bool { return r.Key == k && r.At <= at && r.isVersion() })
	if i < 0 || records[i].Op == remove {
		return 0
	}
	return records[i].Start
}

func (a store) prewrite(s *Store, req prewrite) any {
	if req.Start < s.SafePoint {
		return tooOld{}
	}
	if l, ok := s.Locks[req.Key]; ok {
		if l.Start != req.Start {
			return locked{l}
		}
		return done{}
	}
	if _, ok := s.recordOf(req.Key, req.Start); ok {
		return refused{}
	}
	for _, r := range s.Records[req.Key] {
		if r.Op != rollback && r.At > req.Start {
			return refused{}
		}
		if a.mistake == rollbackHidesConflict {
			break
		}
	}
	s.Locks[req.Key] = Lock{Key: req.Key, Primary: req.Primary, Start: req.Start, Op: req.Op}
	return done{}
}

func (a store) commit(s *Store, req commit) any {
	if l, ok := s.lockOf(req.Key, req.Start); ok {
		if req.At < l.MinCommit {
			return tooEarly{}
		}
		r := Record{Key: req.Key, Start: req.Start, At: req.At, Op: l.Op}
		delete(s.Locks, req.Key)
		s.Records[req.Key] = inserted(s.Records[req.Key], r)
		s.History = inserted(s.History, r)
		return done{}
	}
	r, ok := s.recordOf(req.Key, req.Start)
	switch {
	case ok && r.Op != rollback:
		return done{}
	case ok && a.mistake == trustsOldRollback:
		return refused{}
	case req.Start < s.Collected:
		// The commit record may have been collected, and a late resolver may have put a rollback in its place.
		return tooOld{}
	}
	return refused{}
}

// undo rolls a key back, unless its fate is recorded. The new record replaces older rollbacks that are not protected,
// so that they do not pile up on a hot key. A late prewrite can then only leave a secondary lock, which its primary resolves.
func (store) undo(s *Store, k Key, start TS, isProtected bool) {
	if _, ok := s.recordOf(k, start); ok {
		return
	}
	r := Record{Key: k, Start: start, At: start, Op: rollback, IsProtected: isProtected}
	if _, ok := s.lockOf(k, start); ok {
		delete(s.Locks, k)
		s.History = inserted(s.History, r)
	}
	s.Records[k] = slices.DeleteFunc(inserted(s.Records[k], r), func(old Record) bool {
		return old.Op == rollback && !old.IsProtected && old.At < start
	})
}

func (a store) checkStatus(s *Store, req checkStatus) any {
	if l, ok := s.lockOf(req.Primary, req.Start); ok {
		if l.IsExpired || req.Force {
			a.undo(s, req.Primary, req.Start, a.mistake != unprotectedExpiry)
			return decided{}
		}
		if req.Reader == 0 {
			return undecided{}
		}
		l.MinCommit = max(l.MinCommit, req.Reader+1)
		s.Locks[req.Primary] = l
		return undecided{IsPushed: true}
	}
	if r, ok := s.recordOf(req.Primary, req.Start); ok {
		if r.Op == rollback {
			return decided{}
		}
		return decided{r.At}
	}
	if !req.UndoMissing {
		return undecided{}
	}
	if a.mistake != unfencedMissingPrimary {
		a.undo(s, req.Primary, req.Start, true)
	}
	return decided{}
}

// scanLocks raises the safe point first, so that no older lock can appear after the scan.
func (store) scanLocks(s *Store, req scanLocks) any {
	s.SafePoint = max(s.SafePoint, req.SafePoint)
	var old []Lock
	for _, k := range keys {
		if l, ok := s.Locks[k]; ok && l.Start < req.SafePoint {
			old = append(old, l)
		}
	}
	return lockList{old}
}

// collect removes the records below the safe point, except the value that a snapshot at the safe point reads.
func (a store) collect(s *Store, req collect) {
	s.SafePoint = max(s.SafePoint, req.SafePoint)
	s.Collected = max(s.Collected, req.SafePoint)
	for _, k := range keys {
		var kept []Record
		for _, r := range s.Records[k] {
			if r.At > req.SafePoint || r.Op == put {
				kept = append(kept, r)
			}
			if r.At <= req.SafePoint && (r.isVersion() || r.Op == guard && a.mistake == guardShadowsValue) {
				break
			}
		}
		if len(kept) < len(s.Records[k]) {
			s.Records[k] = kept
		}
	}
}
