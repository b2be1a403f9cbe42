package explorer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// Effort describes what a search with Options.Effort has done. Its lists are not nil unless a field says so.
type Effort struct {
	Amount int     `json:"amount"` // Options.Effort
	Spent  float64 `json:"spent"`  // the share of it that was used, from 0 to about 1

	// FoundBy names what has found the violation, for people: "breadth first", "smaller settings", "on a set", "symbolic search", or an
	// order of the hunt. It is empty without a violation.
	FoundBy string `json:"found_by,omitempty"`

	// Lowered is not nil if the violation is in a smaller size of the system, which model.Param.IsSize declares to be correct, too.
	// It contains the lower parameters. The rest of the report, with its Setting, is then about System, which is that smaller one.
	Lowered map[string]int `json:"lowered,omitempty"`
	System  *model.System  `json:"-"`

	// Proved contains the properties that hold in the system because they hold in a simpler one, whose agents can do all that they can
	// do here; or nil. A sometimes property is NotReached if they cannot reach it there. If the verdict is Holds and this is not empty, the counts
	// of the report are those of the simpler system. OnSet is Proved if the network of that system is a set, and otherwise empty.
	Proved []string `json:"proved,omitempty"`
	OnSet  []string `json:"on_set"`

	// AnyNumberOf contains the kinds of faults with any number of which the Proved properties hold, whatever the setting allows; or nil. The
	// names are those of their budgets: "drops", "duplicates", "partitions", "crashes" and "restarts".
	AnyNumberOf []string `json:"any_number_of,omitempty"`

	// IsSymbolic reports that a symbolic search has made this proof. It counts only the states that no other covers with more
	// messages or budget, and has no other counts.
	IsSymbolic bool `json:"symbolic,omitempty"`

	// How far the system was searched: every path of up to CompleteDepth moves, and further moves by the hunt.
	CompleteDepth int   `json:"complete_depth"`
	SampledMoves  int64 `json:"sampled_moves"`
	SampledDepth  int   `json:"sampled_depth"`

	// SampledWalks is the number of the hunt's walks that have begun at a start. WalksReaching contains, by sometimes property, how
	// many of them have reached it. A small share means that the sample says little about what follows that state. Both are set
	// only if the verdict is Incomplete, and there are such walks and properties.
	SampledWalks  int64            `json:"sampled_walks,omitempty"`
	WalksReaching map[string]int64 `json:"walks_reaching,omitempty"`

	// SampledRuns contains, by property of infinite runs, the number of fair runs with which the hunt has tested it. Each begins in a
	// sampled state in which the goal is pending. It is nil if there were none.
	SampledRuns map[string]int64 `json:"sampled_runs,omitempty"`

	// Stalls contains at most one for each property of infinite runs. It is nil if there is none, and unless the verdict is Incomplete.
	Stalls []Stall `json:"stalls,omitempty"`

	// Smaller contains the smaller settings in which a property holds or is violated, in the order of their searches.
	Smaller []SmallerSetting `json:"smaller"`
}

// SmallerSetting is the result of a smaller setting. It changes no verdict.
type SmallerSetting struct {
	// Lowered contains the values that are lower than in the system, by their names: "agents", that of a parameter, or that of
	// a budget after "max-".
	Lowered map[string]int `json:"lowered"`
	Flags   []string       `json:"flags"` // of the command line, for the whole setting
	States  int64          `json:"states"`

	Holds []string `json:"holds"` // the properties that a complete search has proved; never a sometimes property

	// Violated contains the properties that are violated here, by a path that is no violation in the system. It leaves out those
	// that are violated only because the lower budget of timeouts is used up.
	Violated []string `json:"violated"`

	// What the setting lacks, or nil: the kinds of faults that only the system has, by the names of their budgets, such as "crashes";
	// and the sometimes properties that were reached only in the system.
	LacksFaults []string `json:"lacks_faults,omitempty"`
	Unreached   []string `json:"unreached,omitempty"`
}

// report builds the report of an effort.
func (x *spender) report(a *effort.Answer) (*Report, error) {
	r, err := x.results(a)
	if err != nil {
		return nil, err
	}
	r.addCaveats(x.sys, a.AllEvidence)
	return r, nil
}

