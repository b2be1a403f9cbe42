package scenario

import (
	"context"
	"flag"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/sys/children"
)

// This file is for the cases with explorer.AimAtDeepBugs.

// withFlags gives such a case the effort and the seed of the test binary's flags. Other cases keep
// theirs, because their verdicts can depend on them.
func withFlags(o explorer.Options) explorer.Options {
	if o.Aim != explorer.AimAtDeepBugs {
		return o
	}
	o.Effort = testcall.Effort(o.Effort)
	if isGiven(testcall.SeedFlag) {
		o.Seed = testcall.Seed()
	}
	return o
}

func isGiven(name string) (isSet bool) {
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == name })
	return isSet
}

// givenFlags contains the values of withFlags that a case does not have by itself, as the words of two commands.
type givenFlags struct{ ofTest, ofCaulk []string }

func flagsGivenTo(o explorer.Options) (given givenFlags) {
	for _, f := range [][2]string{{testcall.EffortFlag, "--effort"}, {testcall.SeedFlag, "--seed"}} {
		value := testcall.Flag(f[0])
		keepsOwnEffort := f[0] == testcall.EffortFlag && value == "0"
		if o.Aim == explorer.AimAtDeepBugs && isGiven(f[0]) && !keepsOwnEffort {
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
