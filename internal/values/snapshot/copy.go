package snapshot

import (
	"hash/maphash"
	"reflect"
	"sync"
	"unsafe"
)

// copier copies objects, and computes digests of their content. Equal digests only save a test, so
// a collision can do no more harm than a sample that misses a call.
type copier struct {
	*Snapshot
	size   int
	shares int // how often a copy has got a part of its original that a lock could guard

	roots  map[reference]bool
	copied map[reference]copied
	held   map[locker]bool
}

// reference identifies the memory to which a pointer, a map or a slice refers.
type reference struct {
	typ    reflect.Type
	at     unsafe.Pointer
	length int
}

type copied struct {
	value  reflect.Value
	shares int
}

func (s *Snapshot) newCopier() *copier {
	return &copier{Snapshot: s, roots: map[reference]bool{}, copied: map[reference]copied{}, held: map[locker]bool{}}
}

func referenceOf(v reflect.Value) reference {
	r := reference{typ: v.Type(), at: v.UnsafePointer()}
	if v.Kind() == reflect.Slice {
		r.length = v.Len()
	}
	return r
}

func (c *copier) digest(v reflect.Value) uint64 { return c.fill(reflect.New(v.Type()).Elem(), v) }

func (c *copier) combine(a, b uint64) uint64 { return maphash.Comparable(c.seed, [2]uint64{a, b}) }

func (c *copier) count(values int) {
	c.size += values
	if c.size > mostValues {
		panic("the objects are too large")
	}
}

// fill copies an addressable value to a zero value, and returns the digest of its content.
func (c *copier) fill(to, from reflect.Value) (digest uint64) {
	c.count(1)
	switch k := c.kindOf(from.Type()); {
	case k&isLock != 0:
		return 0
	case k&isFlat != 0:
		return c.fillBytes(to.Addr().UnsafePointer(), from.Addr().UnsafePointer(), int(from.Type().Size()))
	}
	switch from.Kind() {
	case reflect.Struct:
		return c.fillStruct(to, from)
	case reflect.Array:
		return c.fillElements(to, from)
	case reflect.Pointer, reflect.Map, reflect.Slice:
		return c.fillReference(to, from)
	case reflect.Interface:
		if from.IsNil() {
			return 0
		}
		inner := reflect.New(from.Elem().Type()).Elem()
		digest = c.fill(inner, addressable(from.Elem()))
		to.Set(inner)
		return c.combine(digest, maphash.Comparable(c.seed, inner.Type()))
	case reflect.String:
		to.Set(from)
		return maphash.String(c.seed, to.String())
	}
	to.Set(from)
	if !to.IsZero() {
		c.shares++
	}
	return 0
}

// fillBytes copies memory without pointers. Another goroutine can be adding to a counter there with
// package atomic. Any value of such a counter will do, so the race detector need not know.
//
//go:norace
func (c *copier) fillBytes(to, from unsafe.Pointer, size int) uint64 {
	c.count(size / 64)
	target, source := unsafe.Slice((*byte)(to), size), unsafe.Slice((*byte)(from), size)
	for i := range target {
		target[i] = source[i]
	}
	return maphash.Bytes(c.seed, target)
}

func (c *copier) fillElements(to, from reflect.Value) (digest uint64) {
	if from.Kind() == reflect.Slice && c.kindOf(from.Type().Elem())&isFlat != 0 {
		return c.fillBytes(to.UnsafePointer(), from.UnsafePointer(), from.Len()*int(from.Type().Elem().Size()))
	}
	for i := range from.Len() {
		digest = c.combine(digest, c.fill(to.Index(i), from.Index(i)))
	}
	return digest
}

func (c *copier) fillStruct(to, from reflect.Value) (digest uint64) {
	if c.kindOf(from.Type())&isConcurrent != 0 {
		return c.fillConcurrent(to, from)
	}
	for _, l := range c.locksIn(from) {
		if c.held[l] {
			continue
		}
		if !l.TryLock() { // to wait could be a deadlock
			panic("a lock is taken")
		}
		c.held[l] = true
		defer delete(c.held, l)
		defer l.Unlock()
	}
	for i := range from.NumField() {
		digest = c.combine(digest, c.fill(fieldOf(to, i), fieldOf(from, i)))
	}
	return digest
}

