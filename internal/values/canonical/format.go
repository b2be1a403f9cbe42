package canonical

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Format returns v as one line of Go-like text, which is the same for equal values:
//
//	Lead{Value: "x", Peers: [2, 3], Seen: map[1: {N: 4}], Next: nil}
//
// The names of types, without packages, are shown only where they are not obvious: for v itself and
// in interfaces, except for int, string and bool. Map keys are sorted as numbers and strings.
// Pointers are shown as `&{...}`, byte slices that contain text as strings, and blank fields are
// omitted. Format calls no methods of v. Nil and empty slices look the same, and so do maps. v need
// not be plain: a channel or a function is shown as its kind. Cyclic references, and everything
// after 100,000 pointers, slices and maps, are shown as `…`.
func Format(v any) string {
	if parts, ok := v.(Parts); ok {
		return parts.String()
	}
	if w, ok := v.(wrapper); ok {
		return Format(w.Wrapped().Value) + w.Wrapped().Remark
	}
	return FormatValue(reflect.ValueOf(v), true)
}

// Wrapped is what [Format] and [Brief] show in place of a value with a method Wrapped.
type Wrapped struct {
	Value  any
	Remark string // only Format appends it
}

type wrapper interface{ Wrapped() Wrapped }

// FormatBare is Format without the name of v's type.
func FormatBare(v any) string { return FormatValue(reflect.ValueOf(v), false) }

// FormatValue is Format for a value that can come from an unexported field. The name of its type is
// shown if named is set.
func FormatValue(v reflect.Value, named bool) string { return formatter{}.format(v, named) }

// Namer gives names to some values, such as the IDs of agents. Its methods are the functions of the same names, except that they show such
// a value by its name. A nil Namer names nothing.
type Namer func(v reflect.Value) (name string, ok bool)

// FormatValue is the function FormatValue with names.
func (n Namer) FormatValue(v reflect.Value, named bool) string {
	return formatter{namer: n}.format(v, named)
}

func (f formatter) format(v reflect.Value, named bool) string {
	f.value(v, named)
	return string(f.out)
}

// Abridge is Format, or FormatBare if named is not set, with long strings and byte slices cut:
//
//	"INVOICE 1\nAnn…" (50032 bytes, hash 9f86d081)
//
// The hash distinguishes values that begin alike.
func Abridge(v any, named bool) string {
	return formatter{cuts: true}.format(reflect.ValueOf(v), named)
}

type formatter struct {
	out []byte
	ancestors
	entered int  // number of pointers, slices and maps so far
	brief   bool // use the short form of Brief
	exposes bool // use the String methods of unexported fields, too; labels, which paths store, must not
	cuts    bool // cut long strings
	namer   Namer
}

// maxParts limits the pointers, slices and maps that are followed. Values that are not plain can
// contain too many paths.
const maxParts = 100_000

// enterValue enters v, and must be followed by leave. It returns false if v must not be entered.
func (f *formatter) enterValue(v reflect.Value) bool {
	f.entered++
	return f.entered <= maxParts && f.enter(v) == nil
}

func (f *formatter) text(s string) { f.out = append(f.out, s...) }

// value writes v, with the name of its type if named is set. v can come from an unexported field.
func (f *formatter) value(v reflect.Value, named bool) {
	if f.writeName(v) || f.brief && f.writeString(v) {
		return
	}
	v = AsGoMap(v)
	if f.brief {
		named = named && v.Kind() == reflect.Struct
	}
	switch v.Kind() {
	case reflect.Struct:
		f.structure(v, named)
	case reflect.Array, reflect.Slice:
		f.collection(v, named, "[", "]", f.elements)
	case reflect.Map:
		opening, closing := "map[", "]"
		if f.brief {
			opening, closing = "{", "}"
		}
		f.collection(v, named, opening, closing, f.entries)
	case reflect.Pointer:
		f.pointer(v, named)
	case reflect.Interface:
		f.value(v.Elem(), true)
	default:
		f.scalar(v, named)
	}
}

// writeName writes the name of a value, if it has one.
func (f *formatter) writeName(v reflect.Value) bool {
	if f.namer == nil || !v.IsValid() {
		return false
	}
	name, ok := f.namer(v)
	f.text(name)
	return ok
}

func (f *formatter) structure(v reflect.Value, named bool) {
	t := v.Type()
	if t == instantType {
		f.instant(v)
		return
	}
	if named && t.Name() != "" {
		f.text(baseName(t))
		if f.brief && v.IsZero() {
			return
		}
	}
	f.text("{")
	first := true
	for i := range v.NumField() {
		name := t.Field(i).Name
		if name == "_" || IsBookkeeping(t, t.Field(i)) || f.brief && isBlank(v.Field(i)) {
			continue
		}
		if !first {
			f.text(", ")
		}
		first = false
		f.text(name + ": ")
		f.value(f.field(v, i), false)
	}
	f.text("}")
}

