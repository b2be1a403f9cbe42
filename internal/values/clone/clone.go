// Package clone copies plain values, with all that their canonical encodings leave out: whether a slice or map is nil, the sign of
// a zero, the location of a time, the capacity of a slice, and which slices and pointers share their memory.
//
// So code can append to a clone as it could to the original, with the same effects on the rest of the value, and the original stays as
// it was. Two references to one map become two maps: only a write could tell, and handlers must not write to the maps of their arguments.
package clone

import (
	"cmp"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Cloner makes clones. It is not safe for concurrent use.
type Cloner struct {
	isConstant func(pointer reflect.Value) bool
	forms      Forms
	layouts    map[reflect.Type]*layout
}

// New returns a Cloner whose clones keep the pointers for which isConstant returns true.
func New(isConstant func(pointer reflect.Value) bool) *Cloner {
	return &Cloner{isConstant: isConstant, layouts: map[reflect.Type]*layout{}}
}

// Exact returns a value that shares only constants and strings with v, and otherwise behaves like it.
func (c *Cloner) Exact(v any) any { return (&cloning{Cloner: c}).of(v) }

// Apart is Exact, but each slice of the result has an array of its own, without spare capacity.
func (c *Cloner) Apart(v any) any { return (&cloning{Cloner: c, isApart: true}).of(v) }

// Filled is Exact, but a nil map becomes an empty one if fills returns true for its place. fills is called in no fixed order.
func (c *Cloner) Filled(v any, fills func(Place) bool) any {
	return (&cloning{Cloner: c, fills: fills}).of(v)
}

// Place names the innermost field of a struct that contains a value, as in "store.Keys". It is empty if there is none.
type Place string

// layout says where the values of a type refer to other memory.
type layout struct {
	hasReferences bool    // or numbers whose form changes
	fields        []field // of a struct: those that have references
}

type field struct {
	index int
	place Place
}

func (c *Cloner) layoutOf(t reflect.Type) *layout {
	if l := c.layouts[t]; l != nil {
		return l
	}
	l := &layout{}
	switch t.Kind() {
	case reflect.Slice, reflect.Map, reflect.Pointer, reflect.Interface:
		l.hasReferences = true
	case reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		l.hasReferences = c.forms == NormalForms
	case reflect.Array:
		l.hasReferences = c.layoutOf(t.Elem()).hasReferences
	case reflect.Struct:
		l.fields = c.fieldsOf(t)
		l.hasReferences = l.fields != nil
	}
	c.layouts[t] = l
	return l
}

func (c *Cloner) fieldsOf(t reflect.Type) (fields []field) {
	if t == reflect.TypeFor[time.Time]() { // == compares the addresses of locations
		return nil
	}
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Name != "_" && !canonical.IsBookkeeping(t, f) && c.layoutOf(f.Type).hasReferences {
			fields = append(fields, field{i, Place(t.Name() + "." + f.Name)})
		}
	}
	return fields
}

// cloning clones one value. It first finds the memory to which its slices and pointers refer, then joins what overlaps, and
// then copies each such region once.
type cloning struct {
	*Cloner
	isApart bool
	fills   func(Place) bool // can be nil

	spans   []span
	regions map[span]*region
}

// span is the memory that a slice can reach within its capacity, or the target of a pointer.
type span struct {
	element reflect.Type
	start   unsafe.Pointer
	length  int
}

// region is a union of overlapping spans.
type region struct {
	span
	copied reflect.Value // a slice; invalid until it is needed
}

func (s span) elements() reflect.Value { return reflect.SliceAt(s.element, s.start, s.length) }

// indexOf returns the index of an address that is not below the start.
func (s span) indexOf(at unsafe.Pointer) int {
	return int((uintptr(at) - uintptr(s.start)) / s.element.Size())
}

func (c *cloning) of(v any) any {
	if v == nil || !c.layoutOf(reflect.TypeOf(v)).hasReferences {
		return v
	}
	root := shallowCopy(reflect.ValueOf(v))
	c.regions = map[span]*region{}
	c.survey(root)
	c.joinSpans()
	c.rewrite(root, "")
	return root.Interface()
}

// spanOf returns the memory of a slice or pointer. ok is false if there is none to copy.
func (c *cloning) spanOf(v reflect.Value) (_ span, ok bool) {
	s := span{v.Type().Elem(), v.UnsafePointer(), 1}
	if v.Kind() == reflect.Slice {
		s.length = v.Cap()
	}
	if s.start == nil || s.length == 0 || s.element.Size() == 0 {
		return span{}, false
	}
	return s, v.Kind() == reflect.Slice || !c.isConstant(v)
}

