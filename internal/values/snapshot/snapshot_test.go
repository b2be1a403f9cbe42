package snapshot_test

import (
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/internal/values/snapshot"
)

type link struct {
	next  *link
	value int
}

type guarded struct {
	mu     sync.Mutex
	values map[string]int
	notify func()
}

type agent struct {
	name    string
	ring    *link
	lists   map[string][]int
	any     any
	latest  atomic.Pointer[link]
	guarded *guarded
	waiter  *struct{ done chan int }
	err     error
	lock    *sync.Mutex
}

func newAgent() *agent {
	a := &agent{ring: &link{}, lists: map[string][]int{"a": {1}}, any: &link{}, guarded: &guarded{values: map[string]int{}}, err: io.EOF, lock: &sync.Mutex{}}
	a.ring.next = a.ring
	a.waiter = &struct{ done chan int }{}
	a.latest.Store(&link{})
	return a
}

func TestChangesAreNamedAndUndone(t *testing.T) {
	for field, change := range map[string]func(a *agent){
		"name":    func(a *agent) { a.name = "b" },
		"ring":    func(a *agent) { a.ring.value++ },
		"lists":   func(a *agent) { a.lists["a"][0]++ },
		"any":     func(a *agent) { a.any.(*link).value++ },
		"latest":  func(a *agent) { a.latest.Load().value++ },
		"guarded": func(a *agent) { a.guarded.values["a"]++ },
	} {
		a := newAgent()
		s := snapshot.Take([]any{a}, nil)
		if got := s.Changes([]any{a}); got != nil {
			t.Errorf("before the change of %s, %q have changed", field, got)
		}
		copies := s.Objects()
		change(a)
		change(copies[0].(*agent))
		for _, changed := range [][]any{{a}, copies} {
			if got := s.Changes(changed); !slices.Equal(got, []string{field}) {
				t.Errorf("after the change of %s, %q have changed", field, got)
			}
		}
		if got := s.Changes(s.Objects()); got != nil {
			t.Errorf("after the change of %s, a new copy differs in %q", field, got)
		}
	}
}

func TestWhatACopyShares(t *testing.T) {
	a, b := newAgent(), newAgent()
	a.guarded.notify = func() {}
	b.ring = a.ring
	copies := snapshot.Take([]any{a, b}, nil).Objects()
	ofA, ofB := copies[0].(*agent), copies[1].(*agent)
	for what, isRight := range map[string]bool{
		"a cycle stays one":                        ofA.ring.next == ofA.ring && ofA.ring != a.ring,
		"two objects share what they have shared":  ofA.ring == ofB.ring,
		"an object with a channel is shared":       ofA.waiter == a.waiter,
		"an error is shared":                       ofA.err == io.EOF,
		"a lock is shared":                         ofA.lock == a.lock,
		"a lock that guards a function is shared":  ofA.guarded == a.guarded,
		"a lock that guards only data is not":      ofB.guarded != b.guarded,
		"the copy of a lock that was held is free": ofB.guarded.mu.TryLock(),
	} {
		if !isRight {
			t.Errorf("it is not true that %s", what)
		}
	}
}

func TestNoSnapshotOfWhatCannotBeRead(t *testing.T) {
	locked, large := newAgent(), newAgent()
	locked.guarded.mu.Lock()
	large.any = make([]string, 1<<20)
	for _, a := range []*agent{locked, large} {
		if snapshot.Take([]any{a}, nil) != nil || !a.lock.TryLock() {
			t.Error("there is a snapshot, or a lock is still held")
		}
	}
}
