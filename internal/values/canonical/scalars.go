package canonical

import (
	"encoding/binary"
	"math/bits"
	"reflect"
	"unsafe"
)

// Most of a state is booleans, integers and strings, and sets of agents. Reflection would take most of the time of a call of a
// handler for them, so they are read and written at their addresses.

// scalar is an integer, string or boolean inside a value.
type scalar struct {
	offset uintptr
	kind   reflect.Kind
	run    int // after joinBytes: it stands for so many adjacent scalars of one byte each; 0 for all other kinds
}

// segment is a part of a struct: adjacent fields that contain only scalars, or one other field.
type segment struct {
	scalars []scalar
	field   *field
}

// appendScalars appends the parts of a value at an offset. ok is false if there are too many, or if
// one of them needs reflection.
func (p *plan) appendScalars(list []scalar, at uintptr) (_ []scalar, ok bool) {
	const most = 64
	switch p.kind {
	case reflect.Struct:
		ok = p.typ != instantType && !p.pad
		for i := 0; ok && i < len(p.fields); i++ {
			f := &p.fields[i]
			list, ok = f.plan.appendScalars(list, at+p.typ.Field(f.index).Offset)
		}
		return list, ok
	case reflect.Array:
		ok = p.count <= most
		for i := 0; ok && i < p.count; i++ {
			list, ok = p.elem.appendScalars(list, at+uintptr(i)*p.elem.typ.Size())
		}
		return list, ok
	case reflect.Bool, reflect.String, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return append(list, scalar{offset: at, kind: p.kind}), len(list) < most
	}
	return list, false
}

func (p *plan) setScalars() {
	if list, ok := p.appendScalars(nil, 0); ok {
		p.parts = joinBytes(list)
	}
	if p.kind == reflect.Struct || p.kind == reflect.Array {
		p.scalars = p.parts
	}
	for i := range p.fields {
		f := &p.fields[i]
		list, ok := f.plan.appendScalars(nil, p.typ.Field(f.index).Offset)
		last := len(p.segments) - 1
		switch {
		case !ok:
			p.segments = append(p.segments, segment{field: f})
		case last >= 0 && p.segments[last].field == nil:
			p.segments[last].scalars = append(p.segments[last].scalars, joinBytes(list)...)
		default:
			p.segments = append(p.segments, segment{scalars: joinBytes(list)})
		}
	}
}

