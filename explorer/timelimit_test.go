package explorer_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// properties of every kind whose functions do something first.
func properties(first func(v model.View)) []model.Property {
	check := func(v model.View) error { first(v); return nil }
	reached := func(v model.View) bool { first(v); return true }
	return []model.Property{
		model.Always("always", check),
		model.Sometimes("sometimes", reached),
		model.EveryStep("step", func(before, _ model.View) error { return check(before) }),
		model.AtEnd("end", check),
		model.Eventually("eventually", reached),
		model.LeadsTo("leads to", reached, reached),
	}
}

// The time limit is for one call of a property, however many there are.
func TestSlowProperties(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, o := range append(searches(), explorer.Options{Search: explorer.Random}) {
		synctest.Test(t, func(t *testing.T) {
			sys := counters(2, 12)
			sys.Properties = properties(func(v model.View) {
				model.StateOf[int](v, 1)
				model.StateOf[int](v, 2)
				<-time.After(10 * time.Millisecond)
			})
			o.HandlerTime = 25 * time.Millisecond
			r, err := explorer.Explore(context.Background(), sys, o)
			if err != nil {
				t.Fatalf("%s: %v", o.Search, err)
			}
			if r.Violation != nil || r.States != 13*13 {
				t.Errorf("%s: %s after %d states", o.Search, r.Verdict, r.States)
			}
		})
	}
}

// A property that was given up on reads nothing more when it comes back: what it
// would read may be in use by then.
func TestPropertiesThatComeBackLate(t *testing.T) {
	for _, o := range append(searches(), explorer.Options{Search: explorer.Random}) {
		for i, name := range []string{"always", "sometimes", "step", "end", "eventually", "leads to"} {
			synctest.Test(t, func(t *testing.T) {
				release, reads := make(chan struct{}), 0
				sys := counters(1, 3)
				sys.Properties = properties(func(v model.View) {
					<-release
					v.State(1)
					reads++
				})[i : i+1]
				o.HandlerTime = time.Second
				_, err := explorer.Explore(context.Background(), sys, o)
				if !isError[*call.TimeoutError](err) {
					t.Errorf("%s, %s: the error is %v", name, o.Search, err)
				}
				close(release)
				synctest.Wait()
				if reads > 0 {
					t.Errorf("%s, %s: it reads on", name, o.Search)
				}
			})
		}
	}
}
