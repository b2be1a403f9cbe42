// Package verdict says what the result of a search means: as an explorer.Report (this file), and in
// lines for people (notes.go) on what was searched (extent.go), assumed and left out (limits.go).
//
// It alone decides that a test "holds". It searches nothing, and does not know how a strategy works.
package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/memory"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/trace"
)

// Verdict is the result of a search with its report.
type Verdict struct {
	*search.Result
	Report *explorer.Report // its counts are those of the last round of the complete search

	hasInstantCalls bool // the path of the violation would differ if calls took time
}

// Of returns the verdict on a search, without notes. It executes the witnesses directly. An error means that the test cannot be checked.
func Of(result *search.Result) (*Verdict, error) {
	env := result.Env
	r := &Verdict{Result: result}
	report := &explorer.Report{Schema: explorer.Schema, Search: env.Options.Search.String(), Notes: []string{}, Bounds: r.bounds(), Workers: 1}
	r.Report = report
	hasFoundNothing := r.Complete.IsFinished && r.Violation == nil
	report.Complete = r.Cut == nil && (hasFoundNothing || r.hasKeptGoing())
	violated := r.addCounts(report)
	if r.Violation != nil {
		report.Violation = script.ViolationOf(r.Violation)
		violated[r.Violation.Violated()] = true
	}
	selected := env.Judge.Select(env.Options.Properties)
	for i, p := range env.Judge.All {
		if !p.IsImplicit && !slices.Contains(selected, i) {
			report.LeftOut = append(report.LeftOut, p.Name)
		}
	}
	for _, i := range selected {
		if env.Judge.All[i].IsImplicit {
			continue
		}
		p, err := r.property(i, violated)
		if err != nil {
			return nil, err
		}
		report.Properties = append(report.Properties, p)
	}
	report.Verdict = overall(report)
	report.Seconds = time.Since(env.Began).Seconds()
	report.StatesPerSecond = float64(report.States) / report.Seconds
	report.PeakMemoryBytes = memory.Peak()
	report.BytesPerState = float64(report.PeakMemoryBytes) / float64(report.States)
	if r.Violation != nil {
		r.hasInstantCalls = readsClock(r.Violation)
	} else if r.Env.LeftOut.Refusal != "" && !report.Complete {
		return nil, errors.New(r.Env.LeftOut.Refusal)
	}
	return r, env.Host.Err()
}

// overall returns the verdict on the whole test. It "holds" only if the report is complete, and every property was tested or reached.
func overall(r *explorer.Report) explorer.Verdict {
	has := func(v explorer.Verdict) bool {
		return slices.ContainsFunc(r.Properties, func(p explorer.PropertyReport) bool { return p.Verdict == v })
	}
	switch {
	case r.Violation != nil || has(explorer.NotReached):
		return explorer.Violated
	case !r.Complete:
		return explorer.Incomplete
	case has(explorer.Untested) || len(r.Properties) == 0:
		return explorer.Untested
	}
	return explorer.Holds
}

// hasKeptGoing reports whether the complete search has found the violation, and has gone on after it.
func (r *Verdict) hasKeptGoing() bool { return r.Complete.HasViolation && r.Env.Options.KeepGoing }

// bounds returns the limit that has ended the search early, if any has.
func (r *Verdict) bounds() []explorer.Bound {
	isRandom := r.Env.Options.Search == explorer.Random
	switch {
	case r.Cut == nil, r.Violation != nil && !r.hasKeptGoing():
		return []explorer.Bound{}
	case (r.Env.Effort > 0 || isRandom) && r.Env.IsLate(): // the samples on which the result rests have been cut, too
		return []explorer.Bound{*r.Env.LimitOfTime()}
	}
	return []explorer.Bound{*r.Cut}
}

// addCounts sets the counts of a report. It returns the properties that a search which keeps going has seen violated.
func (r *Verdict) addCounts(report *explorer.Report) (violated map[string]bool) {
	g := r.Complete.Graph
	violated = map[string]bool{}
	report.States = int64(len(g.Vertices))
	report.Transitions = r.Complete.Transitions
	report.Terminal = r.Complete.Terminal
	if len(g.Vertices) > 0 {
		report.Depth = len(g.Path(uint32(len(g.Vertices) - 1)))
	}
	for _, v := range g.Vertices {
		report.Inconsistent += int64(min(len(v.Failures), 1))
		for _, f := range v.Failures {
			violated[f.Property] = r.hasKeptGoing()
		}
	}
	if !report.Complete && !r.Complete.HasViolation && (r.Cut == nil || r.Cut.Name != explorer.BoundDepth) {
		report.States = max(report.States, r.Env.States, 1) // as in the progress; the last round can have just begun
	}
	if o := r.Env.Options; o.Search == explorer.Random {
		report.Seed, report.Shard, report.Walks = &o.Seed, o.Shard, new(int64(r.Samples.Started()))
		report.States = r.Samples.Moves + 1
		report.Transitions = r.Samples.Moves
	}
	return violated
}

