package viewer

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Table is a part of a fake's data. The page matches the rows of two steps by their first cells.
type Table struct {
	Name    string // empty for the data itself
	Columns []string
	Rows    [][]string
	More    int // the number of rows that are left out
}

// The limits of a table.
const (
	maxRows = 500
	maxCell = 1000 // characters
)

// Tables returns a value as tables:
//
//   - A struct with the fields Columns, a []string, and Rows, a slice of slices, is a table as it is.
//   - A slice or a map has a row for each element. The fields of a struct, or the keys of a map, are columns.
//   - A field of a struct is a table of its own if it is a slice or a map; so is an element of a map, if it has rows
//     with columns.
func Tables(data any) []Table { return appendTables(nil, "", indirect(reflect.ValueOf(data))) }

func appendTables(tables []Table, name string, v reflect.Value) []Table {
	t := Table{Name: name}
	switch {
	case isGrid(v):
		for _, c := range members(v.FieldByName("Columns")) {
			t.Columns = append(t.Columns, c.value.String())
		}
		for _, row := range members(v.FieldByName("Rows")) {
			var cells []string
			for _, cell := range members(row.value) {
				cells = append(cells, text(cell.value))
			}
			t.Rows = append(t.Rows, cells)
		}
		return append(tables, t.limited())
	case !hasMembers(v):
		t.Rows = [][]string{{text(v)}}
		return append(tables, t)
	}
	before := len(tables)
	for _, m := range members(v) {
		switch {
		case v.Kind() == reflect.Struct && hasMembers(m.value), v.Kind() == reflect.Map && isTable(m.value):
			tables = appendTables(tables, strings.TrimPrefix(name+"."+m.name, "."), m.value)
		case v.Kind() == reflect.Struct || v.Kind() == reflect.Map:
			t.addRow([]member{{"", reflect.ValueOf(m.name)}}, m.value)
		default:
			t.addRow(nil, m.value)
		}
	}
	if len(t.Rows) > 0 || len(tables) == before {
		tables = append(tables, t.limited())
	}
	return tables
}

// addRow adds a row with some cells, and then those of a value.
func (t *Table) addRow(cells []member, v reflect.Value) {
	if v.Kind() != reflect.Slice && v.Kind() != reflect.Array && hasMembers(v) {
		cells = append(cells, members(v)...)
	} else {
		cells = append(cells, member{"value", v})
	}
	var row []string
	for _, c := range cells {
		if !slices.Contains(t.Columns, c.name) {
			t.Columns = append(t.Columns, c.name)
		}
		i := slices.Index(t.Columns, c.name)
		row = append(row, make([]string, max(0, i+1-len(row)))...)
		row[i] = text(c.value)
	}
	t.Rows = append(t.Rows, row)
}

func (t Table) limited() Table {
	t.More = max(0, len(t.Rows)-maxRows)
	t.Rows = t.Rows[:len(t.Rows)-t.More]
	return t
}

// member is a field of a struct, or an element of a slice or a map.
type member struct {
	name  string
	value reflect.Value
}

// members returns the members of a value, those of a map in the order of their keys.
func members(v reflect.Value) (all []member) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); !canonical.IsBookkeeping(v.Type(), f) {
				all = append(all, member{f.Name, indirect(v.Field(i))})
			}
		}
	case reflect.Map:
		for it := v.MapRange(); it.Next(); { //tidy:unordered they are sorted below
			all = append(all, member{text(indirect(it.Key())), indirect(it.Value())})
		}
		slices.SortFunc(all, func(a, b member) int { return canonical.CompareText(a.name, b.name) })
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			all = append(all, member{strconv.Itoa(i + 1), indirect(v.Index(i))})
		}
	}
	return all
}

// indirect follows interfaces, and pointers without a String method. It turns a model.Map into a Go map.
func indirect(v reflect.Value) reflect.Value {
	isFollowed := func(v reflect.Value) bool {
		isPlainPointer := v.Kind() == reflect.Pointer && !isAtom(v.Type())
		return v.Kind() == reflect.Interface || isPlainPointer
	}
	for isFollowed(v) && !v.IsNil() {
		v = v.Elem()
	}
	return canonical.AsGoMap(v)
}

// isAtom reports whether the values of a type are shown as one text.
func isAtom(t reflect.Type) bool {
	isStringer := t.Implements(reflect.TypeFor[fmt.Stringer]()) || t.Implements(reflect.TypeFor[error]())
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Struct: // a time or a decimal has no exported fields
		return isStringer && !slices.ContainsFunc(reflect.VisibleFields(t), reflect.StructField.IsExported)
	case reflect.Slice, reflect.Array:
		return isStringer || t.Elem().Kind() == reflect.Uint8
	}
	return isStringer
}

func hasMembers(v reflect.Value) bool { return v.IsValid() && isComposite(v.Type()) }

func isComposite(t reflect.Type) bool {
	return slices.Contains([]reflect.Kind{reflect.Struct, reflect.Map, reflect.Slice, reflect.Array}, t.Kind()) && !isAtom(t)
}

func isGrid(v reflect.Value) bool {
	if v.Kind() != reflect.Struct {
		return false
	}
	columns, hasColumns := v.Type().FieldByName("Columns")
	rows, hasRows := v.Type().FieldByName("Rows")
	return hasColumns && hasRows && len(columns.Index)+len(rows.Index) == 2 && columns.Type == reflect.TypeFor[[]string]() &&
		rows.Type.Kind() == reflect.Slice && rows.Type.Elem().Kind() == reflect.Slice
}

// isTable reports whether a value has rows with columns.
func isTable(v reflect.Value) bool {
	if !hasMembers(v) || v.Kind() == reflect.Struct {
		return isGrid(v)
	}
	if v.Type().Elem().Kind() != reflect.Interface && v.Type().Elem().Kind() != reflect.Pointer {
		return isComposite(v.Type().Elem())
	}
	return v.Len() > 0 && !slices.ContainsFunc(members(v), func(m member) bool { return !hasMembers(m.value) })
}

// text returns the text of a cell.
func text(v reflect.Value) string {
	s := ""
	switch {
	case v.IsValid() && v.CanInterface() && isAtom(v.Type()) && v.Type().NumMethod() > 0:
		s = fmt.Sprint(v.Interface()) // which survives a method that panics
	case v.Kind() == reflect.String && v.Len() > 0:
		s = v.String()
	default:
		s = canonical.FormatValue(v, false)
	}
	return printable.Shorten(s, maxCell)
}
