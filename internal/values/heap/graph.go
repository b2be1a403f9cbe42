package heap

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"
)

// graph is the state of a walk over one object. Values are read by address, so unexported fields
// need no special treatment.
type graph struct {
	walker   *Walker
	out      []byte
	visited  extents // memory whose content has been written
	spare    extents // memory between the lengths and capacities of slices
	visits   int     // number of visits
	bound    []bound // method values whose receivers must still be identified
	path     []segment
	unseen   []Unseen
	list     *listing // nil if only the digest is needed
	unshared bool     // write the elements of each slice, even if they were visited before
}

// segment is a part of a path: a field, an index, or a map key.
type segment struct {
	field *field
	index int
	key   *shape // the shape of the map key at address at
	at    unsafe.Pointer
}

func (g *graph) byte(b byte)     { g.out = append(g.out, b) }
func (g *graph) number(n int)    { g.out = binary.AppendVarint(g.out, int64(n)) }
func (g *graph) string(s string) { g.number(len(s)); g.out = append(g.out, s...) }

// isNil writes and reports whether a pointer is nil.
func (g *graph) isNil(p unsafe.Pointer) bool {
	if p == nil {
		g.byte(0)
	} else {
		g.byte(1)
	}
	return p == nil
}

// value writes the value at p.
func (g *graph) value(s *shape, p unsafe.Pointer) {
	if s.write != nil {
		s.write(g, s, p)
		return
	}
	switch s.kind {
	case reflect.String:
		g.string(*(*string)(p))
		g.leaf(s, p)
	case reflect.Struct:
		for i := range s.fields {
			f := &s.fields[i]
			g.path = append(g.path, segment{field: f})
			g.value(f.shape, unsafe.Add(p, f.offset))
			g.path = g.path[:len(g.path)-1]
		}
	case reflect.Array:
		if s.elem.isByte() {
			g.out = append(g.out, unsafe.Slice((*byte)(p), s.size)...)
			g.leaf(s, p)
			return
		}
		g.elements(s.elem, p, s.typ.Len())
	case reflect.Slice:
		g.slice(s, p)
	case reflect.Map:
		g.mapping(s, p)
	case reflect.Pointer:
		g.pointer(s.elem, *(*unsafe.Pointer)(p))
	case reflect.Interface:
		g.interfaceValue(reflect.NewAt(s.typ, p).Elem())
	case reflect.Func:
		g.function(*(*unsafe.Pointer)(p))
	case reflect.Chan:
		g.channel(s, p)
	case reflect.UnsafePointer:
		if !g.isNil(*(*unsafe.Pointer)(p)) {
			g.refuse("is an unsafe.Pointer to memory of unknown size")
		}
	default: // a number or a bool
		g.out = append(g.out, unsafe.Slice((*byte)(p), s.size)...)
		g.leaf(s, p)
	}
}

func (g *graph) elements(elem *shape, p unsafe.Pointer, n int) {
	if elem.size == 0 || elem.ignored {
		return
	}
	for i := range n {
		g.path = append(g.path, segment{index: i})
		g.value(elem, unsafe.Add(p, uintptr(i)*elem.size))
		g.path = g.path[:len(g.path)-1]
	}
}

func (g *graph) pointer(elem *shape, to unsafe.Pointer) {
	if g.isNil(to) {
		return
	}
	if g.enter(to, elem.size) {
		g.value(elem, to)
	} else {
		g.again(elem, to)
	}
}

func (g *graph) slice(s *shape, p unsafe.Pointer) {
	h := (*struct {
		data             unsafe.Pointer
		length, capacity int
	})(p)
	if g.isNil(h.data) {
		return
	}
	g.number(h.length)
	size := uintptr(h.length) * s.elem.size
	unshared := g.unshared && len(g.path) < maxSafeDepth
	switch {
	case size == 0:
		g.leaf(s, p)
	case !unshared && !g.enter(h.data, size):
		g.again(s, p)
	case s.elem.isByte():
		g.out = append(g.out, unsafe.Slice((*byte)(h.data), h.length)...)
		g.leaf(s, p)
	default:
		g.elements(s.elem, h.data, h.length)
	}
	if !unshared {
		start := uintptr(h.data)
		g.add(&g.spare, start+size, start+uintptr(h.capacity)*s.elem.size)
	}
}

