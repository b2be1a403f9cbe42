package rows

import (
	"errors"
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/service/internal/fake"
)

func TestDiffAndSet(t *testing.T) {
	type data struct{ A, B map[string]any }
	before := data{map[string]any{"same": 1, "gone": 1, "k": 1}, map[string]any{"k": []int(nil)}}
	after := data{map[string]any{"same": 1, "k": int64(1)}, map[string]any{"k": []int{}, "new": nil}}
	var writes []Content
	for _, r := range Of(&before).Diff(Of(&after)) {
		writes = append(writes, Of(&after).Get(r))
	}
	Of(&before).Set(writes)
	if len(writes) != 4 || !reflect.DeepEqual(before, after) {
		t.Errorf("the writes %v give %v", writes, before)
	}
}

func TestFind(t *testing.T) {
	small := map[uint8]int{}
	names := map[string]int{}
	tables := Tables{reflect.ValueOf(small), reflect.ValueOf(names)}
	for _, c := range []struct {
		table, key any
		ok         bool
	}{{small, 1, true}, {names, "a", true}, {small, 256, false}, {names, 65, false}, {names, nil, false}, {names, []byte("a"), false}, {nil, 1, false}, {map[uint8]int{}, 1, false}} {
		if _, err := tables.Find(c.table, c.key); (err == nil) != c.ok {
			t.Errorf("%#v in a %T: %v", c.key, c.table, err)
		}
	}
}

func TestDeadlockOfThree(t *testing.T) {
	var l Locks
	for _, name := range []string{"a", "b", "c"} {
		l.Take(l.Open(name), ID(name))
	}
	await := func(name string, row ID, want error) {
		t.Helper()
		if err := l.Await(name, row); !errors.Is(err, want) {
			t.Errorf("%s wants %s: %v, want %v", name, row, err, want)
		}
	}
	await("a 1", "b", ErrQueued)
	await("a 1", "b", fake.ErrWait)
	await("b 1", "c", ErrQueued)
	await("c 1", "a", ErrDeadlock)
	l.Crash("c")
	await("c 1", "c", nil)
	await("b 1", "c", nil)
	await("c 1", "c", ErrClosed)
}
