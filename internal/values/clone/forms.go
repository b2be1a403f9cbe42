package clone

import "reflect"

// Forms says what a clone makes of empty slices, empty maps and zeros, each of which has several forms.
type Forms int

// The ways to treat the forms.
const (
	OwnForms     Forms = iota // all stay as they are
	ClippedForms              // an empty slice loses its capacity
	NormalForms               // as after decoding: an empty slice is nil, an empty map is not nil, and -0 is 0
)

// With returns a Cloner whose clones have other forms.
func (c *Cloner) With(forms Forms) *Cloner {
	other := New(c.isConstant)
	other.forms = forms
	return other
}

// applyToSlice changes an addressable value if it is an empty slice.
func (f Forms) applyToSlice(v reflect.Value) {
	if v.Kind() != reflect.Slice || v.Len() > 0 {
		return
	}
	switch f {
	case ClippedForms:
		v.SetCap(0)
	case NormalForms:
		v.SetZero()
	}
}

// ofKey returns the key of a map in its form.
func (f Forms) ofKey(key reflect.Value) reflect.Value {
	if f != NormalForms {
		return key
	}
	key = shallowCopy(key)
	dropSignsOfZeros(key)
	return key
}

// dropSignsOfZeros replaces -0 by 0 in an addressable value, but not in what it refers to.
func dropSignsOfZeros(v reflect.Value) {
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		v.SetFloat(withoutNegativeZero(v.Float()))
	case reflect.Complex64, reflect.Complex128:
		v.SetComplex(complex(withoutNegativeZero(real(v.Complex())), withoutNegativeZero(imag(v.Complex()))))
	case reflect.Struct:
		for i := range v.NumField() {
			dropSignsOfZeros(unrestricted(v.Field(i)))
		}
	case reflect.Array:
		for i := range v.Len() {
			dropSignsOfZeros(v.Index(i))
		}
	case reflect.Interface:
		if !v.IsNil() {
			inner := shallowCopy(v.Elem())
			dropSignsOfZeros(inner)
			v.Set(inner)
		}
	}
}

func withoutNegativeZero(x float64) float64 {
	if x == 0 {
		return 0
	}
	return x
}
