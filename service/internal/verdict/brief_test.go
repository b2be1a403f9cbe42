package verdict

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// sampled returns the verdict of a search that has used up its effort.
func sampled(t *testing.T, executions int) *Verdict {
	found, err := search.Run(t.Context(), *counter.Test(t, 2, rules.Faults{}, counter.Increment), explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	found.Env.Faults = rules.Faults{Crashes: 1, Timeouts: 1}
	found.Env.Effort = 1
	found.Cut = &explorer.Bound{Name: explorer.BoundEffort, Limit: 1}
	found.Samples.Executions = executions
	v, err := Of(found)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestBrief(t *testing.T) {
	v := sampled(t, 1200)
	v.Evidence[0].Met = rules.StrayExpired | rules.StrayDropped | rules.WaiterDropped
	want := `
no violation with an effort of 1, which is no proof
searched: every execution with no faults, except what Test.Bounds leaves out
searched: 1,200 random executions with up to 1 crash and 1 timeout
faults allowed: a timeout stands for any call that fails or is slow, whether or not it takes effect
assuming: the service does not read the clock (otherwise set Test.ReadsClock)
assuming: a request on a broken connection is lost, or arrives within 15m (Assume.RequestLifetime)
assuming: the service has one processor, so GOMAXPROCS is 1 (for 2, run caulk check with Test.Effort)
not checked: callers that cancel (set Faults.Cancels)
not checked: a call that has waited at its fake, as for a lock, and takes effect after its caller has given up
not checked: a request that arrives long after its connection was closed, while other calls go on
next: to try more executions, run the test with -caulk.effort=10`
	if got := "\n" + strings.Join(v.Brief(nil), "\n"); got != want {
		t.Errorf("the verdict is%s\nwant%s", got, want)
	}
}

func TestBriefNamesEverything(t *testing.T) {
	v := sampled(t, 19)
	v.Evidence[0].Met = ^rules.Cases(0)
	v.Refuted = "small"
	v.Samples.Loop = "calls Get (poll.go:7)"
	db := v.Env.Host.Fakes[0]
	db.Name = "db"
	db.Warning = "it is small\nit is a model"
	lines := v.Brief(nil)
	if !slices.Equal(lines[1:], v.Notes()) {
		t.Errorf("a test prints %q, but the notes are %q", lines[1:], v.Notes())
	}
	db.Caveat = "no evictions\nno restarts"
	text := strings.Join(v.Brief([]string{"bank"}), "\n")
	for _, want := range append(limits(v.Env.Test, v),
		"only 19 random executions\n",
		"\nlarge because: the costliest loop calls Get (poll.go:7)",
		"\nnot checked: behaviour of the real db ",
		"\nwarning: \"small\" was violated",
		"\nwarning: db: it is small\nwarning: db: it is a model\n",
		"\nwarning: the fake bank was never called\n",
	) {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
	if strings.Contains(text, "no restarts") || !slices.Contains(v.Notes(), "db: no restarts") {
		t.Errorf("only the notes must have the caveat: %q\n%s", v.Notes(), text)
	}
}

func TestOneNextStep(t *testing.T) {
	v := sampled(t, 1200)
	for _, c := range []struct {
		bound           string
		effort, crashes int
		want            string
	}{
		{explorer.BoundEffort, 2, 1, "-caulk.effort=20"},
		{explorer.BoundEffort, testflag.MaxEffort, 1, "-caulk.seed=1"},
		{explorer.BoundTime, 0, 2, EffortAdvice},
		{explorer.BoundTime, 1, 2, "go test -timeout"},
		{explorer.BoundStates, 1, 2, "allow fewer faults in Test.Faults"},
		{explorer.BoundStates, 1, 1, "try a smaller test"},
	} {
		v.Report.Bounds[0].Name = c.bound
		v.Env.Effort = c.effort
		v.Env.Faults = rules.Faults{Crashes: c.crashes}
		text := strings.Join(v.Notes(), "\n")
		if strings.Count(text, "\nnext: ") != 1 || !strings.HasSuffix(text, c.want) {
			t.Errorf("%+v: the notes are\n%s", c, text)
		}
	}
}

func TestEachFaultOfAStageHasItsNumber(t *testing.T) {
	test := sampled(t, 1200).Env.Test
	faults := rules.Faults{Crashes: 2, Timeouts: 1, Cancels: 1}
	for together, want := range map[int]string{
		0: "no faults",
		1: "up to 1 crash, 1 timeout and 1 cancellation (at most 1 in total)",
		4: "up to 2 crashes, 1 timeout and 1 cancellation",
	} {
		if got := stageText(test, rules.Budget{Faults: faults, Together: together}); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAStoppedSearchNamesItsLimit(t *testing.T) {
	v := sampled(t, 1200)
	v.Report.Bounds = []explorer.Bound{{Name: explorer.BoundStates}}
	if notes := v.Notes(); !strings.Contains(notes[0], "Options.MaxStates") {
		t.Errorf("the notes are %q", notes)
	}
}
