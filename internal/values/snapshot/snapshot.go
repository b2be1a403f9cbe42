// Package snapshot keeps the content that some Go objects have at one moment, and makes copies of it
// later. It is for the values of agents, which can contain anything, and which other goroutines can
// be using.
//
// A copy shares with its original whatever cannot be copied safely:
//
//   - functions, channels, errors, the keys of maps, and the locks to which pointers refer;
//   - an object with a channel or a raw pointer, because a goroutine or the system can depend on it;
//   - an object with a lock of its own, unless all that it refers to is copied. A copy of the lock
//     would not guard the shared part.
//
// The last two rules do not apply to the objects that are given to Take. A copy can behave unlike its
// original, for example if a closure refers to the original. So its behaviour proves nothing by itself.
package snapshot

import (
	"hash/maphash"
	"reflect"
)

// mostValues limits the time that a snapshot takes to about a tenth of a second.
const mostValues = 1 << 18

// Snapshot is the content of some objects. It is not safe for concurrent use.
type Snapshot struct {
	// Size is about the number of values that a copy contains.
	Size int

	saved   []any
	digests []uint64 // of the saved objects

	seed   maphash.Seed
	opaque reflect.Type
	kinds  map[reflect.Type]kind
	shared map[reference]bool
}

// Take returns a snapshot of some objects. Pointers of the type opaque are never followed. It reads
// each struct while it holds the locks among the fields of that struct. The result is nil if one of
// these locks is taken, or if the objects are very large.
func Take(objects []any, opaque reflect.Type) *Snapshot {
	s := &Snapshot{seed: maphash.MakeSeed(), opaque: opaque, kinds: map[reflect.Type]kind{}, shared: map[reference]bool{}}
	var ok bool
	s.saved, s.digests, ok = s.copy(objects)
	if !ok {
		return nil
	}
	return s
}

// Objects returns new copies of the objects as they were, or nil if that fails. What several objects
// had in common, their copies have in common.
func (s *Snapshot) Objects() []any {
	copies, _, _ := s.copy(s.saved)
	return copies
}

// Changes compares later objects with the snapshot, each with the object at its index. It names
// what differs in the first object that has changed: the fields of a struct, or else "". The result
// is nil if nothing has changed, or if the objects cannot be read.
func (s *Snapshot) Changes(objects []any) (fields []string) {
	copies, digests, _ := s.copy(objects)
	for i, digest := range digests {
		if digest != s.digests[i] {
			return s.differingFields(s.saved[i], copies[i])
		}
	}
	return nil
}

// differingFields is Changes for two copies that differ.
func (s *Snapshot) differingFields(before, after any) (fields []string) {
	a := reflect.Indirect(addressable(reflect.ValueOf(before)))
	b := reflect.Indirect(addressable(reflect.ValueOf(after)))
	if a.Kind() != reflect.Struct || !b.IsValid() || a.Type() != b.Type() {
		return []string{""}
	}
	for i := range a.NumField() {
		if s.newCopier().digest(fieldOf(a, i)) != s.newCopier().digest(fieldOf(b, i)) {
			fields = append(fields, a.Type().Field(i).Name)
		}
	}
	if fields == nil {
		return []string{""}
	}
	return fields
}

// copy returns copies of some objects, and the digests of their content.
func (s *Snapshot) copy(objects []any) (copies []any, digests []uint64, ok bool) {
	c := s.newCopier()
	defer func() {
		if recover() != nil { // the copier gives up, or package reflect refuses the memory of C
			copies, digests, ok = nil, nil, false
		}
	}()
	for _, object := range objects {
		if v := reflect.ValueOf(object); v.Kind() == reflect.Pointer {
			c.roots[referenceOf(v)] = true
		}
	}
	for _, object := range objects {
		from := addressable(reflect.ValueOf(object))
		to := reflect.New(from.Type()).Elem()
		digests = append(digests, c.fill(to, from))
		copies = append(copies, to.Interface())
	}
	s.Size = c.size
	return copies, digests, true
}
