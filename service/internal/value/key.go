package value

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"
)

// AppendKey appends bytes that are equal for two values if and only if the values have the same type
// and are deeply equal, with the same pointers to one variable. Errors are compared by content. No key
// is a prefix of another. Keys are valid only in this process.
//
// It returns an error if the value is not plain: if it contains a function, a channel, an unsafe
// pointer or a cycle.
func AppendKey(key []byte, v any) ([]byte, error) {
	if s, ok := v.(string); ok { // most arguments
		return appendString(append(key, 's'), s), nil
	}
	e := encoder{key: key, sharing: true}
	e.dynamic(reflect.ValueOf(v), 0)
	return e.key, e.err
}

// Equal reports whether two plain values have the same key, apart from which pointers are equal.
func Equal(a, b any) bool {
	var x, y encoder
	x.dynamic(reflect.ValueOf(a), 0)
	y.dynamic(reflect.ValueOf(b), 0)
	return bytes.Equal(x.key, y.key)
}

func appendString(key []byte, s string) []byte {
	return append(binary.AppendUvarint(key, uint64(len(s))), s...)
}

type encoder struct {
	key     []byte
	err     error
	sharing bool
	seen    map[pointer]int // the variables so far, numbered from 1
}

func (e *encoder) number(n uint64) { e.key = binary.AppendUvarint(e.key, n) }

func (e *encoder) flag(set bool) {
	if set {
		e.number(1)
	} else {
		e.number(0)
	}
}

// dynamic encodes the content of an interface. The name of the type comes before its address, so
// that the order of keys is the same in every run.
func (e *encoder) dynamic(v reflect.Value, depth int) {
	e.flag(v.IsValid())
	if v.IsValid() {
		e.key = appendString(e.key, v.Type().String())
		e.key = binary.BigEndian.AppendUint64(e.key, uint64(reflect.ValueOf(v.Type()).Pointer()))
		e.value(v, depth+1)
	}
}

func (e *encoder) value(v reflect.Value, depth int) {
	switch k := v.Kind(); {
	case e.err != nil:
	case depth > maxDepth:
		e.err = errCyclic
	case k == reflect.String:
		e.key = appendString(e.key, v.String())
	case k == reflect.Bool:
		e.flag(v.Bool())
	case v.CanInt():
		e.number(uint64(v.Int()))
	case v.CanUint():
		e.number(v.Uint())
	case v.CanFloat():
		e.number(math.Float64bits(v.Float()))
	case v.CanComplex():
		e.number(math.Float64bits(real(v.Complex())))
		e.number(math.Float64bits(imag(v.Complex())))
	case k == reflect.Struct:
		e.fields(v, depth)
	case k == reflect.Interface:
		e.dynamic(v.Elem(), depth)
	case k != reflect.Array && v.IsNil():
		e.number(0)
	case k == reflect.Array, k == reflect.Slice:
		e.number(uint64(v.Len()) + 1)
		for i := range v.Len() {
			e.value(v.Index(i), depth+1)
		}
	case k == reflect.Map:
		e.entries(v, depth)
	case v.Type() == locationType:
		e.number(1)
		e.time(time.Time{}.In(v.Interface().(*time.Location)))
	case k == reflect.Pointer:
		e.pointer(v, depth)
	default:
		e.err = fmt.Errorf("it contains a %s", v.Type())
	}
}

func (e *encoder) pointer(v reflect.Value, depth int) {
	earlier := e.seen[pointerOf(v)]
	e.number(uint64(earlier) + 1)
	if earlier > 0 {
		return
	}
	e.value(v.Elem(), depth+1)
	if e.sharing && depth > 1 && v.Type().Elem().Size() > 0 {
		if e.seen == nil {
			e.seen = map[pointer]int{}
		}
		e.seen[pointerOf(v)] = len(e.seen) + 1
	}
}

func (e *encoder) fields(v reflect.Value, depth int) {
	if v.Type() == timeType {
		e.time(v.Interface().(time.Time))
		return
	}
	if !v.CanAddr() {
		v = addressable(v)
	}
	for i := range v.NumField() {
		if !isBookkeeping(v, i) {
			e.value(field(v, i), depth+1)
		}
	}
}

func (e *encoder) time(t time.Time) {
	_, offset := t.Zone()
	e.number(uint64(t.Unix()))
	e.number(uint64(t.Nanosecond()))
	e.number(uint64(offset))
	e.key = appendString(e.key, t.Location().String())
}

func (e *encoder) entries(v reflect.Value, depth int) {
	e.number(uint64(v.Len()) + 1)
	type entry struct {
		key   []byte
		value reflect.Value
	}
	entries := make([]entry, 0, v.Len())
	keys := encoder{key: make([]byte, 0, 16*v.Len())}
	for it := v.MapRange(); it.Next(); { //tidy:unordered they are sorted below
		from := len(keys.key)
		keys.value(it.Key(), depth+1)
		entries = append(entries, entry{keys.key[from:], it.Value()})
	}
	e.err = keys.err
	slices.SortFunc(entries, func(a, b entry) int { return bytes.Compare(a.key, b.key) })
	for _, entry := range entries {
		e.key = append(e.key, entry.key...)
		e.value(entry.value, depth+1)
	}
}

// AppendNumbers appends numbers to a key.
func AppendNumbers[N ~int | ~int64 | ~uint64](key []byte, numbers ...N) []byte {
	for _, n := range numbers {
		key = binary.AppendUvarint(key, uint64(n))
	}
	return key
}

// Flags returns a number with a bit for each element of a list, the first as the lowest.
func Flags(list ...bool) (n int) {
	for i, set := range list {
		if set {
			n |= 1 << i
		}
	}
	return n
}
