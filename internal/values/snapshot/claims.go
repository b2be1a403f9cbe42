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

// claims has the open snapshots that have reached each object of the process. Objects are read only
// under its mutex, so no search that has reached them can begin meanwhile.
var claims = struct {
	sync.Mutex
	of map[unsafe.Pointer][]*Snapshot
}{of: map[unsafe.Pointer][]*Snapshot{}}

// claim reports whether no other snapshot has claimed an object.
func (s *Snapshot) claim(object unsafe.Pointer) bool {
	owners := claims.of[object]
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
		claims.of[object] = append(owners, s)
		s.claimed = append(s.claimed, object)
	}
	return !s.shared[object]
}

// Close says that the caller no longer uses the objects.
func (s *Snapshot) Close() {
	claims.Lock()
	defer claims.Unlock()
	for _, object := range s.claimed {
		claims.of[object] = slices.DeleteFunc(claims.of[object], func(owner *Snapshot) bool { return owner == s })
		if len(claims.of[object]) == 0 {
			delete(claims.of, object)
		}
	}
	s.claimed = nil
}
