package canonical

import (
	"encoding/binary"
	"math"
	"reflect"
	"strconv"
)

// encoder encodes one value. All values passed to its methods can be read without restriction, and
// structs and arrays are addressable, because reading unexported fields needs both.
type encoder struct {
	types *Types
	out   []byte
	ancestors
	inKey bool // inside a map key, where pointers are not allowed

	ids        *Identities // can be nil
	isQuiet    bool        // it does not record the pointers that are no constants
	spare      []byte      // the memory for the output while it is quiet
	isAbnormal bool        // while it was quiet, it has met a nil map, or a slice with spare capacity
	hasErrors  bool        // a pointer was an error

	detaches bool // normalize copies all slices and Go maps; see Codec.Detach
	parts    int  // that normalize has copied
}

func (ts *Types) borrowEncoder(dst []byte) *encoder {
	e, ok := ts.encoders.Get().(*encoder)
	if !ok {
		e = &encoder{types: ts}
	}
	e.out = dst
	return e
}

// borrowQuietEncoder returns an encoder that records nothing in ids. Its output is valid only until it is returned.
func (ts *Types) borrowQuietEncoder(ids *Identities) *encoder {
	e := ts.borrowEncoder(nil)
	e.out, e.ids, e.isQuiet = e.spare[:0], ids, true
	return e
}

func (ts *Types) returnEncoder(e *encoder) {
	if e.isQuiet {
		e.spare = e.out
	}
	e.out, e.inKey = nil, false
	e.ids = nil
	e.isQuiet, e.isAbnormal = false, false
	e.hasErrors = false
	ts.encoders.Put(e)
}

func (e *encoder) top(p *plan, v any) *refusal {
	checkType(p.typ, v)
	switch {
	case p.isIndirect(): // it need not be copied to be addressable
		return e.value(p, reflect.NewAt(p.typ, unbox(v)).Elem())
	case p.kind != reflect.Interface:
		return e.copied(p, reflect.ValueOf(v))
	case v == nil:
		e.out = append(e.out, 0)
		return nil
	default:
		return e.interfaceValue(reflect.ValueOf(v))
	}
}

// copied encodes a value that need not be addressable.
func (e *encoder) copied(p *plan, v reflect.Value) *refusal {
	if p.kind != reflect.Struct && p.kind != reflect.Array {
		return e.value(p, v)
	}
	scratch := p.borrow()
	defer p.giveBack(scratch)
	scratch.Set(v)
	return e.value(p, *scratch)
}

func (e *encoder) value(p *plan, v reflect.Value) *refusal {
	if p.scalars != nil {
		e.out = appendScalarsAt(e.out, p.scalars, addressOf(v))
		return nil
	}
	switch p.kind {
	case reflect.Bool:
		if v.Bool() {
			e.out = append(e.out, 1)
		} else {
			e.out = append(e.out, 0)
		}
	case reflect.Int8:
		e.out = append(e.out, byte(v.Int()))
	case reflect.Int, reflect.Int16, reflect.Int32, reflect.Int64:
		e.out = binary.AppendVarint(e.out, v.Int())
	case reflect.Uint8:
		e.out = append(e.out, byte(v.Uint()))
	case reflect.Uint, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		e.out = binary.AppendUvarint(e.out, v.Uint())
	case reflect.Float32, reflect.Float64:
		return e.float(v.Float(), p.kind == reflect.Float32)
	case reflect.Complex64, reflect.Complex128:
		if r := e.float(real(v.Complex()), p.kind == reflect.Complex64); r != nil {
			return r
		}
		return e.float(imag(v.Complex()), p.kind == reflect.Complex64)
	case reflect.String:
		e.string(v.String())
	case reflect.Struct:
		return e.fields(p, v)
	case reflect.Array:
		return e.elements(p, v, p.count)
	case reflect.Slice:
		return e.slice(p, v)
	case reflect.Map:
		return e.mapping(p, v)
	case reflect.Pointer:
		return e.pointer(p, v)
	case reflect.Interface:
		if !v.IsNil() {
			return e.interfaceValue(v.Elem())
		}
		e.out = append(e.out, 0)
	}
	return nil
}

