package clone

import (
	"math"
	"reflect"
	"slices"
)

// AreAlike reports whether two plain values also agree in what equal values can differ in: nil or empty, the sign of a zero, the
// location of a time, and the capacity of a slice with what it contains. It errs only by telling values apart, as it does for maps whose
// keys are pointers.
func AreAlike(a, b any) bool { return areAlike(reflect.ValueOf(a), reflect.ValueOf(b)) }

func areAlike(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() {
		return a.IsValid() == b.IsValid()
	}
	if a.Type() != b.Type() {
		return false
	}
	switch a.Kind() {
	case reflect.Float32, reflect.Float64:
		return hasSameBits(a.Float(), b.Float())
	case reflect.Complex64, reflect.Complex128:
		return hasSameBits(real(a.Complex()), real(b.Complex())) && hasSameBits(imag(a.Complex()), imag(b.Complex()))
	case reflect.Pointer:
		return a.Pointer() == b.Pointer() || areAlike(a.Elem(), b.Elem())
	case reflect.Interface:
		return areAlike(a.Elem(), b.Elem())
	case reflect.Struct:
		return arePartsAlike(a, b, a.NumField(), reflect.Value.Field)
	case reflect.Array:
		return arePartsAlike(a, b, a.Len(), reflect.Value.Index)
	case reflect.Slice:
		hasSameShape := a.IsNil() == b.IsNil() && a.Len() == b.Len() && a.Cap() == b.Cap()
		return hasSameShape && arePartsAlike(a.Slice(0, a.Cap()), b.Slice(0, b.Cap()), a.Cap(), reflect.Value.Index)
	case reflect.Map:
		return a.IsNil() == b.IsNil() && a.Len() == b.Len() && areEntriesAlike(a, b)
	case reflect.Func:
		return a.Pointer() == b.Pointer()
	}
	return a.Equal(b)
}

// areEntriesAlike compares two maps of one length. Equal keys can differ in the sign of a zero, and only a loop shows which of them
// a map has.
func areEntriesAlike(a, b reflect.Value) bool {
	for entry := a.MapRange(); entry.Next(); {
		key := entry.Key()
		if !areAlike(entry.Value(), b.MapIndex(key)) {
			return false
		}
		isLikeKey := func(other reflect.Value) bool { return areAlike(key, other) }
		if hasFloatZero(key) && !slices.ContainsFunc(b.MapKeys(), isLikeKey) {
			return false
		}
	}
	return true
}

// hasFloatZero reports whether == compares a floating-point zero in a key.
func hasFloatZero(key reflect.Value) bool {
	switch key.Kind() {
	case reflect.Float32, reflect.Float64:
		return key.Float() == 0
	case reflect.Complex64, reflect.Complex128:
		return real(key.Complex()) == 0 || imag(key.Complex()) == 0
	case reflect.Interface:
		return hasFloatZero(key.Elem())
	case reflect.Struct:
		for _, field := range key.Fields() {
			if hasFloatZero(field) {
				return true
			}
		}
	case reflect.Array:
		for _, element := range key.Seq2() { //tidy:unordered it is an array
			if hasFloatZero(element) {
				return true
			}
		}
	}
	return false
}

func hasSameBits(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) }

func arePartsAlike(a, b reflect.Value, count int, part func(reflect.Value, int) reflect.Value) bool {
	for i := range count {
		if !areAlike(part(a, i), part(b, i)) {
			return false
		}
	}
	return true
}
