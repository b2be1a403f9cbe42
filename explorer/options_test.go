package explorer_test

import (
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestAnUnknownSearchIsAnError(t *testing.T) {
	for _, search := range []explorer.Search{-1, 3} {
		err := exploreFails(t, made(t, "mark0", model.Config{}), explorer.Options{Search: search})
		if want := "a search of " + search.String(); !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %q, want %q", err, want)
		}
	}
}

func TestAProgressThatDoesNotReturnEndsTheCaller(t *testing.T) {
	sys := systemOf(model.Of(scripted[int, int]{actions: action("count", func(n int) (int, []model.Message[int], bool) {
		<-time.After(10 * time.Millisecond) // of the simulated clock
		return n + 1, nil, true
	})}))
	for _, o := range []explorer.Options{{}, {Effort: 1}, {Search: explorer.Random}} {
		for want, leave := range map[any]func(){"enough": func() { panic("enough") }, nil: runtime.Goexit} {
			o.Progress = func(explorer.Progress) { leave() }
			synctest.Test(t, func(t *testing.T) { // it also fails if a goroutine is left
				recovered := make(chan any)
				go func() {
					defer func() { recovered <- recover() }()
					_, err := explorer.Explore(t.Context(), sys, o)
					t.Errorf("Explore has returned, with the error %v", err)
				}()
				got := <-recovered
				if got != want {
					t.Errorf("the caller has recovered %v, want %v", got, want)
				}
			})
		}
	}
}

func TestProgressIsCalledFromOneGoroutine(t *testing.T) {
	sys := systemOf(model.Of(scripted[int, int]{actions: action("count", func(n int) (int, []model.Message[int], bool) {
		<-time.After(100 * time.Millisecond) // of the simulated clock
		return n + 1, nil, n < 100
	})}))
	calls := map[string]int{} // by the number of the goroutine
	count := func(explorer.Progress) { calls[strings.Fields(string(debug.Stack()))[1]]++ }
	synctest.Test(t, func(t *testing.T) {
		_, err := explorer.Explore(t.Context(), sys, explorer.Options{Progress: count})
		if err != nil {
			t.Fatal(err)
		}
	})
	counts := slices.Collect(maps.Values(calls))
	if len(counts) != 1 || counts[0] < 2 {
		t.Errorf("the calls of each goroutine are %v, want several of a single one", calls)
	}
}
