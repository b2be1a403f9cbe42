package cli

import (
	"context"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// After a search that a limit has ended, the command suggests others. It suggests only what it has tried: a
// setting that looks small near the start can be infinite, and a field that no move has read can be needed later.
// A trial reads the user's command line with the suggested flags, so it is refused whenever that would be.
// Together, the trials visit no more states than the search.

const (
	leastAdvised = 1000      // a smaller search is not worth trials
	mostTried    = 1_000_000 // the states of all trials
	walksShare   = 10        // random walks get one in so many of them, because each of their states takes longer
	trialShare   = 4         // and any other trial at most one in so many
)

// explanation returns when a search explains its size: only if an output shows it.
func explanation(c *command.Call) explorer.Explain {
	switch {
	case c.IsService || c.Bool("quiet") && !c.IsSet("json", "markdown", "html", "junit"):
		return explorer.ExplainNever
	case c.Bool("verbose"):
		return explorer.ExplainAlways
	}
	return explorer.ExplainAtLimit
}

// advise adds the advice to the report of a search with some options.
func advise(c *command.Call, r *explorer.Report, o explorer.Options) {
	if r.Size == nil || !command.EndedEarly(r) || r.Violation != nil || r.Walks != nil || r.States < leastAdvised || r.From != "" {
		return
	}
	if o.Resume != "" { // a saved search cannot change
		return
	}
	algorithm, err := c.Algorithm(r.Algo)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(c.Context, timeForTrials(r, o))
	defer cancel()
	debug.FreeOSMemory() // the states of the search would count for the memory limit of the trials
	states := min(r.States, mostTried)
	t := &trials{ctx: ctx, call: c, algorithm: algorithm, left: states}
	walks, findsViolation := t.tryWalks(r, states/walksShare)
	if findsViolation {
		r.Size.Advice = walks
		return
	}
	symmetry, decides := t.trySymmetry(r, states/trialShare)
	if decides {
		r.Size.Advice = symmetry
		return
	}
	r.Size.Advice = append(r.Size.Advice, slices.Concat(symmetry, t.trySmaller(states/trialShare), walks)...)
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

// trials runs the short searches.
type trials struct {
	ctx       context.Context
	call      *command.Call // of the search
	algorithm *model.Algorithm
	left      int64 // the states that they can still visit
}

// tryWalks suggests random walks if they find a violation, or get further than the search that has a report.
func (t *trials) tryWalks(searched *explorer.Report, states int64) (advice []explorer.Advice, findsViolation bool) {
	const longestWalk = 1000 // without --depth
	if searched.Search == explorer.BFS.String() && searched.Depth > longestWalk+1 && !t.call.IsSet("depth") {
		return nil, false // the search has expanded every state that a walk can reach
	}
	flags := []string{"--search", "random", "--seed", "1"}
	if !t.call.IsSet("max-states", "max-time") { // walks need a limit
		flags = append(flags, "--max-states", strconv.FormatInt(searched.States, 10))
	}
	most := max(time.Duration(searched.Seconds*float64(time.Second))/2, 2*time.Second) // walks can stay among few states
	r := t.explore(flags, states, most)
	if r == nil {
		return nil, false
	}
	if v := r.Violation; v != nil {
		return suggest(flags, "it finds a violation of %q in %s", v.Property, printable.Plural(r.States, "state")), true
	}
	if r.Depth <= searched.Depth || !slices.ContainsFunc(r.Properties, canFailOnAWalk) {
		return nil, false
	}
	return suggest(flags, "its walks reach a depth of %s; they can find a violation, but prove nothing", printable.Plural(int64(r.Depth), "move")), false
}

// trySymmetry suggests symmetry if it decides the verdict, or gets as far as the search that has a report with fewer states.
func (t *trials) trySymmetry(searched *explorer.Report, states int64) (advice []explorer.Advice, decides bool) {
	if searched.Symmetry != nil {
		return nil, false
	}
	flags := []string{"--symmetry"}
	r := t.explore(flags, states, 0) // fails at once if the system has no symmetry
	if r == nil || r.Symmetry == nil {
		return nil, false
	}
	visited := printable.Plural(r.States, "state")
	switch {
	case r.Violation != nil:
		return suggest(flags, "it finds a violation of %q in %s", r.Violation.Property, visited), true
	case !command.EndedEarly(r):
		return suggest(flags, "it ends after %s", visited), true
	case r.Depth >= searched.Depth:
		return suggest(flags, "it reaches a depth of %s in %s", printable.Plural(int64(r.Depth), "move"), visited), false
	}
	return nil, false
}

func canFailOnAWalk(p explorer.PropertyReport) bool {
	return slices.ContainsFunc([]model.PropertyKind{model.KindAlways, model.KindStep, model.KindAtEnd}, func(k model.PropertyKind) bool { return k.String() == p.Kind })
}

// fit says how a setting suits a search of some states.
type fit int

const (
	tooLarge fit = iota // its search does not end
	tooSmall            // it is invalid, never reaches what a property asks for, or has lost a margin of safety
	suitable
)

// trySmaller suggests a setting whose search ends within some states. It lowers everything until a search ends,
// and then takes back each lowering that is not needed for that.
func (t *trials) trySmaller(states int64) []explorer.Advice {
	var changes []lowering
	var r *explorer.Report
	best := tooLarge
	for best == tooLarge {
		var isLower bool
		changes, isLower = t.lowerAgain(changes)
		if !isLower {
			return nil
		}
		best, r = t.try(changes, states)
	}
	for i := len(changes) - 1; i >= 0 && len(changes) > 1; i-- {
		fewer := slices.Delete(slices.Clone(changes), i, i+1)
		if f, report := t.try(fewer, states); f >= best {
			changes, best, r = fewer, f, report
		}
	}
	if best != suitable {
		return nil
	}
	return suggest(flagsOf(changes), "it ends after %s, without a violation", printable.Plural(r.States, "state"))
}

// try searches the setting with some lowerings.
func (t *trials) try(changes []lowering, states int64) (fit, *explorer.Report) {
	r := t.explore(flagsOf(changes), states, 0)
	switch {
	case r == nil || r.Violation != nil:
		return tooSmall, r
	case command.EndedEarly(r):
		return tooLarge, r
	case r.Verdict == explorer.Violated || r.Verdict == explorer.Untested:
		return tooSmall, r
	}
	return suitable, r
}

// explore returns the report of a trial with some flags, at most some states and, unless that is 0, some time. It is
// nil if the trial has failed, or if there was nothing left for it.
func (t *trials) explore(advice []string, states int64, most time.Duration) *explorer.Report {
	states = min(states, t.left)
	if t.ctx.Err() != nil || states <= 0 {
		return nil
	}
	sys, o, err := t.read(advice)
	if err != nil {
		return nil
	}
	o.MaxStates, o.Checkpoint, o.CheapLabels = states, "", true
	if most > 0 && (o.MaxTime == 0 || most < o.MaxTime) {
		o.MaxTime = most
	}
	r, err := explorer.Explore(t.ctx, *sys, o)
	if err != nil || t.ctx.Err() != nil {
		return nil
	}
	t.left -= r.States
	return r
}

// read reads the command line of the search with more flags. They replace those with the same name, and parameters
// with the same key.
func (t *trials) read(advice []string) (*model.System, explorer.Options, error) {
	cmd, words := exploreCommand(), slices.Clone(advice)
	kept := slices.DeleteFunc(slices.Clone(cmd.Flags), func(f command.Flag) bool {
		return f.Name == "param" || slices.Contains(advice, "--"+f.Name)
	})
	for _, param := range t.call.Strings("param") {
		key, _, _ := strings.Cut(param, "=")
		if !slices.ContainsFunc(advice, func(word string) bool { return strings.HasPrefix(word, key+"=") }) {
			words = append(words, "--param", param)
		}
	}
	c := &command.Call{Program: t.call.Program, Context: t.ctx}
	c.Stderr = io.Discard // the search has shown the warnings
	if err := c.Parse(cmd, append(words, t.call.Words(kept)...)); err != nil {
		return nil, explorer.Options{}, err
	}
	sys, o := flags.ReadResumable(c)
	if c.IsSet("processes", "machines") && o.Search != explorer.BFS { // the trial itself has one process
		c.Failf("only a breadth-first search can use several processes")
	}
	return sys, o, c.Err()
}

func suggest(flags []string, format string, args ...any) []explorer.Advice {
	return []explorer.Advice{{Text: "search with " + trace.CommandLine(flags...) + ": " + fmt.Sprintf(format, args...), Flags: flags}}
}