func (f *formatter) field(v reflect.Value, i int) reflect.Value {
	if f.exposes {
		return ExposedField(v, i)
	}
	return v.Field(i)
}

// ExposedField is v.Field(i), except that the methods of an unexported field can be called, if those of v can.
func ExposedField(v reflect.Value, i int) reflect.Value {
	if v.Field(i).CanInterface() || !v.CanInterface() {
		return v.Field(i)
	}
	if !v.CanAddr() {
		addressable := reflect.New(v.Type()).Elem()
		addressable.Set(v)
		v = addressable
	}
	return unrestricted(v.Field(i))
}

// collection writes `[1, 2]`, or `Log{1, 2}` if named is set. Bytes that are text are written as
// "ab", or `[]byte("ab")`.
func (f *formatter) collection(v reflect.Value, named bool, opening, closing string, content func(v reflect.Value)) {
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 && (f.cuts && v.Len() > MaxString || isText(v.Bytes())) {
		if named {
			f.text(baseName(v.Type()) + "(")
			defer f.text(")")
		}
		f.quote(string(v.Bytes()))
		return
	}
	if named {
		opening, closing = baseName(v.Type())+"{", "}"
	}
	f.text(opening)
	refers := v.Kind() == reflect.Map || v.Kind() == reflect.Slice && v.Type().Elem().Size() > 0
	switch {
	case !refers || v.Len() == 0:
		content(v)
	case f.enterValue(v):
		content(v)
		f.leave()
	default:
		f.text("…")
	}
	f.text(closing)
}

func (f *formatter) elements(v reflect.Value) {
	n := v.Len()
	if n > 8 && v.Type().Elem().Size() == 0 {
		// There can be 2^60 of them, but they are all equal.
		f.text(strconv.Itoa(n) + " × ")
		n = 1
	}
	for i := range n {
		if i > 0 {
			f.text(", ")
		}
		f.value(v.Index(i), false)
	}
}

func (f *formatter) pointer(v reflect.Value, named bool) {
	switch {
	case v.IsNil() && named: // in an interface, which is not nil itself
		f.text("(" + baseName(v.Type()) + ")(nil)")
	case v.IsNil():
		f.text("nil")
	case !f.enterValue(v):
		f.text("&…")
	default:
		if e := v.Elem(); !f.brief || !e.CanInt() && !e.CanUint() { // protobuf has pointers to most numbers
			f.text("&")
		}
		f.value(v.Elem(), named)
		f.leave()
	}
}

func (f *formatter) scalar(v reflect.Value, named bool) {
	switch v.Kind() {
	case reflect.Invalid:
		f.text("nil")
		return
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		f.text(v.Kind().String()) // the address would differ between runs
		return
	}
	switch v.Type() {
	case reflect.TypeFor[int](), reflect.TypeFor[string](), reflect.TypeFor[bool]():
		named = false // the text shows the type, as a constant in Go
	}
	if named {
		f.text(baseName(v.Type()) + "(")
		defer f.text(")")
	}
	switch {
	case v.Kind() == reflect.Bool:
		f.out = strconv.AppendBool(f.out, v.Bool())
	case v.Kind() == reflect.String:
		f.quote(v.String())
	case v.CanInt():
		f.out = strconv.AppendInt(f.out, v.Int(), 10)
	case v.CanUint():
		f.out = strconv.AppendUint(f.out, v.Uint(), 10)
	case v.CanFloat():
		// -0 and +0 are equal, and must look the same.
		f.out = strconv.AppendFloat(f.out, v.Float()+0, 'g', -1, v.Type().Bits())
	case v.CanComplex():
		c := complex(real(v.Complex())+0, imag(v.Complex())+0)
		f.text(strconv.FormatComplex(c, 'g', -1, v.Type().Bits()))
	}
}

// MaxString is the maximum length of a string that Abridge does not cut.
const MaxString = 300

func (f *formatter) quote(s string) {
	size := ""
	if f.cuts && len(s) > MaxString {
		size = fmt.Sprintf(" (%d bytes, hash %.4x)", len(s), sha256.Sum256([]byte(s)))
		s = strings.ToValidUTF8(s[:40], "") + "…"
	}
	if f.cuts && strings.Contains(s, `"`) && strconv.CanBackquote(s) { // JSON is easier to read without backslashes
		f.text("`" + s + "`" + size)
		return
	}
	f.out = append(strconv.AppendQuote(f.out, s), size...)
}

// isText reports whether all bytes are printable text, with spaces and newlines.
func isText(b []byte) bool {
	return len(b) > 0 && utf8.Valid(b) && !bytes.ContainsFunc(b, func(r rune) bool { return !unicode.IsPrint(r) && !unicode.IsSpace(r) })
}
