// Package search decides which plans of a test are executed, and shrinks one that fails.
//
// The sequence of plans depends only on the seed and on the results of earlier plans, and the search ends after an amount of
// counted work. So its report is the same on every machine, and with any number of processes.
package search

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Executor executes plans: it is a *world.Test.
type Executor interface {
	Execute(plan.Plan, world.Options) *world.Result
}

// Search is a test, and how much of it is tried.
type Search struct {
	Test     Executor
	Duration time.Duration
	Faults   []plan.Kind
	Drift    int64 // see plan.Noise
	Lost     int   // see sim.Options
	Seed     uint64

	Skew      time.Duration // the most by which a wall clock is wrong
	Zeros     bool          // see plan.Noise
	LostNames bool          // see plan.Noise

	SmallBuffers bool // some plans have plan.Noise.Buffers

	IsIsolated bool // see sim.Options.Isolate

	Work       int64     // unless there are Executions
	Executions int       // without the follow-ups of nestingPlanner
	Deadline   time.Time // also ends the shrinking of a failure; can be zero

	// Near, unless it is nil, is a plan of which all executions but the first are variants.
	Near *plan.Plan

	// KeepsSteps says that a failure is not shrunk.
	KeepsSteps bool

	// Helpers starts other processes that Serve the same test. It can be nil.
	Helpers func() []Helper

	// Progress is called after each execution. It can be nil.
	Progress func(*Report)

	// Found is called once with a violation before it is shrunk, which can take long. It can be nil.
	Found func(property, reason string)

	// Late is called with the simplest failing plan so far, if the Deadline may leave no time to tell it. It can be nil.
	Late func(plan.Plan)
}

// WorkPerEffort is the work of an effort of 1, calibrated to the time in docs/algorithms/effort.md.
const WorkPerEffort = 110_000_000

// Report is what a search has done.
type Report struct {
	Shape      plan.Shape
	Trusted    []world.Trust
	Executions int
	followUps  int // among them
	Work       int64
	Simulated  time.Duration
	Hash       uint64 // of all traces

	Faults, Actions []int // as in world.Result, summed
	Returns         []int // the same
	Lost, GaveUp    int   // the same
	Unstarted       int   // executions with world.Result.IsUnstarted
	Goals           []int // the executions that have reached each
	States          int
	Sweeps          int
	Repeated        int  // executions whose traces were compared
	HasTraffic      bool // as in world.Result, in any execution
	HasBlockedWrite bool // the same
	IsLate          bool // it has ended at the Deadline

	Subtests Subtests

	// Example is the first of the plans that have actions, and the fewest faults. If there is none, it is the first plan.
	Example plan.Plan

	Failure *Failure // or nil
	Varies  string   // the first world.Result.Varies
	Lacks   []string // as in world.Result, of all executions, sorted
	Nested  []string // the world.Nesting.Lines of all executions, sorted
	Unused  string   // why a helper was of no use; can be empty
}

// Failure is an execution with a violation. Its result is told.
type Failure struct {
	Plan plan.Plan
	*world.Result
	Original int          // the steps before shrinking
	Race     bubble.Stack // see findRace
	IsLate   bool         // the Deadline has ended the shrinking
}

// Refusal is an execution that cannot be simulated, or that differs when it is repeated.
type Refusal struct {
	Plan   plan.Plan
	Reason string
	CallsC bool // that is the reason
}

func (r *Refusal) Error() string { return r.Reason }

const (
	// lookahead is how many plans are made before the result of the first of them is read. They can run in parallel.
	lookahead = 64

	// The first executions are repeated, and then one of so many.
	firstRepeats = 4
	repeatEvery  = 50

	// helpAfter is the work after which other processes are worth their start.
	helpAfter = WorkPerEffort / 30
)

// Run searches. An error is a *Refusal; the report is then that of the executions before.
func (s *Search) Run() (*Report, error) {
	r := s.newRunner()
	found := s.foundOnce()
	r.found = found
	calm := plan.Plan{Seed: s.Seed}
	first := r.run(job{Plan: calm, Repeats: true})
	report := &Report{Shape: first.Shape, Faults: make([]int, len(first.Faults)), Actions: make([]int, len(first.Actions)), Goals: make([]int, len(first.Goals))}
	report.Returns = make([]int, len(first.Returns))
	report.Trusted = first.Trusted
	plans := newPlanner(s, first)
	nestings := &nestingPlanner{tries: map[string]int{}}
	pool := &pool{runner: r, greeting: greetingOf(first)}
	defer pool.close()

	j, result := job{Plan: calm, Repeats: true}, first
	for made := 1; ; j, result = pool.take() {
		if err := refusalOf(j.Plan, result, first.Shape); err != nil {
			return report, err
		}
		if !j.isFollowUp {
			plans.learn(j.Plan, result)
		}
		report.add(j, result, plans)
		report.Unused = pool.complaint
		if result.Fails() {
			found(result)
			pool.close()
			return report, s.explain(r, report, j.Plan, result, calm, first)
		}
		if s.isDone(report) {
			return report, nil
		}
		if s.Helpers != nil && report.Work >= helpAfter && report.Work-result.Work < helpAfter {
			pool.enlist(s.Helpers())
		}
		if len(pool.helpers) > 0 {
			r.found = nil // this process now also executes plans ahead of their turn, which may never count
		}
		for ; len(pool.jobs) < lookahead && (s.Executions == 0 || made < s.Executions); made++ {
			next := plans.next()
			next.MustStart = !first.IsUnstarted
			pool.add(job{Plan: next, Repeats: made < firstRepeats || made%repeatEvery == 0})
		}
		if j.isFollowUp || !slices.Contains(s.Faults, plan.Stall) {
			continue
		}
		if next, isDue := nestings.follow(j.Plan, result); isDue {
			next.MustStart = !first.IsUnstarted
			pool.addFirst(job{Plan: next, isFollowUp: true})
		}
	}
}

