package conform

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/model"
)

// If Read got the expected state, a field that it sets only sometimes, or a map to which it only
// adds, would seem right. So it gets a state of zeros. A second call, with a state that has no
// zeros, tells the fields that it has set to zero from those that it has left alone.

// field is a part of a state that is compared as a whole.
type field struct {
	name string
	in   func(state reflect.Value) reflect.Value // settable, also if it is unexported

	wasSet, wasLeft bool // by some call of Read
	isAddedTo       bool // Read has added to what it contained
}

// reader reads the states of one type.
type reader struct {
	stateType  reflect.Type
	fields     []*field
	countdowns []*field // some of these
	cloner     *clone.Cloner
}

func newReader(state reflect.Type) *reader {
	isSentinel := func(pointer reflect.Value) bool { return pointer.Type().Implements(reflect.TypeFor[error]()) }
	r := &reader{stateType: state, cloner: clone.New(isSentinel)}
	r.addFields("", state, func(v reflect.Value) reflect.Value { return v })
	return r
}

func (r *reader) addFields(name string, t reflect.Type, in func(reflect.Value) reflect.Value) {
	switch {
	case t.Kind() == reflect.Struct && t != reflect.TypeFor[time.Time]():
		for f := range t.Fields() {
			if f.Name == "_" {
				continue
			}
			r.addFields(name+"."+f.Name, f.Type, func(v reflect.Value) reflect.Value {
				return reflect.NewAt(f.Type, in(v).Field(f.Index[0]).Addr().UnsafePointer()).Elem()
			})
		}
	case t.Kind() == reflect.Array:
		for i := range t.Len() {
			r.addFields(fmt.Sprintf("%s[%d]", name, i), t.Elem(), func(v reflect.Value) reflect.Value { return in(v).Index(i) })
		}
	default:
		f := &field{name: strings.TrimPrefix(name, "."), in: in}
		r.fields = append(r.fields, f)
		if t == reflect.TypeFor[model.Countdown]() {
			r.countdowns = append(r.countdowns, f)
		}
	}
}

// reading is the state of a node.
type reading struct {
	state reflect.Value
	unset []*field
}

// read calls Read, after a step with some right results.
func (r *reader) read(node adapter, right []*result) reading {
	zeros, others := r.variable(nil), r.variable(nil)
	for _, f := range r.fields {
		r.fill(f, others, right)
		if v := f.in(zeros); v.Kind() == reflect.Map {
			v.Set(reflect.MakeMap(v.Type()))
		}
	}
	node.read(zeros.Addr().Interface())
	node.read(others.Addr().Interface())
	got := reading{state: zeros}
	for _, f := range r.fields {
		isZero := isEmpty(f.in(zeros))
		if !isZero && isCollection(f.in(zeros)) && f.in(others).Len() > f.in(zeros).Len() {
			f.isAddedTo = true
		}
		switch {
		case isZero && !isEmpty(f.in(others)):
			f.wasLeft = true
			got.unset = append(got.unset, f)
		case !isZero || f.in(zeros).Kind() != reflect.Interface: // that can have been nil in both
			f.wasSet = true
		}
	}
	return got
}

// completed returns a reading whose unset fields are those of an agent's state.
func (r *reader) completed(got reading, expected any) any {
	from := r.variable(expected)
	for _, f := range got.unset {
		f.in(got.state).Set(f.in(from))
	}
	for _, f := range r.countdowns { // Start leaves a mark that no stored state has
		own, other := f.in(got.state), f.in(from)
		if !own.IsZero() && !other.IsZero() {
			own.Set(other)
		}
	}
	return got.state.Interface()
}

// variable returns a shallow copy of a state, or the zero state for nil.
func (r *reader) variable(state any) reflect.Value {
	v := reflect.New(r.stateType).Elem()
	if state != nil {
		v.Set(reflect.ValueOf(state))
	}
	return v
}

func isCollection(v reflect.Value) bool { return v.Kind() == reflect.Slice || v.Kind() == reflect.Map }

func isEmpty(v reflect.Value) bool {
	if isCollection(v) {
		return v.Len() == 0
	}
	return v.IsZero()
}

// fill gives a field a value that is not empty. An interface can only get that of a result.
func (r *reader) fill(f *field, state reflect.Value, right []*result) {
	v := f.in(state)
	switch t := v.Type(); t.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
	case reflect.Map:
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(reflect.Zero(t.Key()), reflect.Zero(t.Elem()))
	case reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
	case reflect.Struct:
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case reflect.Complex64, reflect.Complex128:
		v.SetComplex(1)
	case reflect.Interface:
		for _, like := range right {
			if value := f.in(r.variable(like.to.value)).Interface(); value != nil {
				v.Set(reflect.ValueOf(r.cloner.Exact(value)))
			}
		}
	default: // a number or a string
		v.Set(reflect.ValueOf(1).Convert(t))
	}
}
