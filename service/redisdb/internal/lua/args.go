package lua

import (
	"fmt"
	"maps"
	"slices"
)

// Library returns a table of functions.
func (m *Machine) Library(functions map[string]Builtin) *Table {
	t := m.NewTable()
	t.resize(0, 2*len(functions))
	for _, name := range slices.Sorted(maps.Keys(functions)) {
		t.Set(name, m.NewFunction(name, functions[name]))
	}
	return t
}

// NewFunction returns a function. Its name is for error messages.
func (m *Machine) NewFunction(name string, f Builtin) *Function {
	return &Function{id: m.newID(), builtin: f, name: name}
}

// Args is a call of a builtin. Its methods count arguments from 1, and raise an error for one of the wrong type.
type Args struct {
	M      *Machine
	name   string
	Values []Value
}

// Results returns its arguments.
func Results(values ...Value) []Value { return values }

// Get returns nil for a missing argument.
func (a Args) Get(i int) Value { return at(a.Values, i-1) }

// Check raises an error about an argument unless a condition holds.
func (a Args) Check(condition bool, i int, problem string) {
	if !condition {
		a.M.Fail("bad argument #%d to '%s' (%s)", i, a.name, problem)
	}
}

func (a Args) checkType(isRight bool, i int, wanted string) {
	if isRight {
		return
	}
	got := TypeName(a.Get(i))
	if i > len(a.Values) {
		got = "no value"
	}
	a.Check(false, i, fmt.Sprintf("%s expected, got %s", wanted, got))
}

// Any returns an argument that is not missing.
func (a Args) Any(i int) Value {
	a.Check(i <= len(a.Values), i, "value expected")
	return a.Get(i)
}

// Number converts a string.
func (a Args) Number(i int) float64 {
	n, ok := toNumber(a.Get(i))
	a.checkType(ok, i, "number")
	return n
}

// Text converts a number.
func (a Args) Text(i int) string {
	text, ok := ToString(a.Get(i))
	a.checkType(ok, i, "string")
	return text
}

func (a Args) table(i int) *Table {
	t, ok := a.Get(i).(*Table)
	a.checkType(ok, i, "table")
	return t
}

func (a Args) function(i int) *Function {
	f, ok := a.Get(i).(*Function)
	a.checkType(ok, i, "function")
	return f
}

// int is C's int.
func (a Args) int(i int) int { return int(int32(Truncate(a.Number(i)))) }

func (a Args) intOr(i, otherwise int) int {
	if a.Get(i) == nil {
		return otherwise
	}
	return a.int(i)
}

// position returns an optional position in a string, which counts from the end if it is negative. It is between 0 and
// one more than the length.
func (a Args) position(i, otherwise, length int) int {
	p := int64(otherwise)
	if a.Get(i) != nil {
		p = Truncate(a.Number(i))
	}
	if p < 0 {
		p += int64(length) + 1
	}
	return int(min(max(p, 0), int64(length)+1))
}

// maxStack is how many arguments and results a builtin can have together.
const maxStack = 8000

func (a Args) checkRoom(results int, problem string) {
	if results+len(a.Values) > maxStack {
		a.M.Fail("%s", problem)
	}
}
