package canonical

import (
	"maps"
	"reflect"
)

// Normalize returns what [Codec.Decode] gives for the encoding of v, or the error of [Codec.Append]. Unlike that
// value, the result shares memory with v: its strings, and those slices and maps that contain only booleans, integers
// and strings, and the entries of a model.Map that were decoded or normalized before. So the size of these costs no time. v is not modified.
func (c *Codec) Normalize(v any) (any, error) {
	v, _, err := c.normalize(v, false)
	return v, err
}

// Detach returns a copy of a result of [Codec.Normalize] or [Codec.Decode], which can be modified without changing v. It
// shares only strings, constants and the entries of each model.Map. parts counts the copied entries and elements, as a
// measure of the cost.
func (c *Codec) Detach(v any) (_ any, parts int) {
	v, parts, err := c.normalize(v, true)
	if err != nil {
		panic(err) // impossible: v was normalized before
	}
	return v, parts
}

func (c *Codec) normalize(v any, detaches bool) (_ any, parts int, err error) {
	e := c.types.borrowEncoder(nil)
	defer c.types.returnEncoder(e)
	e.ids, e.detaches, e.parts = c.ids, detaches, 0
	result := c.addressable(v)
	if e.normalize(c.plan, result, 0) {
		return result.Interface(), e.parts, nil
	}
	b, err := c.Append(nil, v)
	if err != nil {
		return nil, 0, err
	}
	v, err = c.Decode(b)
	return v, len(b) / bytesPerPart, err
}

// bytesPerPart is how many bytes cost about as much to copy as an entry of a map.
const bytesPerPart = 16

// addressable returns a shallow copy of a value.
func (c *Codec) addressable(v any) reflect.Value {
	checkType(c.plan.typ, v)
	result := reflect.New(c.plan.typ).Elem()
	if v != nil {
		result.Set(reflect.ValueOf(v))
	}
	return result
}

// shallowCopy returns an addressable copy of v.
func shallowCopy(v reflect.Value) reflect.Value {
	result := reflect.New(v.Type()).Elem()
	result.Set(v)
	return result
}

// isExact reports whether each value of the type is identical to its decoded form, and refers to nothing that can change.
func (p *plan) isExact() bool {
	isBoolOrInteger := p.kind >= reflect.Bool && p.kind <= reflect.Uint64
	isScalar := isBoolOrInteger || p.kind == reflect.String
	hasOnlyScalars := p.scalars != nil && !p.skipsFields()
	return isScalar || p.least == 0 || hasOnlyScalars
}

// normalize overwrites v, but nothing that it refers to. It returns false if v is not plain, or so deep that it can be cyclic.
func (e *encoder) normalize(p *plan, v reflect.Value, depth int) bool {
	switch {
	case depth > linearDepth:
		return false
	case p.isExact():
		return true
	case p.kind == reflect.Struct && len(p.fields) == p.typ.NumField():
		for i := range p.fields {
			if f := &p.fields[i]; !e.normalize(f.plan, f.of(v), depth) {
				return false
			}
		}
		return true
	case p.kind == reflect.Slice:
		return e.normalizeSlice(p, v, depth+1)
	case p.kind == reflect.Map && p.key.isExact():
		return e.normalizeMap(p, v, depth+1)
	case p.kind == reflect.Pointer && !v.IsNil():
		return e.normalizePointer(p, v, depth+1)
	case p.kind == reflect.Interface && !v.IsNil():
		inner := shallowCopy(v.Elem())
		d, refused := e.types.addDynamic(inner.Type())
		ok := refused == nil && e.normalize(d.plan, inner, depth+1)
		v.Set(inner)
		return ok
	}
	e.out = e.out[:0]
	if e.value(p, v) != nil {
		return false
	}
	v.SetZero()
	e.parts += len(e.out) / bytesPerPart
	d := decoder{types: e.types, ids: e.ids, root: p.typ, in: e.out, size: len(e.out), budget: len(e.out), depth: depth}
	return d.top(p, v) == nil
}

func (e *encoder) normalizePointer(p *plan, v reflect.Value, depth int) bool {
	hasConstants := e.ids != nil && e.ids.HasConstants()
	if hasConstants && e.ids.IsConstant(v) {
		return true
	}
	v.Set(shallowCopy(v.Elem()).Addr())
	if !e.normalize(p.elem, v.Elem(), depth) {
		return false
	}
	if hasConstants && !e.ids.isMarked {
		v.Set(e.ids.constantLike(v))
	}
	return true
}

func (e *encoder) normalizeSlice(p *plan, v reflect.Value, depth int) bool {
	n := v.Len()
	switch {
	case n == 0:
		v.SetZero()
	case p.elem.isExact() && !e.detaches:
		v.SetCap(n) // so that append copies it
	default:
		elements := reflect.MakeSlice(p.typ, n, n)
		reflect.Copy(elements, v)
		v.Set(elements)
		if p.elem.isExact() {
			e.parts += n * int(p.elem.typ.Size()) / (bytesPerPart * bytesPerPart) // it is a single move of memory
			return true
		}
		e.parts += n
		for i := range n {
			if !e.normalize(p.elem, v.Index(i), depth) {
				return false
			}
		}
	}
	return true
}

func (e *encoder) normalizeMap(p *plan, v reflect.Value, depth int) bool {
	if p.goMap != nil {
		return e.normalizeSharedMap(p, v, depth)
	}
	if !v.IsNil() && p.elem.isExact() && !e.detaches {
		return true
	}
	e.parts += v.Len()
	if texts, ok := v.Interface().(map[string]string); ok && texts != nil { // the map of a store, without the cost of reflection
		v.Set(reflect.ValueOf(maps.Clone(texts)))
		return true
	}
	entries := reflect.MakeMapWithSize(p.typ, v.Len())
	key, value := reflect.New(p.key.typ).Elem(), reflect.New(p.elem.typ).Elem()
	for entry := v.MapRange(); entry.Next(); {
		key.SetIterKey(entry)
		value.SetIterValue(entry)
		if !e.normalize(p.elem, value, depth) {
			return false
		}
		entries.SetMapIndex(key, value)
	}
	v.Set(entries)
	return true
}

// plain returns the encoding of a value that is known to be plain. The next use of the encoder overwrites it.
func (e *encoder) plain(p *plan, v reflect.Value) []byte {
	e.out = e.out[:0]
	if r := e.value(p, v); r != nil {
		panic(r.report())
	}
	return e.out
}