// foundOnce returns a function that passes its first result to Found.
func (s *Search) foundOnce() func(*world.Result) {
	tell := s.Found
	return func(r *world.Result) {
		if tell != nil {
			tell(r.Property, r.Reason)
			tell = nil
		}
	}
}

func (s *Search) isDone(r *Report) bool {
	if s.Progress != nil {
		s.Progress(r)
	}
	hasAllExecutions := s.Executions > 0 && r.Planned() >= s.Executions
	hasSpentWork := s.Executions == 0 && r.Work >= s.Work
	if hasAllExecutions || hasSpentWork {
		return true
	}
	r.IsLate = !s.Deadline.IsZero() && time.Now().After(s.Deadline)
	return r.IsLate
}

func refusalOf(p plan.Plan, r *world.Result, shape plan.Shape) error {
	switch {
	case r.Refusal != "":
		return &Refusal{p, r.Refusal, r.CallsC}
	case !r.Fails() && !r.Shape.Equal(shape):
		return &Refusal{Plan: p, Reason: "the setup declares other nodes, actions, checks or goals than in the first execution: it must always declare the same"}
	}
	return nil
}

// Planned returns the number of executions that count against Search.Executions.
func (r *Report) Planned() int { return r.Executions - r.followUps }

func (r *Report) add(j job, result *world.Result, plans *planner) {
	r.Executions++
	r.Work += result.Work
	r.Simulated += result.Simulated
	r.Hash = r.Hash*31 + result.Hash
	r.Varies = cmp.Or(r.Varies, result.Varies)
	r.States, r.Sweeps = len(plans.guide.states), plans.sweeps
	if r.Executions == 1 || disorder(j.Plan) < disorder(r.Example) {
		r.Example = j.Plan
	}
	if j.isFollowUp {
		r.followUps++
	}
	if j.Repeats {
		r.Repeated++
	}
	if result.Fails() { // it can have ended in the setup
		return
	}
	for i, n := range result.Faults {
		r.Faults[i] += n
	}
	for i, n := range result.Actions {
		r.Actions[i] += n
		r.Returns[i] += result.Returns[i]
	}
	r.Subtests.add(result.Subtests)
	r.HasTraffic = r.HasTraffic || result.HasTraffic
	r.HasBlockedWrite = r.HasBlockedWrite || result.HasBlockedWrite
	for _, n := range result.Nestings {
		r.Nested = slices.Compact(slices.Sorted(slices.Values(append(r.Nested, n.Lines))))
	}
	r.Lost += result.Lost
	r.GaveUp += result.GaveUp
	r.Lacks = slices.Compact(slices.Sorted(slices.Values(append(r.Lacks, result.Lacks...))))
	if result.IsUnstarted {
		r.Unstarted++
	}
	for i, isReached := range result.Goals {
		if isReached {
			r.Goals[i]++
		}
	}
}

// disorder returns the number of the faults of a plan, or more than any if it has no action.
func disorder(p plan.Plan) int {
	faults := len(slices.DeleteFunc(slices.Clone(p.Steps), func(s plan.Step) bool { return s.Kind == plan.Action }))
	if faults == len(p.Steps) {
		return math.MaxInt
	}
	return faults
}

// explain shrinks and tells a failure. It first makes sure that the executions so far have left nothing behind that could cause it.
func (s *Search) explain(r *runner, report *Report, p plan.Plan, result *world.Result, calm plan.Plan, first *world.Result) (err error) {
	original := len(p.Steps)
	clock := &timer{deadline: s.Deadline, slowest: result.Took}
	if !result.WasStuck && !s.KeepsSteps {
		again := r.test.Execute(calm, world.Options{Traces: true})
		if again.Hash != first.Hash {
			return &Refusal{Plan: calm, Reason: r.difference(first, again)}
		}
		p = shrink(r.test, p, result, clock)
	}
	if clock.isLate && s.Late != nil {
		s.Late(p)
	}
	report.Failure, err = Replay(r.test, p, world.Options{})
	if err != nil {
		return err
	}
	if report.Failure == nil {
		return &Refusal{Plan: p, Reason: r.unrepeatable(result)}
	}
	report.Failure.Original = original
	report.Failure.IsLate = clock.isLate
	if !s.KeepsSteps {
		report.Failure.Race = findRace(r.test, report.Failure, clock)
	}
	return nil
}

// ErrMisfit means that a plan was made for another test.
var ErrMisfit = errors.New("the test has changed")

// Replay executes one plan, and tells it. The failure is nil if it has no violation.
func Replay(test Executor, p plan.Plan, o world.Options) (*Failure, error) {
	o.Tells = true
	result := test.Execute(p, o)
	switch misfit := p.Fits(result.Shape); {
	case result.Refusal != "":
		return nil, &Refusal{p, result.Refusal, result.CallsC}
	case result.Fails():
		return &Failure{Plan: p, Result: result, Original: len(p.Steps)}, nil
	case misfit != nil:
		return nil, fmt.Errorf("%w: %w", ErrMisfit, misfit)
	}
	return nil, nil
}
