package scenario

import (
	"context"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/sys/children"
)

// This file is for the cases with explorer.AimAtDeepBugs.

// withFlags gives such a case the effort and the seed of the test binary's flags. Other cases keep
// theirs, because their verdicts can depend on them.
func withFlags(o explorer.Options) explorer.Options {
	if o.Aim != explorer.AimAtDeepBugs {
		return o
	}
	o.Effort = testflag.Effort(o.Effort)
	if testflag.IsSet(testflag.SeedFlag) {
		o.Seed = testflag.Seed()
	}
	return o
}

// givenFlags contains the values of withFlags that a case does not have by itself, as the words of two commands.
type givenFlags struct{ ofTest, ofCaulk []string }

func flagsGivenTo(o explorer.Options) (given givenFlags) {
	for _, f := range [][2]string{{testflag.EffortFlag, "--effort"}, {testflag.SeedFlag, "--seed"}} {
		value := testflag.Flag(f[0])
		keepsOwnEffort := f[0] == testflag.EffortFlag && value == "0"
		if o.Aim == explorer.AimAtDeepBugs && testflag.IsSet(f[0]) && !keepsOwnEffort {
			given.ofTest = append(given.ofTest, fmt.Sprintf("-%s=%s", f[0], value))
			given.ofCaulk = append(given.ofCaulk, f[1], value)
		}
	}
	return given
}

// withChildren lets the search of a case run its test again in child processes.
func withChildren(ctx context.Context, t *testing.T) context.Context {
	return children.With(ctx, t.Name(), children.OfTest(source.Pattern(t.Name())))
}

// serveParent makes rounds if this process is a child for the case, and ends the test.
func serveParent(t *testing.T, c Case) {
	t.Parallel() // as in the parent, the rest of the test function comes first
	if ctx := withChildren(context.Background(), t); children.MustServe(ctx) {
		_, _ = explorer.Explore(ctx, c.System, c.Options) // the parent meets any error itself
	}
	t.SkipNow()
}