// maxSafeDepth is the path length from which on a slice could contain itself.
const maxSafeDepth = 100

// interfaceValue writes the value in an interface.
func (g *graph) interfaceValue(v reflect.Value) {
	if v.IsNil() {
		g.byte(0)
		return
	}
	v = v.Elem()
	s := g.walker.shape(v.Type())
	if s.ignored {
		g.byte(1)
		return
	}
	g.byte(2)
	g.string(s.name)
	g.detail(s.name)
	if s.shared {
		g.refuse("is of type " + s.typ.String() + ", and another type has the same name: declare one of them outside of its function")
	}
	copied := reflect.New(s.typ)
	copied.Elem().Set(v)
	g.value(s, copied.UnsafePointer())
}

// refuse records that the current part cannot be compared.
func (g *graph) refuse(reason string) {
	u := Unseen{Path: g.at(), Reason: reason}
	for i := len(g.path) - 1; i >= 0 && u.Name == ""; i-- {
		if f := g.path[i].field; f != nil {
			u.Name = f.ignore
		}
	}
	isReported := func(other Unseen) bool { return other.Name == u.Name && other.Reason == u.Reason }
	if !slices.ContainsFunc(g.unseen, isReported) { // for another element of the same field
		g.unseen = append(g.unseen, u)
	}
}

// at returns the path of the current part, in Go syntax.
func (g *graph) at() string {
	var b strings.Builder
	for _, s := range g.path {
		switch {
		case s.field != nil:
			b.WriteString("." + s.field.name)
		case s.key != nil:
			b.WriteString("[" + display(reflect.NewAt(s.key.typ, s.at).Elem()) + "]")
		default:
			b.WriteString("[" + strconv.Itoa(s.index) + "]")
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// entry is a copy of a map entry.
type entry struct {
	bytes      string // the encoded key
	key, value unsafe.Pointer
}

func (g *graph) mapping(s *shape, p unsafe.Pointer) {
	at := *(*unsafe.Pointer)(p)
	if g.isNil(at) {
		return
	}
	if !g.enter(at, 1) { // if the same map was visited before, only its identity counts
		g.again(s, p)
		return
	}
	g.detail("map")
	m := reflect.NewAt(s.typ, p).Elem()
	entries := make([]entry, 0, m.Len())
	for it := m.MapRange(); it.Next(); { //tidy:unordered entries sorts them
		k, v := reflect.New(s.key.typ), reflect.New(s.elem.typ)
		k.Elem().SetIterKey(it)
		v.Elem().SetIterValue(it)
		entries = append(entries, entry{key: k.UnsafePointer(), value: v.UnsafePointer()})
	}
	g.entries(s.key, s.elem, entries)
}

// entries writes map entries, sorted by the content of their keys.
func (g *graph) entries(key, elem *shape, entries []entry) {
	g.number(len(entries))
	for i := range entries {
		entries[i].bytes = g.key(key, entries[i].key)
	}
	slices.SortFunc(entries, func(a, b entry) int { return strings.Compare(a.bytes, b.bytes) })
	for i, e := range entries {
		if i > 0 && e.bytes == entries[i-1].bytes {
			g.refuse("is a map with two keys of equal content, which have no defined order: pointers to equal values, or NaN")
			return
		}
		g.path = append(g.path, segment{key: key, at: e.key})
		list := g.list
		g.list = nil // the key is already shown in the path
		g.value(key, e.key)
		g.list = list
		g.value(elem, e.value)
		g.path = g.path[:len(g.path)-1]
	}
}

// key returns the content of a key, as if no other entry of the map had been visited.
func (g *graph) key(s *shape, p unsafe.Pointer) string {
	before := *g
	if s.refers {
		g.visited, g.spare = slices.Clone(g.visited), slices.Clone(g.spare)
	}
	g.list = nil
	g.value(s, p)
	content := string(g.out[len(before.out):])
	out := g.out
	*g = before
	g.out = out[:len(before.out)]
	return content
}
