package snapshot_test

import (
	"container/list"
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
	test    *testing.T
	list    *list.List
	err     error
	lock    *sync.Mutex
}

func newAgent() *agent {
	a := &agent{ring: &link{}, lists: map[string][]int{"a": {1}}, any: &link{}, guarded: &guarded{values: map[string]int{}}, err: io.EOF, lock: &sync.Mutex{}}
	a.ring.next = a.ring
	a.test, a.list = &testing.T{}, list.New()
	a.list.PushBack(1)
	a.latest.Store(&link{})
	return a
}

func take(t *testing.T, objects ...any) *snapshot.Snapshot {
	s := snapshot.Take(objects, nil)
	t.Cleanup(s.Close)
	return s
}

func copiesOf(s *snapshot.Snapshot) (copies []any) {
	s.Use(func(objects func() []any) { copies = objects() })
	return copies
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
		s := take(t, a)
		if got := s.Changes([]any{a}); got != nil {
			t.Errorf("before the change of %s, %q have changed", field, got)
		}
		copies := copiesOf(s)
		change(a)
		change(copies[0].(*agent))
		for _, changed := range [][]any{{a}, copies} {
			if got := s.Changes(changed); !slices.Equal(got, []string{field}) {
				t.Errorf("after the change of %s, %q have changed", field, got)
			}
		}
		if got := s.Changes(copiesOf(s)); got != nil {
			t.Errorf("after the change of %s, a new copy differs in %q", field, got)
		}
	}
}

func TestWhatACopyShares(t *testing.T) {
	a, b := newAgent(), newAgent()
	b.ring = a.ring
	copies := copiesOf(take(t, a, b))
	ofA, ofB := copies[0].(*agent), copies[1].(*agent)
	ofA.list.Remove(ofA.list.Back())
	for what, isRight := range map[string]bool{
		"a cycle stays one":                       ofA.ring.next == ofA.ring && ofA.ring != a.ring,
		"two objects share what they have shared": ofA.ring == ofB.ring,
		"a pointer into a struct follows it":      ofA.list.PushFront(2).Next() == nil && a.list.Front().Value == 1,
		"a foreign object is shared":              ofA.test == a.test,
		"an error is shared":                      ofA.err == io.EOF,
		"a copy has its own locks":                ofA.lock != a.lock && ofA.guarded != a.guarded && ofA.guarded.mu.TryLock(),
	} {
		if !isRight {
			t.Errorf("it is not true that %s", what)
		}
	}
}

func TestObjectsThatTwoSnapshotsReach(t *testing.T) {
	a, b := newAgent(), newAgent()
	a.guarded.notify = func() {}
	b.guarded, b.ring = a.guarded, a.ring
	first, second := take(t, a), take(t, b)
	ofFirst, ofSecond := copiesOf(first)[0].(*agent), copiesOf(second)[0].(*agent)
	if ofSecond.guarded != a.guarded || ofSecond.ring != a.ring || second.Changes([]any{b}) != nil {
		t.Error("the second snapshot has read what the first has claimed")
	}
	if ofFirst.guarded != a.guarded || ofFirst.ring == a.ring || first.Changes([]any{a}) == nil {
		t.Error("the first snapshot must share only the part with a lock, and must assume a change")
	}
	first.Close()
	second.Close()
	if copiesOf(take(t, b))[0].(*agent).ring == b.ring {
		t.Error("a claim outlasts its snapshot")
	}
}

func TestASnapshotOfWhatCannotBeReadIsEmpty(t *testing.T) {
	locked, large := newAgent(), newAgent()
	locked.guarded.mu.Lock()
	large.any = make([]string, 1<<20)
	for _, a := range []*agent{locked, large} {
		s := take(t, a)
		a.name = "b"
		if s.Changes([]any{a}) != nil || copiesOf(s) != nil {
			t.Error("the snapshot has content")
		}
	}
}
