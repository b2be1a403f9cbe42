package service

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// journal is a test whose jobs stamp rows with the time. Two of them are too many for a complete search with little work.
func journal(jobs int) (Test[int], Table[string, time.Time]) {
	rows := NewTable("rows", map[string]time.Time{})
	test := Test[int]{New: func(testing.TB) int { return 0 }, Fakes: []AnyFake{rows}, Effort: 1}
	for i := range jobs {
		name := fmt.Sprint("job", i)
		test.Jobs = append(test.Jobs, Job[int]{Name: name, Do: func(ctx context.Context, _ int) error {
			return errors.Join(rows.Put(ctx, name, time.Now()), rows.Put(ctx, "last", time.Now()))
		}})
	}
	test.Properties = []model.Property{model.AtEnd("all written", func(v model.View) error {
		if n := len(rows.In(v)); n != jobs+1 {
			return fmt.Errorf("%d rows", n)
		}
		return nil
	})}
	return test, rows
}

// withLittleWork searches a test as if a unit of effort were small, and returns the report and the verdict's lines.
func withLittleWork(t *testing.T, test Test[int]) (*explorer.Report, string) {
	t.Helper()
	untyped, release, err := test.open(t)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	untyped.Unit = setup.EffortUnit / 100
	result, err := run(t.Context(), "", untyped, test.Options)
	if err != nil {
		t.Fatal(err)
	}
	r := result.Report
	return r, strings.Join(append([]string{verdict.Summary(r, untyped.Faults)}, r.Notes...), "\n")
}

func TestASampleIsNeverHolds(t *testing.T) {
	test, _ := journal(2)
	r, text := withLittleWork(t, test)
	if r.Verdict != explorer.Incomplete || r.Complete || !verdict.Passes(r) || strings.Contains(text, "holds") {
		t.Errorf("%s, complete: %t, passes: %t\n%s", r.Verdict, r.Complete, verdict.Passes(r), text)
	}
	want := "no violation with an effort of 1, which is no proof\n" +
		"searched: every execution with no faults, except what Test.Bounds leaves out\n" +
		"searched: [0-9,]+ random executions with up to 1 crash and 1 timeout\n"
	if !regexp.MustCompile("^" + want).MatchString(text) {
		t.Errorf("the verdict is\n%s\nwant\n%s", text, want)
	}
	for _, p := range r.Properties {
		if isReached := strings.HasSuffix(p.Name, "succeeds"); (p.Verdict == explorer.Holds) != isReached {
			t.Errorf("%s: %s", p.Name, p.Verdict)
		}
	}
	if _, again := withLittleWork(t, test); again != text {
		t.Errorf("another run says\n%s\ninstead of\n%s", again, text)
	}
}

func TestASmallTestHoldsWithAnEffort(t *testing.T) {
	test, rows := journal(1)
	test.Jobs[0].Do = func(ctx context.Context, _ int) error {
		return errors.Join(rows.Put(ctx, "job0", time.Time{}), rows.Put(ctx, "last", time.Time{}))
	}
	test.Faults = &Faults{Crashes: 1, Cancels: 1}
	test.Effort = 2
	if r, text := withLittleWork(t, test); r.Verdict != explorer.Holds || !r.Complete || len(r.Bounds) > 0 {
		t.Errorf("%s\n%s", r.Verdict, text)
	}
}

func TestADemandedStageIsComplete(t *testing.T) {
	longtest.Require(t)
	test, _ := journal(3)
	test.Complete = &Faults{Crashes: 1}
	if r, text := withLittleWork(t, test); r.Verdict != explorer.Incomplete || !strings.Contains(text, "searched: every execution with up to 1 crash, except what Test.Bounds leaves out\n") {
		t.Errorf("%s\n%s", r.Verdict, text)
	}
	test.Faults = test.Complete
	test.Options.KeepGoing = true
	if r, text := withLittleWork(t, test); r.Verdict != explorer.Holds {
		t.Errorf("with KeepGoing: %s\n%s", r.Verdict, text)
	}
}

func TestASampleThatHasCheckedNothingFails(t *testing.T) {
	longtest.Require(t)
	for want, change := range map[string]func(*Test[int]){
		"job0 succeeds: not reached": func(test *Test[int]) {
			do := test.Jobs[0].Do
			test.Jobs[0].Do = func(ctx context.Context, s int) error { return errors.Join(do(ctx, s), errors.New("no")) }
		},
		"all written: untested": func(test *Test[int]) {
			test.Properties[0] = test.Properties[0].When(func(model.View) bool { return false })
		},
		"stopped after": func(test *Test[int]) { test.Options.MaxTime = time.Nanosecond },
	} {
		test, _ := journal(3)
		change(&test)
		if r, text := withLittleWork(t, test); verdict.Passes(r) || !strings.HasPrefix(text, want) {
			t.Errorf("passes: %t, with\n%s\nwant %q", verdict.Passes(r), text, want)
		}
	}
}