// results returns the report of an effort, without its caveats.
func (x *spender) results(a *effort.Answer) (*Report, error) {
	r, err := x.reportOfAnswer(a)
	isAsWithoutEffort := a.Decisive != nil && x.searches == 1
	if err != nil || isAsWithoutEffort {
		return r, err
	}
	r.Effort = x.effortOf(a, r)
	if r.Verdict == Incomplete {
		if r.Effort.Stalls, err = x.stallsOf(a, r); err != nil {
			return nil, err
		}
	}
	r.Notes = append(r.Notes, a.Notes...)
	if x.changed != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("the smaller settings only have lower budgets, because %s", x.changed))
	}
	r.Seed, r.Walks = &x.opts.Seed, nil
	r.Seconds = time.Since(x.started).Seconds()
	r.StatesPerSecond = float64(r.States) / r.Seconds
	return r, nil
}

// reportOfAnswer returns the verdicts and the counts of an answer.
func (x *spender) reportOfAnswer(a *effort.Answer) (*Report, error) {
	switch {
	case a.Decisive != nil:
		return x.reportOf(a.Decisive)
	case a.IsProved:
		return x.reportOfProof(a)
	}
	return x.reportOfSample(a)
}

// reportOf builds the report of one search.
func (x *spender) reportOf(s *search.Search) (*Report, error) {
	return x.reportBy(&reporter{retracer: retracer{Search: s}})
}

func (x *spender) reportBy(rep *reporter) (*Report, error) {
	s := rep.Search
	s.MaxWork, s.GivesUp, s.Progress = 0, nil, x.progressOfReport(s)
	o := x.optionsOf(s.Found == nil && s.Walks > 0, x.opts.Symmetry)
	o.CheapLabels = o.CheapLabels || x.searches > 1
	rep.opts = o
	r, err := rep.report()
	if err := cmp.Or(err, s.Checker.Err); err != nil {
		return nil, err
	}
	for i := range r.Bounds {
		switch b := &r.Bounds[i]; b.Name {
		case search.OutOfWork:
			b.Limit = x.opts.Effort
		case search.OutOfTime:
			b.Limit = x.opts.MaxTime.Seconds()
		}
	}
	return r, nil
}

// reportOfProof returns the report of the system, with the verdict and the counts of the simpler one.
func (x *spender) reportOfProof(a *effort.Answer) (*Report, error) {
	r, err := x.reportOfSample(a)
	if err != nil {
		return nil, err
	}
	r.Verdict, r.Complete = Holds, true

	// These describe how far a search of the system itself has got.
	r.Bounds, r.Notes = []Bound{}, []string{}
	r.Unexercised, r.Size, r.Unhandled, r.Awry = nil, nil, nil, nil
	r.WhyKept, r.Endless = "", false
	r.LabelNodes, r.LabelEdges, r.LabelWipeEdges = nil, nil, nil

	if r.Coverage != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("the coverage is not that of the proof, but of the first %s of the system itself", printable.Plural(r.States, "state")))
	}

	s := a.Simpler.Search
	r.States, r.Transitions, r.Depth = s.States, s.Transitions-s.Discarded, s.Deepest
	r.Terminal, r.HandlerCalls = s.Terminal, s.Sys.HandlerCalls
	r.Reduced, r.Symmetry = s.Reduced, s.Classes()
	r.BytesPerState = float64(r.PeakMemoryBytes) / float64(r.States)
	return r, nil
}

// addPremises adds what the proof in a simpler system rests on.
func (x *spender) addPremises(r *Report, proof *effort.SimplerProof) {
	s := proof.Search
	s.MaxWork, s.GivesUp, s.Progress = 0, nil, nil
	rep := &reporter{retracer: retracer{Search: s}}
	r.Assumptions = append(r.Assumptions, rep.diskAssumptions()...)
	switch {
	case proof.Symbolic == nil:
		r.TimeoutLimit = rep.timeoutLimit(&Report{Complete: true})
	case proof.Symbolic.DisablesTimers:
		r.TimeoutLimit = new(s.Sys.Model.Budgets[model.Timeouts])
	}
}