// property returns the verdict on the property with an index.
func (r *Verdict) property(i int, violated map[string]bool) (explorer.PropertyReport, error) {
	property := r.Env.Judge.All[i]
	p := explorer.PropertyReport{Name: property.Name, Kind: property.Kind.String(), Tested: r.tested(i)}
	var err error
	p.Witness, err = r.witnessOf(i)
	_, isReached := r.Evidence[0].Witnesses[i] // by the complete search
	switch {
	case violated[p.Name]:
		p.Verdict = explorer.Violated
	case p.Witness != nil, r.Report.Complete && isReached:
		p.Verdict = explorer.Holds
	case !r.Report.Complete:
		p.Verdict = explorer.Incomplete
	case property.Kind == model.KindSometimes:
		p.Verdict = explorer.NotReached
	case p.Tested == 0:
		p.Verdict = explorer.Untested
	default:
		p.Verdict = explorer.Holds
	}
	return p, err
}

// tested returns how often a property has applied in the first strategy in which it has.
func (r *Verdict) tested(i int) (n int64) {
	for _, e := range r.Evidence {
		n = cmp.Or(n, e.Tested[i])
	}
	return n
}

// witnessOf returns a path that reaches a property in a direct execution, or nil.
func (r *Verdict) witnessOf(i int) ([]trace.Step, error) {
	for _, evidence := range r.Evidence {
		moves, isReached := evidence.Witnesses[i]
		if !isReached {
			continue
		}
		e, err := script.Execute(r.Env.Test, moves, r.Env.Judge.All[i].Name, r.Env.Options.HandlerTime)
		if err != nil {
			return nil, err
		}
		if e.Reached[i] > 0 {
			return script.Steps(e, e.Reached[i]-1), nil
		}
	}
	return nil, nil
}

// readsClock reports whether an execution in which no answer takes time would change if each did.
func readsClock(e *judge.Execution) bool {
	if slices.ContainsFunc(e.Moves, func(m rules.Move) bool { return m.Span == rules.Moment }) {
		return false
	}
	return slices.ContainsFunc(e.Last().Processes, func(p rules.Process) bool {
		return e.Rules.Table.Notices(p.Node, func(n *history.Node) time.Duration {
			if n == nil || n.Input.Kind != process.Answer {
				return 0
			}
			return time.Microsecond
		})
	})
}

// isSampled reports whether a search has used up its effort, and no other limit has ended it.
func isSampled(r *explorer.Report) bool {
	return len(r.Bounds) == 1 && r.Bounds[0].Name == explorer.BoundEffort
}

// Passes reports whether Check passes with a report that has no violation.
func Passes(r *explorer.Report) bool {
	isGoodSample := isSampled(r) && len(unchecked(r)) == 0
	return r.Verdict == explorer.Holds || isGoodSample
}

// unchecked lists the properties of which an incomplete search has seen nothing.
func unchecked(r *explorer.Report) (lines []string) {
	for _, p := range r.Properties {
		switch {
		case p.Kind == model.KindSometimes.String() && p.Witness == nil:
			lines = append(lines, fmt.Sprintf("%s: %s", p.Name, explorer.NotReached))
		case p.Kind != model.KindSometimes.String() && p.Tested == 0:
			lines = append(lines, fmt.Sprintf("%s: %s", p.Name, explorer.Untested))
		}
	}
	return lines
}

// Summary returns the first line of the result of a search without a path to a violation.
func Summary(r *explorer.Report, f rules.Faults) string {
	states := printable.Plural(r.States, "state")
	switch {
	case r.Verdict == explorer.Holds && len(r.LeftOut) > 0:
		all := len(r.Properties) + len(r.LeftOut)
		return fmt.Sprintf("holds in all %s, with %s, for %d of %d properties", states, faultsText(f), len(r.Properties), all)
	case r.Verdict == explorer.Holds:
		return fmt.Sprintf("holds in all %s, with %s", states, faultsText(f))
	case isSampled(r) && Passes(r):
		return fmt.Sprintf("no violation with an effort of %v, which is no proof", r.Bounds[0].Limit)
	case isSampled(r):
		return fmt.Sprintf("%s, with an effort of %v", strings.Join(unchecked(r), "\n"), r.Bounds[0].Limit)
	case !r.Complete:
		return fmt.Sprintf("stopped after %.0f s: no violation in %s so far", r.Seconds, states)
	}
	var lines []string
	for _, p := range r.Properties {
		if p.Verdict != explorer.Holds {
			lines = append(lines, fmt.Sprintf("%s: %s, in all %s", p.Name, p.Verdict, states))
		}
	}
	return strings.Join(lines, "\n")
}

func faultsText(f rules.Faults) string { return servicetest.FaultsText(setup.Params(f)) }
