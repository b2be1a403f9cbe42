package canonical

import (
	"reflect"
	"slices"
	"unsafe"
)

// ExactEncoder encodes the values of a type of booleans, integers and strings faster than Codec.Append, with
// the same result. Decoding such a value gives an identical one, so callers can keep the value instead.
// It is not safe for concurrent use.
type ExactEncoder struct {
	parts   []scalar
	scratch reflect.Value
	at      unsafe.Pointer // of scratch

	typ        reflect.Type
	isIndirect bool
}

// Exact returns a new ExactEncoder, or nil if the type has other parts, or very many.
func (c *Codec) Exact() *ExactEncoder {
	parts, ok := c.plan.appendScalars(nil, 0)
	if !ok || c.plan.skipsFields() {
		return nil
	}
	p := reflect.New(c.plan.typ)
	return &ExactEncoder{joinBytes(parts), p.Elem(), p.UnsafePointer(), c.plan.typ, c.plan.isIndirect()}
}

// Append appends the encoding of v to dst. v must be of the codec's type.
func (x *ExactEncoder) Append(dst []byte, v any) []byte {
	if x.isIndirect && reflect.TypeOf(v) == x.typ {
		return appendScalarsAt(dst, x.parts, unbox(v))
	}
	x.scratch.Set(reflect.ValueOf(v))
	return appendScalarsAt(dst, x.parts, x.at)
}

// skipsFields reports whether a flat type has fields that are not encoded.
func (p *plan) skipsFields() bool {
	switch p.kind {
	case reflect.Struct:
		return len(p.fields) < p.typ.NumField() || slices.ContainsFunc(p.fields, func(f field) bool { return f.plan.skipsFields() })
	case reflect.Array:
		return p.elem.skipsFields()
	}
	return false
}
