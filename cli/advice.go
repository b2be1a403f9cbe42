package cli

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// After a search that a limit has ended, the command suggests smaller settings. It suggests only what it has tried, because a
// setting that looks small near the start can be infinite. Together, the trials visit no more states than the search.

const (
	leastAdvised = 1000      // a smaller search is not worth trials
	mostTried    = 1_000_000 // the states of all trials
)

// explanation returns when a search explains its size: only if an output shows it.
func explanation(c *command.Call) explorer.Explain {
	switch {
	case c.Bool("quiet") && !c.IsSet("json", "markdown", "html", "junit"):
		return explorer.ExplainNever
	case c.Bool("verbose"):
		return explorer.ExplainAlways
	case c.IsSet("effort"):
		return explorer.ExplainNever
	}
	return explorer.ExplainAtLimit
}

// trial is a search of a smaller setting that has ended by itself.
type trial struct {
	setting smaller.Setting
	*explorer.Report
}

// advise adds the advice to the report of a search: each violation that the trials meet, and the largest setting that holds.
func advise(c *command.Call, sys *model.System, r *explorer.Report, o explorer.Options) {
	if r.Size == nil || !command.EndedEarly(r) || r.Violation != nil || r.Walks != nil || r.States < leastAdvised || r.From != "" {
		return
	}
	if o.Resume != "" || o.Effort > 0 { // a saved search cannot change, and an effort has made its own trials
		return
	}
	algorithm, err := c.Algorithm(r.Algo)
	if err != nil {
		return
	}
	space, _ := smaller.New(sys, algorithm, smaller.Starts) // the flags change nothing that it would refuse
	ctx, cancel := context.WithTimeout(c.Context, timeForTrials(r, o))
	defer cancel()
	debug.FreeOSMemory() // the states of the search would count for the memory limit of the trials
	violated, passed := trySmaller(ctx, space, o, min(r.States, mostTried))
	suggest := func(t trial, format string, args ...any) {
		flags := space.Flags(t.setting)
		r.Size.Advice = append(r.Size.Advice, explorer.Advice{Text: "search with " + trace.CommandLine(flags...) + ": " + fmt.Sprintf(format, args...), Flags: flags})
	}
	for _, t := range largestViolations(violated) {
		suggest(t, "it finds a violation of %q in %s", t.Violation.Property, printable.Plural(t.States, "state"))
	}
	if len(passed) > 0 {
		t := slices.MaxFunc(largest(passed), func(a, b trial) int { return cmp.Compare(a.States, b.States) })
		suggest(t, "it ends after %s, without a violation", printable.Plural(t.States, "state"))
	}
}

// timeForTrials returns as much time as the search has taken, or a few seconds if that is more. Under a limit,
// it is at most what is left, and a fifth more.
func timeForTrials(r *explorer.Report, o explorer.Options) time.Duration {
	const least = 10 * time.Second // the states end the trials of a short search, so its advice does not depend on the machine
	taken := time.Duration(r.Seconds * float64(time.Second))
	if o.MaxTime > 0 {
		return min(max(taken, least), o.MaxTime+o.MaxTime/5-taken)
	}
	return max(taken, least)
}

// trySmaller searches smaller settings with some states in all. A setting that never reaches what a property asks for
// has not passed.
func trySmaller(ctx context.Context, space *smaller.Space, o explorer.Options, states int64) (violated, passed []trial) {
	o.Checkpoint, o.CheapLabels, o.Graph, o.Explain, o.Cover = "", true, explorer.NoGraph, explorer.ExplainNever, false
	_ = space.Climb(states, func(setting smaller.Setting, sys *model.System, limit int64) (smaller.Result, error) { // it fails only at the time limit
		o.MaxStates = limit
		r, err := explorer.Explore(ctx, *sys, o)
		if err != nil || ctx.Err() != nil {
			return smaller.Result{HasEnded: true}, ctx.Err()
		}
		switch {
		case r.Violation != nil && r.TimeoutLimit != nil && setting.LowersTimeouts(): // the trial's own limit has stopped a timer
		case r.Violation != nil:
			violated = append(violated, trial{setting, r})
		case command.EndedEarly(r):
			return smaller.Result{Cost: r.States, HasEnded: r.Complete}, nil
		case r.Verdict != explorer.Violated && r.Verdict != explorer.Untested:
			passed = append(passed, trial{setting, r})
		}
		return smaller.Result{Cost: r.States, HasEnded: true}, nil
	})
	return violated, passed
}

// largestViolations returns the largest settings in which each property is violated.
func largestViolations(trials []trial) (some []trial) {
	for len(trials) > 0 {
		property := trials[0].Violation.Property
		isOfProperty := func(t trial) bool { return t.Violation.Property == property }
		some = append(some, largest(slices.DeleteFunc(slices.Clone(trials), func(t trial) bool { return !isOfProperty(t) }))...)
		trials = slices.DeleteFunc(trials, isOfProperty)
	}
	return some
}

func largest(trials []trial) []trial {
	return smaller.Largest(trials, func(t trial) smaller.Setting { return t.setting })
}
