package canonical

import (
	"reflect"
	"slices"
	"strings"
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
	// hasIdentities is set if a value can contain a pointer.
	hasIdentities bool
	// hasInterfaces is set if an encoding can contain a tag.
	hasInterfaces bool

	// See scalars.go.
	scalars  []scalar  // of a struct or an array that contains nothing else
	parts    []scalar  // the same, but also for a scalar itself
	segments []segment // of a struct

	scratch sync.Pool // of *reflect.Value: see borrow
	entries sync.Pool // of *mapScratch
}

type field struct {
	plan     *plan
	index    int
	name     string
	exported bool
	sorted   bool // a slice with the tag `caulk:"sorted"`; see Codec.AppendReplaced
	optional bool // it has the tag `caulk:"optional"`; see Codec.MessageSchema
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
	return reflect.NewAt(v.Type(), addressOf(v)).Elem()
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

// finish completes the new plans. While a recursive type is compiled, a plan can contain another that still lacks fields, as that of T does in
// type S struct{ List []T } with type T struct{ Inner S }. Whether T has a pad is decided then, and must stay so, because stored encodings have it.
func (c *compiler) finish() {
	for _, p := range c.built { //tidy:unordered each plan is handled by itself
		p.least = p.leastLength()
		p.hasInterfaces = p.contains(reflect.Interface, map[*plan]bool{})
		p.hasIdentities = p.hasInterfaces || p.contains(reflect.Pointer, map[*plan]bool{})
		p.setScalars()
	}
}

func (p *plan) leastLength() (least int) {
	switch {
	case p.kind == reflect.Array:
		return p.count * p.elem.leastLength()
	case p.kind != reflect.Struct || p.typ == instantType:
		return p.least
	case p.pad:
		least = 1
	}
	for _, f := range p.fields {
		least += f.plan.leastLength()
	}
	return least
}

func (p *plan) contains(kind reflect.Kind, met map[*plan]bool) bool {
	if p == nil || met[p] {
		return false
	}
	met[p] = true
	if p.kind == kind {
		return true
	}
	inField := slices.ContainsFunc(p.fields, func(f field) bool { return f.plan.contains(kind, met) })
	return inField || p.key.contains(kind, met) || p.elem.contains(kind, met)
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
	p.least = p.count * p.elem.least
	p.bytes = p.elem.kind == reflect.Uint8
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
		options := strings.Split(f.Tag.Get("caulk"), ",")
		p.fields = append(p.fields, field{
			plan: fp, index: i, name: f.Name, exported: f.IsExported(),
			sorted:   fp.kind == reflect.Slice && slices.Contains(options, "sorted"),
			optional: slices.Contains(options, "optional"),
		})
		p.least += fp.least
	}
	if p.least == 0 && p.typ.Size() > 0 {
		p.pad, p.least = true, 1
	}
	return nil
}
