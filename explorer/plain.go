package explorer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/plain"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

const whatCopiesLose = "what a copy loses: nil or empty, -0, a time zone, the capacity of a slice, an array that slices share"

// addPlainRuns samples runs as plain Go if a search has found no violation, and adds what they find to its report.
func addPlainRuns(ctx context.Context, sys model.System, o Options, r *Report) error {
	isInterrupted := ctx.Err() != nil && r.Verdict == Incomplete
	if r.Verdict == Violated || isInterrupted {
		return nil
	}
	if o.MaxTime > 0 { // a search that has used all its time still gets its sample, unless the handlers are very slow
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, max(time.Second, o.MaxTime-time.Duration(r.Seconds*float64(time.Second))))
		defer cancel()
	}
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.AllProperties()), func(p model.Property) bool {
		return !slices.ContainsFunc(r.Properties, func(checked PropertyReport) bool { return checked.Name == p.Name })
	})
	found, err := plain.Sample(ctx, &sys, plainOptions(o.withDefaults(), r))
	if failed, ok := errors.AsType[*plain.Error](err); ok {
		return &HandlerError{failed.Err, failed.Steps, &sys}
	}
	switch {
	case found.Violation != nil:
		r.addPlainViolation(&sys, o, found)
	case found.OfForms != nil:
		r.addCaveatOfForms(found)
	case found.Difference != "":
		r.addCaveat(CaveatPlainGo, "", "as plain Go, the system has runs that the search has not seen, because its handlers get copies: %s; let no result depend on %s",
			printable.Line(found.Difference), whatCopiesLose)
	case found.IsCut && r.Verdict == Holds:
		r.Notes = append(r.Notes, "the runs as plain Go, which follow the search, were ended early by an interrupt or the time limit")
	}
	return err
}

// plainOptions returns the limits of the runs. They depend only on counts, which are the same on all machines, and after a checkpoint.
func plainOptions(o Options, r *Report) plain.Options {
	const (
		leastWork    search.Work = 12_000_000
		mostWork     search.Work = 500_000_000 // the runs use one core, and the search all
		workOfState  search.Work = 300         // as in package search, which also counts much else
		workOfCall   search.Work = 3000
		shareOneIn               = 20
		movesForEach             = 64  // transition; each calls its handler at least twice, and a small map has another order once in eight
		mostSampled              = 200 // moves of a run after a hunt
	)
	work := workOfState*search.Work(r.States) + workOfCall*search.Work(r.HandlerCalls)
	transitions, length := r.Transitions, r.Depth
	if e := r.Effort; e != nil {
		work = search.Work(e.Spent * float64(e.Amount) * float64(effort.Unit))
		transitions += e.SampledMoves
		length = max(length, min(e.SampledDepth, mostSampled))
		if e.IsSymbolic { // that search counts neither moves nor a depth
			transitions += r.States + mostSampled
			length = max(length, mostSampled)
		}
	}
	if r.Complete { // what a copy loses can change in a cycle of states
		length = 2*length + 16
	}
	if o.Depth != nil {
		length = min(length, *o.Depth)
	}
	return plain.Options{
		Work: min(max(leastWork, work/shareOneIn), mostWork), Moves: movesForEach * (transitions + 1), Length: length,
		Seed: o.Seed + uint64(o.Shard.Number), HandlerTime: o.HandlerTime,
	}
}

// addCaveatOfForms adds a failure as plain Go that neither a search nor a real node can have, with its path.
func (r *Report) addCaveatOfForms(found plain.Result) {
	v := found.OfForms
	where := "at the start"
	if len(v.Steps) > 0 {
		var moves []string
		for _, step := range v.Steps {
			moves = append(moves, step.Text())
		}
		where = "after " + printable.Plural(int64(len(moves)), "move") + " (" + strings.Join(moves, ", ") + ")"
	}
	failure := fmt.Sprintf("%q fails %s: %s", cmp.Or(v.Property, noPanic), where, printable.FirstLine(v.Reason))
	r.addCaveat(CaveatPlainGo, v.Property, "as plain Go, %s; %s; in a search and on a real node, an empty slice is nil, an empty map is not, and -0 is 0; "+
		"if other code calls the handlers, test len, and compare with slices.Equal or maps.Equal", printable.Line(failure), printable.Line(found.Difference))
}

