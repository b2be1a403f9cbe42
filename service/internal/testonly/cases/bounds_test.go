package cases

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A limit of the depth turns random executions off, so these violations come from the complete search.
func TestEachBoundCanBeLifted(t *testing.T) {
	narrow := leased(45 * time.Second)
	for _, c := range []struct {
		name, property string
		test           plain
		bounds         service.Bounds
	}{
		{"Delays", "once", narrow, service.Bounds{Delays: []time.Duration{31 * time.Second}}},
		{"Holds", "counted", slowCall(), service.Bounds{Holds: true}},
		{"ExtraTries", "no response is rejected", thirdTry(), service.Bounds{ExtraTries: true}},
		{"EarlyReturns", "paid", thirdDelivery(), service.Bounds{EarlyReturns: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.test.New = func(testing.TB) none { return none{} }
			c.test.Options.Depth = new(1000)
			r, story := service.Explore(t, c.test)
			if r.Verdict != explorer.Holds || !strings.Contains(story, "(Bounds."+c.name+")") {
				t.Errorf("within the bound: %s\n%s", r.Verdict, story)
			}
			c.test.Bounds = c.bounds
			expect(t, c.property, c.test)
		})
	}
}

// thirdTry is a test whose first job must not see the work of the second half done when it runs for the third time.
func thirdTry() plain {
	rows := service.NewTable("rows", map[string]int{"tries": 0, "work": 0})
	watch := func(ctx context.Context) error {
		try, _ := rows.Update(ctx, "tries", func(n *int) error {
			*n++
			return nil
		})
		switch work, _ := rows.Get(ctx, "work"); {
		case work == 2:
			return nil
		case work == 1 && try == 3:
			return service.Reject("half done")
		}
		return errors.New("not yet")
	}
	work := func(ctx context.Context) error {
		return errors.Join(rows.Put(ctx, "work", 1), rows.Put(ctx, "work", 2))
	}
	return plain{Fakes: fakes{rows}, Jobs: jobs{job("watch", watch), request("work", work)}, Faults: &service.Faults{Cancels: 1}}
}

// A crash must come late in a pause, in which nothing else can happen.
func TestCrashDuringAPause(t *testing.T) {
	type process struct{ started time.Time }
	rows := service.NewTable("rows", map[int]int{})
	sleep := func(context.Context, process) error {
		time.Sleep(2 * time.Hour)
		return nil
	}
	check := func(_ context.Context, p process) error {
		if age := time.Since(p.started); age > 10*time.Minute && age < 80*time.Minute {
			return service.Reject("the process is %v old", age)
		}
		return nil
	}
	test := service.Test[process]{
		New: func(testing.TB) process { return process{time.Now()} }, Fakes: fakes{rows}, Faults: &service.Faults{Crashes: 1},
		Jobs: []service.Job[process]{{Name: "sleep", NoRetry: true, Do: sleep}, {Name: "check", NoRetry: true, After: []string{"sleep"}, Do: check}},
	}
	expect(t, "no response is rejected", test)

	test.Options.Depth = new(1000)
	holdsExcept(t, "(Bounds.IdleFaults)", test)
	test.Bounds.IdleFaults = true
	expect(t, "no response is rejected", test)
}

// While a worker is held, its message can return again and again, so this matters even without a clock.
func TestHoldsAreNamedWithAQueue(t *testing.T) {
	q := service.NewQueue("q", "m1")
	holdsExcept(t, "(Bounds.Holds)", plain{
		Fakes: fakes{q}, Jobs: jobs{worker(q, func(context.Context) error { return nil })}, Faults: &service.Faults{Timeouts: 1},
	})
}

func TestTheLimitOfExtraTriesIsNamed(t *testing.T) {
	holdsExcept(t, "(Assume.ExtraTries)", recovery(1, true))
}

// lateWrite is a test whose command does harm only if it arrives after some time.
func lateWrite(after time.Duration) plain {
	late := service.NewFake("server", false)
	write := func(ctx context.Context) error {
		sent := time.Now()
		_, err := service.Command[bool, none]{Name: "SET", Args: []any{sent}, Do: func(isLate *bool, now service.Clock) (none, error) {
			*isLate = now(time.Second).Sub(sent) > after
			return none{}, nil
		}}.Send(ctx, late)
		return err
	}
	return plain{
		Fakes: fakes{late}, Jobs: jobs{request("write", write)}, Faults: &service.Faults{Crashes: 1},
		Properties: always("in time", func(v model.View) bool { return !late.In(v) }),
	}
}

func TestARequestLivesFifteenMinutes(t *testing.T) {
	early := lateWrite(14 * time.Minute)
	early.Options.Depth = new(1000)
	expect(t, "in time", early)

	late := lateWrite(15 * time.Minute)
	holdsExcept(t, "arrives within 15m (Assume.RequestLifetime)", late)
	late.Assume.RequestLifetime = time.Hour
	expect(t, "in time", late)
}

func TestPathNamesAJobThatNeverStarts(t *testing.T) {
	rows := service.NewFake("rows", 0)
	add := func(ctx context.Context) error {
		return service.Do(ctx, rows, "Add", func(n *int) error {
			*n = 1
			return nil
		})
	}
	sweep := job("sweep", add)
	sweep.After = []string{"bob"}
	story := expect(t, "added", plain{
		Fakes: fakes{rows}, Jobs: jobs{request("bob", add), sweep}, Faults: &service.Faults{Crashes: 1},
		Properties: properties{model.AtEnd("added", asCheck(func(v model.View) bool { return rows.In(v) == 1 }))},
	})
	if !strings.Contains(story, "sweep never starts, because bob has not succeeded") {
		t.Error("the path does not say why sweep is missing")
	}
}

func TestOnlyAJobThatAlwaysFailsGetsAdviceAboutItsError(t *testing.T) {
	rows := service.NewFake("rows", 0)
	answers := func(err error) func(context.Context) error {
		return func(ctx context.Context) error {
			return errors.Join(service.Do(ctx, rows, "Get", func(*int) error { return nil }), err)
		}
	}
	filled := properties{model.Sometimes("filled", func(v model.View) bool { return rows.In(v) == 1 })}
	for name, c := range map[string]struct {
		err    error
		faults service.Faults
	}{
		"the job always fails":            {err: errors.New("sold out")},
		"no job fails":                    {},
		"the job fails only by a timeout": {faults: service.Faults{Timeouts: 1}},
	} {
		r, text := service.Explore(t, plain{
			New:   func(testing.TB) (s none) { return s },
			Fakes: fakes{rows}, Jobs: jobs{request("get", answers(c.err))}, Faults: &c.faults, Properties: filled,
		})
		isAdvised := strings.Contains(text, "If this error is a correct result")
		if r.Verdict != explorer.Violated || isAdvised != (c.err != nil) {
			t.Errorf("%s: the verdict is %s, with\n%s", name, r.Verdict, text)
		}
	}
}
