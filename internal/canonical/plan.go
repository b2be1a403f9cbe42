package canonical

import (
	"reflect"
	"slices"
	"sync"
)

// A plan contains everything that the codec knows about a type. After compilation, only its pools
// change. In each Types, a type has one plan.
type plan struct {
	typ    reflect.Type
	kind   reflect.Kind
	key    *plan   // of a map
	elem   *plan   // of an array, slice, map or pointer
	fields []field // of a struct, without the blank ones
	count  int     // the length of an array
	goMap  *plan   // of a shared map: the Go map with the same encoding

	// least is the minimum length of an encoding. It is 0 only for types that use no memory
	// (struct{}, [0]T); see pad.
	least int
	// pad is set for structs that have only blank fields but use memory. They are encoded as one
	// byte, so that a decoder cannot be made to allocate a long slice of them for a short input.
	pad bool
	// bytes is set if the elements are single bytes, which are copied together.
	bytes bool
	// isError is set if a pointer to the type is an error.
	isError bool
	// scalars is set for structs and arrays that contain nothing else. They are encoded without
	// reflection, which takes most of the time if every state of an agent is new.
	scalars []scalar

	scratch sync.Pool // of *reflect.Value: see borrow
	entries sync.Pool // of *mapScratch
}

// scalar is a number, string or boolean inside a struct or array.
type scalar struct {
	offset uintptr
	kind   reflect.Kind
	run    int // after joinBytes: it stands for so many adjacent scalars of one byte each; 0 for all other kinds
}

type field struct {
	plan     *plan
	index    int
	name     string
	exported bool
	sorted   bool // a slice with the tag `caulk:"sorted"`; see Codec.AppendReplaced
}

// of returns the value of the field in the addressable struct v.
func (f *field) of(v reflect.Value) reflect.Value {
	if f.exported {
		return v.Field(f.index)
	}
	return unrestricted(v.Field(f.index))
}

// unrestricted makes an unexported field of an addressable struct readable and writable.
func unrestricted(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
}

func (p *plan) flat() bool {
	switch p.kind {
	case reflect.Struct:
		return p.typ != instantType && !slices.ContainsFunc(p.fields, func(f field) bool { return !f.plan.flat() })
	case reflect.Array:
		return p.elem.flat()
	case reflect.Slice, reflect.Map, reflect.Pointer, reflect.Interface:
		return false
	}
	return true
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
		p.scalars = joinBytes(list)
	}
}

// joinBytes joins adjacent scalars of one byte, which are their own encoding.
func joinBytes(list []scalar) (joined []scalar) {
	for _, s := range list {
		if s.kind == reflect.Bool || s.kind == reflect.Int8 || s.kind == reflect.Uint8 {
			s.run = 1
		}
		last := len(joined) - 1
		if s.run > 0 && last >= 0 && joined[last].run > 0 && joined[last].offset+uintptr(joined[last].run) == s.offset {
			joined[last].run++
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// borrow returns an addressable value of the plan's type, which the caller can overwrite.
func (p *plan) borrow() *reflect.Value {
	if v, ok := p.scratch.Get().(*reflect.Value); ok {
		return v
	}
	v := reflect.New(p.typ).Elem()
	return &v
}

// giveBack returns a value to the pool, without its content.
func (p *plan) giveBack(v *reflect.Value) {
	v.SetZero()
	p.scratch.Put(v)
}

// compiler creates the plans of a type and all its parts. After a refusal, all of them must be
// discarded, because some can be incomplete.
type compiler struct {
	known map[reflect.Type]*plan // read-only
	built map[reflect.Type]*plan
}

func (c *compiler) plan(t reflect.Type) (*plan, *refusal) {
	if p := c.known[t]; p != nil {
		return p, nil
	}
	if p := c.built[t]; p != nil {
		return p, nil // possibly incomplete, if the type is recursive
	}
	if r := refuseType(t); r != nil {
		return nil, r
	}
	p := &plan{typ: t, kind: t.Kind(), isError: reflect.PointerTo(t).Implements(reflect.TypeFor[error]())}
	c.built[t] = p
	if isSharedMap(t) {
		return p, c.sharedMap(p)
	}
	switch p.kind {
	case reflect.Struct:
		return p, c.structure(p)
	case reflect.Array:
		return p, c.array(p)
	case reflect.Slice:
		p.least = 1
		p.bytes = t.Elem().Kind() == reflect.Uint8
		return p, c.element(p, element)
	case reflect.Map:
		p.least = 1
		return p, c.mapping(p)
	case reflect.Pointer:
		p.least = 1
		return p, c.element(p, dereference)
	case reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		p.least = int(t.Size())
		return p, nil
	default:
		p.least = 1
		return p, nil
	}
}

func (c *compiler) element(p *plan, segment string) (r *refusal) {
	p.elem, r = c.plan(p.typ.Elem())
	return r.at(segment)
}

func (c *compiler) array(p *plan) *refusal {
	p.count = p.typ.Len()
	if r := c.element(p, element); r != nil {
		return r
	}
	// A type cannot contain itself as an array element or a struct field, so the element's plan is
	// complete, and least is known.
	p.least = p.count * p.elem.least
	p.bytes = p.elem.kind == reflect.Uint8
	p.setScalars()
	return nil
}

func (c *compiler) mapping(p *plan) (r *refusal) {
	if p.key, r = c.plan(p.typ.Key()); r == nil {
		r = refuseKey(p.typ.Key())
	}
	if r != nil {
		return r.at(mapKey)
	}
	return c.element(p, element)
}

func (c *compiler) structure(p *plan) *refusal {
	if p.typ == instantType {
		p.least = 2
		return nil
	}
	for i := range p.typ.NumField() {
		f := p.typ.Field(i)
		if f.Name == "_" || IsBookkeeping(p.typ, f) {
			continue
		}
		fp, r := c.plan(f.Type)
		if r != nil {
			return r.at("." + f.Name)
		}
		sorted := fp.kind == reflect.Slice && f.Tag.Get("caulk") == "sorted"
		p.fields = append(p.fields, field{plan: fp, index: i, name: f.Name, exported: f.IsExported(), sorted: sorted})
		p.least += fp.least
	}
	if p.least == 0 && p.typ.Size() > 0 {
		p.pad, p.least = true, 1
	}
	p.setScalars()
	return nil
}
