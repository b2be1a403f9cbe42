package service_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	mathrand "math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/testdata/payment"
)

// A test that fails must run in another process. This variable selects what TestFailing checks there.
const failingVariable = "CAULK_TEST_FAILING"

func TestFailing(t *testing.T) {
	switch os.Getenv(failingVariable) {
	case "":
		t.Skip("other tests run it")
	case "payment":
		service.Check(t, pay(true, 1, service.Faults{}))
		service.Check(t, pay(false, 1, service.Faults{Crashes: 1}))
	case "hasty": // every step takes too long, as at a breakpoint
		test := pay(false, 1, service.Faults{Crashes: 1})
		test.Options.HandlerTime = time.Nanosecond
		build := test.New
		test.New = func(t testing.TB) payment.Service {
			for range 2_000_000 { // a busy step is looked at only every tenth of a second
				runtime.Gosched()
			}
			return build(t)
		}
		service.Check(t, pay(true, 1, service.Faults{}))
		service.Check(t, test)
	case "fixed":
		service.Check(t, pay(true, 1, service.Faults{}))
		service.Check(t, pay(true, 1, service.Faults{Crashes: 1}))
	case "race":
		t.Run("it's a race", checkRace)
	case "counts to 0":
		service.Check(t, countdown(0, model.Always, isPositive))
	case "leaves 1":
		service.Check(t, countdown(1, model.AtEnd, isZero))
	case "leaves 0":
		service.Check(t, countdown(0, model.AtEnd, isZero))
	case "unused":
		test := pay(true, 1, service.Faults{})
		test.Fakes = append(test.Fakes, service.NewLock("locks"))
		service.Check(t, test)
	}
}

// checkRace checks two processes that lose an update. They draw random numbers, and have goroutines that wait
// for a mutex. The file "runs" shows how much of their code has run.
func checkRace(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{"n": 0})
	runs, err := os.OpenFile("runs", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer runs.Close()
	increment := func(ctx context.Context, mu *sync.Mutex) error {
		fmt.Fprint(runs, "begin ")
		log.Print("first ", rand.Text(), mathrand.Int())
		mu.Lock()
		defer mu.Unlock()
		go func() {
			mu.Lock()
			defer mu.Unlock()
		}()
		n, _ := rows.Get(ctx, "n")
		fmt.Fprint(runs, "got ")
		log.Print("then </script> ", rand.Text(), mathrand.Int())
		return rows.Put(ctx, "n", n+1)
	}
	service.Check(t, service.Test[*sync.Mutex]{
		New:    func(testing.TB) *sync.Mutex { return new(sync.Mutex) },
		Fakes:  []service.AnyFake{rows},
		Jobs:   []service.Job[*sync.Mutex]{{Name: "add", Times: 2, Do: increment}},
		Faults: &service.Faults{},
		Properties: []model.Property{model.AtEnd("two", func(v model.View) error {
			if rows.In(v)["n"] != 2 {
				return errors.New("an update is lost")
			}
			return nil
		})},
	})
}

// runFailing runs TestFailing in a folder, and returns its output.
func runFailing(t *testing.T, dir, name string, fails bool, args ...string) string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, append([]string{"-test.run=^TestFailing$"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), failingVariable+"="+name, "GORACE=atexit_sleep_ms=0")
	out, err := cmd.CombinedOutput()
	if (err != nil) != fails {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}

var printedCommand = regexp.MustCompile(`(?m)^ +go test github.com/caulk-go/caulk/service -v -run '(.+)' (-caulk.path=\S+)$`)

// rerunArgs returns the command in an output as arguments of the test binary.
func rerunArgs(t *testing.T, out string) []string {
	t.Helper()
	m := printedCommand.FindStringSubmatch(out)
	if m == nil {
		t.Fatalf("there is no command in\n%s", out)
	}
	return []string{"-test.v", "-test.run=" + strings.ReplaceAll(m[1], `'\''`, "'"), m[2]}
}

// storyIn returns the steps and logs in an output, without their alignment.
func storyIn(out string) (lines []string) {
	for _, line := range regexp.MustCompile(`(?m)^ +\d+  .*|^.*  \| .*`).FindAllString(out, -1) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func mustContain(t *testing.T, out string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			t.Errorf("%q is not in\n%s", part, out)
		}
	}
}

