package memory

import (
	"runtime/debug"
	"sync"
)

// runtimeLimit is a package-level variable because the Go runtime has one limit for the whole process.
var runtimeLimit = sharedLimit{requests: map[*Limit]int64{}}

// sharedLimit sets the memory limit of the Go runtime to the lowest one that the user or a running
// search wants. The searches can end in any order.
type sharedLimit struct {
	mu       sync.Mutex
	requests map[*Limit]int64 // in bytes, by search
	user     int64            // the limit before the first of the requests
}

// ofUser returns the limit that the runtime has without any request.
func (s *sharedLimit) ofUser() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readUser()
	return s.user
}

// request adds or replaces the request of a search.
func (s *sharedLimit) request(search *Limit, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readUser()
	s.requests[search] = bytes
	s.apply()
}

// withdraw removes the request of a search, which must have one.
func (s *sharedLimit) withdraw(search *Limit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.requests, search)
	s.apply()
}

func (s *sharedLimit) readUser() {
	if len(s.requests) == 0 {
		s.user = debug.SetMemoryLimit(-1)
	}
}

func (s *sharedLimit) apply() {
	lowest := s.user
	for _, bytes := range s.requests { //tidy:unordered the minimum does not depend on the order
		lowest = min(lowest, bytes)
	}
	debug.SetMemoryLimit(lowest)
}
