package service

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// The errors of a Table.
var (
	ErrNotFound = errors.New("not found")
	ErrExists   = errors.New("exists already")
)

// Table is a fake database table, which maps keys to rows of type R. Each method is one atomic
// statement. Those that write wait while a transaction has locked the row.
type Table[K cmp.Ordered, R any] struct{ *Fake[map[K]R] }

// NewTable returns a table with these rows.
func NewTable[K cmp.Ordered, R any](name string, rows map[K]R) Table[K, R] {
	return Table[K, R]{NewFake(name, rows)}
}

// Get returns the row of a key, or ErrNotFound.
func (t Table[K, R]) Get(ctx context.Context, key K) (R, error) {
	return read(ctx, t.Fake, "Get", func(rows *map[K]R) (R, error) {
		row, found := (*rows)[key]
		if !found {
			return row, ErrNotFound
		}
		return row, nil
	}, key)
}

// List returns the rows that satisfy where, in order of their keys; nil: all.
func (t Table[K, R]) List(ctx context.Context, where func(R) bool) ([]R, error) {
	traits := fake.ReadOnly
	if where == nil {
		traits |= detached
	}
	return perform(ctx, t.Fake, "List", traits, onData(func(rows *map[K]R) (list []R, err error) {
		for _, key := range slices.Sorted(maps.Keys(*rows)) {
			if row := (*rows)[key]; where == nil || where(value.Clone(row)) {
				list = append(list, row)
			}
		}
		return list, nil
	}))
}

// Put inserts or replaces a row.
func (t Table[K, R]) Put(ctx context.Context, key K, row R) error {
	row = value.Clone(row)
	return writeState(ctx, t.Fake, "Put", func(s *state[map[K]R]) error { return putRow(s, key, row) }, key, row)
}

func putRow[K comparable, R any](s *state[map[K]R], key K, row R) error {
	return s.writeRow(key, func() error {
		s.Data[key] = row
		return nil
	})
}

// Insert adds a row, or returns ErrExists.
func (t Table[K, R]) Insert(ctx context.Context, key K, row R) error {
	row = value.Clone(row)
	return writeState(ctx, t.Fake, "Insert", func(s *state[map[K]R]) error {
		if _, exists := s.Data[key]; exists {
			return ErrExists
		}
		return putRow(s, key, row)
	}, key, row)
}

// Delete deletes a row, if there is one.
func (t Table[K, R]) Delete(ctx context.Context, key K) error {
	return writeState(ctx, t.Fake, "Delete", func(s *state[map[K]R]) error {
		if _, exists := s.Data[key]; !exists {
			return nil
		}
		return s.writeRow(key, func() error {
			delete(s.Data, key)
			return nil
		})
	}, key)
}

// Update changes a row in one atomic statement. It returns the new row, or ErrNotFound. If change
// returns an error, the row stays unchanged.
func (t Table[K, R]) Update(ctx context.Context, key K, change func(row *R) error) (R, error) {
	return perform(ctx, t.Fake, "Update", 0, func(s *state[map[K]R]) (R, error) {
		row, found := s.Data[key]
		if !found {
			return row, ErrNotFound
		}
		err := s.writeRow(key, func() error {
			row = value.Clone(row)
			if err := change(&row); err != nil {
				return err
			}
			s.Data[key] = value.Clone(row)
			return nil
		})
		return s.Data[key], err
	}, key)
}

// ErrPrecondition is the error of a conditional write whose condition is false.
var ErrPrecondition = errors.New("precondition failed")

// Objects is a fake object store with conditional writes, such as S3.
type Objects[O any] struct{ *Fake[map[string]Object[O]] }

// Object is an object with its version: 1, 2, 3 and so on. Version 0 means that there is no object.
// Every write makes a new version, also of equal content, like a generation in Google Cloud Storage.
type Object[O any] struct {
	Version int
	Content O
}

// NewObjects returns an empty store.
func NewObjects[O any](name string) Objects[O] {
	return Objects[O]{NewFake(name, map[string]Object[O]{})}
}

// Get returns an object, or ErrNotFound.
func (s Objects[O]) Get(ctx context.Context, key string) (Object[O], error) {
	return Table[string, Object[O]](s).Get(ctx, key)
}

// Put writes an object unconditionally.
func (s Objects[O]) Put(ctx context.Context, key string, content O) error {
	content = value.Clone(content)
	return writeState(ctx, s.Fake, "Put", func(s *state[map[string]Object[O]]) error {
		return putRow(s, key, Object[O]{s.Data[key].Version + 1, content})
	}, key, content)
}

// PutIf writes an object if its current version is the given one, and returns ErrPrecondition
// otherwise. Version 0 means that there is no object yet.
func (s Objects[O]) PutIf(ctx context.Context, key string, content O, version int) error {
	content = value.Clone(content)
	return writeState(ctx, s.Fake, "PutIf", func(s *state[map[string]Object[O]]) error {
		if version != s.Data[key].Version {
			return ErrPrecondition
		}
		return putRow(s, key, Object[O]{version + 1, content})
	}, key, content, version)
}
