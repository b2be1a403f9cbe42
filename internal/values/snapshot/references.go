package snapshot

import (
	"cmp"
	"hash/maphash"
	"reflect"
	"slices"
	"unsafe"
)

// region is the target of a pointer or the array of a slice, with its copy.
type region struct {
	from, to unsafe.Pointer
	size     uintptr
}

// fillReference copies a pointer, a map or a slice, with its target.
func (c *copier) fillReference(to, from reflect.Value) (digest uint64) {
	to.Set(from)
	if to.IsNil() {
		return 0
	}
	original := addressable(to)
	t, at := to.Type(), to.UnsafePointer()
	isPointer := t.Kind() == reflect.Pointer
	isEmpty := t.Kind() != reflect.Map && sizeOfTarget(to) == 0
	if isEmpty || (isPointer && c.isConstant(t)) {
		return 1
	}
	if replacement := c.originals[at]; replacement.IsValid() && replacement.Type() == t {
		to.Set(replacement)
		return 1
	}
	if (isPointer && c.isForeign(t.Elem())) || !c.mayRead(at) {
		c.shares++
		return 1
	}
	locks := c.locks
	if t.Kind() == reflect.Map {
		digest = c.fillMap(to, original)
	} else {
		digest = c.fillRegion(to, original)
	}
	if c.purpose == saving && c.locks > locks {
		c.lockedParts[to.UnsafePointer()] = original
	}
	return c.combine(digest, 1)
}

func (c *copier) mayRead(object unsafe.Pointer) bool {
	switch c.purpose {
	case saving:
		return claims.add(c.Snapshot, object)
	case comparing:
		return !c.shared[object] && !claims.hasOther(c.Snapshot, object)
	}
	return !c.shared[object]
}

func sizeOfTarget(v reflect.Value) uintptr {
	if v.Kind() == reflect.Slice {
		return uintptr(v.Cap()) * v.Type().Elem().Size()
	}
	return v.Type().Elem().Size()
}

func (c *copier) fillMap(to, from reflect.Value) (digest uint64) {
	if earlier, isKnown := c.maps[from.UnsafePointer()]; isKnown {
		to.Set(earlier.Convert(to.Type()))
		return 0
	}
	entries := reflect.MakeMapWithSize(from.Type(), from.Len())
	c.maps[from.UnsafePointer()] = entries
	for key, value := range from.Seq2() {
		copied := reflect.New(value.Type()).Elem()
		digest += c.combine(maphash.Comparable(c.seed, key.Interface()), c.fill(copied, addressable(value)))
		entries.SetMapIndex(key, copied)
	}
	to.Set(entries)
	return digest
}

// fillRegion copies a pointer or a slice. If its target lies within a region that is already copied,
// as the head of a linked list does, the copy refers to the same place in the copy of that region.
func (c *copier) fillRegion(to, from reflect.Value) (digest uint64) {
	element, size := from.Type().Elem(), sizeOfTarget(from)
	start, length := uintptr(from.UnsafePointer()), int(size/element.Size())
	i, _ := slices.BinarySearchFunc(c.regions, start, func(r region, start uintptr) int { return cmp.Compare(uintptr(r.from)+r.size-1, start) })
	var target reflect.Value
	switch {
	case i == len(c.regions) || start+size <= uintptr(c.regions[i].from):
		c.count(int(size/64) + (len(c.regions)-i)/64)
		target = reflect.MakeSlice(reflect.SliceOf(element), length, length)
		c.regions = slices.Insert(c.regions, i, region{from.UnsafePointer(), target.UnsafePointer(), size})
		digest = c.fillElements(target, reflect.SliceAt(element, from.UnsafePointer(), length))
	case start >= uintptr(c.regions[i].from) && start+size <= uintptr(c.regions[i].from)+c.regions[i].size:
		target = reflect.SliceAt(element, unsafe.Add(c.regions[i].to, start-uintptr(c.regions[i].from)), length)
	default:
		panic("a part was copied before the whole")
	}
	if from.Kind() == reflect.Pointer {
		to.Set(target.Index(0).Addr().Convert(to.Type()))
		return digest
	}
	to.Set(target.Slice(0, from.Len()).Convert(to.Type()))
	return c.combine(digest, uint64(from.Len()))
}
