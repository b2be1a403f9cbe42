package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// Options are the settings of a test. The zero value is useful.
type Options struct {
	// Isolate gives each process its own package-level variables, and initializes them at each start, as in a real process. Set it
	// in every new test: without it, all nodes and executions share these variables, and a crash does not reset them.
	//
	// It applies to all packages outside of the standard library and caulk, and to the registries of the standard library, such as
	// http.DefaultServeMux and flag.CommandLine. The variables of _test.go files stay shared, and their init functions do not run
	// again. No node sees what the test or the setup assigns to any other package-level variable: assign that in the node's function.
	//
	// It also gives each node a second address, 10.0.1.ID, and changes the default of Date.
	Isolate bool

	// Shared are import paths, each with those below it, whose variables stay shared in spite of Isolate.
	Shared []string

	// Duration is the simulated time in which faults and actions begin. It should be about ten of the nodes' timeouts. A fault
	// lasts up to half of it. The default is 10 s.
	Duration time.Duration

	// Recovery is the simulated time that the checks of Eventually have after the last fault. The default is a minute.
	Recovery time.Duration

	// Without are the faults that never happen.
	Without Faults

	// With are further faults, which are not in AllFaults: DiskErrors, FullDisks, Zeros, Corruption, Wipes, ClockJumps, LostNames
	// and SmallBuffers.
	With Faults

	// Damaged is how many nodes of an execution can have Corruption or Wipes, each any number of times. The default is 1.
	Damaged int

	// Skew is how far a wall clock can be ahead or behind with ClockJumps. The default is Duration.
	Skew time.Duration

	// Date is what the clocks show at the start, for example a day on which the test's certificates are valid. It must be the same in
	// every run, so do not use time.Now. The default is the beginning of the year 2027 with Isolate, and of 2000 without, in UTC.
	Date time.Time

	// Drift is the fraction by which the clock of a node can be fast or slow. The default is 0.01, and the limit 0.5.
	Drift float64

	// Lost is how many nodes can stay down for ever after a crash or a power failure. The checks of Eventually must then leave out
	// the nodes that are: see Node.IsLost.
	Lost int

	// MayExit lets nodes call os.Exit or log.Fatal. Such a node starts again after a tenth of Duration, as under a supervisor.
	MayExit bool

	// Packages are import paths of libraries, each with those below it, in which goroutines can be preempted, stalled and crashed
	// at every lock, atomic, channel and read of the clock. That is always so in the test's module, and in a package for the goroutines
	// that it starts itself. With Isolate, about half of the executions also do that wherever any library locks a mutex.
	Packages []string

	// Effort is the amount of work, in the unit of docs/algorithms/effort.md; the default is 1. The flag -caulk.effort replaces it.
	Effort int

	// Executions, unless it is 0, is the number of executions, in place of Effort. The flag replaces it, too.
	// If the code nests read locks, a few executions that stall such a lock come on top.
	Executions int
}

// longest is the limit of the spans in the options.
const longest = 1000 * time.Hour

// complete returns the options with the defaults and the flags, or an error if they make no sense.
func (o Options) complete() (Options, error) {
	if o.Date.IsZero() {
		o.Date = kernel.Epoch // a test that is older than Isolate can rely on it
		if o.Isolate {
			o.Date = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
		}
	}
	o.Duration, o.Recovery = cmp.Or(o.Duration, 10*time.Second), cmp.Or(o.Recovery, time.Minute)
	o.Drift = cmp.Or(o.Drift, 0.01)
	o.Effort = testflag.Effort(cmp.Or(o.Effort, 1))
	if testflag.Effort(0) != 0 {
		o.Executions = 0
	}
	switch {
	case min(o.Duration, o.Recovery) < time.Millisecond || max(o.Duration, o.Recovery) > longest:
		return o, fmt.Errorf("the sim.Options have a Duration of %v and a Recovery of %v: each must be between 1ms and 1000h", o.Duration, o.Recovery)
	case !(0 < o.Drift && o.Drift <= 0.5):
		return o, fmt.Errorf("the sim.Options have a Drift of %v: it must be between 0 and 0.5", o.Drift)
	case o.Date.Year() < 1980 || o.Date.Year() > 2150:
		return o, fmt.Errorf("the sim.Options have a Date in the year %d: it must be between 1980 and 2150", o.Date.Year())
	case o.Effort < 0 || o.Effort > testflag.MaxEffort:
		return o, fmt.Errorf("the effort is %d: Options.Effort and -%s must be between 0 and %d", o.Effort, testflag.EffortFlag, testflag.MaxEffort)
	case o.Executions < 0 || o.Lost < 0:
		return o, fmt.Errorf("the sim.Options have %d Executions and %d Lost: neither may be negative", o.Executions, o.Lost)
	case o.Lost > 0 && o.Without&Crashes != 0 && o.Without&PowerFailures != 0:
		return o, errors.New("the sim.Options have Lost nodes, but no fault that can end a node: allow Crashes or PowerFailures")
	case slices.Contains(o.Shared, ""):
		return o, fmt.Errorf("the sim.Options have the Shared packages %q: remove the empty one", o.Shared)
	case slices.Contains(o.Packages, ""):
		return o, fmt.Errorf("the sim.Options have the Packages %q: remove the empty one", o.Packages)
	}
	err := o.completeFaults()
	return o, err
}
