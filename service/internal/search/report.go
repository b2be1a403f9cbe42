package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/memory"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/trace"
)

// evidence is what the rounds have shown of a property.
type evidence struct {
	tested    int64 // states, in the largest round
	isReached bool
	moves     []rules.Move // that reach it
}

// reporter has the methods of the last round that make the result of its search.
type reporter struct{ *round }

func (r reporter) report() (*explorer.Report, error) {
	report := &explorer.Report{Schema: explorer.Schema, Search: r.options.Search.String(), Notes: []string{}, Bounds: r.bounds(), Workers: 1}
	report.Complete = len(report.Bounds) == 0 && (r.violation == nil || r.isConfirmed && r.options.KeepGoing)
	violated := r.addCounts(report)
	if r.violation != nil {
		report.Violation = violationOf(r.violation)
		violated[r.violation.Violated()] = true
	}
	for _, i := range r.judge.Select(r.options.Properties) {
		if r.judge.All[i].IsImplicit {
			continue
		}
		p, err := r.property(i, report.Complete, violated)
		if err != nil {
			return nil, err
		}
		report.Properties = append(report.Properties, p)
	}
	report.Verdict = verdict(report)
	if r.options.Graph != explorer.NoGraph || r.options.Cover {
		if err := r.draw(report); err != nil {
			return nil, err
		}
	}
	report.Seconds = time.Since(r.began).Seconds()
	report.StatesPerSecond = float64(report.States) / report.Seconds
	report.PeakMemoryBytes = memory.Peak()
	report.BytesPerState = float64(report.PeakMemoryBytes) / float64(report.States)
	return report, nil
}

// bounds returns the limit that has ended the search early, if any has.
func (r reporter) bounds() []explorer.Bound {
	isRandom := r.options.Search == explorer.Random
	switch {
	case r.cut == nil, r.violation != nil && !(r.isConfirmed && r.options.KeepGoing):
		return []explorer.Bound{}
	case (r.Effort > 0 || isRandom) && r.isLate(): // the samples on which the result rests have been cut, too
		return []explorer.Bound{*r.limit()}
	}
	return []explorer.Bound{*r.cut}
}

// addCounts sets the counts of a report. It returns the properties that a search which keeps going has seen violated.
func (r reporter) addCounts(report *explorer.Report) (violated map[string]bool) {
	g := r.graph
	violated = map[string]bool{}
	report.States = int64(len(g.vertices))
	report.Transitions = r.counts.transitions
	report.Terminal = r.counts.terminal
	if len(g.vertices) > 0 {
		report.Depth = len(g.path(uint32(len(g.vertices) - 1)))
	}
	for _, v := range g.vertices {
		report.Inconsistent += int64(min(len(v.Failures), 1))
		for _, f := range v.Failures {
			violated[f.Property] = r.isConfirmed && r.options.KeepGoing
		}
	}
	if !report.Complete && !r.isConfirmed && (r.cut == nil || r.cut.Name != depthBound) {
		report.States = max(report.States, r.states, 1) // as in the progress; the last round can have just begun
	}
	if o := r.options; o.Search == explorer.Random {
		report.Seed, report.Shard, report.Walks = &o.Seed, o.Shard, new(int64(r.sampler.count))
		report.States = r.sampler.moves + 1
		report.Transitions = r.sampler.moves
	}
	return violated
}

func (r reporter) property(i int, isComplete bool, violated map[string]bool) (explorer.PropertyReport, error) {
	property := r.judge.All[i]
	p := explorer.PropertyReport{Name: property.Name, Kind: property.Kind.String(), Tested: cmp.Or(r.evidence[i].tested, r.sampler.tested[i])}
	var err error
	p.Witness, err = r.witnessOf(i)
	switch {
	case violated[p.Name]:
		p.Verdict = explorer.Violated
	case p.Witness != nil, isComplete && r.evidence[i].isReached:
		p.Verdict = explorer.Holds
	case !isComplete:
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

// witnessOf returns a path that reaches a property in a direct execution, or nil.
func (r reporter) witnessOf(i int) ([]trace.Step, error) {
	var candidates [][]rules.Move
	if r.evidence[i].isReached {
		candidates = append(candidates, r.evidence[i].moves)
	}
	if moves, isReached := r.sampler.reached[i]; isReached {
		candidates = append(candidates, r.withAllDelays(r.sampler.delays, moves, &rules.State{}))
	}
	for _, moves := range candidates {
		e, err := r.execute(moves, r.judge.All[i].Name)
		if err != nil {
			return nil, err
		}
		if e.Reached[i] > 0 {
			return stepsOf(e, e.Reached[i]-1), nil
		}
	}
	return nil, nil
}

func verdict(r *explorer.Report) explorer.Verdict {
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
