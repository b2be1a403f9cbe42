package service

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rows"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Lock locks a row until the transaction ends, like SELECT FOR UPDATE in PostgreSQL. The table is
// tx.Data, or a field of it. Others that lock or write the row wait; readers do not. A row that does
// not exist is not locked.
//
// At ReadCommitted, Lock then updates Data as Read does. On other levels, it returns ErrConflict if
// the row was written since Begin. In a deadlock, one transaction gets an error that wraps
// ErrConflict. Outside of a search, a call that would wait returns ErrWait.
//
// The transaction is rolled back if one of its calls fails, if its process crashes, or, as in
// database/sql, if the context of Begin ends after a Lock.
func (tx *Tx[D]) Lock(ctx context.Context, table, key any) error {
	if tx.done {
		return errTxDone
	}
	r := tx.find("Lock", table, key)
	if tx.level != ReadCommitted && !rows.Of(&tx.seen.data).Get(r).Exists {
		return nil
	}
	if err := tx.connect(ctx); err != nil {
		tx.abort(err)
		return err
	}
	st := tx.statement(r.String(), rows.Content{Row: r})
	now, err := execute(ctx, tx.fake, "Lock", st, st.lock)
	return tx.refresh(now, err)
}

func (s statement[D]) lock(now *state[D]) (snapshot[D], error) {
	if err := s.admit(now); err != nil {
		return snapshot[D]{}, err
	}
	r := s.rows[0].Row
	if rows.Of(&now.Data).Get(r).Exists {
		now.Locks.Take(s.session, r.ID())
	}
	if s.level != ReadCommitted {
		return s.seen, nil
	}
	return committed(&now.Data)
}

// opened is the name of a new session, which paths do not show.
type opened string

func (opened) String() string { return "ok" }

// connect opens the session of a transaction, unless it has one. Begin does not, because sessions make
// equal jobs differ, and crashes slower to explore.
func (tx *Tx[D]) connect(ctx context.Context) error {
	if tx.session != "" {
		return nil
	}
	f := tx.fake
	f.base.mu.Lock()
	if f.base.Crash == nil { // no data has had sessions so far, so earlier crashes have missed nothing
		f.OnCrash(func(*D, string) {})
	}
	f.KeepSessions() // only a failed call or a crash ends a transaction, and the verdict must say so
	f.base.mu.Unlock()

	caller := f.Caller(ctx)
	name, err := perform(ctx, f, "Connect", detached, func(s *state[D]) (opened, error) {
		return opened(s.Locks.Open(caller)), nil
	}, statement[D]{session: caller})
	if err != nil {
		return err
	}
	tx.session = string(name)
	tx.watch()
	return nil
}

// watch disconnects when the context of Begin ends.
func (tx *Tx[D]) watch() {
	disconnected := make(chan struct{})
	stop := context.AfterFunc(tx.ctx, func() {
		defer close(disconnected)
		tx.disconnect()
	})
	tx.unwatch = func() bool {
		inTime := stop()
		if !inTime {
			<-disconnected // an open call would multiply the states of all that the caller does next
		}
		return inTime
	}
}

// abort ends a transaction after an error.
func (tx *Tx[D]) abort(err error) {
	tx.done = true
	if tx.session == "" {
		return
	}
	inTime := tx.unwatch()
	if inTime {
		tx.release(err)
	}
}

// release disconnects if the error of the last call can have left the session open.
func (tx *Tx[D]) release(err error) {
	if tx.session != "" && err != nil && !errors.Is(err, ErrConflict) {
		tx.disconnect()
	}
}

// disconnect tells the database that the connection is closed. A fault can only delay that.
func (tx *Tx[D]) disconnect() {
	st := statement[D]{session: tx.session}
	for {
		err := writeState(context.WithoutCancel(tx.ctx), tx.fake, "Disconnect", func(s *state[D]) error {
			s.Locks.Lose(st.session)
			return nil
		}, st)
		if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, fake.ErrReset) {
			return
		}
	}
}

// writeRow runs a statement that writes one row of a table, unless it returns an error.
func (s *state[D]) writeRow(key any, do func() error) error {
	id := rows.Row{Key: key}.ID()
	if err := s.Locks.Await("", id); err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	s.Versions.Add(id)
	return nil
}

// onData turns a function of a fake's data into one of its state. If transactions use the fake, the
// rows that the function changes count as written, and it waits for their locks.
func onData[D, A any](do func(*D) (A, error)) func(*state[D]) (A, error) {
	return func(s *state[D]) (none A, _ error) {
		if s.Locks == nil && !s.Versions.Counting {
			return do(&s.Data)
		}
		before := value.Clone(s.Data)
		result, err := do(&s.Data)
		changed := slices.Sorted(maps.Keys(rows.Of(&before).Diff(rows.Of(&s.Data))))
		if err := s.Locks.Await("", changed...); err != nil {
			s.Data = before
			return none, err
		}
		for _, id := range changed {
			s.Versions.Add(id)
		}
		return result, err
	}
}
