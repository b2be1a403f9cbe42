// Package canonical encodes plain Go values, so that two encodings are equal if and only if the
// values are deeply equal.
//
// Plain values are booleans, numbers, strings, and structs, arrays, slices, maps, pointers and
// interfaces that contain plain values, also in unexported fields. Blank fields (`_`) are ignored.
// Other values cause a [NotPlainError]: channels, functions, uintptr, unsafe.Pointer, the types of
// packages sync and sync/atomic, pointers in map keys, NaN, and cyclic values.
//
// Deep equality is defined as follows:
//
//   - nil and empty slices are equal, nil and empty maps are equal, and -0 equals +0;
//   - a model.Map is a map with the same entries, also in fingerprints and schemas;
//   - pointers are compared by what they point to, and nil differs from all others;
//   - a time.Time is compared as an instant, without its location;
//   - interface values are compared by dynamic type and value, and nil differs from
//     all others. Different types are different even if they have the same name.
//
// Each value has exactly one encoding, and no encoding is a prefix of another:
//
//	bool, int8, uint8    one byte
//	other ints, uints    a varint of minimal length (zigzag, if signed)
//	floats, complex      IEEE 754 bits, big endian; the real part first
//	string, slice        the length as a varint, then the bytes or elements
//	array, struct        the elements; the fields in order of declaration
//	map                  the length, then each key with its value, sorted by the
//	                     encodings of the keys
//	pointer              0 if nil, else 1 and what it points to
//	interface            0 if nil, else the type's tag as a string, and the value
//
// A struct that uses memory but has nothing to encode is one byte 0, so that short input cannot
// make the decoder allocate much memory. A tag is the name of the dynamic type with its package
// paths, and the same in every process; see [Types] for types that share a name.
//
// Go compares pointers by their addresses, so user code can tell a decoded value from its original. [Identities]
// keeps the pointers that serve as constants, such as sentinel errors, and [Settle] reports other such differences.
package canonical

import (
	"fmt"
	"reflect"
	"unsafe"
)

// A Codec encodes and decodes the values of one type. It is safe for concurrent use.
type Codec struct {
	types *Types
	plan  *plan
	ids   *Identities // nil: every pointer is decoded as a copy
}

// Type returns the static type of the values.
func (c *Codec) Type() reflect.Type { return c.plan.typ }

// Flat reports whether a copy of a value shares nothing with it that could be modified.
func (c *Codec) Flat() bool { return c.plan.flat() }

// HasIdentities reports whether a value can contain a pointer, whose copy can behave unlike the original.
func (c *Codec) HasIdentities() bool { return c.plan.hasIdentities }

// Append appends the encoding of v to dst. If c.Type() is an interface type, v can be nil or of any
// type that implements it; otherwise, v must be exactly of this type, or Append panics. v is
// neither modified nor retained.
//
// The error is a *[NotPlainError]; Append then returns the original dst. If several parts of v are
// not plain, the choice of the reported one is deterministic.
func (c *Codec) Append(dst []byte, v any) ([]byte, error) {
	e := c.types.borrowEncoder(dst)
	defer c.types.returnEncoder(e)
	e.ids = c.ids
	if r := e.top(c.plan, v); r != nil {
		return dst, r.at(rootName(c.plan.typ)).report()
	}
	return e.out, nil
}

// Decode decodes a value. The result shares no memory with b or the encoded value, nor its parts
// with each other, apart from the constants of its [Identities]. Slices have no spare capacity, and empty ones are nil. Empty maps are not nil,
// because handlers clone their maps and write to the clone: maps.Clone(nil) is nil, and the write
// would panic.
//
// b can come from an untrusted source: Decode returns an error for everything that [Codec.Append]
// does not write, including trailing bytes. Its time and memory are limited by len(b) times a
// factor that depends only on the types. It also returns an error if the dynamic type of an
// interface value has been neither encoded nor registered with these [Types].
func (c *Codec) Decode(b []byte) (any, error) { return c.decode(b, false) }

func (c *Codec) decode(b []byte, isKept bool) (any, error) {
	isAliasing := c.ids != nil && c.ids.isAliasing.Load()
	d := decoder{types: c.types, ids: c.ids, root: c.plan.typ, in: b, size: len(b), budget: len(b), isAliasing: isAliasing, isKept: isKept}
	v := reflect.New(c.plan.typ).Elem()
	if err := d.top(c.plan, v); err != nil {
		return nil, err
	}
	if d.isAliasing && c.ids.takeStale() {
		return c.decode(b, isKept)
	}
	return c.plan.box(v), nil
}

// MustDecode is Decode for an encoding that this program has made. It panics on an error.
func (c *Codec) MustDecode(encoding string) any {
	isOfSearch := c.ids != nil && c.ids.isMarked // which keeps all its encodings
	v, err := c.decode(unsafe.Slice(unsafe.StringData(encoding), len(encoding)), isOfSearch)
	if err != nil {
		panic("these bytes were never encoded: " + err.Error())
	}
	return v
}

// Copy returns the value that decoding gives for the encoding of v, or the error of [Codec.Append]. It shares nothing with v but
// constants, even in an aliased call, so it can be modified.
func (c *Codec) Copy(v any) (any, error) {
	b, err := c.Append(nil, v)
	if err != nil {
		return nil, err
	}
	if c.ids != nil && c.ids.isAliasing.Load() {
		defer c.ids.shareApart()()
	}
	return c.Decode(b)
}

// CopyAround is [Codec.Copy], but the result has the same pointers as v, apart from those that a constant cannot be. hasErrors
// reports whether one of them is an error.
func (c *Codec) CopyAround(v any) (_ any, hasErrors bool, err error) {
	ids := NewIdentities()
	kept := c.With(ids)
	b, err := kept.Append(nil, v)
	if err != nil {
		return nil, false, err
	}
	for _, s := range ids.takeSeen() {
		ids.learn(s, 0)
		hasErrors = hasErrors || s.codec.plan.isError
	}
	if ids.HasConstants() {
		v, err = kept.Copy(v)
	} else {
		v, err = kept.Decode(b)
	}
	return v, hasErrors, err
}

// IsEncoding reports whether v has this encoding.
func (c *Codec) IsEncoding(encoding string, v any) bool {
	e := c.types.borrowQuietEncoder(c.ids)
	defer c.types.returnEncoder(e)
	return e.top(c.plan, v) == nil && string(e.out) == encoding
}

// Equal reports whether two values are plain, and have the same encoding.
func (c *Codec) Equal(a, b any) bool {
	e := c.types.borrowQuietEncoder(c.ids)
	defer c.types.returnEncoder(e)
	return e.top(c.plan, a) == nil && c.IsEncoding(string(e.out), b)
}

// checkType panics unless v is a value of the static type t.
func checkType(t reflect.Type, v any) {
	got := reflect.TypeOf(v)
	if got == t {
		return
	}
	fitsInterface := t.Kind() == reflect.Interface && (got == nil || got.Implements(t))
	if !fitsInterface {
		panic(fmt.Sprintf("canonical: %v given to the codec of %v", got, t))
	}
}
