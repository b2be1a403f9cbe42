package validate

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// A leaf is an innermost value of a state, such as a number in a struct in a map. Its path is a text
// that names the same leaf in all states of one type.

// eachChangedLeaf calls f for each leaf that differs in the first two of some addressable values of
// one type, with that leaf of each value. A further value that lacks the leaf gives a zero. If the
// first two have a map, slice, pointer or interface with different keys, f also gets that container.
// f may set the first leaf, which changes the first value, but no memory that the value shares.
func eachChangedLeaf(path string, f func(path string, leaves []reflect.Value), values ...reflect.Value) {
	if isSame(values[0], values[1]) {
		return
	}
	if partsOf(values[0]) > 0 {
		for i := range partsOf(values[0]) {
			parts := mapValues(values, func(v reflect.Value) reflect.Value { return part(v, i) })
			eachChangedLeaf(fmt.Sprint(path, ".", i), f, parts...)
		}
		return
	}
	containers := mapValues(values, canonical.AsGoMap)
	keys, areAll := commonKeys(containers[0], containers[1])
	for _, key := range keys {
		old := element(containers[0], key)
		if isSame(old, element(containers[1], key)) { // as most of a long log
			continue
		}
		elements := mapValues(containers, func(v reflect.Value) reflect.Value { return copyOrZero(element(v, key), old.Type()) })
		eachChangedLeaf(fmt.Sprintf("%s[%#v]", path, key), f, elements...)
		if !isSame(old, elements[0]) {
			setElement(values[0], key, elements[0])
		}
	}
	if !areAll {
		f(path, values)
	}
}

func mapValues(values []reflect.Value, f func(reflect.Value) reflect.Value) []reflect.Value {
	results := make([]reflect.Value, len(values))
	for i, v := range values {
		results[i] = f(v)
	}
	return results
}

// commonKeys returns the keys of the elements that two values have both, and whether these elements
// are all that the values contain. The key in a pointer or an interface is 0.
func commonKeys(a, b reflect.Value) (keys []reflect.Value, areAll bool) {
	switch a.Kind() {
	case reflect.Map:
		keys = slices.DeleteFunc(a.MapKeys(), func(key reflect.Value) bool { return !b.MapIndex(key).IsValid() })
		slices.SortFunc(keys, func(x, y reflect.Value) int { return cmp.Compare(fmt.Sprintf("%#v", x), fmt.Sprintf("%#v", y)) })
		return keys, len(keys) == max(a.Len(), b.Len())
	case reflect.Slice:
		for i := range min(a.Len(), b.Len()) {
			keys = append(keys, reflect.ValueOf(i))
		}
		return keys, a.Len() == b.Len()
	case reflect.Pointer, reflect.Interface:
		if !a.IsNil() && !b.IsNil() && a.Elem().Type() == b.Elem().Type() {
			return []reflect.Value{reflect.ValueOf(0)}, true
		}
	}
	return nil, false
}

// element returns an element of a container, or the invalid value if the container lacks the key.
func element(container, key reflect.Value) reflect.Value {
	switch container.Kind() {
	case reflect.Map:
		return container.MapIndex(key)
	case reflect.Slice:
		if int(key.Int()) >= container.Len() {
			return reflect.Value{}
		}
		return container.Index(int(key.Int()))
	}
	return container.Elem()
}

// copyOrZero returns an addressable copy of v, or a zero if v is invalid or not of type t.
func copyOrZero(v reflect.Value, t reflect.Type) reflect.Value {
	if !v.IsValid() || v.Type() != t {
		return variable(t, nil)
	}
	return variable(t, v.Interface())
}

// setElement replaces a container by a copy with another element. The original can be a constant of
// the agent, which all states share.
func setElement(container, key, value reflect.Value) {
	switch old := canonical.AsGoMap(container); old.Kind() {
	case reflect.Map:
		entries := reflect.MakeMap(old.Type())
		for k, v := range old.Seq2() { //tidy:unordered it copies the map
			entries.SetMapIndex(k, v)
		}
		entries.SetMapIndex(key, value)
		canonical.SetGoMap(container, entries)
	case reflect.Slice:
		container.Set(reflect.AppendSlice(reflect.Zero(old.Type()), old))
		container.Index(int(key.Int())).Set(value)
	case reflect.Pointer:
		container.Set(value.Addr())
	default:
		container.Set(value)
	}
}

// isLess orders the leaves that can count: numbers, and strings, of which the shorter comes first, as
// with digits. It is false for all other leaves.
func isLess(a, b reflect.Value) bool {
	switch {
	case a.CanInt():
		return a.Int() < b.Int()
	case a.CanUint():
		return a.Uint() < b.Uint()
	case a.CanFloat():
		return a.Float() < b.Float()
	case a.Kind() == reflect.String:
		return cmp.Or(cmp.Compare(a.Len(), b.Len()), cmp.Compare(a.String(), b.String())) < 0
	}
	return false
}
