package rounds

import "sync"

// cores is a package-level variable because the parallel cases of a test share the machine.
var cores usage

// usage counts the searches for deep bugs in this process, and their working helpers.
type usage struct {
	mu       sync.Mutex
	searches int
	helpers  int
}

// room reports whether so many searches and helpers fit.
type room func(searches, helpers int) bool

func (u *usage) add(searches, helpers int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.searches += searches
	u.helpers += helpers
}

// take adds a helper if that fits, and reports whether it has.
func (u *usage) take(fits room) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	hasRoom := fits(u.searches, u.helpers+1)
	if hasRoom {
		u.helpers++
	}
	return hasRoom
}

// fits reports whether the present helpers still fit.
func (u *usage) fits(fits room) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return fits(u.searches, u.helpers)
}
