package children

import (
	"context"
	"flag"
	"io"
	"os"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

const searchOfTest = "the search"

// selfPortrait is what a child says about itself.
type selfPortrait struct {
	CanStart, ServesOther, PassesOnVariable bool
}

// TestChild is the program of the child processes.
func TestChild(t *testing.T) {
	if !IsChild() {
		t.Skip("other tests run it in a child process")
	}
	ctx := With(t.Context(), searchOfTest, nil)
	if flag.Arg(0) == "hang" {
		<-t.Context().Done()
	}
	if !MustServe(ctx) {
		return
	}
	err := Serve(func(asked context.Context, waits bool) selfPortrait {
		if waits {
			<-asked.Done()
		}
		os.Stdout.WriteString("a line\nhalf a line")
		return selfPortrait{CanStart(ctx), MustServe(With(ctx, "another search", nil)), os.Getenv(variable) != ""}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func started(t *testing.T, search string, args ...string) *Child {
	t.Helper()
	t.Setenv("GORACE", "atexit_sleep_ms=0") // or each child takes a second to end
	c, err := Start(With(t.Context(), search, append(OfTest("^TestChild$"), args...)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestAChildStartsNone(t *testing.T) {
	if CanStart(t.Context()) || !CanStart(With(t.Context(), searchOfTest, nil)) {
		t.Error("a parent must be able to start children if and only if its context has a command")
	}
	c := started(t, searchOfTest)
	for range 2 {
		got := selfPortrait{true, true, true}
		if err := c.Ask(t.Context(), false, &got); err != nil || got != (selfPortrait{}) {
			t.Errorf("the child says %+v, with the error %v", got, err)
		}
	}
}

func TestAChildAnswersEarlyIfTheContextEnds(t *testing.T) {
	c := started(t, searchOfTest)
	// The time for the last answer must not include the start of the process.
	if err := c.Ask(t.Context(), false, new(selfPortrait)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := c.Ask(ctx, true, new(selfPortrait)); err != nil {
		t.Error(err)
	}
}

func TestAChildThatMissesTheSearchGivesAnError(t *testing.T) {
	if err := started(t, "an unknown search").Ask(t.Context(), false, new(selfPortrait)); err == nil {
		t.Error("there is an answer")
	}
}

// statusWithoutInput ends the input as the death of a parent does. Unlike Close, it kills nothing.
func statusWithoutInput(c *Child) int {
	c.requests.Close()
	_, _ = io.Copy(io.Discard, c.lines)
	_ = c.cmd.Wait() // the status tells more
	return c.cmd.ProcessState.ExitCode()
}

func TestAChildEndsWithItsInput(t *testing.T) {
	if status := statusWithoutInput(started(t, searchOfTest)); status != 0 {
		t.Errorf("the exit status is %d", status)
	}
}

func TestAChildEndsWithItsInputBeforeItGetsToTheSearch(t *testing.T) {
	longtest.Require(t)
	if status := statusWithoutInput(started(t, searchOfTest, "hang")); status != 1 {
		t.Errorf("the exit status is %d", status)
	}
}

func TestOfTest(t *testing.T) {
	parse := func(args []string) *flag.FlagSet {
		flags := flag.NewFlagSet("test", flag.ContinueOnError)
		flags.Bool("test.short", false, "")
		flags.Int("test.count", 1, "")
		for _, name := range []string{"own", "test.run", "test.skip", "test.coverprofile", "test.cpuprofile", "test.testlogfile"} {
			flags.String(name, "", "")
		}
		if err := flags.Parse(args); err != nil {
			t.Fatal(err)
		}
		return flags
	}
	ownArgs, ownFlags := startArgs, flag.CommandLine
	defer func() { startArgs, flag.CommandLine = ownArgs, ownFlags }()
	given := []string{
		"-own", "mine", "-test.short", "-test.skip=Slow", "-test.run=All", "-test.count=5",
		"-test.coverprofile=cover", "-test.cpuprofile", "cpu", "-test.testlogfile=log",
	}
	for _, rest := range [][]string{nil, {"word"}, {"--", "-word"}} {
		startArgs = slices.Concat([]string{"test"}, given, rest)
		flag.CommandLine = parse(startArgs[1:])
		child := parse(OfTest("^One$"))
		want := map[string]string{"own": "mine", "test.short": "true", "test.skip": "Slow", "test.run": "^One$", "test.count": "1"}
		child.VisitAll(func(f *flag.Flag) {
			if got := f.Value.String(); got != want[f.Name] {
				t.Errorf("before %q, -%s is %q, want %q", rest, f.Name, got, want[f.Name])
			}
		})
		if !slices.Equal(child.Args(), flag.Args()) {
			t.Errorf("the other arguments are %q, want %q", child.Args(), flag.Args())
		}
	}
}
