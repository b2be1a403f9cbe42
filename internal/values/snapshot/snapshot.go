// Package snapshot keeps the content that some Go objects have at one moment, and makes copies of it
// later. It is for the values of agents, which can contain anything, and which parallel searches can
// share.
//
// A copy shares with its original whatever cannot be copied safely:
//
//   - functions, channels, errors and the keys of maps;
//   - an object of another package with a channel or a raw pointer, because a goroutine or the system
//     can depend on it;
//   - an object that was already in use by another snapshot: see claims.go.
//
// A copy can behave unlike its original, for example if a closure refers to the original. So its
// behaviour proves nothing by itself.
package snapshot

import (
	"hash/maphash"
	"reflect"
	"unsafe"
)

// mostValues limits the time that a snapshot takes to about a tenth of a second.
const mostValues = 1 << 18

// Snapshot is the content of some objects. It is not safe for concurrent use.
type Snapshot struct {
	// Size is about the number of values that a copy contains.
	Size int

	saved   []any    // nil if the objects could not be copied
	digests []uint64 // of the saved objects
	guards  bool     // the copy has a lock, and shares something that this lock can guard

	// lockedParts has the original of each saved part that contains a lock, by the address of the part.
	lockedParts map[unsafe.Pointer]reflect.Value

	claimed   []unsafe.Pointer
	shared    map[unsafe.Pointer]bool // another snapshot has claimed them earlier
	contested map[unsafe.Pointer]bool // another snapshot has claimed them later; the mutex of the claims guards it

	seed     maphash.Seed
	opaque   reflect.Type
	packages map[string]bool // of the objects' types
	kinds    map[reflect.Type]kind
}

// Take returns a snapshot of some objects, which the caller is about to use. It must call Close
// afterwards. Pointers of the type opaque are never followed.
//
// The snapshot is empty if the objects are very large, if their parts overlap in a way that it cannot
// copy, or if a lock among their fields is taken. An empty snapshot has no changes.
func Take(objects []any, opaque reflect.Type) *Snapshot {
	s := &Snapshot{
		lockedParts: map[unsafe.Pointer]reflect.Value{}, shared: map[unsafe.Pointer]bool{}, contested: map[unsafe.Pointer]bool{},
		seed: maphash.MakeSeed(), opaque: opaque, packages: map[string]bool{}, kinds: map[reflect.Type]kind{},
	}
	for _, object := range objects {
		t := reflect.TypeOf(object)
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		s.packages[t.PkgPath()] = true
	}
	claims.Lock()
	defer claims.Unlock()
	c := s.newCopier(saving)
	s.saved, s.digests = c.copyAll(objects)
	s.Size, s.guards = c.size, c.locks > 0 && c.shares > 0
	return s
}

// Changes compares later objects with the snapshot, each with the object at its index. It names what
// differs in the first object that has changed: the fields of a struct, or else "". It also returns ""
// if it cannot read the objects any more, and nil if nothing has changed.
func (s *Snapshot) Changes(objects []any) (fields []string) {
	if s.saved == nil {
		return nil
	}
	claims.Lock()
	defer claims.Unlock()
	if len(s.contested) > 0 {
		return []string{""}
	}
	copies, digests := s.newCopier(comparing).copyAll(objects)
	if copies == nil {
		return []string{""}
	}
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
	if a.Kind() == reflect.Struct && b.IsValid() && a.Type() == b.Type() {
		for i := range a.NumField() {
			_, ofA := s.newCopier(comparing).copyAll([]any{fieldOf(a, i).Addr().Interface()})
			_, ofB := s.newCopier(comparing).copyAll([]any{fieldOf(b, i).Addr().Interface()})
			if ofA != nil && ofB != nil && ofA[0] != ofB[0] {
				fields = append(fields, a.Type().Field(i).Name)
			}
		}
	}
	if fields == nil {
		return []string{""}
	}
	return fields
}

// Use calls f with a function that returns new copies of the objects as they were, or nil if that
// fails. What several objects had in common, their copies have in common. The copies are valid until
// f returns, and f must not take a snapshot.
func (s *Snapshot) Use(f func(objects func() []any)) {
	claims.Lock()
	originals := s.originalsInUse()
	if s.guards { // nobody may begin to rely on the original of a lock
		defer claims.Unlock()
	} else {
		claims.Unlock()
	}
	f(func() []any {
		c := s.newCopier(restoring)
		c.originals = originals
		copies, _ := c.copyAll(s.saved)
		return copies
	})
}

// originalsInUse returns the lockedParts that another search can be using. A copy of their locks
// would not keep that search away from what the copy shares.
func (s *Snapshot) originalsInUse() map[unsafe.Pointer]reflect.Value {
	originals := map[unsafe.Pointer]reflect.Value{}
	for part, original := range s.lockedParts { //tidy:unordered it fills a map
		if s.guards && s.contested[original.UnsafePointer()] {
			originals[part] = original
		}
	}
	return originals
}
