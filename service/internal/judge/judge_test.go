package judge_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// run judges the execution in which a counter is 0, 1, 2 and 1 again, with the property that a function makes of a way to read it.
func run(t *testing.T, property func(is func(int) func(model.View) bool) model.Property) (*judge.Execution, error) {
	r := counter.Rules(t, rules.Faults{}, func(ctx context.Context, s *counter.Service) error {
		for _, n := range []int{1, 1, -1} {
			s.Add(ctx, n)
		}
		return nil
	})
	host := r.Table.Host
	p := property(func(n int) func(model.View) bool {
		return func(v model.View) bool { return *v.(*judge.View).Data(host.Fakes[0]).(*int) == n }
	})
	e := judge.New(judge.Test{Host: host, Meter: r.Table.Meter, Jobs: r.Jobs, Properties: []model.Property{p}}).Monitor(r, nil).Start()
	e.Complete()
	return e, host.Err()
}

func never(is func(model.View) bool) func(model.View) error {
	return func(v model.View) error {
		if is(v) {
			return errors.New("it is")
		}
		return nil
	}
}

func TestKindsOfProperties(t *testing.T) {
	type is = func(int) func(model.View) bool
	step := func(from, to func(model.View) bool) model.Property {
		return model.EveryStep("p", func(_, after model.View) error { return never(to)(after) }).When(from)
	}
	for name, c := range map[string]struct {
		property func(is is, n int) model.Property
		holds    int // with this n
		fails    int // and not with this one
		isAtEnd  bool
	}{
		"always":            {func(is is, n int) model.Property { return model.Always("p", never(is(n))) }, 3, 2, false},
		"step":              {func(is is, n int) model.Property { return step(is(n), is(2)) }, 0, 1, false},
		"at the end":        {func(is is, n int) model.Property { return model.AtEnd("p", never(is(n))) }, 2, 1, true},
		"eventually":        {func(is is, n int) model.Property { return model.Eventually("p", is(n)) }, 0, 3, true},
		"leads to":          {func(is is, n int) model.Property { return model.LeadsTo("p", is(n), is(2)) }, 0, 1, true},
		"eventually always": {func(is is, n int) model.Property { return model.EventuallyAlways("p", is(n)) }, 1, 2, true},
	} {
		for n, want := range map[int]string{c.holds: "", c.fails: "p"} {
			t.Run(name, func(t *testing.T) {
				e, err := run(t, func(is is) model.Property { return c.property(is, n) })
				if err != nil || e.Violated() != want || e.Last().Pause.Over != (want == "" || c.isAtEnd) || !e.Tested[len(e.Tested)-1] {
					t.Errorf("with %d, %q is violated after %d moves, %v; want %q", n, e.Violated(), len(e.Moves), err, want)
				}
			})
		}
	}
}

func TestSometimesIsReachedFirst(t *testing.T) {
	e, _ := run(t, func(is func(int) func(model.View) bool) model.Property { return model.Sometimes("p", is(1)) })
	if states := e.Reached[len(e.Reached)-1]; states != 3 { // the start, and after the begin and the effect
		t.Errorf("it is reached after %d states", states)
	}
}

func TestAPanicRefusesTheTest(t *testing.T) {
	_, err := run(t, func(func(int) func(model.View) bool) model.Property {
		return model.Always("p", func(model.View) error { panic("no") })
	})
	if err == nil || !strings.HasPrefix(err.Error(), `the property "p" panics: no`) {
		t.Errorf("the error is %v", err)
	}
}