// fillConcurrent copies a sync.Map or a value of package atomic by its methods.
func (c *copier) fillConcurrent(to, from reflect.Value) (digest uint64) {
	if entries, isMap := from.Addr().Interface().(*sync.Map); isMap {
		for key, value := range entries.Range {
			var copied any
			digest += c.combine(maphash.Comparable(c.seed, key), c.fill(reflect.ValueOf(&copied).Elem(), reflect.ValueOf(&value).Elem()))
			to.Addr().Interface().(*sync.Map).Store(key, copied)
		}
		return digest
	}
	loaded := addressable(from.Addr().MethodByName("Load").Call(nil)[0])
	value := reflect.New(loaded.Type()).Elem()
	digest = c.fill(value, loaded)
	if !value.IsZero() {
		to.Addr().MethodByName("Store").Call([]reflect.Value{value})
	}
	return digest
}

// fillReference copies a pointer, a map or a slice, with its target.
func (c *copier) fillReference(to, from reflect.Value) (digest uint64) {
	if from.IsNil() {
		return 0
	}
	r := referenceOf(from)
	if earlier, isKnown := c.copied[r]; isKnown {
		to.Set(earlier.value)
		c.shares += earlier.shares
		return 1
	}
	switch from.Kind() {
	case reflect.Pointer:
		return c.fillPointer(to, from)
	case reflect.Map:
		to.Set(reflect.MakeMapWithSize(from.Type(), from.Len()))
	default:
		c.count(from.Cap() * int(from.Type().Elem().Size()) / 64)
		to.Set(reflect.MakeSlice(from.Type(), from.Len(), from.Cap()))
	}
	before := c.shares
	c.copied[r] = copied{value: addressable(to)}
	if from.Kind() == reflect.Map {
		digest = c.fillEntries(to, from)
	} else {
		digest = c.fillElements(to, from)
	}
	c.copied[r] = copied{addressable(to), min(1, c.shares-before)}
	return c.combine(digest, uint64(from.Len()))
}

func (c *copier) fillEntries(to, from reflect.Value) (digest uint64) {
	for key, value := range from.Seq2() {
		copied := reflect.New(value.Type()).Elem()
		digest += c.combine(maphash.Comparable(c.seed, key.Interface()), c.fill(copied, addressable(value)))
		to.SetMapIndex(key, copied)
	}
	return digest
}

func (c *copier) fillPointer(to, from reflect.Value) (digest uint64) {
	r, target := referenceOf(from), from.Type().Elem()
	k, isRoot := c.kindOf(target), c.roots[r]
	to.Set(from)
	switch {
	case isRoot:
	case k&isLock != 0 || c.isConstant(from.Type()):
		return 1
	case k&isAttached != 0 || c.shared[r]:
		c.shares++
		return 1
	}
	before := c.shares
	pointer := reflect.New(target).Convert(from.Type())
	c.copied[r] = copied{value: pointer}
	digest = c.fill(pointer.Elem(), from.Elem())
	shares := min(1, c.shares-before)
	if shares > 0 && k&hasLock != 0 && !isRoot {
		c.shared[r] = true
		delete(c.copied, r)
		return 1
	}
	c.copied[r] = copied{pointer, shares}
	to.Set(pointer)
	return c.combine(digest, 1)
}

// addressable returns a shallow copy of v whose address can be taken.
func addressable(v reflect.Value) reflect.Value {
	result := reflect.New(v.Type()).Elem()
	result.Set(v)
	return result
}

// fieldOf returns a field of an addressable struct, which can be read and set even if it is unexported.
func fieldOf(v reflect.Value, i int) reflect.Value {
	f := v.Field(i)
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem()
}