func TestPrintedCommandRunsThePathOnce(t *testing.T) {
	dir := t.TempDir()
	searched := runFailing(t, dir, "race", true)
	only := runFailing(t, dir, "race", true, rerunArgs(t, searched)...)
	if diff := cmp.Diff(storyIn(searched), storyIn(only)); diff != "" || len(storyIn(only)) != 10 {
		t.Errorf("want six steps and four logs (-search +path):\n%s\n%s", diff, only)
	}
	mustContain(t, only, "two: an update is lost")
	runs, err := os.ReadFile(filepath.Join(dir, "runs"))
	if err != nil || strings.Count(string(runs), "begin") != 2 || strings.Count(string(runs), "got") != 2 {
		t.Errorf("the two jobs have run as %q: %v", runs, err)
	}
}

func TestPrintedCommand(t *testing.T) {
	dir := t.TempDir()
	searched := runFailing(t, dir, "payment", true)
	args := rerunArgs(t, searched)
	only := runFailing(t, dir, "payment", true, args...)
	if diff := cmp.Diff(storyIn(searched), storyIn(only)); diff != "" {
		t.Errorf("(-search +path):\n%s", diff)
	}
	mustContain(t, only, "charged once: o1 was charged 2 times", "another call of Check")

	if longtest.Enabled() {
		mustContain(t, runFailing(t, dir, "hasty", true, args...), "charged 2 times")
		mustContain(t, runFailing(t, dir, "hasty", true), "raise Options.HandlerTime")
	}

	// A path without a failure is no verdict.
	mustContain(t, runFailing(t, dir, "fixed", false, args...), "nothing fails on this path", "--- SKIP")
	_, id, _ := strings.Cut(args[2][1:], "-")
	mustContain(t, runFailing(t, dir, "payment", false, "-test.v", "-caulk.path=abb9-"+id), "cannot go on from here", "--- SKIP")
	mustContain(t, runFailing(t, dir, "payment", true, "-caulk.path=abc"), "is not a path: copy the whole command")
}

func TestKeptPathComesFirst(t *testing.T) {
	dir := t.TempDir()
	searched := runFailing(t, dir, "payment", true, "-caulk.keep")
	files, _ := filepath.Glob(filepath.Join(dir, "testdata", "caulk", "TestFailing", "*.json"))
	if len(files) != 1 {
		t.Fatalf("the files are %q after\n%s", files, searched)
	}
	kept := runFailing(t, dir, "payment", true)
	if diff := cmp.Diff(storyIn(searched), storyIn(kept)); diff != "" {
		t.Errorf("(-search +kept):\n%s", diff)
	}
	mustContain(t, kept, filepath.Base(files[0])+", so there was no search", rerunArgs(t, searched)[2])
	mustContain(t, runFailing(t, dir, "fixed", false, "-test.v"), "is no longer possible", "with up to 1 crash\n")

	content, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(files[0], []byte(strings.Replace(string(content), `"property":"`, `"property":"former `, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	mustContain(t, runFailing(t, dir, "fixed", true), `is out of date: the test no longer has the property "former `)

	if err := os.WriteFile(files[0], []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	mustContain(t, runFailing(t, dir, "fixed", true), "cannot read the kept path", "repair or delete it")
}

func TestGreenRunListsCalls(t *testing.T) {
	checkout.Require(t) // in the module cache, the service is a dependency, whose lines are not shown
	out := runFailing(t, t.TempDir(), "unused", false, "-test.v", "-caulk.details")
	want := `calls reached:\n +payment.go:\d+  orders.Get\n +payment.go:\d+  bank.Charge\n +payment.go:\d+  orders.Put\n +warning: the fake locks was never called\n`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("%s is not in\n%s", want, out)
	}
}

func TestGreenRunIsBrief(t *testing.T) {
	dir := t.TempDir()
	out := runFailing(t, dir, "unused", false, "-test.v", "-test.artifacts", "-test.outputdir="+dir)
	want := `holds in all .*\n +assuming: the service does not read the clock.*\n +assuming: .*one processor.*\n` +
		` +not checked: callers that cancel.*\n +warning: the fake locks was never called\n`
	if !regexp.MustCompile(want).MatchString(out) || strings.Contains(out, "not checked: package-level variables") {
		t.Errorf("the verdict is not %s:\n%s", want, out)
	}
	_, rest, _ := strings.Cut(out, "to read the whole verdict, open ")
	name, _, _ := strings.Cut(rest, "\n")
	page, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	mustContain(t, string(page), "otherwise set Test.ReadsClock", "not checked: package-level variables", "calls reached")
}
