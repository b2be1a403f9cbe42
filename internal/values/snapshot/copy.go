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
	purpose   purpose
	originals map[unsafe.Pointer]reflect.Value // replace the objects at these addresses

	// What the copies have got so far.
	size   int
	locks  int
	shares int // parts of their originals that a lock can guard

	regions []region // sorted by their addresses
	maps    map[unsafe.Pointer]reflect.Value
	held    map[locker]bool
}

type purpose int

const (
	saving    purpose = iota // the originals before a search
	comparing                // the originals after the search
	restoring                // the saved copies, which nobody else can reach
)

func (s *Snapshot) newCopier(p purpose) *copier {
	return &copier{Snapshot: s, purpose: p, maps: map[unsafe.Pointer]reflect.Value{}, held: map[locker]bool{}}
}

// copyAll returns copies of some objects, and the digests of their content. Both are nil if it fails.
func (c *copier) copyAll(objects []any) (copies []any, digests []uint64) {
	defer func() {
		if recover() != nil { // the copier gives up, or package reflect refuses the memory of C
			copies, digests = nil, nil
		}
	}()
	for _, object := range objects {
		from := addressable(reflect.ValueOf(object))
		to := reflect.New(from.Type()).Elem()
		digests = append(digests, c.fill(to, from))
		copies = append(copies, to.Interface())
	}
	return copies, digests
}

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
	case from.Type() == reflect.TypeFor[sync.Pool](): // the copy is empty, and makes its own items
		return c.fill(to.FieldByName("New"), from.FieldByName("New"))
	case k&isLock != 0:
		c.locks++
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
		if c.held[l] || c.purpose == restoring {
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
