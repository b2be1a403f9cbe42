package explorer

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/sys/memory"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// reporter builds the report after a search.
type reporter struct {
	retracer
	shown *global.Path // the path to the reported violation, or nil

	hasEffectElsewhere bool // another search of the system was not idle
}

func (r *reporter) report() (*Report, error) {
	r.names = global.NewLabels(r.Sys)
	r.ShareEvidence()
	report := &Report{
		Schema:  Schema,
		Setting: trace.SettingOf(r.Sys.Model),
		Search:  r.opts.Search.String(),
		Notes:   append([]string{}, r.Notes...),
		Bounds:  []Bound{},

		Complete: r.IsComplete() && r.opts.Search != Random,
		Reduced:  r.Reduced, WhyKept: r.WhyKept, Endless: r.Endless,
		States: r.States, Transitions: r.Transitions - r.Discarded, Depth: r.Deepest,
		Halted: r.Halted, Inconsistent: r.Inconsistent, Terminal: r.Terminal,
		HandlerCalls: r.Sys.HandlerCalls,
	}
	if r.opts.Search == Random {
		report.Seed, report.Shard, report.Walks = &r.opts.Seed, r.opts.Shard, &r.Walks
	}
	r.addBounds(report)
	if r.ShortestHalt >= 0 {
		report.ShortestHalt = &r.ShortestHalt
	}
	r.addAssumptions(report)
	report.Size = r.size()
	if r.opts.Cover { // before paths and diagrams add transitions to the tables
		report.Coverage = r.coverage()
	}
	if err := r.addProperties(report); err != nil {
		return nil, r.keepingViolation(err)
	}
	if err := r.addPanic(report); err != nil {
		return nil, r.keepingViolation(err)
	}
	if report.Coverage != nil {
		report.Coverage.NeverTested = neverTested(report)
	}
	report.Unexercised = r.unexercised(report)
	report.Verdict = r.verdict(report)
	report.TimeoutLimit = r.timeoutLimit(report)
	addSymmetry(r, report)
	addShifts(r, report)
	if err := addDrawings(r, report); err != nil {
		return nil, err
	}
	r.addDeprecated(report)
	r.addCosts(report)
	if report.Verdict == Holds {
		if err := r.checkStartsAgain(); err != nil {
			return nil, err
		}
	}
	return report, nil
}

// addBounds adds what has kept the search from a verdict.
func (r *reporter) addBounds(report *Report) {
	if r.Beyond > 0 {
		report.Bounds = append(report.Bounds, Bound{Name: BoundBoundary, Cut: r.Beyond})
	}
	if r.Cut != nil && (r.Left > 0 || r.opts.Search == Random || r.isCutInRuns()) {
		b := Bound{Name: r.Cut.Name, Limit: r.Cut.Limit, Cut: r.Left, OfMachine: r.Cut.Name == BoundMemory && r.MaxMemory == 0}
		report.Bounds = append(report.Bounds, b)
		report.Notes = append(report.Notes, advice.Growth(r.Search)...)
		report.Endless = report.Endless || r.IsEndless()
		if b.OfMachine {
			report.Notes = append(report.Notes, "the memory limit is what this machine or container had left")
		}
	}
	if r.Checker.Any(func(p *property.Property) bool { return p.AwaitsAtHalt }) {
		report.Bounds = append(report.Bounds, Bound{Name: BoundHalt, Cut: r.Halted})
	}
}

// addAssumptions adds what the verdict rests on.
func (r *reporter) addAssumptions(report *Report) {
	report.Assumptions = slices.Concat(assumptionsOf(r.Sys.Model), r.assumedStops(), r.uncheckedStarts(), r.skippedMoves(), r.forcedActions())
	if r.Left == 0 && r.opts.Search != Random && r.Panic == nil && r.worst() < 0 {
		report.Assumptions = append(report.Assumptions, r.diskAssumptions()...)
	}
	r.addRepeatedChoices(report)
}

// isCutInRuns reports whether a limit has ended the check of infinite runs, which follows the search.
func (r *reporter) isCutInRuns() bool {
	return r.Cut.IsMidway() && r.Cut.Name != BoundStates && r.Checker.Any((*property.Property).IsUndecided)
}

