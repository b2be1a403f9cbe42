// Package normal gives a plain value the form that it would have after encoding and decoding, at a
// fraction of the cost. An empty slice becomes nil, a nil map becomes empty, -0 becomes 0, a time
// is in UTC, and each slice and map gets its own memory, without spare capacity.
//
// The next state of an agent shares most of its memory with the last one, so only what is new is
// copied.
package normal

import (
	"math"
	"reflect"
	"time"
	"unsafe"
)

// Copier makes such copies. Its zero value is ready to use. It is not safe for concurrent use.
type Copier struct {
	plans   map[reflect.Type]*plan
	depth   int
	writes  int // to a copy
	reforms int // the writes whose effect code can see without changing the value
}

// deepest ends the copy of a cyclic value before the stack overflows.
const deepest = 100_000

// Copy returns v in normal form, and whether it differs from old. The value old is nil, or an
// earlier result that nobody has modified.
//
// The result can share memory with old. With v, it shares only strings, the keys of maps, errors,
// and the pointers whose targets are normal already: these can be constants, which code compares by
// their addresses. Copy panics if v is cyclic.
func (c *Copier) Copy(v, old any) (_ any, differs bool) {
	c.depth = 0
	copied, isEqual := c.copyBoxed(v, old)
	return copied, !isEqual
}

func (c *Copier) copyBoxed(v, old any) (_ any, isEqual bool) {
	if v == nil {
		return nil, old == nil
	}
	p := c.planOf(reflect.TypeOf(v))
	if p.isFlat && old == nil {
		return v, false
	}
	now, before := p.borrow(), p.borrow()
	now.Set(reflect.ValueOf(v))
	var was unsafe.Pointer
	if reflect.TypeOf(old) == p.typ {
		before.Set(reflect.ValueOf(old))
		was = before.at
	}
	writes := c.writes
	isEqual = c.rewrite(p, now.at, was)
	if c.writes != writes {
		v = now.Interface()
	}
	p.spare = append(p.spare, now, before)
	return v, isEqual
}

// rewrite makes the value at an address normal, and reports whether it equals the one at old, which
// can be nil. It writes to no memory that the value refers to.
func (c *Copier) rewrite(p *plan, at, old unsafe.Pointer) (isEqual bool) {
	if p.isFlat && old == nil {
		return false
	}
	c.depth++
	if c.depth > deepest {
		panic("the value is cyclic")
	}
	isEqual = old != nil
	for i := range p.parts {
		part := &p.parts[i]
		var was unsafe.Pointer
		if old != nil {
			was = unsafe.Add(old, part.offset)
		}
		isPartEqual := c.rewritePart(part, unsafe.Add(at, part.offset), was)
		isEqual = isEqual && isPartEqual
	}
	c.depth--
	return isEqual
}

func (c *Copier) rewritePart(p *part, at, old unsafe.Pointer) (isEqual bool) {
	if haveSameBytes(at, old, p.size) {
		return true
	}
	switch p.kind {
	case reflect.String:
		return old != nil && *(*string)(at) == *(*string)(old)
	case reflect.Float32:
		dropSignOfZero(c, (*float32)(at))
	case reflect.Float64:
		dropSignOfZero(c, (*float64)(at))
	case instant:
		c.moveToUTC((*time.Time)(at))
	case reflect.Slice:
		return c.rewriteSlice(p, (*slice)(at), (*slice)(old))
	case reflect.Map:
		return c.rewriteMap(p, at, old)
	case reflect.Pointer:
		return c.rewritePointer(p, (*unsafe.Pointer)(at), (*unsafe.Pointer)(old))
	case reflect.Interface:
		return c.rewriteInterface(p, at, old)
	}
	return haveSameBytes(at, old, p.size)
}

func haveSameBytes(at, old unsafe.Pointer, size uintptr) bool {
	return old != nil && unsafe.String((*byte)(at), size) == unsafe.String((*byte)(old), size)
}

