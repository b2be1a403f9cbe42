package service

import (
	"context"
	"slices"
	"sync"
	"testing"
)

// fullEngine has all the methods that the released pgdb has, and records which of them are called.
type fullEngine struct{ called sync.Map }

func (e *fullEngine) note(method string) bool {
	e.called.Store(method, true)
	return true
}

func (e *fullEngine) AllowGuesses(bool)         { e.note("AllowGuesses") }
func (e *fullEngine) WrongGuesses() int         { return 0 }
func (e *fullEngine) Largest() string           { return "" }
func (e *fullEngine) NoticesLocks() bool        { return e.note("NoticesLocks") }
func (e *fullEngine) StartWatching(func()) bool { return e.note("StartWatching") }
func (e *fullEngine) StopWatching() error       { return nil }
func (e *fullEngine) OpenAccount()              { e.note("OpenAccount") }
func (e *fullEngine) TakeWork() int64           { return 0 }

func TestASearchUsesTheRegisteredPartsOfAnEngine(t *testing.T) {
	all := []string{"AllowGuesses", "NoticesLocks", "StartWatching", "OpenAccount"}
	for name, c := range map[string]struct {
		register func(*Fake[int], *fullEngine)
		want     []string
	}{
		"Guesser":    {func(f *Fake[int], e *fullEngine) { f.Engine(Engine{Guesser: e}) }, all[:1]},
		"Locker":     {func(f *Fake[int], e *fullEngine) { f.Engine(Engine{Locker: e}) }, all[1:2]},
		"Watcher":    {func(f *Fake[int], e *fullEngine) { f.Engine(Engine{Watcher: e}) }, all[2:3]},
		"Accountant": {func(f *Fake[int], e *fullEngine) { f.Engine(Engine{Accountant: e}) }, all[3:]},
		"Ignore":     {func(f *Fake[int], e *fullEngine) { f.Ignore(e) }, nil},
	} {
		db, engine := NewFake("db", 0), &fullEngine{}
		c.register(db, engine)
		get := func(ctx context.Context, _ int) error {
			_, err := Command[int, int]{Name: "get", Do: func(n *int, _ Clock) (int, error) { return *n, nil }}.Send(ctx, db)
			return err
		}
		Explore(t, Test[int]{New: func(testing.TB) int { return 0 }, Fakes: []AnyFake{db}, Faults: &Faults{}, Jobs: []Job[int]{{Name: "get", Do: get}}})
		for _, method := range all {
			if _, isCalled := engine.called.Load(method); isCalled != slices.Contains(c.want, method) {
				t.Errorf("with %s, %s is called: %t", name, method, isCalled)
			}
		}
	}
}