// Each kind of property is violated only after a timeout, a stage that the complete search does not reach.
func TestSamplesJudgeEveryKindOfProperty(t *testing.T) {
	longtest.Require(t)
	test, rows := journal(3)
	test.Jobs[0].Do = func(ctx context.Context, _ int) error {
		if err := rows.Put(ctx, "job0", time.Now()); err != nil {
			return rows.Put(ctx, "failed", time.Now())
		}
		return rows.Put(ctx, "done", time.Now())
	}
	has := func(key string) func(model.View) bool {
		return func(v model.View) bool { return !rows.In(v)[key].IsZero() }
	}
	notFailed := func(v model.View) error {
		if has("failed")(v) {
			return errors.New("it has failed")
		}
		return nil
	}
	for _, p := range []model.Property{
		model.Always("always", notFailed),
		model.AtEnd("at the end", notFailed),
		model.EveryStep("step", func(_, after model.View) error { return notFailed(after) }),
		model.Eventually("eventually", has("done")),
		model.LeadsTo("leads to", has("job0"), has("done")),
		model.EventuallyAlways("eventually always", has("done")),
	} {
		test.Properties = []model.Property{p}
		r, text := withLittleWork(t, test)
		if v := r.Violation; v == nil || v.Property != p.Name || v.Moves > 22 {
			t.Errorf("%s: the violation is %+v\n%s", p.Name, v, text)
		}
	}
}

func setFlag(t *testing.T, name, value string) {
	before := testflag.Flag(name)
	t.Cleanup(func() { flag.Set(name, before) })
	if err := flag.Set(name, value); err != nil {
		t.Fatal(err)
	}
}

func TestFlagsOfTheEffort(t *testing.T) {
	longtest.Require(t)
	test, _ := journal(3)
	test.Effort = 0
	setFlag(t, testflag.EffortFlag, "2")
	setFlag(t, testflag.SeedFlag, "7")
	if _, text := withLittleWork(t, test); !strings.Contains(text, "an effort of 2,") || !strings.Contains(text, "(-caulk.seed=7)") {
		t.Error(text)
	}
}

func TestALargeSearchSaysWhichLineToAdd(t *testing.T) {
	longtest.Require(t)
	test, _ := journal(3)
	test.Effort = 0
	test.Options.MaxStates = 12_000
	untyped, release, err := test.open(t)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	calls := 0
	untyped.Unit = setup.EffortUnit / 100
	untyped.Large = func() { calls++ }
	result, err := run(t.Context(), "", untyped, test.Options)
	if err != nil {
		t.Fatal(err)
	}
	if notes := strings.Join(result.Report.Notes, "\n"); calls != 1 || verdict.Passes(result.Report) || !strings.Contains(notes, `"Effort: 1,"`) {
		t.Errorf("it has said so %d times; passes: %t\n%s", calls, verdict.Passes(result.Report), notes)
	}
}

func TestSummaryFile(t *testing.T) {
	longtest.Require(t)
	name := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv(outcome.SummaryVariable, name)
	test, _ := journal(1)
	test.Effort = 0
	test.Faults = &Faults{}
	Check(t, test)
	Check(t, test)
	text, err := os.ReadFile(name)
	if n := strings.Count(string(text), "service.TestSummaryFile\n    holds in all "); err != nil || n != 2 {
		t.Errorf("%v; the file has %d verdicts:\n%s", err, n, text)
	}
}

func TestOddNumbersAreRefused(t *testing.T) {
	for want, change := range map[string]func(*Test[int]){
		"the effort is -1":       func(test *Test[int]) { test.Effort = -1 },
		"has the Complete":       func(test *Test[int]) { test.Complete = &Faults{Crashes: 2} },
		"has the Delays":         func(test *Test[int]) { test.Bounds.Delays = []time.Duration{0} },
		"has the Bounds":         func(test *Test[int]) { test.Bounds.WakeUps = -1 },
		"has the Assume.Forever": func(test *Test[int]) { test.Assume.Forever = time.Hour },
		"none can be longer": func(test *Test[int]) {
			test.Assume.Settle = time.Minute
			test.Delays = []time.Duration{time.Hour}
		},
		"each duration must":   func(test *Test[int]) { test.Assume.Settle = -time.Second },
		"each number must be ": func(test *Test[int]) { test.Assume.Conflicts = -1 },
	} {
		test, _ := journal(1)
		change(&test)
		if _, _, err := explore(t, test); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func TestASlowNewIsNamed(t *testing.T) {
	longtest.Require(t)
	test, _ := journal(1)
	test.Faults = &Faults{}
	untyped, release, err := test.open(t)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	var took time.Duration
	untyped.SlowStart = time.Nanosecond
	untyped.Slow = func(d time.Duration) { took = d }
	if _, err := run(context.Background(), "", untyped, test.Options); err != nil || took == 0 {
		t.Errorf("the start has taken %v; %v", took, err)
	}
}