func dropSignOfZero[F float32 | float64](c *Copier, x *F) {
	if *x == 0 && math.Signbit(float64(*x)) {
		*x = 0
		c.writes++
		c.reforms++
	}
}

func (c *Copier) moveToUTC(t *time.Time) {
	inUTC := t.UTC() // it has no monotonic reading either
	if !haveSameBytes(unsafe.Pointer(t), unsafe.Pointer(&inUTC), unsafe.Sizeof(inUTC)) {
		*t = inUTC
		c.writes++
		c.reforms++
	}
}

// slice is the header of a slice of any type.
type slice struct {
	data     unsafe.Pointer
	len, cap int
}

func (c *Copier) rewriteSlice(p *part, s, old *slice) (isEqual bool) {
	isEqual = old != nil && old.len == s.len
	if s.data == nil {
		return isEqual
	}
	c.writes++
	if s.len == 0 || s.cap > s.len {
		c.reforms++
	}
	if s.len == 0 {
		*s = slice{}
		return isEqual
	}
	s.cap = s.len
	p.valueAt(unsafe.Pointer(s)).Grow(1) // it moves the elements to a new array
	s.cap = s.len
	if p.elem.isFlat && !isEqual {
		return false
	}
	size := int(p.elem.typ.Size())
	for i := range s.len {
		var was unsafe.Pointer
		if old != nil && i < old.len {
			was = unsafe.Add(old.data, i*size)
		}
		isElementEqual := c.rewrite(p.elem, unsafe.Add(s.data, i*size), was)
		isEqual = isEqual && isElementEqual
	}
	return isEqual
}

func (c *Copier) rewriteMap(p *part, at, old unsafe.Pointer) (isEqual bool) {
	m := p.valueAt(at)
	var oldMap reflect.Value
	if old != nil {
		oldMap = p.valueAt(old)
		isEqual = oldMap.Len() == m.Len()
	}
	c.writes++
	if m.IsNil() {
		c.reforms++
	}
	if isEqual && m.Len() == 0 {
		m.Set(oldMap)
		return true
	}
	copied := reflect.MakeMapWithSize(m.Type(), m.Len())
	key, value, before := p.key.borrow(), p.elem.borrow(), p.elem.borrow()
	for entry := m.MapRange(); entry.Next(); {
		key.SetIterKey(entry)
		value.SetIterValue(entry)
		var was unsafe.Pointer
		canUseOld := isEqual || !p.elem.isFlat
		if old != nil && canUseOld {
			was = before.hold(oldMap.MapIndex(key.Value))
		}
		isValueEqual := c.rewrite(p.elem, value.at, was)
		isEqual = isEqual && isValueEqual
		copied.SetMapIndex(key.Value, value.Value)
	}
	p.key.spare = append(p.key.spare, key)
	p.elem.spare = append(p.elem.spare, value, before)
	m.Set(copied)
	return isEqual
}

func (c *Copier) rewritePointer(p *part, pointer, old *unsafe.Pointer) (isEqual bool) {
	if *pointer == nil {
		return false
	}
	var was unsafe.Pointer
	if old != nil {
		was = *old
	}
	copied := reflect.New(p.elem.typ)
	copied.Elem().Set(p.valueAt(unsafe.Pointer(pointer)).Elem())
	reforms := c.reforms
	isEqual = c.rewrite(p.elem, copied.UnsafePointer(), was)
	if c.reforms != reforms {
		*pointer = copied.UnsafePointer()
	}
	return isEqual
}

func (c *Copier) rewriteInterface(p *part, at, old unsafe.Pointer) (isEqual bool) {
	v := p.valueAt(at)
	if v.IsNil() {
		return false
	}
	var was any
	if old != nil {
		was = p.valueAt(old).Interface()
	}
	writes := c.writes
	copied, isEqual := c.copyBoxed(v.Interface(), was)
	if c.writes != writes {
		v.Set(reflect.ValueOf(copied))
	}
	return isEqual
}
