package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// none is a service without memory: its handlers are closures over the fakes.
type none struct{}

type (
	plain      = service.Test[none]
	jobs       = []service.Job[none]
	fakes      = []service.AnyFake
	properties = []model.Property
)

func job(name string, do func(context.Context) error) service.Job[none] {
	return service.Job[none]{Name: name, Do: func(ctx context.Context, _ none) error { return do(ctx) }}
}

// request is a job that nobody repeats.
func request(name string, do func(context.Context) error) service.Job[none] {
	j := job(name, do)
	j.NoRetry = true
	return j
}

func always(name string, ok func(model.View) bool) properties {
	return properties{model.Always(name, asCheck(ok))}
}

func atEnd(name string, ok func(model.View) bool) properties {
	return properties{model.AtEnd(name, asCheck(ok))}
}

func asCheck(ok func(model.View) bool) func(model.View) error {
	return func(v model.View) error {
		if !ok(v) {
			return errors.New("it is false")
		}
		return nil
	}
}

func once(bank service.External[int]) properties {
	return always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 })
}

// wrongVerdict starts the failure of a case, as opposed to a refusal.
const wrongVerdict = "wrong verdict"

// expect fails unless the search violates this property. With "", all properties must hold. It returns the verdict with its story.
func expect[S any](t *testing.T, property string, test service.Test[S]) string {
	t.Helper()
	if test.New == nil {
		test.New = func(testing.TB) (s S) { return s }
	}
	r, story := service.Explore(t, test)
	got := fmt.Sprintf("%s, %d states", r.Verdict, r.States)
	isRight := property == "" && r.Verdict == explorer.Holds
	if v := r.Violation; v != nil {
		got = fmt.Sprintf("violates %q: %s", v.Property, v.Reason)
		isRight = v.Property == property
	}
	t.Logf("%s\n%s", got, story)
	if !isRight {
		t.Errorf("%s: want the violation: %s", wrongVerdict, cmp.Or(property, "none"))
	}
	return got + "\n" + story
}

func holds[S any](t *testing.T, test service.Test[S]) {
	t.Helper()
	expect(t, "", test)
}

// holdsExcept is holds, but the verdict must also name what it has left out.
func holdsExcept[S any](t *testing.T, left string, test service.Test[S]) {
	t.Helper()
	if verdict := expect(t, "", test); !strings.Contains(verdict, left) {
		t.Errorf("the verdict does not name %q", left)
	}
}

// twins checks that the broken service violates the property, and that the fixed one holds.
func twins[S any](t *testing.T, property string, build func(fixed bool) service.Test[S]) {
	t.Run("broken", func(t *testing.T) { expect(t, property, build(false)) })
	t.Run("fixed", func(t *testing.T) { holds(t, build(true)) })
}

const childVariable = "CAULK_CASE_CHILD"

// inChild runs a test that can be refused, or end the test binary, in a child process. The child must
// pass, or end without a verdict and print one of the texts.
func inChild(t *testing.T, test func(), texts ...string) {
	t.Helper()
	if os.Getenv(childVariable) != "" {
		test()
		return
	}
	out, err := runChild(t)
	t.Logf("%.2000s", out)
	printed := func(text string) bool { return strings.Contains(out, text) }
	if err != nil && (printed(wrongVerdict) || printed("test timed out") || printed("DATA RACE") || !slices.ContainsFunc(texts, printed)) {
		t.Errorf("%v: want the right verdict, or one of %q", err, texts)
	}
}

// childOutput runs a test in a child process, and returns all that this prints. In the child, it does not return.
func childOutput(t *testing.T, test func()) string {
	t.Helper()
	if os.Getenv(childVariable) != "" {
		test()
		t.SkipNow()
	}
	out, _ := runChild(t, "-test.v")
	return out
}

func runChild(t *testing.T, flags ...string) (output string, err error) {
	child := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.run=^"+t.Name()+"$", "-test.paniconexit0")...)
	if deadline, ok := t.Deadline(); ok { // a child that hangs must not outlive its parent
		child.Args = append(child.Args, fmt.Sprint("-test.timeout=", time.Until(deadline)*9/10))
	}
	child.Env = append(os.Environ(), childVariable+"=1")
	out, err := child.CombinedOutput()
	return string(out), err
}
