// Package testcall contains what the Check functions of packages service, sim and conform share: their steps (check.go), the flags of the
// test binary, the command that runs one path again, kept paths, pages, and the summary. It does not know what a path is, or how one is found.
package testcall

import (
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/nocgo"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/sys/shell"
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
		flag.Bool(KeepFlag, false, "write the path of a failure to testdata/caulk, where later runs try it first")
		flag.Int(EffortFlag, 0, "the `amount` of work for each test of a service, a cluster or a node, and for each case with AimAtDeepBugs, in place of its Effort: 1 takes about 30 s")
		flag.Uint64(SeedFlag, 0, "the `seed` of random executions")
		flag.Bool(DetailsFlag, false, "print the whole verdict of a service that passes, and the calls that it has reached")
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

// Seed returns the value of SeedFlag.
func Seed() uint64 {
	seed, _ := strconv.ParseUint(Flag(SeedFlag), 10, 64)
	return seed
}

// Call is a call of Check. A test can have several.
type Call struct {
	*testing.T
	Number int // from 1
}

var callsSoFar sync.Map // of each running *testing.T

// Next returns the next call of a test.
func Next(t *testing.T) Call {
	earlier, known := callsSoFar.LoadOrStore(t, 0)
	if !known {
		t.Cleanup(func() { callsSoFar.Delete(t) })
	}
	c := Call{t, earlier.(int) + 1}
	callsSoFar.Store(t, c.Number)
	return c
}

// ID identifies the call in the value of PathFlag, which is a path's word, a hyphen, and this.
func (c Call) ID() string {
	return fmt.Sprintf("%04x", uint16(crc32.ChecksumIEEE(fmt.Append(nil, c.Name(), " ", c.Number))))
}

// ParsePath returns the path in a value of PathFlag, and whether it belongs to a call.
func ParsePath[P any](c Call, value string, parse func(word string) (P, bool)) (path P, isOwn bool, err error) {
	word, id, _ := strings.Cut(value, "-")
	path, ok := parse(word)
	if !ok || len(id) != len(c.ID()) {
		return path, false, fmt.Errorf("-%s=%.60s is not a path: copy the whole command that the failed test has printed", PathFlag, value)
	}
	return path, id == c.ID(), nil
}

// Pattern returns the value of -run that selects only the test of the call.
func (c Call) Pattern() string { return source.Pattern(c.Name()) }

// Command returns the command that runs only the path with a word.
func (c Call) Command(word string) string {
	words := append([]string{"go", "test"}, source.BuildArgs()...)
	if controllable, err := bubble.Controllable(); controllable || err != nil {
		words[0], words[1] = "caulk", "check"
	}
	// The flags of caulk need no quotes, because joinFlags undoes what PowerShell does to them.
	line := shell.Line(append(words, "-v", "-run", c.Pattern())...) + fmt.Sprintf(" -%s=%s-%s", PathFlag, word, c.ID())
	if skipped := Skipped(); skipped != "" { // it can name a subtest that an execution starts
		line += " " + shell.Line("-skip", skipped)
	}
	if effort := Effort(0); effort > 0 && bubble.CanSetProcessors() { // it decides how many processors a service sees
		line += fmt.Sprintf(" -%s=%d", EffortFlag, effort)
	}
	if os.Getenv(nocgo.Retried) != "" { // with cgo, the path would run other code
		return shell.WithVariable("CGO_ENABLED", "0", line)
	}
	return line
}

// Skipped returns the value of the flag -skip of go test.
func Skipped() string {
	if f := flag.Lookup("test.skip"); f != nil {
		return f.Value.String()
	}
	return ""
}

// Package returns the import path of the test's package.
func Package() string { return source.TestPackage() }
