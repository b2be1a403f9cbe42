package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// This file has what a Case.Change needs: a system that no other case shares, a comparison, and a report
// without the parameters that a Change has set.

const unchangedNote = "Change has changed nothing that caulk can compare: if it calls a method that returns a copy, " +
	"assign the result, as in *sys = sys.WithFaults()"

// ownCopy returns a system that shares no slice or map with another. Its Starts and Budgets are not
// nil.
func ownCopy(sys model.System) model.System {
	unshare(reflect.ValueOf(&sys).Elem())
	if sys.Snapshot != nil {
		sys.Snapshot = new(*sys.Snapshot)
		unshare(reflect.ValueOf(sys.Snapshot).Elem())
	}
	if sys.Starts == nil {
		sys.Starts = map[model.ID]string{}
	}
	if sys.Budgets == nil {
		sys.Budgets = map[model.Budget]int{}
	}
	return sys
}

// unshare replaces the exported slices and maps in a value by copies. It follows no pointer or
// interface, because caulk recognizes agents and other code by their addresses.
func unshare(v reflect.Value) {
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			unshare(field)
		}
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for _, element := range v.Seq2() {
			unshare(element)
		}
	case reflect.Map:
		own := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			element := reflect.New(value.Type()).Elem()
			element.Set(value)
			unshare(element)
			own.SetMapIndex(key, element)
		}
		v.Set(own)
	}
}

// isSameSystem reports whether two systems have the same code and equal data.
func isSameSystem(a, b model.System) bool {
	dataOf := func(sys model.System) model.System {
		sys.Agents, sys.Observer, sys.Boundary = nil, nil, nil
		sys.Properties, sys.Assumptions, sys.Fairness = nil, nil, nil
		return sys
	}
	return smaller.Difference(&a, &b) == "" && reflect.DeepEqual(dataOf(a), dataOf(b))
}

// isSameExceptParams is isSameSystem, but ignores the parameters.
func isSameExceptParams(a, b model.System) bool {
	a.Params, b.Params = nil, nil
	return isSameSystem(a, b)
}

// edits describes the smaller.EditedParams of a case.
type edits struct {
	names      []string // sorted
	isSameCode bool
}

// editedParams compares a system with the system that an Algorithm has made, or else with the given system.
func editedParams(given, sys model.System) edits {
	made := cmp.Or(sys.Original(), &given)
	return edits{smaller.EditedParams(&sys, made), smaller.Difference(&sys, made) == ""}
}

// removeFrom leaves the parameters out of a report. Explore does so only if an Algorithm has made the system.
func (e edits) removeFrom(r *explorer.Report) {
	if len(e.names) == 0 {
		return
	}
	r.Params = maps.Clone(r.Params)
	for _, name := range e.names {
		delete(r.Params, name)
	}
	if e.isSameCode {
		r.Notes = append(r.Notes, fmt.Sprintf("the verdict leaves out %s, because a new value in System.Params changes no agent: set Config.Params, with an Algorithm",
			printable.Enumerate(e.names, "and")))
	}
}
