package rolling

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
)

// View is scenario.View.
type View struct {
	Field string
	Value any
}

// lens shows the older states of an agent, or the older messages, to properties.
type lens struct {
	older, newer *canonical.Codec // the first is one of release.encoders
	added        []string
	views        []view
}

// view is a View of one type.
type view struct {
	path  string
	index []int // of the field in the newer type
	value reflect.Value
}

// newLens takes the views that fit both types. Agents with one older type can have different newer
// types, and a view need not fit all of them.
func (r *rollout) newLens(older, newer *canonical.Codec) *lens {
	l := &lens{older: older, newer: newer, added: r.Added}
	for _, v := range r.Views {
		resolved, err := resolve(v, newer.Type())
		if err == nil && v.takes() == older.Type() {
			l.views = append(l.views, resolved)
		}
	}
	return l
}

// isTrivial reports whether each value is the same in both versions. An interface can hold the
// types and the sentinel errors of either version, even if both share it.
func (l *lens) isTrivial() bool { return l.older.Type() == l.newer.Type() && !l.older.HasIdentities() }

// isPlain reports whether properties also see each value as it is.
func (l *lens) isPlain() bool { return l.isTrivial() && len(l.views) == 0 }

// show returns a value of the older version, together with what properties see of it.
func (l *lens) show(value any) version.Old {
	shown, gaps := l.byName(value)
	if len(l.views) > 0 {
		whole := variable(l.newer.Type(), shown)
		for _, v := range l.views {
			v.fieldOf(whole).Set(v.value.Call([]reflect.Value{variable(l.older.Type(), value)})[0])
		}
		shown = whole.Interface()
	}
	if open := slices.DeleteFunc(gaps, l.isSupplied); len(open) > 0 {
		return version.Old{Value: value, Lacks: describe(open)}
	}
	return version.Old{Value: value, Shown: shown}
}

func (l *lens) byName(value any) (shown any, gaps []canonical.Gap) {
	if l.isTrivial() {
		return value, nil
	}
	return project(l.older, l.newer, value)
}

// project returns what another type has in common with a value, and what else it has. from is one of
// release.encoders.
func project(from, to *canonical.Codec, value any) (common any, gaps []canonical.Gap) {
	text := encode(from, value)
	common, gaps, err := to.ConvertCommon(from.Schema(), text)
	if err != nil {
		panic(&call.ValueError{Err: err})
	}
	return common, gaps
}

// haveSameViews reports whether two values of the newer type are equal in the fields that have views.
func (l *lens) haveSameViews(a, b any) bool {
	x, y := variable(l.newer.Type(), a), variable(l.newer.Type(), b)
	return !slices.ContainsFunc(l.views, func(v view) bool { return !reflect.DeepEqual(v.fieldOf(x).Interface(), v.fieldOf(y).Interface()) })
}

// isSupplied reports whether the user has said what the older version has in a field.
func (l *lens) isSupplied(g canonical.Gap) bool {
	isViewed := func(v view) bool { return v.path == "" || strings.HasPrefix(g.Path+".", v.path+".") }
	isAdded := g.Absent != "" && slices.Contains(l.added, g.Absent)
	return isAdded || slices.ContainsFunc(l.views, isViewed)
}

// describe returns version.Old.Lacks.
func describe(gaps []canonical.Gap) string {
	var names []string
	for _, g := range gaps {
		switch {
		case g.Path == "":
			return `any value of the newer type (its view needs the Field "")`
		case g.Absent == "":
			names = append(names, fmt.Sprintf("the field %q (its value does not fit)", g.Path))
		default:
			names = append(names, fmt.Sprintf("the field %q (new as %q)", g.Path, g.Absent))
		}
	}
	slices.Sort(names) // the order of a map's entries depends on the IDs in it
	return printable.Enumerate(names, "or")
}

// variable returns an addressable copy of a value, which can be a nil interface.
func variable(t reflect.Type, value any) reflect.Value {
	v := reflect.New(t).Elem()
	if value != nil {
		v.Set(reflect.ValueOf(value))
	}
	return v
}

// fieldOf returns the field of the view in a value. It can be set, even if it is not exported.
func (v view) fieldOf(state reflect.Value) reflect.Value {
	for _, i := range v.index {
		state = state.Field(i)
	}
	return reflect.NewAt(state.Type(), state.Addr().UnsafePointer()).Elem()
}

// checkViews returns an error for a view that is for no state and no message.
func (r *rollout) checkViews() error {
	for _, v := range r.Views {
		f := reflect.ValueOf(v.Value)
		if f.Kind() != reflect.Func || f.IsNil() || f.Type().NumIn() != 1 || f.Type().NumOut() != 1 || f.Type().IsVariadic() {
			return fmt.Errorf("the view of %q has the Value %T: give it a function from the older state to that field", v.Field, v.Value)
		}
	}
	for _, v := range r.Views {
		if err := r.checkFit(v); err != nil {
			return err
		}
	}
	return nil
}

// checkFit returns an error unless a view fits one of the types that replace its older type, and
// none of the others needs it.
func (r *rollout) checkFit(v View) error {
	takes := v.takes()
	var successors []reflect.Type
	for _, id := range r.older.members {
		if r.older.Sys.Node(id).StateType() == takes {
			successors = append(successors, r.newer.Sys.Node(id).StateType())
		}
	}
	if r.older.Body.Type() == takes {
		successors = append(successors, r.newer.Body.Type())
	}
	if len(successors) == 0 {
		return fmt.Errorf("the view of %q takes a %s: let it take the older state of an agent that is upgraded, or a %s", v.Field, takes, r.older.Body.Type())
	}
	isUsed := slices.ContainsFunc(successors, v.fits)
	for _, t := range successors {
		_, err := resolve(v, t)
		isExcused := isUsed && !r.needsView(takes, t, v.Field)
		if err != nil && !isExcused {
			return fmt.Errorf("the view of %q does not fit %s: %w", v.Field, t, err)
		}
	}
	return nil
}

// needsView reports whether a newer type has the start of a path, but no view supplies that path.
func (r *rollout) needsView(older, newer reflect.Type, path string) bool {
	if first, _, _ := strings.Cut(path, "."); first != "" && newer.Kind() == reflect.Struct {
		if _, exists := newer.FieldByName(first); !exists {
			return false
		}
	}
	return !slices.ContainsFunc(r.Views, func(v View) bool { return v.Field == path && v.takes() == older && v.fits(newer) })
}

func (v View) takes() reflect.Type { return reflect.TypeOf(v.Value).In(0) }

func (v View) fits(newer reflect.Type) bool {
	_, err := resolve(v, newer)
	return err == nil
}

// resolve finds the field of a view in a type.
func resolve(v View, t reflect.Type) (view, error) {
	resolved := view{path: v.Field, value: reflect.ValueOf(v.Value)}
	for name := range strings.FieldsFuncSeq(v.Field, func(r rune) bool { return r == '.' }) {
		if t.Kind() != reflect.Struct {
			return view{}, fmt.Errorf("the path leads into a %s: let the view give all of that", t)
		}
		field, exists := t.FieldByName(name)
		if !exists || len(field.Index) > 1 {
			return view{}, fmt.Errorf("%s has no field %s of its own: write the whole path, with embedded structs", t, name)
		}
		resolved.index = append(resolved.index, field.Index[0])
		t = field.Type
	}
	if result := resolved.value.Type().Out(0); !result.AssignableTo(t) {
		return view{}, fmt.Errorf("it returns a %s: let it return a %s", result, t)
	}
	return resolved, nil
}
