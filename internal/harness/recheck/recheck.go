// Package recheck decides whether the error at the end of a stored path has been fixed.
//
// A replay without a failure is evidence only if it has repeated the whole path. Otherwise a message may
// merely have a new name, or the error may come one move later. Then a search of the path's setting decides.
package recheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/renamed"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Options are the options of Path.
type Options struct {
	LeaveOut bool             // skip moves that are no longer possible
	Search   explorer.Options // limits and progress; Path selects the properties
	Replayed func(moves int)  // the progress of the replay of agents; can be nil

	// IsBrief is for a test, which has no verdict "diverged", and runs often. A search follows even a whole replay, if the
	// path names a property, but it gets little work.
	IsBrief bool
}

// Result is the verdict on a path, with its evidence.
type Result struct {
	Verdict trace.Verdict // Diverged: nothing is known
	Replay  trace.Outcome
	Skipped []string         // the labels of the moves that were left out
	Search  *explorer.Report // nil if the replay has decided
	IsWhole bool             // the replay has repeated all that led to the error
	Story   string           // the steps of a service, whose Replay has only a Doubt

	TimeoutLimit *int // as in explorer.Report

	finding string // of the search, or of the replay of a service
}

// Path replays a path, and searches the system if that proves nothing. It returns the errors of
// trace.Replay and explorer.Explore.
func Path(ctx context.Context, sys *model.System, p trace.Path, o Options) (r Result, err error) {
	if service := servicetest.Of(sys); service != nil {
		return servicePath(ctx, service, sys, p, o)
	}
	p.Property = declared(sys, p.Property)
	replayer := trace.Replayer{Progress: o.Replayed}
	if o.LeaveOut {
		r.Replay, r.Skipped, err = replayer.ReplayPossible(sys, p)
	} else {
		r.Replay, err = replayer.Replay(sys, p)
	}
	if err != nil {
		return r, err
	}
	r.Verdict = r.Replay.Verdict
	r.TimeoutLimit = timeoutLimit(sys, p, r.Replay)
	if r.Verdict == trace.Fixed && len(p.Steps) == 0 && p.Property == "" { // such as what a script has made of no violation
		r.Replay.Doubt = "the path has no moves"
	}
	if r.Verdict == trace.Fixed && r.Replay.Doubt == "" && looksForNoAgent(ctx, sys, p.Property) {
		r.Replay.Doubt = "the property finds no agent to check"
	}
	if o.IsBrief && r.Verdict == trace.Diverged {
		r.Replay.Doubt = fmt.Sprintf("move %d of the path, %s, cannot be repeated", len(r.Replay.Made)+len(r.Skipped)+1, r.Replay.Want.Text())
	}
	r.IsWhole = r.Verdict == trace.Fixed && r.Replay.Doubt == ""
	if o.IsBrief && r.IsWhole && p.Property != "" {
		r.Replay.Doubt = "nothing fails on the path"
	}
	if r.Replay.Doubt != "" {
		err = r.search(ctx, o.exploreNear(sys, p), sys, p.Property, o.Search)
		return r, err
	}
	if r.Verdict != trace.Fixed || p.Setting != nil || p.Property != "" {
		return r, nil
	}
	run, found, err := findRun(sys, r.Replay)
	if err != nil || !found {
		return r, err
	}
	return Path(ctx, sys, run, o)
}

// looksForNoAgent reports whether a property checks only agents that the system lacks, as after a
// change of their type. That is the same in all states, so the start shows it.
func looksForNoAgent(ctx context.Context, sys *model.System, property string) bool {
	r, err := explorer.Explore(ctx, *sys, explorer.Options{Properties: []string{property}, Depth: new(0), CheapLabels: true, Workers: 1})
	if err != nil { // the path names no property of the system
		return false
	}
	isAbsent := func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatAbsentRole }
	p := r.Properties[0]
	return p.WhyUntested != "" && (p.Verdict == explorer.Untested || slices.ContainsFunc(r.Caveats, isAbsent))
}

// declared returns the property that has implied another, if that one no longer exists. Otherwise it returns the name unchanged.
func declared(sys *model.System, property string) string {
	for _, p := range sys.Properties {
		if !Knows(sys, property) && strings.HasPrefix(property, p.Name+": ") && strings.HasSuffix(property, " fair") {
			return p.Name
		}
	}
	return property
}

// Knows reports whether a system of agents can violate the property of a path.
func Knows(sys *model.System, property string) bool {
	return property == "" || property == audit.NoPanic || isListed(sys, renamed.Property(sys, property))
}

