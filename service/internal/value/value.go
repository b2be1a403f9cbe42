// Package value copies, compares and prints the values that cross the boundary of a call.
//
// Unlike the encoding of agents (internal/values/canonical), it keeps every difference that ordinary code
// can observe: nil and empty maps and slices differ, and a time has its zone.
//
// It knows nothing of fakes or searches.
package value

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

var (
	timeType     = reflect.TypeFor[time.Time]()
	locationType = reflect.TypeFor[*time.Location]()
	errorType    = reflect.TypeFor[error]()
	sentinelType = reflect.TypeOf(errors.ErrUnsupported) // of errors.New; its values never change
)

// maxDepth limits the nesting of a value. A deeper one is taken to be cyclic.
const maxDepth = 1000

var errCyclic = errors.New("it is cyclic")

// Clone returns a copy that shares no mutable memory with a plain value. Pointers to one variable remain
// so, and errors keep their identity. Clone panics if the value is cyclic.
func Clone[T any](v T) T {
	var c cloner
	c.detach(reflect.ValueOf(&v).Elem(), 0)
	return v
}

// pointer identifies a variable.
type pointer struct {
	typ     reflect.Type
	address unsafe.Pointer
}

func pointerOf(v reflect.Value) pointer { return pointer{v.Type(), v.UnsafePointer()} }

type cloner struct{ copies map[pointer]reflect.Value }

// pointer returns a pointer to the copy of a variable.
func (c *cloner) pointer(v reflect.Value, depth int) reflect.Value {
	if depth == 0 { // the value itself, which is often the only pointer
		return c.detached(v.Elem(), depth+1).Addr()
	}
	if c.copies == nil {
		c.copies = map[pointer]reflect.Value{}
	}
	p, known := c.copies[pointerOf(v)]
	if !known {
		p = c.detached(v.Elem(), depth+1).Addr()
		c.copies[pointerOf(v)] = p
	}
	return p
}

// detach replaces everything that an addressable value refers to by copies.
func (c *cloner) detach(v reflect.Value, depth int) {
	if depth > maxDepth {
		panic(fmt.Sprintf("a %s cannot be copied: %v", v.Type(), errCyclic))
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := 0; v.Type() != timeType && i < v.NumField(); i++ {
			if isBookkeeping(v, i) {
				field(v, i).SetZero()
			} else if !isScalar(v.Field(i).Kind()) {
				c.detach(field(v, i), depth+1)
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && !v.IsNil() {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		}
		for i := 0; !isScalar(v.Type().Elem().Kind()) && i < v.Len(); i++ {
			c.detach(v.Index(i), depth+1)
		}
	case reflect.Map:
		if !v.IsNil() {
			m := reflect.MakeMapWithSize(v.Type(), v.Len())
			for it := v.MapRange(); it.Next(); { //tidy:unordered into a map
				m.SetMapIndex(it.Key(), c.detached(it.Value(), depth+1))
			}
			v.Set(m)
		}
	case reflect.Pointer:
		if !v.IsNil() && v.Type() != sentinelType && v.Type() != locationType {
			v.Set(c.pointer(v, depth))
		}
	case reflect.Interface:
		if !v.IsNil() && v.Type() != errorType && !isScalar(v.Elem().Kind()) {
			v.Set(c.detached(v.Elem(), depth))
		}
	}
}

func (c *cloner) detached(v reflect.Value, depth int) reflect.Value {
	v = addressable(v)
	c.detach(v, depth)
	return v
}

// addressable returns a shallow copy in a new variable.
func addressable(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// field returns a field of an addressable struct, which can be read and set even if it is unexported.
func field(v reflect.Value, i int) reflect.Value {
	f := v.Field(i)
	if f.CanSet() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

func isScalar(k reflect.Kind) bool { return k <= reflect.Complex128 || k == reflect.String }

// isBookkeeping reports whether a field is a cache of a generated protobuf message.
func isBookkeeping(v reflect.Value, i int) bool {
	k := v.Field(i).Kind() // much quicker than the field's name
	return (k == reflect.Struct || k == reflect.Int32) && canonical.IsBookkeeping(v.Type(), v.Type().Field(i))
}

// MakeMaps replaces nil maps by empty ones in the variable that p points to, and in its fields. It
// does not change what maps, slices and interfaces contain.
func MakeMaps(p any) { makeMaps(reflect.ValueOf(p), 0) }

func makeMaps(v reflect.Value, depth int) {
	const deepest = 8 // ends cycles
	switch {
	case depth > deepest:
	case v.Kind() == reflect.Map && v.IsNil():
		v.Set(reflect.MakeMap(v.Type()))
	case v.Kind() == reflect.Pointer && !v.IsNil() && v.Type() != locationType:
		makeMaps(v.Elem(), depth+1)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if !isBookkeeping(v, i) {
				makeMaps(field(v, i), depth+1)
			}
		}
	}
}

// Text returns a short text of a value for paths. It uses the value's String method, unless this
// panics, as many do for a nil pointer. If named is set, structs have the name of their type.
func Text(v any, named bool) (text string) {
	defer func() {
		if recover() != nil {
			text = canonical.Abridge(v, named)
		}
	}()
	if s, ok := v.(fmt.Stringer); ok {
		return s.String()
	}
	if s, ok := v.(string); ok && !named && len(s) <= canonical.MaxString {
		return s
	}
	return canonical.Abridge(v, named)
}

// The clock of a test starts in the year 2000, so its readings can be recognized in text: as
// a date, or as the number of seconds since 1970, or of their fractions. The pattern covers
// only the first weeks, and the day before in other time zones, so that it matches few other values.
var reading = regexp.MustCompile(`\b(1999-12-31|2000-01-\d\d)([T ]\d\d:\d\d(:\d\d(\.\d+)?)?)?|\b94(6[6-9]|[78]\d)\d{5}(\d{3}){0,3}(\.\d+)?\b`)

// Undate replaces the readings of the clock in a text.
func Undate(text string) string { return reading.ReplaceAllString(text, "\x00time") }
