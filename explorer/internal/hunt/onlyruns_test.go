package hunt

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// The first walk of any order violates the always property, so the result of Hunt names the order that begins.
func TestOnlyRunsLeavesOutTheOtherOrders(t *testing.T) {
	safety := model.Always("no step", func(v model.View) error {
		if model.StateOf[climb](v, 1).Step > 0 {
			return errors.New("agent 1 has made a step")
		}
		return nil
	})
	for _, c := range []struct {
		name                  string
		onlyRuns, hasLiveness bool
		want                  string
	}{
		{name: "all orders", hasLiveness: true, want: "troubles"},
		{name: "only runs", onlyRuns: true, hasLiveness: true, want: "fair runs"},
		{name: "no property for fair runs", onlyRuns: true, want: "troubles"},
	} {
		sys := climbing()
		if !c.hasLiveness {
			sys.Properties = nil
		}
		sys.Properties = append(sys.Properties, safety)
		s := newSearch(t, sys)
		got, err := Hunt(s, Options{OnlyRuns: c.onlyRuns})
		if err != nil {
			t.Fatal(err)
		}
		if !s.IsOver() || got != c.want {
			t.Errorf("%s: violated is %t after a turn of %q, want true after one of %q", c.name, s.IsOver(), got, c.want)
		}
	}
}
