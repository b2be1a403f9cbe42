package explorer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/shift"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/sys/pace"
	"github.com/caulk-go/caulk/model"
)

// maxEffort is about half a year.
const maxEffort = 1_000_000

// spender runs the searches of an effort, with the user's options.
type spender struct {
	ctx      context.Context
	sys      *model.System
	opts     Options
	work     search.Work
	question effort.Question
	changed  error // why the smaller settings only have lower budgets, or nil
	started  time.Time
	spent    search.Work // by the searches that are over
	reported time.Time   // the time of the last call of Options.Progress
	searches int

	keepsOrder bool // see shift.Folder

	gauge    *pace.Gauge
	observed time.Time // when the gauge was last told the work

	// The clock of the gauge runs only during these searches, because those of another twin can come between them.
	searchTime  time.Duration // of those that are over
	searchBegan time.Time
}

// exploreWithEffort is Explore with an amount of work. spend is effort.Spend, except in tests that force a step.
func exploreWithEffort(ctx context.Context, sys *model.System, o Options, work search.Work, spend func(effort.Question) (*effort.Answer, error)) (*Report, error) {
	x, err := newSpender(ctx, sys, o, work)
	if err != nil {
		return nil, err
	}
	answer, err := spend(x.question)
	if err != nil {
		return nil, err
	}
	return x.report(answer)
}

func newSpender(ctx context.Context, sys *model.System, o Options, work search.Work) (*spender, error) {
	if err := checkEffort(o); err != nil {
		return nil, err
	}
	asked, err := prepare(ctx, sys, o) // it checks the system, and finds the properties by their names
	if err != nil {
		return nil, err
	}
	x := &spender{ctx: ctx, sys: sys, opts: o, work: work}
	q := &x.question
	*q = effort.Question{System: sys, Work: work, Schedule: effort.Schedule(), Seed: o.Seed, Symmetry: o.Symmetry, Shift: o.Shift, Search: x.search}
	q.StableCounts = o.StableCounts
	for _, p := range asked.Checker.Properties {
		q.Properties = append(q.Properties, p.Property)
	}
	if asked.Sys.Caller.PermitsOtherCallers(q.Properties) {
		q.Start = x.start
		q.Spare = o.Workers - 1
	}
	q.Space, x.changed = smaller.New(sys, o.Algorithm, smaller.Sizes)
	x.begin()
	return x, nil
}

// begin starts the clocks, and the count of the work.
func (x *spender) begin() {
	x.started, x.reported, x.spent = time.Now(), time.Now(), 0
	x.searchBegan = time.Now()
	x.gauge = pace.Start(int64(x.work), time.Duration(x.opts.Effort)*usualTime, x.searchClock)
}

// searchClock is the clock of the gauge.
func (x *spender) searchClock() time.Time {
	return time.Time{}.Add(x.searchTime + time.Since(x.searchBegan))
}

func checkEffort(o Options) error {
	if o.Effort < 0 || o.Effort > maxEffort {
		return fmt.Errorf("an effort of %d: it must be from 1 to %d", o.Effort, maxEffort)
	}
	for _, option := range []struct {
		isSet bool
		what  string
	}{
		{o.Search != BFS || o.Shard != Shard{}, "an order of search or a shard"},
		{o.Depth != nil || o.MaxStates > 0, "a limit on the depth or the states"},
		{o.KeepGoing, "continuing after a violation"},
		{o.Checkpoint != "" || o.Resume != "", "checkpoints"},
		{o.Group != nil, "several processes"},
	} {
		if option.isSet {
			return fmt.Errorf("an effort chooses its own searches, and cannot be combined with %s: omit one of the two", option.what)
		}
	}
	return nil
}

// search implements effort.Question.Search.
func (x *spender) search(t effort.Task) (*search.Search, error) {
	r, err := x.prepare(x.ctx, t)
	if err != nil {
		return nil, err
	}
	s := r.Search
	defer s.Enforce()()
	x.searchBegan = time.Now()
	s.Progress = func(p search.Progress) { x.showProgress(t.Step, s, p) }
	s.Sys.Caller.Pulse = func() { x.watchPace(t.Step, s) }
	x.showProgress(t.Step, s, search.Progress{}) // many searches take less than a second
	run := t.Hunt
	if run == nil {
		run = bfs.Explore
	}
	err = r.searchBy(run)
	s.Sys.Caller.Pulse = nil
	x.searchTime += time.Since(x.searchBegan)
	finished, err := x.finish(s, err)
	if errors.Is(err, shift.ErrOvertaken) {
		x.keepsOrder = true
		return x.search(t)
	}
	return finished, err
}

// prepare creates the search for a task.
func (x *spender) prepare(ctx context.Context, t effort.Task) (*reporter, error) {
	o := x.optionsOf(t.Hunt != nil, t.Symmetry)
	o.Seed, o.Properties = t.Seed, []string{}
	for _, p := range t.Properties {
		o.Properties = append(o.Properties, p.Name)
	}
	if o.MaxTime > 0 {
		o.MaxTime = max(1, o.MaxTime-time.Since(x.started))
	}
	s, err := prepare(ctx, t.System, o)
	if err != nil {
		return nil, err
	}
	if s.Shift != nil {
		s.Shift.KeepsOrder = x.keepsOrder
	}
	s.MaxWork = t.Work
	s.GivesUp = t.GivesUp
	return &reporter{retracer: retracer{Search: s, opts: o}}, nil
}

// finish counts a search that has ended with an error or nil, and returns the results of effort.Question.Search.
func (x *spender) finish(s *search.Search, err error) (*search.Search, error) {
	x.spent += s.Work()
	x.searches++
	if err := cmp.Or(err, s.Checker.Err); err != nil {
		return nil, err
	}
	return s, nil
}

// optionsOf returns the options of one search.
func (x *spender) optionsOf(isHunt, symmetry bool) Options {
	o := x.opts
	o.Symmetry = symmetry
	if isHunt {
		o.Search, o.Shift = Random, false
	}
	return o
}