// addPlainViolation makes a run as plain Go the verdict of a report. Its counts remain those of the search.
func (r *Report) addPlainViolation(sys *model.System, o Options, found plain.Result) {
	path, start := found.Violation.Steps, sys.At(found.Violation.Start)
	start.Properties = nil // the path has been confirmed, and only its states are needed
	replayed, _ := trace.Replay(&start, trace.Path{Steps: path})
	v := &Violation{Property: cmp.Or(found.Violation.Property, noPanic), Moves: len(path), Path: path}
	v.Reason = "as plain Go, " + strings.TrimRight(found.Violation.Reason, "\n") +
		"\nThe search has missed this, because it works on copies: " + printable.Line(found.Difference) + "." +
		"\nLet no result depend on " + whatCopiesLose + "."
	if labels := replayed.Labels(); len(labels) > 0 {
		v.State = labels[len(labels)-1]
	}
	if len(sys.AllStarts()) > 1 {
		v.Start = map[model.ID]string{}
		maps.Copy(v.Start, start.Starts)
	}
	if e := r.Effort; r.Verdict == Holds && e != nil && e.Proved != nil {
		r.Notes = append(r.Notes, e.countsText())
	}
	r.Verdict, r.Violation = Violated, v
	r.Unexercised, r.TimeoutLimit, r.Caveats = nil, nil, nil
	for i := range r.Properties {
		if p := &r.Properties[i]; p.Name == v.Property {
			p.Verdict, p.WhyUntested = Violated, ""
		}
	}
	if e := r.Effort; e != nil {
		e.FoundBy, e.Stalls = "runs as plain Go", nil
		e.retract(v.Property)
	}
	if r.Diagram == nil {
		return
	}
	r.Diagram.Failure = failureOf(r)
	if o.Graph == DefaultGraph {
		r.Diagram.Figures = slices.Insert(r.Diagram.Figures, 0, pathFigure(sys, r))
	}
}

// retract removes a property from those that a simpler system has proved.
func (e *Effort) retract(property string) {
	isIt := func(name string) bool { return name == property }
	e.Proved, e.OnSet = slices.DeleteFunc(e.Proved, isIt), slices.DeleteFunc(e.OnSet, isIt)
	if len(e.Proved) == 0 {
		e.Proved, e.AnyNumberOf, e.IsSymbolic = nil, nil, false
	}
}

// countsText returns a note for a report whose counts are those of a proof, although its verdict is no longer Holds.
func (e *Effort) countsText() string {
	if e.IsSymbolic {
		return "the counts are those of a symbolic search of a simpler system, which counts only states"
	}
	return "the counts are those of the search of a simpler system"
}

// addPlainRuns adds runs as plain Go to the last search of twins, which is the one that can lack a violation. If only these runs show the
// bug of the broken twin, no search can prove its fix.
func (r *TwinsReport) addPlainRuns(ctx context.Context, broken, fixed Twin, o Options) (err error) {
	if r.Fixed != nil {
		err = addPlainRuns(ctx, fixed.System, o, r.Fixed)
		if r.Fixed.Violation != nil {
			r.Proof = nil
		}
		return err
	}
	if err := addPlainRuns(ctx, broken.System, o, r.Broken); err != nil || r.Broken.Violation == nil {
		return err
	}
	name, err := violatedIn(r.Broken, fixed.System.AllProperties())
	if err != nil {
		return err
	}
	o.Algorithm = fixed.Algorithm
	r.Fixed, err = Explore(ctx, fixed.System, o)
	if err != nil || r.Fixed.Verdict == Violated {
		return err
	}
	r.Fixed.excuseIdleFix()
	passes := func(sys *model.System) (bool, error) { return passesAsPlainGo(*sys, r.Broken.Violation), nil }
	return r.doubtPair(differencesOf(broken, fixed, name), newPair(broken.System, fixed.System, name, passes))
}

// passesAsPlainGo reports whether a system lacks a violation, because its path is impossible or does no harm.
func passesAsPlainGo(sys model.System, v *Violation) bool {
	if v.Start != nil {
		sys.Starts, sys.OtherStarts = v.Start, nil
	}
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return p.Name != v.Property })
	o, err := trace.Replay(&sys, trace.Path{Steps: v.Path, Property: v.Property})
	return err == nil && o.Verdict != trace.StillFails
}