// joinBytes joins adjacent scalars of one byte, which are their own encoding. Booleans are joined only with each other, because
// decoding checks them.
func joinBytes(list []scalar) (joined []scalar) {
	for _, s := range list {
		if s.kind == reflect.Int8 {
			s.kind = reflect.Uint8
		}
		if s.kind == reflect.Bool || s.kind == reflect.Uint8 {
			s.run = 1
		}
		last := len(joined) - 1
		if s.run > 0 && last >= 0 && joined[last].kind == s.kind && joined[last].offset+uintptr(joined[last].run) == s.offset {
			joined[last].run++
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// addressOf returns the address of an addressable value. Unlike Value.Addr, it need not look up the type of the pointer.
func addressOf(v reflect.Value) unsafe.Pointer { return unsafe.Pointer(v.UnsafeAddr()) }

// boxed is the memory of an interface without methods.
type boxed struct{ typ, data unsafe.Pointer }

// isIndirect reports whether an interface certainly holds the address of a value of the type, and not the value itself.
func (p *plan) isIndirect() bool {
	return p.kind != reflect.Interface && p.typ.Size() > unsafe.Sizeof(uintptr(0))
}

// unbox returns the address of the value in an interface, whose type is indirect. The value must not be modified.
func unbox(v any) unsafe.Pointer { return (*boxed)(unsafe.Pointer(&v)).data }

// box is v.Interface for an addressable value that nobody else has, and so need not be copied.
func (p *plan) box(v reflect.Value) any {
	if !p.isIndirect() {
		return v.Interface()
	}
	result := boxed{typ: unbox(p.typ), data: addressOf(v)} // a reflect.Type is a pointer to the type of the runtime
	return *(*any)(unsafe.Pointer(&result))
}

// appendScalarsAt encodes the parts of the value at an address, as encoder.value does.
func appendScalarsAt(out []byte, parts []scalar, at unsafe.Pointer) []byte {
	for _, s := range parts {
		p := unsafe.Add(at, s.offset)
		switch s.kind {
		case reflect.Bool, reflect.Uint8:
			out = append(out, unsafe.Slice((*byte)(p), s.run)...)
		case reflect.Int:
			out = binary.AppendVarint(out, int64(*(*int)(p)))
		case reflect.Int16:
			out = binary.AppendVarint(out, int64(*(*int16)(p)))
		case reflect.Int32:
			out = binary.AppendVarint(out, int64(*(*int32)(p)))
		case reflect.Int64:
			out = binary.AppendVarint(out, *(*int64)(p))
		case reflect.Uint:
			out = binary.AppendUvarint(out, uint64(*(*uint)(p)))
		case reflect.Uint16:
			out = binary.AppendUvarint(out, uint64(*(*uint16)(p)))
		case reflect.Uint32:
			out = binary.AppendUvarint(out, uint64(*(*uint32)(p)))
		case reflect.Uint64:
			out = binary.AppendUvarint(out, *(*uint64)(p))
		case reflect.String:
			text := *(*string)(p)
			out = append(binary.AppendUvarint(out, uint64(len(text))), text...)
		}
	}
	return out
}

// scalars decodes the parts of the value at an address, as value does.
func (d *decoder) scalars(parts []scalar, at unsafe.Pointer) {
	for i := 0; i < len(parts) && d.err == nil; i++ {
		s := &parts[i]
		p := unsafe.Add(at, s.offset)
		switch s.kind {
		case reflect.Bool:
			for n := range s.run {
				*(*bool)(unsafe.Add(p, n)) = d.flag()
			}
		case reflect.Uint8:
			copy(unsafe.Slice((*byte)(p), s.run), d.take(s.run))
		case reflect.Int:
			*(*int)(p) = fitted[int](d, d.varint())
		case reflect.Int16:
			*(*int16)(p) = fitted[int16](d, d.varint())
		case reflect.Int32:
			*(*int32)(p) = fitted[int32](d, d.varint())
		case reflect.Int64:
			*(*int64)(p) = d.varint()
		case reflect.Uint:
			*(*uint)(p) = fitted[uint](d, d.uvarint())
		case reflect.Uint16:
			*(*uint16)(p) = fitted[uint16](d, d.uvarint())
		case reflect.Uint32:
			*(*uint32)(p) = fitted[uint32](d, d.uvarint())
		case reflect.Uint64:
			*(*uint64)(p) = d.uvarint()
		case reflect.String:
			*(*string)(p) = d.string()
		}
	}
}

// fitted converts a decoded number, and fails if that changes it.
func fitted[To int | int16 | int32 | uint | uint16 | uint32, From int64 | uint64](d *decoder, n From) To {
	if From(To(n)) != n {
		d.fail("a number does not fit its type")
	}
	return To(n)
}

// A map from small numbers, such as IDs, to booleans or numbers is handled as a map[int]bool or a map[int]int. Maps of types with the same kinds
// have the same memory and the same hash function.

// smallKeys is the number of keys, from 0 on, whose encodings are one byte each. Their order is that of the numbers.
const smallKeys = 64

// intMap encodes a map of this kind that is not empty, or returns false.
func (e *encoder) intMap(p *plan, v reflect.Value) (ok bool) {
	if p.key.kind != reflect.Int || len(e.stack) == maxDepth {
		return false
	}
	m := v.UnsafePointer()
	switch p.elem.kind {
	case reflect.Bool:
		return encodeIntMap(e, p.elem, *(*map[int]bool)(unsafe.Pointer(&m)))
	case reflect.Int:
		return encodeIntMap(e, p.elem, *(*map[int]int)(unsafe.Pointer(&m)))
	}
	return false
}

func encodeIntMap[V bool | int](e *encoder, elem *plan, m map[int]V) (ok bool) {
	var values [smallKeys]V
	var keys uint64
	for key, value := range m { //tidy:unordered the keys are encoded in the order of their bits
		if uint(key) >= smallKeys {
			return false
		}
		keys |= 1 << key
		values[key] = value
	}
	for ; keys != 0; keys &= keys - 1 {
		key := bits.TrailingZeros64(keys)
		e.out = appendScalarsAt(binary.AppendVarint(e.out, int64(key)), elem.parts, unsafe.Pointer(&values[key]))
	}
	return true
}

// intMap decodes n entries of a map of this kind, or returns false.
func (d *decoder) intMap(p *plan, v reflect.Value, n int) (ok bool) {
	switch {
	case p.key.kind != reflect.Int:
		return false
	case p.elem.kind == reflect.Bool:
		*(*map[int]bool)(addressOf(v)) = decodeIntMap[bool](d, p.elem, n)
	case p.elem.kind == reflect.Int:
		*(*map[int]int)(addressOf(v)) = decodeIntMap[int](d, p.elem, n)
	default:
		return false
	}
	return true
}

func decodeIntMap[V bool | int](d *decoder, elem *plan, n int) map[int]V {
	m := make(map[int]V, n)
	var last []byte
	for i := 0; i < n && d.err == nil; i++ {
		before := d.in
		key := fitted[int](d, d.varint())
		last = d.checkOrder(last, before, i)
		var value V
		d.scalars(elem.parts, unsafe.Pointer(&value))
		m[key] = value
	}
	return m
}