func isListed(sys *model.System, property string) bool {
	return slices.ContainsFunc(sys.AllProperties(), func(p model.Property) bool { return p.Name == property })
}

type exploreFunc func(context.Context, explorer.Options) (*explorer.Report, error)

// exploreNear returns the search for a path of agents.
func (o Options) exploreNear(sys *model.System, p trace.Path) exploreFunc {
	return func(ctx context.Context, search explorer.Options) (*explorer.Report, error) {
		switch {
		case !Knows(sys, p.Property):
			return nil, fmt.Errorf("%s no longer has the property %q", cmp.Or(sys.Name, "the system"), p.Property)
		case search.MaxStates > 0 || search.MaxTime > 0: // the user has said how far to search
			return explorer.Explore(ctx, *sys, search)
		case !o.IsBrief:
			search.Effort = 1
		}
		p.Property = renamed.Property(sys, p.Property)
		return explorer.ExploreNear(ctx, *sys, p, search)
	}
}

// search decides the verdict by a search for a violation of a property.
func (r *Result) search(ctx context.Context, explore exploreFunc, sys *model.System, property string, o explorer.Options) (err error) {
	o.CheapLabels = true
	// Only the path's property: another bug of the algorithm does not bring this one back.
	name := renamed.Property(sys, property)
	named := isListed(sys, name)
	if named {
		o.Properties = []string{name}
	}
	r.Search, err = explore(ctx, o)
	if err != nil {
		return err
	}
	r.TimeoutLimit = r.Search.TimeoutLimit
	r.Verdict, r.finding = judge(r.Search, named && len(r.Search.Properties) > 0) // a service does not list "no panic"
	return nil
}

// judge returns what a search shows. named reports whether it was for one property. Otherwise the path
// may have led to a panic, to a halted agent, or to any violation.
func judge(r *explorer.Report, named bool) (trace.Verdict, string) {
	states := printable.Plural(r.States, "state")
	switch v := r.Violation; {
	case v != nil:
		return trace.StillFails, fmt.Sprintf("finds another path, of %s: %s: %s", printable.Plural(int64(v.Moves), "move"), v.Property, printable.FirstLine(v.Reason))
	case slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == explorer.BoundHalt }):
		return trace.Diverged, "finds an agent that halts while the property is still pending"
	case r.Effort != nil && r.EndedBy().Name == explorer.BoundEffort:
		return trace.Diverged, fmt.Sprintf("finds no violation on similar paths, on any path of up to %s, or in a sample of %s",
			printable.Plural(int64(r.Effort.CompleteDepth), "move"), printable.Plural(r.Effort.SampledMoves, "move"))
	case r.EndedBy().Name != "":
		return trace.Diverged, "ended early, after " + states
	case !named && r.Halted > 0:
		return trace.Diverged, "finds agents that halt, perhaps for another reason"
	case named && r.Properties[0].Tested == 0:
		return trace.Diverged, "never tested " + r.Properties[0].Name
	case !r.Complete:
		return trace.Fixed, "finds no violation in the " + states + " within the boundary" + conditions(r)
	case named && r.Verdict != explorer.Holds:
		return trace.Diverged, "proves nothing: " + cmp.Or(r.WhyUntested(), string(r.Verdict))
	}
	return trace.Fixed, "finds no violation in any of " + states + conditions(r)
}

// conditions returns the clauses that follow a search without a violation.
func conditions(r *explorer.Report) string { return caveats.Count(r.Caveats) + caveats.Assuming(r) }

// String describes the result in one line, which begins with the verdict.
func (r Result) String() string {
	if r.Search == nil && r.finding != "" {
		return printable.Line(r.Verdict.String() + " " + r.finding)
	}
	if r.Search == nil {
		return inWords(r.Replay)
	}
	text := fmt.Sprintf("%s: %s", r.Verdict, r.Tried())
	if r.Verdict == trace.Diverged {
		text += "; it is not known whether the error is fixed"
	}
	return printable.Line(text)
}

// Tried says what the replay and the search have shown. The result must have a Search.
func (r Result) Tried() string { return printable.Line(r.Replay.Doubt + ", and a search " + r.finding) }

// inWords is trace.Outcome.String with the message of the last move in words, and not as its label.
func inWords(o trace.Outcome) string {
	if len(o.Made) > 0 {
		o.Made = slices.Clone(o.Made)
		last := &o.Made[len(o.Made)-1]
		last.Label = walk.InWords(o.Stepper.System(), trace.Step{Label: last.Label, From: last.Move.From}.Text())
	}
	return o.String()
}
