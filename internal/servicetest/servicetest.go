// Package servicetest connects packages service and scenario with the command line, so that neither imports the other.
//
// For "caulk explore ./payment.TestPay", the command builds the tests of that package with one more
// file, which calls cli.ConnectTest, and runs that test. When the test calls service.Check or runs a case, the command
// line runs there, with the service or the system as its only algorithm.
package servicetest

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// The environment of the test. It is a part of source.Protocol.
const (
	CommandVariable    = "CAULK_COMMAND"    // a JSON list: the name of the test, and the command line
	InvocationVariable = "CAULK_INVOCATION" // how a shell runs the command again
	ReachedVariable    = "CAULK_REACHED"    // a file that the test creates; it is empty once the command has ended
	CaseVariable       = "CAULK_CASE"       // the exact name of the case that runs the command; see Select
	CasesVariable      = "CAULK_CASES"      // a file in which the other cases list themselves
)

// Command runs the command line of CommandVariable on a test, and returns the exit status. It is nil
// until cli.ConnectTest sets it.
var Command func(Test) (status int)

// Test is a running Go test that checks a service or a scenario.
type Test struct {
	Name     string    // as in testing.T
	Scenario *Scenario // nil for a service

	// Open returns the service as an algorithm with a name. The service controls the standard streams until
	// release is called. handlerTime limits one step; if it is 0, the test's own limit applies.
	Open func(name string, handlerTime time.Duration) (a model.Algorithm, release func(), err error)
}

// Scenario has the defaults of the command line for a case of package scenario.
type Scenario struct {
	Setting    trace.Setting
	Flags      []string // of the search
	Properties []string // those that the case checks; nil: all
	Accept     []explorer.Caveat

	CheckPurity func(context.Context) error // see purity.Children.Check
}

// The parameters of the algorithm: the fields of service.Faults.
const (
	Crashes  = "crashes"
	Timeouts = "timeouts"
	Cancels  = "cancels"
)

// BoundFaults is the name of the bound for a fault that is Unexplored.
const BoundFaults = "faults"

// Unexplored returns the flags of those faults in a stored setting that a service does not have.
// Only the files of v0.1.0, where its fakes and processes were agents, have any. The setting can be nil.
func Unexplored(s *trace.Setting) (flags []string) {
	if s == nil {
		return nil
	}
	for _, f := range []struct {
		flag   string
		budget model.Budget
		agents []model.ID
	}{
		{"--wipe", model.Wipes, s.Wipe},
		{"--crash", model.Crashes, s.Crash},
		{"--max-duplicates", model.Duplicates, nil},
		{"--max-disconnects", model.Disconnects, nil},
	} {
		most, isLimited := s.Budgets[f.budget.String()]
		if most > 0 || !isLimited && len(f.agents) > 0 {
			flags = append(flags, f.flag)
		}
	}
	if s.Network == model.Set.String() {
		flags = append(flags, "--network set")
	}
	return flags
}

// LeftOut makes a report without a violation incomplete, if its search has left out the faults of some flags.
func LeftOut(r *explorer.Report, flags []string) {
	if len(flags) == 0 || r.Violation != nil {
		return
	}
	r.Verdict = explorer.Incomplete
	r.Complete = false
	for _, flag := range flags {
		r.Bounds = append(r.Bounds, explorer.Bound{Name: BoundFaults, Limit: flag})
	}
	for i, p := range r.Properties {
		if p.Witness == nil {
			r.Properties[i].Verdict = explorer.Incomplete
		}
	}
}

// FaultsText returns the parameters in words, such as "up to 1 crash and 2 timeouts".
func FaultsText(params map[string]int) string {
	var counts []string
	for _, kind := range []struct{ param, one, many string }{
		{Crashes, "crash", "crashes"},
		{Timeouts, "timeout", "timeouts"},
		{Cancels, "cancellation", "cancellations"},
	} {
		n := params[kind.param]
		switch {
		case n == 1:
			counts = append(counts, "1 "+kind.one)
		case n > 1:
			counts = append(counts, fmt.Sprint(n, " ", kind.many))
		}
	}
	if len(counts) == 0 {
		return "no faults"
	}
	return "up to " + printable.Enumerate(counts, "and")
}

var testName = regexp.MustCompile(`^([^-].*?)\.(Test[^./]*(?:/.*)?)$`)

// SplitName splits a name such as ./payment.TestPay/retry.
func SplitName(name string) (pkg, test string, ok bool) {
	m := testName.FindStringSubmatch(name)
	if m == nil {
		return "", "", false
	}
	return m[1], m[2], true
}

// IsSetting reports whether the setting of a report is that of a service. Stored reports have no
// field for that. But in every release, a service is one agent whose only parameters are its
// faults, and has a budget of restarts although no agent is listed for them.
func IsSetting(s trace.Setting) bool {
	_, _, isTest := SplitName(s.Algo)
	hasOnlyFaults := slices.Equal(slices.Sorted(maps.Keys(s.Params)), []string{Cancels, Crashes, Timeouts})
	_, hasRestarts := s.Budgets[model.Restarts.String()]
	return isTest && s.Agents == 1 && hasOnlyFaults && hasRestarts && len(s.Restart) == 0
}

// MoveName returns the label of a move without the number of the only agent, which looks like an argument.
func MoveName(label string) string { return strings.TrimSuffix(label, " 1") }

// Service is what a system of the algorithm can do better than the explorer and the stepper, to which it is
// one agent without any shortcuts. An error means that the service cannot be checked.
type Service interface {
	// Explore searches as service.Check does. The paths of the report are paths of the system.
	Explore(ctx context.Context, o explorer.Options) (*explorer.Report, error)

	// Replay executes a path, also one of an earlier release.
	Replay(p trace.Path) (Replay, error)

	// Site returns the line of the test that checks the service.
	Site() steps.Frame

	steps.Teller
}

// Of returns the service of a system, or nil.
func Of(sys *model.System) Service {
	if len(sys.Agents) != 1 {
		return nil
	}
	s, _ := sys.Agents[0].(Service)
	return s
}

// Replay is the execution of a path.
type Replay struct {
	Story     *steps.Story
	Made      int                 // moves of the path: up to the violation, or to the first that is not possible
	Violation *explorer.Violation // or nil, which proves nothing
	Old       bool                // the path was found under the rules of an earlier release
	Possible  []string            // the moves that are possible in place of the next, unless the path is Old
	Advice    string              // the setting with which it has a violation again; can be empty
}
