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
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
)

// After a search that a limit has ended, the command suggests smaller settings. It suggests only what it has tried, because a
// setting that looks small near the start can be infinite. Together, the short searches visit no more states than the search.

const (
	leastAdvised = 1000      // a smaller search is not worth short searches
	mostTried    = 1_000_000 // the states of all short searches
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

// shortSearch is a search of a smaller setting that has ended by itself.
type shortSearch struct {
	setting smaller.Setting
	*explorer.Report
}

// advise adds the advice to the report of a search: each violation that the short searches meet, and the largest setting that holds.
func advise(c *command.Call, sys *model.System, r *explorer.Report, o explorer.Options) {
	if r.Size == nil || !command.EndedEarly(r) || r.Violation != nil || r.Walks != nil || r.States < leastAdvised || r.From != "" {
		return
	}
	if o.Resume != "" || o.Effort > 0 { // a saved search cannot change, and an effort has made its own short searches
		return
	}
	algorithm, err := c.Algorithm(r.Algo)
	if err != nil {
		return
	}
	space, _ := smaller.New(sys, algorithm, smaller.Starts) // the flags change nothing that it would refuse
	ctx, cancel := context.WithTimeout(c.Context, timeForShortSearches(r, o))
	defer cancel()
	debug.FreeOSMemory() // the states of the search would count for the memory limit of the short searches
	violated, passed := trySmaller(ctx, space, o, min(r.States, mostTried))
	suggest := func(t shortSearch, format string, args ...any) {
		flags := space.Flags(t.setting)
		if isOfTest(c) {
			small, _ := space.System(t.setting) // it was searched
			if !hasFlags(c, &small) {
				return
			}
			flags = timeouts.Flags(&small)[2:] // without --algo
		}
		r.Size.Advice = append(r.Size.Advice, explorer.Advice{Text: "search with " + shell.Line(flags...) + ": " + fmt.Sprintf(format, args...), Flags: flags})
	}
	for _, t := range largestViolations(violated) {
		suggest(t, "it finds a violation of %q in %s", t.Violation.Property, printable.Plural(t.States, "state"))
	}
	if len(passed) > 0 {
		t := slices.MaxFunc(largest(passed), func(a, b shortSearch) int { return cmp.Compare(a.States, b.States) })
		suggest(t, "it ends after %s, without a violation", printable.Plural(t.States, "state"))
	}
}

// timeForShortSearches returns as much time as the search has taken, or a few seconds if that is more. Under a limit,
// it is at most what is left, and a fifth more.
func timeForShortSearches(r *explorer.Report, o explorer.Options) time.Duration {
	const least = 10 * time.Second // after a quick search, the limit on states comes first, so its advice does not depend on the machine
	taken := time.Duration(r.Seconds * float64(time.Second))
	if o.MaxTime > 0 {
		return min(max(taken, least), o.MaxTime+o.MaxTime/5-taken)
	}
	return max(taken, least)
}

// trySmaller searches smaller settings with some states in all. A setting that never reaches what a property asks for
// has not passed.
func trySmaller(ctx context.Context, space *smaller.Space, o explorer.Options, states int64) (violated, passed []shortSearch) {
	o.Checkpoint, o.CheapLabels, o.Graph, o.Explain, o.Cover = "", true, explorer.NoGraph, explorer.ExplainNever, false
	const searchesAtLimit, rank = 3, 2
	ladder, most := space.Ladder(rank), states/searchesAtLimit
	for states > 0 && ctx.Err() == nil {
		rung, _ := ladder.Next(smaller.Start{Setting: space.Lowest(), Rank: 1})
		if rung == nil {
			break
		}
		sys, _ := space.System(rung.Setting) // the ladder has made it before
		o.MaxStates = max(1, min(states, most))
		r, err := explorer.Explore(ctx, sys, o)
		if err != nil || ctx.Err() != nil {
			rung.Status = smaller.Refused
			continue
		}
		rung.Status = smaller.Measured
		states -= r.States
		rung.Spent, rung.Work = r.States, r.States
		endedEarly := command.EndedEarly(r)
		switch {
		case r.Violation != nil && r.TimeoutLimit != nil && rung.Setting.LowersTimeouts(): // the short search's own limit has stopped a timer
		case r.Violation != nil:
			violated = append(violated, shortSearch{rung.Setting, r})
		case endedEarly && !r.Complete:
			rung.Status = smaller.Lost
		case r.Verdict != explorer.Violated && r.Verdict != explorer.Untested && !endedEarly:
			passed = append(passed, shortSearch{rung.Setting, r})
		}
	}
	return violated, passed
}

// largestViolations returns the largest settings in which each property is violated.
func largestViolations(searches []shortSearch) (some []shortSearch) {
	for len(searches) > 0 {
		property := searches[0].Violation.Property
		isOfProperty := func(t shortSearch) bool { return t.Violation.Property == property }
		some = append(some, largest(slices.DeleteFunc(slices.Clone(searches), func(t shortSearch) bool { return !isOfProperty(t) }))...)
		searches = slices.DeleteFunc(searches, isOfProperty)
	}
	return some
}

func largest(searches []shortSearch) []shortSearch {
	return smaller.Largest(searches, func(t shortSearch) smaller.Setting { return t.setting })
}
