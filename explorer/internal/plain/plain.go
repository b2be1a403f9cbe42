// Package plain samples runs in which handlers are called as plain Go, and compares each move with the one that a search makes.
//
// A search knows only the encodings of values, so handlers get copies, which lack all that equal values can differ in: nil or empty,
// the sign of a zero, a time zone, a capacity, a shared array. Code that depends on one of these has runs that no search sees. One rule
// notices them all: from the same state, a move must have the same result with the originals as with copies. If it does not, the run
// goes on as plain Go, to find out whether the difference matters.
//
// Searches and real nodes promise one form of an empty slice, an empty map and a zero. A failure that only another form causes is
// therefore no violation, and is reported apart.
//
// The many calls with equal arguments also expose a handler that is only seldom impure, as one is that takes the first key of a map.
package plain

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Options limit a sample. Its result depends only on them and on the system, unless the context ends it.
type Options struct {
	Work   search.Work // confirming and shortening a violation takes more
	Moves  int64       // of all runs together, with one for each start
	Length int         // the most moves of one run

	// ReportsAll also asks for the violations that a search could find. They have no Difference.
	ReportsAll bool

	// Suspect is the violation of a similar system, or nil. The first run follows its steps.
	Suspect *Violation

	Seed        uint64
	HandlerTime time.Duration
}

// Result is what a sample has found.
type Result struct {
	Difference string     // a clause about the first, or about that of a failure; empty if all runs are those of the search
	Violation  *Violation // or nil
	OfForms    *Violation // the first failure that only the form of an empty slice or map, or -0, causes; nil if there is a Violation
	IsCut      bool       // the context has ended the sample

	Moves int64
	Work  search.Work
}

// Violation is a run that violates a property. Package trace has replayed it.
type Violation struct {
	Property string // empty if a handler panics
	Reason   string
	Start    int // an index into System.AllStarts
	Steps    []trace.Step
}

// Error is an error of user code, which has happened after some steps.
type Error struct {
	Err   error
	Steps []trace.Step
}

func (e *Error) Error() string { return e.Err.Error() }

// shareOfRepetitions divides the work for a system whose copies lose nothing. It still makes as many moves as another.
const shareOfRepetitions = 3

// sampler makes the runs.
type sampler struct {
	ctx           context.Context
	sys           *model.System
	caller        *call.Caller
	copies, plain *stepper.Stepper
	rng           *rand.Rand

	hasEnds       bool // a property can be violated by a run that ends
	hasCountdowns bool
	reportsAll    bool // see Options

	// A failure ends its run. So every second run passes over the properties that have failed by a form, which would hide all others.
	failedByForms map[string]bool
	passesOver    bool

	isConfirming bool // every difference is repeated, and not only the first
	current      *run
	difference   string // the first of all runs
	moves        int64
	overhead     search.Work // what the Usage of the caller leaves out
}

// Sample makes random runs of a system, in which it checks all properties. By default, it reports no
// violation that a search could find, too: that would be beyond the limits which the user has set.
// An *Error means that user code is not pure, or does not return.
func Sample(ctx context.Context, sys *model.System, o Options) (Result, error) {
	if !slices.ContainsFunc(sys.Agents, call.GetsCopies) {
		return Result{}, nil
	}
	caller, err := call.New(sys, o.HandlerTime)
	if err != nil {
		return Result{}, err
	}
	s := &sampler{ctx: ctx, sys: sys, caller: caller, rng: rand.New(rand.NewPCG(o.Seed, 5)), reportsAll: o.ReportsAll}
	s.copies = stepper.With(caller, sys, o.HandlerTime)
	s.plain = s.copies.AsPlainGo()
	if caller.AreCopiesExact() && o.Suspect == nil { // only the repetition of calls is left to do
		s.sys = new(*sys)
		s.sys.Properties = nil
		s.copies = stepper.With(caller, s.sys, o.HandlerTime)
		s.plain = s.copies
		o.Work /= shareOfRepetitions
	}
	s.hasEnds = slices.ContainsFunc(s.sys.Properties, func(p model.Property) bool { return p.Kind == model.KindAtEnd || p.Kind.Liveness() })
	s.hasCountdowns = sys.HasCountdowns()
	var result Result
	err = caller.Watched(func() (err error) {
		result, err = s.sample(o)
		return err
	})
	if err != nil {
		return Result{}, &Error{err, s.current.steps()}
	}
	return result, nil
}

func (s *sampler) sample(o Options) (Result, error) {
	hasWork := func() bool { return s.moves < o.Moves && s.work() < o.Work }
	canContinue := func() bool { return hasWork() && s.ctx.Err() == nil }
	var ofForms *Violation
	s.failedByForms = map[string]bool{}
	for canContinue() {
		s.passesOver = !s.passesOver
		r, err := s.beginLike(o.Suspect)
		o.Suspect = nil
		for err == nil && !r.isOver && len(r.path) < o.Length && canContinue() {
			err = r.advance()
		}
		hasFailed := err == nil && r.failure != nil
		isOfForms := hasFailed && s.isCausedByForms(r)
		isKnown := isOfForms && ofForms != nil
		if hasFailed && !isKnown {
			var found *Violation
			r, found, err = s.confirm(r, isOfForms)
			switch {
			case found != nil && isOfForms: // a later run can still have a violation
				ofForms, s.difference = found, r.difference
			case found != nil:
				return Result{Difference: r.difference, Violation: found, Moves: s.moves, Work: s.work()}, nil
			}
		}
		if isRefusal(err) {
			return Result{}, err
		}
		if isOfForms && ofForms != nil {
			s.failedByForms[r.failure.Property] = true
		}
	}
	return Result{Difference: s.difference, OfForms: ofForms, IsCut: hasWork(), Moves: s.moves, Work: s.work()}, nil
}

// beginLike returns a run that has made the steps of a violation, as far as they are possible. For
// nil, it returns one at a random start.
func (s *sampler) beginLike(suspect *Violation) (*run, error) {
	if suspect == nil {
		return s.begin(s.rng.IntN(len(s.sys.AllStarts())))
	}
	r, err := s.begin(suspect.Start)
	for _, step := range suspect.Steps {
		if err != nil || r.isOver {
			break
		}
		moves, _ := s.plain.Moves(r.at) // the run meets any error itself
		choice, missing := stepper.Find(moves, step.Label, step.Body)
		if missing != nil {
			break
		}
		err = r.repeat(choice)
	}
	return r, err
}

// isRefusal reports whether an error ends the sample. Any other ends only its run, which has gone beyond the limits of the search, or has a difference.
func isRefusal(err error) bool {
	_, isImpure := errors.AsType[*call.ImpureError](err)
	return isImpure
}
