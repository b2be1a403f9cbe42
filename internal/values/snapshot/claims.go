package snapshot

import (
	"slices"
	"sync"
	"unsafe"
)

// Parallel searches can share a cache, under a lock that no field of an agent shows. To read that
// cache would be a data race, which for a map ends the process. So a snapshot claims each object
// before it reads the object, and keeps the claim until its search is over. It reads no object that
// another snapshot has claimed.

// claims is for the whole process. Objects are read only under its mutex, so no search that reaches
// them can begin meanwhile.
var claims = &registry{of: map[unsafe.Pointer][]*Snapshot{}}

// registry has the open snapshots that have reached each object. Its methods need its mutex.
type registry struct {
	sync.Mutex
	of map[unsafe.Pointer][]*Snapshot
}

// add claims an object for a snapshot, and reports whether no other snapshot has claimed it.
func (r *registry) add(s *Snapshot, object unsafe.Pointer) bool {
	owners := r.of[object]
	for _, other := range owners {
		if other == s {
			continue
		}
		s.shared[object] = true
		if !other.shared[object] {
			other.contested[object] = true
		}
	}
	if !slices.Contains(owners, s) {
		r.of[object] = append(owners, s)
		s.claimed = append(s.claimed, object)
	}
	return !s.shared[object]
}

// hasOther reports whether a snapshot other than s has claimed an object.
func (r *registry) hasOther(s *Snapshot, object unsafe.Pointer) bool {
	return slices.ContainsFunc(r.of[object], func(owner *Snapshot) bool { return owner != s })
}

func (r *registry) remove(s *Snapshot) {
	for _, object := range s.claimed {
		r.of[object] = slices.DeleteFunc(r.of[object], func(owner *Snapshot) bool { return owner == s })
		if len(r.of[object]) == 0 {
			delete(r.of, object)
		}
	}
	s.claimed = nil
}

// Close says that the caller no longer uses the objects.
func (s *Snapshot) Close() {
	claims.Lock()
	defer claims.Unlock()
	claims.remove(s)
}
