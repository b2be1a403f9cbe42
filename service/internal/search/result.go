package search

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Result is the result of a search.
type Result struct {
	Report *explorer.Report // the counts are those of the last round
	Path   *Path            // to the violation, or nil
	Work   history.Work     // up to the violation, before that was shrunk; otherwise all

	Complete []rules.Budget // the largest stages in which the complete search has found no violation
	Samples  int            // the number of random executions
	Endings  Endings
	Refusal  string       // why some of them could not be completed; empty if all were
	Reached  bounds.Bound // those that have kept the complete search from a move

	Clock        bounds.Clock    // of the last round
	Delays       []time.Duration // of the last round
	Patience     rules.Patience  // of the path, or else of the last round
	Refuted      string          // a property whose violation has disappeared with more patience, or empty
	Met          rules.Cases
	Concurrent   bool           // a process has several jobs, or has had several open calls
	StallFailed  bool           // time could not pass in a stall
	Errors       []JobError     // with which jobs have ended, sorted
	Unread       []string       // the properties that have read nothing
	Walked       bool           // merges were checked on random paths: see package merge
	InstantCalls bool           // the path of the violation would differ if calls took time
	Orphan       *schedule.Site // see process.Status; at an end
	Largest      string         // what has the most different states
}

// Endings counts the random executions that have not reached the end. See sample.Ending.
type Endings struct {
	Cut, GivenUp int
	Unmet        string // a property of the end that did not hold where one was given up; can be empty

	repeats int // were cut before they had made a new step, and do not count as samples
}

func (n *Endings) add(e *judge.Execution, ending sample.Ending, isNew bool) {
	switch {
	case ending == sample.Cut && isNew:
		n.Cut++
	case ending == sample.Cut:
		n.repeats++
	case ending == sample.GivenUp && e.Violated() == "":
		n.GivenUp++
		n.Unmet = cmp.Or(n.Unmet, e.Unmet(e.Point))
	}
}

// JobError is an error that is the result of a job.
type JobError struct {
	Text     string
	Expected bool // see process.Result
}

// Path is moves from the start, with the rules of their direct execution.
type Path struct {
	Rules *rules.Rules
	Moves []rules.Move
	Last  *rules.State // after them; only in a Result
}

// result returns the result of a search that has ended with a round.
func (r reporter) result() (*Result, error) {
	if r.sampler.err != nil {
		return nil, r.sampler.err
	}
	r.inspect()
	result := &Result{
		Complete: r.largestStages(), Samples: r.sampler.count - r.sampler.endings.repeats, Endings: r.sampler.endings, Refusal: r.sampler.refusal, Reached: r.reachedBounds(),
		Clock: r.rules.Clock, Delays: r.rules.Delays, Patience: r.rules.Patience, Refuted: r.refuted, Met: r.met | r.sampler.met, Walked: r.classes.Walked,
		Concurrent: r.several || len(r.Host.Jobs[0]) > 1, StallFailed: r.stallFailed, Errors: r.jobErrors(), Largest: r.largest(), Orphan: r.orphan,
	}
	result.Work = r.Meter.Work
	report, err := r.report()
	if err != nil {
		return nil, err
	}
	result.Report = report
	if e := r.violation; e != nil {
		result.Path = &Path{e.Rules, e.Moves, e.Last()}
		result.Work = r.foundAt
		result.InstantCalls = readsClock(e)
		result.Met = e.Last().Met
		result.Patience = patienceOf(e.Moves)
	} else if result.Refusal != "" && !report.Complete {
		return nil, errors.New(result.Refusal)
	}
	for i, p := range r.judge.All {
		if p.IsOfTest && !p.HasRead && r.evidence[i].tested+r.sampler.tested[i] > 0 {
			result.Unread = append(result.Unread, p.Name)
		}
	}
	return result, r.Host.Err()
}

// inspect shows the states of the last round to Test.Inspect. A property cannot collect them: it also sees
// the rounds with wrong guesses, whose states need not be reachable.
func (r reporter) inspect() {
	for i := 0; r.Inspect != nil && i < len(r.graph.vertices); i++ {
		v := r.graph.vertices[i]
		r.Inspect(r.graph.monitor.View(v.Point), v.isEnd)
	}
}

func (s *search) largestStages() (list []rules.Budget) {
	if s.options.Depth != nil {
		return nil
	}
	for i, b := range s.complete {
		if !slices.ContainsFunc(s.complete[i+1:], func(later rules.Budget) bool { return covers(later, b) }) {
			list = append(list, b)
		}
	}
	return list
}

func (s *search) reachedBounds() bounds.Bound {
	possible := s.Faults.Total()
	if s.Host.Control.Seen().Switches {
		possible += s.Preemptions
	}
	if s.Budget() < possible {
		return s.rules.Reached | bounds.Together
	}
	return s.rules.Reached
}

// addResult records the result of a job if it is an error.
func (s *search) addResult(j int, job rules.Job) {
	if job.Result != nil && !job.Succeeded() {
		s.errors[JobError{s.Jobs[j].Name + " ends: " + job.Result.Text, job.Result.Expected}] = true
	}
}

func (s *search) jobErrors() []JobError {
	all := slices.SortedFunc(maps.Keys(s.errors), func(a, b JobError) int {
		return cmp.Or(cmp.Compare(a.Text, b.Text), value.Flags(a.Expected)-value.Flags(b.Expected))
	})
	return slices.CompactFunc(all, func(a, b JobError) bool { return a.Text == b.Text })
}