// survey collects the spans of an addressable value.
func (c *cloning) survey(v reflect.Value) {
	l := c.layoutOf(v.Type())
	if !l.hasReferences {
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for _, f := range l.fields {
			c.survey(unrestricted(v.Field(f.index)))
		}
	case reflect.Array:
		c.eachElement(v, c.survey)
	case reflect.Interface:
		if !v.IsNil() {
			c.survey(shallowCopy(v.Elem()))
		}
	case reflect.Map:
		if !c.layoutOf(v.Type().Elem()).hasReferences {
			return
		}
		for entry := v.MapRange(); entry.Next(); {
			c.survey(shallowCopy(entry.Value()))
		}
	case reflect.Slice, reflect.Pointer:
		s, ok := c.spanOf(v)
		if ok && c.regions[s] == nil {
			c.regions[s] = &region{span: s}
			c.spans = append(c.spans, s)
			c.eachElement(s.elements(), c.survey)
		}
	}
}

// joinSpans gives the same region to all spans of one type that overlap.
func (c *cloning) joinSpans() {
	slices.SortFunc(c.spans, func(a, b span) int { return cmp.Compare(uintptr(a.start), uintptr(b.start)) })
	latest := map[reflect.Type]*region{}
	for _, s := range c.spans {
		r := latest[s.element]
		if r == nil || r.indexOf(s.start) >= r.length {
			latest[s.element] = c.regions[s]
			continue
		}
		r.length = max(r.length, r.indexOf(s.start)+s.length)
		c.regions[s] = r
	}
}

// rewrite overwrites the references in an addressable value with references to copies.
func (c *cloning) rewrite(v reflect.Value, at Place) {
	l := c.layoutOf(v.Type())
	if !l.hasReferences {
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for _, f := range l.fields {
			c.rewrite(unrestricted(v.Field(f.index)), f.place)
		}
	case reflect.Array:
		c.rewriteElements(v, at)
	case reflect.Interface:
		if !v.IsNil() {
			inner := shallowCopy(v.Elem())
			c.rewrite(inner, at)
			v.Set(inner)
		}
	case reflect.Map:
		c.rewriteMap(v, at)
	case reflect.Slice, reflect.Pointer:
		c.relocate(v, at)
		c.forms.applyToSlice(v)
	default:
		dropSignsOfZeros(v)
	}
}

func (c *cloning) rewriteElements(list reflect.Value, at Place) {
	c.eachElement(list, func(element reflect.Value) { c.rewrite(element, at) })
}

func (c *cloning) rewriteMap(v reflect.Value, at Place) {
	isFilled := v.IsNil() && c.fills != nil && c.fills(at)
	if v.IsNil() && !isFilled && c.forms != NormalForms {
		return
	}
	entries := reflect.MakeMapWithSize(v.Type(), v.Len())
	value := reflect.New(v.Type().Elem()).Elem()
	for entry := v.MapRange(); entry.Next(); {
		value.SetIterValue(entry)
		c.rewrite(value, at)
		entries.SetMapIndex(c.forms.ofKey(entry.Key()), value)
	}
	v.Set(entries)
}

// relocate makes a slice or pointer refer to the copy of its memory.
func (c *cloning) relocate(v reflect.Value, at Place) {
	s, ok := c.spanOf(v)
	if !ok {
		return
	}
	r := c.regions[s]
	if c.isApart && v.Kind() == reflect.Slice {
		s.length = v.Len()
		r = &region{span: s}
	}
	if !r.copied.IsValid() {
		r.copied = reflect.MakeSlice(reflect.SliceOf(r.element), r.length, r.length)
		reflect.Copy(r.copied, r.elements())
		c.rewriteElements(r.copied, at)
	}
	first := r.indexOf(s.start)
	if v.Kind() == reflect.Pointer {
		v.Set(r.copied.Index(first).Addr())
		return
	}
	v.Set(r.copied.Slice3(first, first+v.Len(), first+s.length))
}

// eachElement calls f for the elements of a slice or an array, if they have references.
func (c *cloning) eachElement(list reflect.Value, f func(element reflect.Value)) {
	if !c.layoutOf(list.Type().Elem()).hasReferences {
		return
	}
	for i := range list.Len() {
		f(list.Index(i))
	}
}

// shallowCopy returns an addressable copy of v.
func shallowCopy(v reflect.Value) reflect.Value {
	result := reflect.New(v.Type()).Elem()
	result.Set(v)
	return result
}

// unrestricted makes an unexported field of an addressable struct readable and writable.
func unrestricted(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}
