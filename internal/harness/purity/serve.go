package purity

import (
	"context"
	"os"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
)

// pairsOfRuns is the number for a system.
const pairsOfRuns = 8

// The clock of the first child stands at the beginning of the year 2000. That of the second is after any deadline that a setup
// has computed, and changes in all its units with each move.
const (
	later = 100*365*24*time.Hour + 13*time.Hour
	step  = time.Hour + time.Minute + time.Second + time.Millisecond + time.Microsecond + time.Nanosecond
)

// Serve answers the parent of a child, until that needs no more. find returns nil for a system that this process lacks.
func Serve(t *testing.T, find func(Subject) *model.System) {
	_ = children.Serve(func(_ context.Context, r *request) [][]result { // after an error, the parent knows nothing
		if r == nil { // the parent asks whether the setup is over
			return nil
		}
		found := find(r.Subject)
		if found == nil {
			return nil
		}
		sys := *found
		sys.Properties = sys.AllProperties()
		if r.ClearsFields {
			return runsWithClearedFields(t, &sys, r)
		}
		return withOwnClock(t, func() [][]result {
			if !r.IsSecond {
				return makeRuns(&sys, pairsOfRuns, r, func() {})
			}
			time.Sleep(later)
			return makeRuns(&sys, pairsOfRuns, r, func() { time.Sleep(step) })
		})
	})
}

// withOwnClock calls a function in a bubble of package synctest. The bubble never ends, because it
// would panic if user code had started a goroutine that is still there.
func withOwnClock(t *testing.T, f func() [][]result) [][]result {
	results, never := make(chan [][]result), make(chan struct{})
	go synctest.Test(t, func(*testing.T) {
		results <- f()
		<-never
	})
	return <-results
}

// runsWithClearedFields returns a pair of runs for each of the clearableFields, without its value. All have the same
// clock, because a cleared field can stand for the real one.
func runsWithClearedFields(t *testing.T, sys *model.System, r *request) (all [][]result) {
	for _, f := range clearableFields(sys) {
		cleared := withValues(sys, f.cleared)
		// The agents are not written for such a value. With a step of 0, a loop can fill the memory.
		limit := time.AfterFunc(time.Second, func() { os.Exit(1) })
		all = append(all, withOwnClock(t, func() [][]result { return makeRuns(cleared, 1, r, func() {}) })...)
		limit.Stop()
	}
	return all
}

// field is one of the values that were given to model.Of. Its owner is a pointer to a struct.
type field struct {
	owner reflect.Type
	index int
}

// clearableFields returns the fields that a handler could have written before the search, as in a unit test. A child repeats that, too.
func clearableFields(sys *model.System) (fields []field) {
	for _, n := range sys.Agents {
		for _, value := range valuesOf(n) {
			v := reflect.ValueOf(value)
			if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
				continue
			}
			for i := range v.Elem().NumField() {
				if f := (field{v.Type(), i}); isMemory(v.Elem().Field(i)) && !slices.Contains(fields, f) {
					fields = append(fields, f)
				}
			}
		}
	}
	return fields
}

func valuesOf(n model.Node) []any {
	if !call.GetsCopies(n) {
		return nil
	}
	return audit.Values(n)
}

// isMemory reports whether a field has data. Functions, pointers and interfaces usually are dependencies, with nil for the real one.
func isMemory(field reflect.Value) bool {
	switch field.Kind() {
	case reflect.Func, reflect.Pointer, reflect.Interface, reflect.Chan, reflect.UnsafePointer:
		return false
	case reflect.Map:
		return field.Len() > 0
	}
	return !field.IsZero()
}

// withValues returns a system in which a function has replaced each value that was given to model.Of.
func withValues(sys *model.System, replace func(reflect.Value) reflect.Value) *model.System {
	other := *sys
	other.Agents = slices.Clone(sys.Agents)
	for i, n := range other.Agents {
		if values := valuesOf(n); values != nil {
			other.Agents[i] = audit.WithValues(n, func() any {
				value := values[0]
				values = values[1:]
				return replace(reflect.ValueOf(value)).Interface()
			})
		}
	}
	return &other
}

// cleared returns a pointer to a copy of a struct, with the field zero or, for a map, empty. A value without the field stays as it is.
func (f field) cleared(pointer reflect.Value) reflect.Value {
	if pointer.Type() != f.owner || pointer.IsNil() {
		return pointer
	}
	copied := reflect.New(pointer.Type().Elem())
	copied.Elem().Set(pointer.Elem())
	field := copied.Elem().Field(f.index)
	field = reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem() // it can be unexported
	field.SetZero()
	if field.Kind() == reflect.Map {
		field.Set(reflect.MakeMap(field.Type()))
	}
	return copied.Convert(pointer.Type())
}
