package rows

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// The errors of Locks.Await, besides fake.ErrWait.
var (
	ErrQueued   = errors.New("the row is locked, so the transaction waits")
	ErrDeadlock = fmt.Errorf("deadlock detected: %w", fake.ErrConflict)
	ErrClosed   = errors.New("the connection of the transaction is closed")
)

// Locks contains the sessions of the transactions that lock rows, sorted by name. It is nil if there
// are none.
//
// A session is opened by a call of its own. A request for a lock that arrives after the crash of its
// caller thus finds the session marked, and a crash need not change a fake without sessions.
type Locks []*session

type session struct {
	name  string
	holds []ID // sorted
	wants []ID

	// The database notices a lost client only after a while, and until then a commit can still arrive. The
	// latest possible moment covers all others: it is when somebody needs one of the locks.
	lost   bool
	closed bool // it stays, so that its late calls do not reach a new session with its name
}

// Open starts a session, and returns its name, which starts with that of the caller.
func (l *Locks) Open(caller string) string {
	name := caller + " 1"
	for n := 2; l.find(name) != nil; n++ {
		name = fmt.Sprint(caller, " ", n)
	}
	*l = append(*l, &session{name: name})
	slices.SortFunc(*l, func(a, b *session) int { return strings.Compare(a.name, b.name) })
	return name
}

func (l Locks) find(name string) *session {
	for _, s := range l {
		if s.name == name {
			return s
		}
	}
	return nil
}

// Await returns nil if a session can lock or write rows now. A writer without a session has no name.
//
// A call that returns fake.ErrWait cannot change data. So a session that can become part of a deadlock
// first gets ErrQueued, which records what it waits for, and must call again.
func (l Locks) Await(name string, rows ...ID) error {
	s := l.find(name)
	switch {
	case name == "":
		s = &session{}
	case s == nil || s.closed:
		return ErrClosed
	}
	for _, holder := range l.holders(s, rows) {
		if holder.lost {
			l.Close(holder.name)
		}
	}
	holders := l.holders(s, rows)
	switch {
	case len(holders) == 0:
		s.wants = nil
		return nil
	case len(s.holds) == 0 || s.lost:
		return fake.ErrWait
	case l.waitFor(holders, s):
		return ErrDeadlock
	case s.wants != nil:
		return fake.ErrWait
	}
	s.wants = rows
	return ErrQueued
}

// holders returns the other sessions that have locked one of the rows.
func (l Locks) holders(s *session, rows []ID) (holders []*session) {
	for _, other := range l {
		if other != s && slices.ContainsFunc(rows, func(r ID) bool { return slices.Contains(other.holds, r) }) {
			holders = append(holders, other)
		}
	}
	return holders
}

// waitFor reports whether some of the sessions wait for the target, directly or through others.
func (l Locks) waitFor(sessions []*session, target *session) bool {
	for i := 0; i < len(sessions); i++ {
		for _, next := range l.holders(sessions[i], sessions[i].wants) {
			if !slices.Contains(sessions, next) {
				sessions = append(sessions, next)
			}
		}
	}
	return slices.Contains(sessions, target)
}

// Take locks a row for which Await has returned nil.
func (l Locks) Take(name string, row ID) {
	s := l.find(name)
	if !slices.Contains(s.holds, row) {
		s.holds = append(s.holds, row)
		slices.Sort(s.holds)
	}
}

// Close releases the locks of a session, if it exists. Its later calls fail.
func (l Locks) Close(name string) {
	if s := l.find(name); s != nil {
		*s = session{name: name, closed: true}
	}
}

// Lose marks a session whose client has gone, if it is open.
func (l Locks) Lose(name string) {
	if s := l.find(name); s != nil && !s.closed {
		s.lost = true
		s.wants = nil
	}
}

// Crash loses the sessions of a process.
func (l Locks) Crash(process string) {
	for _, s := range l {
		if strings.HasPrefix(s.name, process) {
			l.Lose(s.name)
		}
	}
}
