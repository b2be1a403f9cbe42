package validate

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// This file compares and mixes the decoded states of one agent, field by field. All values in one
// call have the same type, and are addressable.

// variable returns an addressable value with a decoded state, which can be a nil interface.
func variable(t reflect.Type, state any) reflect.Value {
	v := reflect.New(t).Elem()
	if state != nil {
		v.Set(reflect.ValueOf(state))
	}
	return v
}

// partsOf returns the number of fields of a struct or elements of an array. Other values have none.
func partsOf(v reflect.Value) int {
	switch {
	case v.Kind() == reflect.Array:
		return v.Len()
	case canonical.AsGoMap(v).Kind() == reflect.Struct:
		return v.NumField()
	}
	return 0
}

// part returns a field or an element. It can be read and set, even if it is not exported.
func part(v reflect.Value, i int) reflect.Value {
	if v.Kind() == reflect.Array {
		return v.Index(i)
	}
	field := v.Field(i)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

// eachField calls f for each field without parts, with that field of each of some values.
func eachField(f func(fields []reflect.Value), values ...reflect.Value) {
	if partsOf(values[0]) == 0 {
		f(values)
		return
	}
	for i := range partsOf(values[0]) {
		parts := make([]reflect.Value, len(values))
		for k, v := range values {
			parts[k] = part(v, i)
		}
		eachField(f, parts...)
	}
}

func isSame(a, b reflect.Value) bool {
	return reflect.DeepEqual(canonical.AsGoMap(a).Interface(), canonical.AsGoMap(b).Interface())
}

func isCountdown(field reflect.Value) bool { return field.Type() == reflect.TypeFor[model.Countdown]() }

// isRemoval reports whether a change of a field only takes something away, as the end of a lease
// does: the field is as in a new agent afterwards, or hasNothingNew.
func isRemoval(before, after, fresh reflect.Value) bool {
	return isSame(after, fresh) || hasNothingNew(before, after)
}

// hasNothingNew reports whether each part of a value is unchanged, zero, gone, or a countdown.
func hasNothingNew(before, after reflect.Value) bool {
	if after.IsZero() || isCountdown(after) || isSame(before, after) {
		return true
	}
	if partsOf(after) > 0 {
		isOld := true
		eachField(func(f []reflect.Value) { isOld = isOld && hasNothingNew(f[0], f[1]) }, before, after)
		return isOld
	}
	before, after = canonical.AsGoMap(before), canonical.AsGoMap(after)
	switch after.Kind() {
	case reflect.Pointer, reflect.Interface:
		return !before.IsNil() && elementHasNothingNew(before.Elem(), after.Elem())
	case reflect.Map:
		for key, value := range after.Seq2() { //tidy:unordered all must pass
			if !elementHasNothingNew(before.MapIndex(key), value) {
				return false
			}
		}
		return true
	case reflect.Slice:
		if after.Len() != before.Len() {
			return after.Len() < before.Len()
		}
		for i := range after.Len() {
			if !hasNothingNew(before.Index(i), after.Index(i)) {
				return false
			}
		}
		return true
	}
	return false
}

// elementHasNothingNew is hasNothingNew for values that need not be addressable, or of one type. The
// first is invalid if it does not exist.
func elementHasNothingNew(before, after reflect.Value) bool {
	if !before.IsValid() || before.Type() != after.Type() {
		return false
	}
	return hasNothingNew(variable(before.Type(), before.Interface()), variable(after.Type(), after.Interface()))
}
