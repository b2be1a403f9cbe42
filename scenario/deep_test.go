package scenario

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
)

// giveFlags replaces the flags of the test binary until the test ends. A flag that is set cannot be unset.
func giveFlags(t *testing.T, args ...string) {
	own := flag.CommandLine
	t.Cleanup(func() { flag.CommandLine = own })
	flag.CommandLine = flag.NewFlagSet("test", flag.ContinueOnError)
	flag.Int(testflag.EffortFlag, 0, "")
	flag.Uint64(testflag.SeedFlag, 0, "")
	own.VisitAll(func(f *flag.Flag) {
		if flag.Lookup(f.Name) == nil {
			flag.Var(f.Value, f.Name, f.Usage)
		}
	})
	if err := flag.CommandLine.Parse(args); err != nil {
		t.Fatal(err)
	}
}

func TestFlagsApplyOnlyToDeepSearches(t *testing.T) {
	for _, test := range []struct {
		aim    explorer.Aim
		args   string
		effort int
		seed   uint64
	}{
		{explorer.AimAtDeepBugs, "", 2, 3},
		{explorer.AimAtDeepBugs, "-caulk.effort=8", 8, 3},
		{explorer.AimAtDeepBugs, "-caulk.seed=0", 2, 0},
		{explorer.AimAtDeepBugs, "-caulk.effort=8 -caulk.seed=7", 8, 7},
		{explorer.AimAtNoViolation, "-caulk.effort=8 -caulk.seed=7", 2, 3},
		{explorer.NoAim, "-caulk.effort=8 -caulk.seed=7", 2, 3},
	} {
		giveFlags(t, strings.Fields(test.args)...)
		if o := withFlags(explorer.Options{Aim: test.aim, Effort: 2, Seed: 3}); o.Effort != test.effort || o.Seed != test.seed {
			t.Errorf("%+v: the effort is %d, and the seed %d", test, o.Effort, o.Seed)
		}
	}
}

func TestTheCommandsOfAFailureHaveTheGivenFlags(t *testing.T) {
	withDetails(t)
	giveFlags(t, "-caulk.effort=8", "-caulk.seed=7")
	sys := model.System{
		Agents:     []model.Node{model.Of(counter{})},
		Properties: []model.Property{model.Always("never", func(model.View) error { return errors.New("it fails") })},
	}
	for aim, want := range map[explorer.Aim]bool{explorer.AimAtDeepBugs: true, explorer.AimAtHolds: false} {
		c := Case{System: sys, Options: withFlags(explorer.Options{Aim: aim, Effort: 1}), Want: Want{Verdict: explorer.Holds}}
		failure := check(t.Context(), t, c, 0)
		for _, words := range []string{" -caulk.effort=8 -caulk.seed=7\n", " --effort 8 --seed 7 --sequence ", " --effort 8 --seed 7 --json "} {
			if failure == "" || strings.Contains(failure, words) != want {
				t.Errorf("with the aim %s, the failure must have %q: %t; it is:\n%s", aim, words, want, failure)
			}
		}
	}
}

// climber goes up a binary tree with some inner nodes, and calls a hook for each step.
type climber struct {
	counter
	nodes int
	hook  func()
}

func (c climber) Actions() (actions []model.Action[int, claim]) {
	for i, name := range []string{"left", "right"} {
		actions = append(actions, model.Action[int, claim]{Name: name, Do: func(n int) (int, []model.Message[claim], bool) {
			c.hook()
			return 2*n + 1 + i, nil, n < c.nodes
		}})
	}
	return actions
}

// A whole first effort would take half a minute. So this one ends with a proof, but waits on its way until a
// child has made as many steps. That is more than a digest needs, or the parent would wait before it has a child.
func TestRunStartsAChild(t *testing.T) {
	longtest.Require(t)
	const (
		manySteps = 100_000
		variable  = "CAULK_TEST_SIGN_OF_CHILD"
	)
	if !children.IsChild() {
		t.Setenv(variable, filepath.Join(t.TempDir(), "sign"))
	}
	sign := os.Getenv(variable)
	hasSign := func() bool {
		_, err := os.Stat(sign)
		return err == nil
	}
	var steps atomic.Int64
	hook := func() {
		if steps.Add(1) != manySteps {
			return
		}
		if children.IsChild() {
			_ = os.WriteFile(sign, nil, 0o600) // the parent fails without it
			return
		}
		for began, tick := time.Now(), time.Tick(pollTime); !hasSign() && time.Since(began) < 30*time.Second; {
			<-tick // only a file can tell of the other process
		}
	}
	Run(t, []Case{{
		Name: "a name (with spaces)",
		System: model.System{
			Agents:     []model.Node{model.Of(climber{nodes: manySteps, hook: hook})},
			Properties: []model.Property{model.EachAgent("fine", func(model.ID, int) error { return nil })},
		},
		Options: explorer.Options{Effort: 2, Aim: explorer.AimAtDeepBugs, Workers: 2, MaxMemory: 8 << 30, HandlerTime: time.Hour},
		Want: Want{Verdict: explorer.Holds, Check: func(*explorer.Report) error {
			if !hasSign() {
				return errors.New("no child has made a round")
			}
			return nil
		}},
	}})
}