func (r *reporter) addProperties(report *Report) error {
	report.Properties = []PropertyReport{}
	for i := range r.Checker.Properties { // PathOf scans the states each time, unless the path is stored
		if p := &r.Checker.Properties[i]; p.Violated() || p.Reached() {
			r.Paths[i] = r.PathOf(i)
		}
	}
	worst := r.worst()
	for i := range r.Checker.Properties {
		p := &r.Checker.Properties[i]
		found := PropertyReport{Name: p.Name, Kind: p.Kind.String(), Verdict: verdictOf(p, report.Complete), WhyUntested: whyUntested(p)}
		if found.WhyUntested == "" || p.IsTested() {
			found.Tested = p.Tested
		}
		if p.Reached() && found.Verdict == Holds {
			path := r.PathOf(i)
			steps, _, err := r.retrace(path)
			if err != nil {
				return err
			}
			found.Witness, found.WitnessStart = steps, r.startShown(path)
		}
		if i == worst {
			v, err := r.violation(i)
			if err != nil {
				return err
			}
			report.Violation = v
		}
		report.Properties = append(report.Properties, found)
	}
	return nil
}

// violation returns the violation of a property.
func (r *reporter) violation(i int) (*Violation, error) {
	p := &r.Checker.Properties[i]
	path := r.PathOf(i)
	_, walked, err := r.retrace(path)
	if err != nil {
		return nil, err
	}
	v := &Violation{Property: p.Name, Moves: len(path.Moves), Start: r.startShown(path), State: r.names.State(r.Sys.End(path).Agents)}
	if p.Lasso != nil {
		v.Reason, v.LoopFrom = p.Lasso.Reason(), p.Lasso.From
	} else if v.Reason, err = walked.reason(p); err != nil {
		return nil, err
	}
	path = r.arrange(path, p, v.Reason)
	r.shown = &path
	v.Path, _, err = r.retrace(path)
	return v, err
}

// startShown returns the start of a path, if the system has several starts, and otherwise nil.
func (r *reporter) startShown(path global.Path) map[model.ID]string {
	if len(r.Starts) < 2 {
		return nil
	}
	start := map[model.ID]string{}
	maps.Copy(start, r.Sys.Model.AllStarts()[r.startOf(path)])
	return start
}

// worst returns the index of the property with the shortest path to a violation, or -1.
func (r *reporter) worst() int {
	worst, moves := -1, 0
	for i := range r.Checker.Properties {
		if r.Checker.Properties[i].Violated() {
			if n := len(r.PathOf(i).Moves); worst < 0 || n < moves {
				worst, moves = i, n
			}
		}
	}
	return worst
}

func verdictOf(p *property.Property, complete bool) Verdict {
	switch {
	case p.Violated():
		return Violated
	case p.Kind == model.KindSometimes && complete && !p.Reached():
		return NotReached
	case p.Looks.IsMistaken():
		return Untested
	case p.Reached():
		return Holds
	case !complete || p.Undecided:
		return Incomplete
	case !p.IsTested():
		return Untested
	}
	return Holds
}

func (r *reporter) verdict(report *Report) Verdict {
	if report.Violation != nil {
		return Violated
	}
	verdicts := map[Verdict]bool{}
	for _, p := range report.Properties {
		verdicts[p.Verdict] = true
	}
	switch {
	case verdicts[NotReached]:
		return Violated
	case verdicts[Incomplete], !report.Complete:
		return Incomplete
	case verdicts[Untested], len(verdicts) == 0, r.isIdle(report), r.Checker.Evidence().PreventsAll():
		return Untested
	}
	return Holds
}

// noPanic is the property that a panicking handler violates.
const noPanic = search.NoPanic

// addPanic reports the panic of a handler as the violation, if there is no other.
func (r *reporter) addPanic(report *Report) error {
	p := r.Panic
	if p == nil {
		return nil
	}
	v := &Violation{Property: noPanic, Reason: p.Err.Error(), Path: []trace.Step{}}
	if r.Starts != nil {
		path := r.PathToPanic()
		steps, walked, err := r.retrace(path)
		if err != nil {
			return err
		}
		v.Path = append(steps, r.step(walked, p.Move))
		if err := r.retracePanic(walked); err != nil {
			return &HandlerError{err, v.Path, r.Sys.Model}
		}
		if v.Start = r.startShown(path); report.Violation == nil {
			r.shown = &path
		}
		v.State, v.Moves = r.names.State(p.At.Agents), len(v.Path)
	}
	if report.Violation == nil {
		report.Violation = v
	}
	return nil
}

func (r *reporter) addCosts(report *Report) {
	report.Seconds = r.Elapsed().Seconds()
	report.StatesPerSecond = float64(report.States) / report.Seconds
	if report.Workers = r.opts.Workers; !searches[r.opts.Search].parallel {
		report.Workers = 1
	}
	report.Workers = int(r.Sum(int64(report.Workers)))
	report.PeakMemoryBytes = r.Sum(memory.Peak())
	if report.States > 0 {
		report.BytesPerState = float64(report.PeakMemoryBytes) / float64(report.States)
	}
}
