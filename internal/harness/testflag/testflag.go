// Package testflag defines the flags that caulk adds to a test binary.
package testflag

import (
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The flags of a test binary.
const (
	PathFlag    = "caulk.path"
	KeepFlag    = "caulk.keep"
	EffortFlag  = "caulk.effort"
	SeedFlag    = "caulk.seed"
	DetailsFlag = "caulk.details"
)

// MaxEffort is about half a year.
const MaxEffort = 1_000_000

var _ = func() bool {
	if testing.Testing() { // another program keeps its flags to itself
		flag.String(PathFlag, "", "run only this `path` of a service, a cluster or a node, as a failed test prints it")
		flag.Bool(KeepFlag, false, "keep the path of a failure: a scenario writes a Go test, and other checks a file in testdata/caulk, which later runs try first")
		flag.Int(EffortFlag, 0, "the `amount` of work for each test of a service, a cluster or a node, and for each case with AimAtDeepBugs, in place of its Effort: 1 takes about 30 s")
		flag.Uint64(SeedFlag, 0, "the `seed` of random executions")
		flag.Bool(DetailsFlag, false, "print the whole report of a scenario; for a service that passes, print its whole verdict and the calls that it has reached")
		os.Args = joinFlags(os.Args)
	}
	return true
}()

// joinFlags repairs the flags of caulk in the arguments of a test binary. PowerShell passes -caulk.seed=7 as
// the two words -caulk and .seed=7, and go test passes these words on.
func joinFlags(args []string) (joined []string) {
	for i, arg := range args {
		name, _, _ := strings.Cut("caulk"+arg, "=")
		isOwn := slices.Contains([]string{PathFlag, KeepFlag, EffortFlag, SeedFlag, DetailsFlag}, name)
		if isOwn && i > 0 && args[i-1] == "-caulk" {
			joined[len(joined)-1] += arg
			continue
		}
		joined = append(joined, arg)
	}
	return joined
}

// Flag returns the value of a flag of the test binary as text.
func Flag(name string) string {
	f := flag.Lookup(name)
	if f == nil {
		return ""
	}
	return f.Value.String()
}

// Effort returns the value of EffortFlag, or else a test's own.
func Effort(own int) int {
	effort, _ := strconv.Atoi(Flag(EffortFlag))
	if effort == 0 {
		return own
	}
	return effort
}

// WantsDetails reports whether DetailsFlag is set.
func WantsDetails() bool { return Flag(DetailsFlag) == "true" }

// WantsToKeep reports whether KeepFlag is set.
func WantsToKeep() bool { return Flag(KeepFlag) == "true" }

// Seed returns the value of SeedFlag.
func Seed() uint64 {
	seed, _ := strconv.ParseUint(Flag(SeedFlag), 10, 64)
	return seed
}

// IsSet reports whether the command line has a flag.
func IsSet(name string) (isSet bool) {
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == name })
	return isSet
}