func (e *encoder) string(s string) {
	e.out = binary.AppendUvarint(e.out, uint64(len(s)))
	e.out = append(e.out, s...)
}

// float encodes a number, with 32 bits if single is set.
func (e *encoder) float(f float64, single bool) *refusal {
	f += 0 // -0 + 0 is +0. For all other numbers, adding 0 changes nothing.
	switch {
	case f != f:
		return refuseKind("NaN", "it is not equal to itself")
	case single:
		e.out = binary.BigEndian.AppendUint32(e.out, math.Float32bits(float32(f)))
	default:
		e.out = binary.BigEndian.AppendUint64(e.out, math.Float64bits(f))
	}
	return nil
}

func (e *encoder) fields(p *plan, v reflect.Value) *refusal {
	if p.typ == instantType {
		e.instant(v)
		return nil
	}
	for _, s := range p.segments {
		if s.field == nil {
			e.out = appendScalarsAt(e.out, s.scalars, addressOf(v))
		} else if r := e.value(s.field.plan, s.field.of(v)); r != nil {
			return r.at("." + s.field.name)
		}
	}
	if p.pad {
		e.out = append(e.out, 0)
	}
	return nil
}

func (e *encoder) slice(p *plan, v reflect.Value) *refusal {
	n := v.Len()
	if e.isQuiet && v.Cap() > n {
		e.isAbnormal = true
	}
	e.out = binary.AppendUvarint(e.out, uint64(n))
	if n == 0 || p.elem.least == 0 || p.bytes {
		return e.elements(p, v, n)
	}
	if r := e.enter(v); r != nil {
		return r
	}
	defer e.leave()
	return e.elements(p, v, n)
}

func (e *encoder) elements(p *plan, v reflect.Value, n int) *refusal {
	if p.elem.least == 0 {
		return nil // there can be 2^60 of them, but there is nothing to write
	}
	if p.bytes {
		e.out = append(e.out, v.Bytes()...)
		return nil
	}
	for i := range n {
		if r := e.value(p.elem, v.Index(i)); r != nil {
			return r.at("[" + strconv.Itoa(i) + "]")
		}
	}
	return nil
}

func (e *encoder) pointer(p *plan, v reflect.Value) *refusal {
	if v.IsNil() {
		e.out = append(e.out, 0)
		return nil
	}
	e.out = append(e.out, toCopy)
	e.hasErrors = e.hasErrors || p.elem.isError
	if r := e.enter(v); r != nil {
		return r
	}
	defer e.leave()
	start := len(e.out)
	if r := e.value(p.elem, v.Elem()); r != nil || e.ids == nil {
		return r.at(dereference)
	}
	target := sighting{Codec{types: e.types, plan: p.elem}, v.UnsafePointer()}
	index, isConstant := e.ids.indexOf(target, e.out[start:], e.isQuiet)
	if isConstant && e.ids.isMarked {
		e.out[start-1] = toConstant
		e.out = binary.AppendUvarint(e.out, uint64(index))
	}
	return nil
}

// The first byte of a pointer that is not nil.
const (
	toCopy     = 1
	toConstant = 2
)

// interfaceValue encodes the value in an interface.
func (e *encoder) interfaceValue(v reflect.Value) (r *refusal) {
	t := v.Type()
	defer func() {
		if r != nil {
			r.at(".(" + baseName(t) + ")")
		}
	}()
	d, r := e.types.addDynamic(t)
	if r == nil && e.inKey {
		r = refuseKey(t)
	}
	if r != nil {
		return r
	}
	e.string(d.tag)
	if r := e.push(visit{}); r != nil {
		return r
	}
	defer e.leave()
	return e.copied(d.plan, v)
}
