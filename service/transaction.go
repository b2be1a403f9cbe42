package service

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Isolation is the isolation level of a transaction.
type Isolation int

// The isolation levels. A row is an entry of a map in the data.
const (
	ReadCommitted Isolation = iota // each Read sees what others have committed; the last write to a row wins
	Snapshot                       // Commit fails if a row that it writes has changed since Begin
	Serializable                   // Commit fails if anything has changed since Begin
)

// ErrConflict is the error of a transaction that must be tried again. If a job fails after an
// ErrConflict, it starts again.
var ErrConflict = fake.ErrConflict

// Tx is a transaction on a fake whose data is a map, or a struct of maps: a table, or a database
// with several tables. Commit applies all its writes atomically.
type Tx[D any] struct {
	Data D // what the transaction has read, with its own writes; read and modify it directly

	fake  *Fake[D]
	level Isolation
	seen  D
}

// Begin starts a transaction.
func Begin[D any](ctx context.Context, f *Fake[D], level Isolation) (*Tx[D], error) {
	tx := &Tx[D]{fake: f, level: level}
	return tx, tx.load(ctx, "Begin")
}

func (tx *Tx[D]) load(ctx context.Context, name string) (err error) {
	copyOf := func(data *D) D { return value.Clone(*data) }
	tx.seen, err = CallExact(ctx, tx.fake, name, func(data *D) (D, error) { return copyOf(data), nil })
	tx.Data = copyOf(&tx.seen)
	return err
}

// Read updates the data of a ReadCommitted transaction to what others have committed. Call it
// before each statement that reads. On other levels, it does nothing.
func (tx *Tx[D]) Read(ctx context.Context) error {
	if tx.level != ReadCommitted {
		return nil
	}
	mine := changes(&tx.seen, &tx.Data)
	if err := tx.load(ctx, "Read"); err != nil {
		return err
	}
	apply(mine, &tx.Data)
	return nil
}

// Commit applies the writes, or returns ErrConflict.
func (tx *Tx[D]) Commit(ctx context.Context) error {
	mine := changes(&tx.seen, &tx.Data)
	var texts []string
	for _, c := range mine { //tidy:unordered they are sorted below
		texts = append(texts, c.String())
	}
	slices.Sort(texts)
	return Do(ctx, tx.fake, "Commit", func(data *D) error {
		others := changes(&tx.seen, data)
		conflict := tx.level == Serializable && len(others) > 0
		for r := range mine { //tidy:unordered it makes no difference which
			conflict = conflict || tx.level == Snapshot && others[r].key.IsValid()
		}
		if conflict {
			return ErrConflict
		}
		apply(mine, data)
		return nil
	}, strings.Join(texts, " "))
}

// row identifies a row.
type row struct {
	table int
	key   any
}

// change is a write to a row.
type change struct {
	key, row reflect.Value // row is not valid if it was deleted
}

func (c change) String() string {
	if !c.row.IsValid() {
		return canonical.Abridge(c.key.Interface(), false) + " deleted"
	}
	return canonical.Abridge(c.key.Interface(), false) + "=" + canonical.Abridge(c.row.Interface(), true)
}

// apply applies changes to data, which is a pointer.
func apply(changes map[row]change, data any) {
	tables := tables(data)
	for r, c := range changes { //tidy:unordered each is about a row of its own
		tables[r.table].SetMapIndex(c.key, c.row) // deletes the row if c.row is not valid
	}
}

// changes returns the rows that differ.
func changes(before, after any) map[row]change {
	all, now := map[row]change{}, tables(after)
	for i, old := range tables(before) {
		for _, key := range append(old.MapKeys(), now[i].MapKeys()...) { //tidy:unordered into a map
			was, is := old.MapIndex(key), now[i].MapIndex(key)
			if was.IsValid() != is.IsValid() || is.IsValid() && canonical.Format(was.Interface()) != canonical.Format(is.Interface()) {
				all[row{i, key.Interface()}] = change{key, is}
			}
		}
	}
	return all
}

// tables returns the maps in a fake's data.
func tables(data any) []reflect.Value {
	v := reflect.ValueOf(data).Elem()
	if v.Kind() == reflect.Map {
		return []reflect.Value{v}
	}
	var list []reflect.Value
	areMaps := v.Kind() == reflect.Struct && v.NumField() > 0
	for i := 0; areMaps && i < v.NumField(); i++ {
		areMaps = v.Type().Field(i).IsExported() && v.Field(i).Kind() == reflect.Map
		list = append(list, v.Field(i))
	}
	if !areMaps {
		panic("a transaction needs data that is a map, or a struct of maps in exported fields, not " + v.Type().String())
	}
	return list
}
