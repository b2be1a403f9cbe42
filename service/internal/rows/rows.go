// Package rows treats the data of a fake as a database: its maps are tables, and their entries are
// rows. It finds and applies writes, and keeps the versions and locks of rows.
//
// It does not know when calls happen, or which of them fail.
package rows

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/service/internal/value"
)

// ID identifies a row. It is valid only in this process.
type ID string

// Row is the place of a row, which need not exist.
type Row struct {
	Table int
	Key   any
}

// ID returns the identity of a row.
func (r Row) ID() ID { return ID(fmt.Sprint(r.Table, " ", encode(r.Key))) }

// String returns the text in paths.
func (r Row) String() string { return canonical.Abridge(r.Key, false) }

func encode(v any) string {
	key, err := value.AppendKey(nil, v)
	if err != nil {
		panic("a row is not a plain value: " + err.Error())
	}
	return string(key)
}

// Content is what a row contains, or is to contain.
type Content struct {
	Row
	Exists bool
	Value  any
}

// String returns the text of a write in paths.
func (c Content) String() string {
	if !c.Exists {
		return c.Row.String() + " deleted"
	}
	return c.Row.String() + "=" + canonical.Abridge(c.Value, true)
}

// Tables are the maps of some data.
type Tables []reflect.Value

// Of returns the tables of the data that p points to. It panics unless this is a map, or a struct of
// maps in exported fields.
func Of(p any) Tables {
	v := reflect.ValueOf(p).Elem()
	if v.Kind() == reflect.Map {
		return Tables{v}
	}
	var tables Tables
	areMaps := v.Kind() == reflect.Struct && v.NumField() > 0
	for i := 0; areMaps && i < v.NumField(); i++ {
		areMaps = v.Type().Field(i).IsExported() && v.Field(i).Kind() == reflect.Map
		tables = append(tables, v.Field(i))
	}
	if !areMaps {
		panic("a transaction needs data that is a map, or a struct of maps in exported fields, not " + v.Type().String())
	}
	return tables
}

// Find returns the row with a key in a table, which must be one of these maps. The key can have the
// default type of a constant.
func (t Tables) Find(table, key any) (Row, error) {
	m := reflect.ValueOf(table)
	i := slices.IndexFunc(t, func(own reflect.Value) bool {
		return m.Kind() == reflect.Map && own.Type() == m.Type() && own.Pointer() == m.Pointer()
	})
	if i < 0 {
		return Row{}, fmt.Errorf("a %T that is no table of the transaction: pass tx.Data, or a field of it", table)
	}
	k := reflect.ValueOf(key)
	want := m.Type().Key()
	// Go also converts a number to a string, and cuts off what does not fit.
	fits := k.IsValid() && k.Comparable() && k.CanConvert(want) &&
		(k.Type().AssignableTo(want) || want.ConvertibleTo(k.Type()) && k.Convert(want).Convert(k.Type()).Equal(k))
	if !fits {
		return Row{}, fmt.Errorf("a key of type %T, but the keys of the table have type %s", key, want)
	}
	return Row{i, k.Convert(want).Interface()}, nil
}

// Get returns a copy of the content of a row.
func (t Tables) Get(r Row) Content {
	table := t[r.Table]
	v := table.MapIndex(valueOf(r.Key, table.Type().Key()))
	if !v.IsValid() {
		return Content{Row: r}
	}
	return Content{r, true, value.Clone(v.Interface())}
}

// Set writes or deletes rows.
func (t Tables) Set(writes []Content) {
	for _, w := range writes {
		table := t[w.Table]
		var v reflect.Value // deletes the row
		if w.Exists {
			v = valueOf(w.Value, table.Type().Elem())
		}
		table.SetMapIndex(valueOf(w.Key, table.Type().Key()), v)
	}
}

// valueOf is reflect.ValueOf, also for a nil interface.
func valueOf(v any, t reflect.Type) reflect.Value {
	if v == nil {
		return reflect.Zero(t)
	}
	return reflect.ValueOf(v)
}

// Diff returns the rows that differ in other tables.
func (t Tables) Diff(other Tables) map[ID]Row {
	changed := map[ID]Row{}
	for i, table := range t {
		for _, key := range append(table.MapKeys(), other[i].MapKeys()...) { //tidy:unordered into a map
			was := table.MapIndex(key)
			is := other[i].MapIndex(key)
			if was.IsValid() != is.IsValid() || is.IsValid() && encode(was.Interface()) != encode(is.Interface()) {
				r := Row{i, key.Interface()}
				changed[r.ID()] = r
			}
		}
	}
	return changed
}

// Versions counts the writes to rows, so that a transaction notices those that leave a value as it
// was. Counters multiply the states of a search, so they start with the first snapshot.
type Versions struct {
	Counting bool
	Writes   []ID // sorted, with a row once for each write
}

// Add counts a write.
func (v *Versions) Add(row ID) {
	if v.Counting {
		v.Writes = append(v.Writes, row)
		slices.Sort(v.Writes)
	}
}

// Of returns the number of writes to a row.
func (v Versions) Of(row ID) (n int) {
	for _, written := range v.Writes {
		if written == row {
			n++
		}
	}
	return n
}