// reportOfSample returns the report of an effort that has not decided the verdict.
func (x *spender) reportOfSample(a *effort.Answer) (*Report, error) {
	a.Widest.Checker.AddEvidence(a.Evidence.Evidence)
	for i := range a.Widest.Checker.Properties {
		p := &a.Widest.Checker.Properties[i]
		p.Tested = max(p.Tested, a.Tested[p.Name])
		p.AwaitsAtHalt = a.AwaitsAtHalt[p.Name]
	}
	r, err := x.reportBy(&reporter{retracer: retracer{Search: a.Widest}, hasEffectElsewhere: a.Evidence.HasEffect})
	if err != nil {
		return nil, err
	}
	bound := Bound{Name: search.OutOfWork, Limit: x.opts.Effort, Cut: a.Widest.Left}
	if a.Cut != nil {
		bound.Name, bound.Limit = a.Cut.Name, a.Cut.Limit
		bound.OfMachine = bound.Name == search.OutOfMemory && x.opts.MaxMemory == 0
	}
	if bound.Name == search.OutOfTime {
		bound.Limit = x.opts.MaxTime.Seconds()
	}
	r.Bounds = append(slices.DeleteFunc(r.Bounds, func(b Bound) bool { return !b.isOfSystem() }), bound)
	for i := range r.Properties {
		p := &r.Properties[i]
		switch {
		case a.Proved[p.Name]:
			p.Verdict = Holds
		case a.Refuted[p.Name]:
			p.Verdict, r.Verdict = NotReached, Violated
		}
	}
	restsOnSimpler := a.Simpler != nil && (len(a.Proved) > 0 || a.IsProved || r.Verdict == Violated)
	if restsOnSimpler {
		x.addPremises(r, a.Simpler)
	}
	return r, x.addWitnesses(r, a)
}

// addWitnesses replaces the results of the sometimes properties that a search of the system has reached.
func (x *spender) addWitnesses(r *Report, a *effort.Answer) error {
	for i := range r.Properties {
		p := &r.Properties[i]
		if a.Witnesses[p.Name] == nil {
			continue
		}
		other, err := x.reportOf(a.Witnesses[p.Name])
		if err != nil {
			return err
		}
		reached := other.Properties[slices.IndexFunc(other.Properties, func(q PropertyReport) bool { return q.Name == p.Name })]
		p.Verdict, p.Witness, p.WitnessStart = reached.Verdict, reached.Witness, reached.WitnessStart
	}
	return nil
}

func (x *spender) effortOf(a *effort.Answer, r *Report) *Effort {
	e := &Effort{
		Amount: x.opts.Effort, Spent: math.Ceil(100*float64(a.Spent)/float64(x.work)) / 100,
		OnSet: []string{}, Smaller: []SmallerSetting{},
		CompleteDepth: max(0, a.Widest.Deepest-1), SampledMoves: a.Sample.Moves, SampledDepth: a.Sample.Deepest,
	}
	if len(a.SampledRuns) > 0 {
		e.SampledRuns = a.SampledRuns
	}
	if r.Verdict == Incomplete && a.Sample.Walks > 0 && len(a.Sample.Reaching) > 0 {
		e.SampledWalks, e.WalksReaching = a.Sample.Walks, a.Sample.Reaching
	}
	if r.Violation != nil {
		e.FoundBy = a.FoundBy
	}
	if len(a.Lowered) > 0 {
		e.Lowered, e.System = a.Lowered, a.Decisive.Sys.Model
	}
	for _, p := range r.Properties {
		if a.Proved[p.Name] && a.Decisive == nil {
			e.Proved = append(e.Proved, p.Name)
		}
	}
	if e.Proved != nil {
		e.describe(a.Simpler)
	}
	for _, s := range a.Smaller {
		setting := SmallerSetting{Lowered: s.Lowered, Flags: timeouts.Flags(s.System), States: s.States, Holds: append([]string{}, s.Holds...), Violated: []string{}}
		for _, name := range s.Violated {
			setting.Violated = append(setting.Violated, cmp.Or(name, noPanic))
		}
		for _, f := range s.LacksFaults {
			setting.LacksFaults = append(setting.LacksFaults, f.Budget.String())
		}
		setting.Unreached = s.Unreached
		e.Smaller = append(e.Smaller, setting)
	}
	return e
}

// describe adds how the Proved properties were proved.
func (e *Effort) describe(proof *effort.SimplerProof) {
	e.IsSymbolic = proof.Symbolic != nil
	if proof.Search.Sys.Model.Network == model.Set {
		e.OnSet = slices.Clone(e.Proved)
	}
	for _, kind := range proof.Unlimited {
		e.AnyNumberOf = append(e.AnyNumberOf, kind.String())
	}
}
