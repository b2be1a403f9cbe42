package service_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// Fakes work in ordinary unit tests, too.
func TestFakes(t *testing.T) {
	ctx := t.Context()
	check := func(what string, ok bool) {
		t.Helper()
		if !ok {
			t.Error(what)
		}
	}
	table := service.NewTable("ages", map[string]int{"ann": 30, "bob": 40, "cat": 5})
	adults, err := table.List(ctx, func(age int) bool { return age >= 18 })
	check("adults", err == nil && slices.Equal(adults, []int{30, 40}))
	check("a row that exists", errors.Is(table.Insert(ctx, "ann", 1), service.ErrExists))
	check("a row that is deleted", table.Delete(ctx, "ann") == nil && len(table.Data()) == 2)
	_, err = table.Get(ctx, "ann")
	check("a row that is not there", errors.Is(err, service.ErrNotFound))

	objects := service.NewObjects[string]("bucket")
	check("the first version", objects.PutIf(ctx, "a", "one", 0) == nil)
	check("an old version", errors.Is(objects.PutIf(ctx, "a", "two", 0), service.ErrPrecondition))
	check("any version", objects.Put(ctx, "a", "three") == nil)
	o, err := objects.Get(ctx, "a")
	check("an object", err == nil && o == service.Object[string]{Version: 2, Content: "three"})

	queue := service.NewQueue[string]("queue")
	check("published", queue.Publish(ctx, "hello") == nil)
	m, err := queue.Receive(ctx)
	check("received", err == nil && m.Body == "hello")
	_, err = queue.Receive(ctx)
	check("hidden", errors.Is(err, service.ErrEmpty))
}

// If the bank forgets its idempotency keys, a late retry charges again.
func TestKeysExpire(t *testing.T) {
	for _, c := range []struct {
		timeouts int
		want     explorer.Verdict
	}{{0, explorer.Holds}, {1, explorer.Violated}} {
		test := pay(true, 1, service.Faults{Crashes: 1, Timeouts: c.timeouts})
		test.Fakes[1].(bank).KeysExpire()
		if r, story := service.Explore(t, test); r.Verdict != c.want {
			t.Errorf("%d timeouts: %s\n%s", c.timeouts, r.Verdict, story)
		}
	}
}

// checkEnd runs jobs on one fake, and checks the verdict on whether its data is good at the end.
func checkEnd[D any](t *testing.T, want explorer.Verdict, f *service.Fake[D], faults service.Faults, good func(D) bool, jobs ...func(context.Context) error) (story string) {
	t.Helper()
	test := service.Test[any]{
		New:    func(testing.TB) any { return nil },
		Fakes:  []service.AnyFake{f},
		Faults: &faults,
		Properties: []model.Property{model.AtEnd("good", func(v model.View) error {
			if !good(f.In(v)) {
				return fmt.Errorf("the data is %v", f.In(v))
			}
			return nil
		})},
	}
	for i, do := range jobs {
		test.Jobs = append(test.Jobs, service.Job[any]{Name: fmt.Sprint("job ", i+1), Do: func(ctx context.Context, _ any) error { return do(ctx) }})
	}
	r, story := service.Explore(t, test)
	if r.Verdict != want || want == explorer.Violated && (r.Violation == nil || r.Violation.Property != "good") {
		t.Errorf("%+v: %s, want %s: %+v\n%s", faults, r.Verdict, want, r.Violation, story)
	}
	return story
}

// An older key does not protect a newer one.
func TestAnyKeyExpires(t *testing.T) {
	bank := service.NewExternal[int]("bank").KeysExpire()
	twice := func(e service.Effects[int]) bool { return len(e.Done) == 2 }
	checkEnd(t, explorer.Violated, bank.Fake, service.Faults{Timeouts: 1}, twice, func(ctx context.Context) error {
		for _, key := range []string{"a", "b", "b"} {
			if _, err := bank.Request(ctx, "Charge", key, 1); err != nil {
				return err
			}
		}
		return nil
	})
}

func TestFillAfterEviction(t *testing.T) {
	cache := service.NewCache[string, string]("cache")
	fresh := func(e service.Entries[string, string]) bool { return e.Values["k"] != "old" }
	checkEnd(t, explorer.Holds, cache.Fake, service.Faults{Timeouts: 1}, fresh, func(ctx context.Context) error {
		_, lease, found, err := cache.Get(ctx, "k")
		if err != nil || found {
			return err
		}
		if err := cache.Set(ctx, "k", "new"); err != nil {
			return err
		}
		return cache.Fill(ctx, "k", "old", lease)
	})
}

// receivesTwice returns a job that empties a queue. If it gets message 2 a second time, after it has got
// message 1, it publishes another one.
func receivesTwice(q service.Queue[string], deletesAtOnce bool) func(context.Context) error {
	return func(ctx context.Context) error {
		var numbers []int
		for {
			m, err := q.Receive(ctx)
			if err != nil {
				break
			}
			numbers = append(numbers, m.Number)
			if deletesAtOnce {
				q.Delete(ctx, m.Number)
			}
		}
		if slices.Equal(numbers, []int{1, 2, 2}) {
			q.Publish(ctx, "seen twice")
		}
		for _, n := range numbers {
			q.Delete(ctx, n)
		}
		return nil
	}
}

func TestRedelivery(t *testing.T) {
	faults := service.Faults{Timeouts: 1}
	once := func(m service.Messages[string]) bool { return m.Last == 2 }
	q := service.NewQueue("queue", "a", "b")
	checkEnd(t, explorer.Violated, q.Fake, faults, once, receivesTwice(q, false))
	story := checkEnd(t, explorer.Holds, q.Fake, faults, once, receivesTwice(q, true))
	if !strings.Contains(story, "Queue.Duplicates") {
		t.Errorf("the verdict does not name what is left out:\n%s", story)
	}
	checkEnd(t, explorer.Violated, q.Duplicates().Fake, faults, once, receivesTwice(q, true))
}

// Also in a unit test, a fake shares no memory with its caller.
func TestFakesCopyValues(t *testing.T) {
	ctx := t.Context()
	cache := service.NewCache[string, []int]("cache")
	sent := []int{1}
	cache.Set(ctx, "k", sent)
	received, _, _, _ := cache.Get(ctx, "k")
	clear(sent)
	clear(received)
	if got := cache.Data().Values["k"]; got[0] != 1 {
		t.Errorf("the cache has %v", got)
	}
}
