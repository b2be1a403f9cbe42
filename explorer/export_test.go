package explorer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/sys/sweeps"
	"github.com/caulk-go/caulk/model"
)

// searched is a search that is over, and was not reported.
func searched(ctx context.Context, sys *model.System, o Options) (*reporter, error) {
	o.HandlerTime, o.Workers = call.DefaultLimit, 1
	s, err := prepare(ctx, sys, o)
	if err != nil {
		return nil, err
	}
	r := &reporter{retracer: retracer{Search: s, opts: o}}
	return r, r.search()
}

// Packing says how states are packed at the end of a search.
func Packing(ctx context.Context, sys model.System, o Options) (words int, sparse bool, err error) {
	r, err := searched(ctx, &sys, o)
	if err != nil {
		return 0, false, err
	}
	words, sparse = r.Found.(interface{ Packing() (int, bool) }).Packing()
	return words, sparse, nil
}

// ExploreReduced is Explore, but the reduction begins at so many states, and removes dead
// messages even if few states go.
func ExploreReduced(ctx context.Context, sys model.System, o Options, from int64) (*Report, error) {
	o.HandlerTime, o.Workers = call.DefaultLimit, max(1, o.Workers)
	s, err := prepare(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	s.ReduceFrom, s.ReduceAlways = from, true
	return explore(s, o, onlyCopies)
}

// ExploreWithWork is Explore with an effort of 1, of which the work is another. Unless only is nil, the search breadth first stops at once,
// or at Options.Depth, and the strategies of these kinds get all other work.
func ExploreWithWork(ctx context.Context, sys model.System, o Options, work int64, only []schedule.Kind) (*Report, error) {
	x, err := spenderWith(ctx, &sys, o, search.Work(work), only)
	if err != nil {
		return nil, err
	}
	return x.spend(onlyCopies)
}

// SpendEffort is Explore with an effort whose unit is some work.
func SpendEffort(ctx context.Context, sys model.System, o Options, work int64) (*Report, error) {
	return spendEffort(sweeps.Scope(ctx), sys, o.withDefaults(), search.Work(work), onlyCopies)
}

// FollowViolation reports whether the path to the violation of the first property of a system violates one in another.
func FollowViolation(ctx context.Context, from, in model.System) (bool, error) {
	found, err := searched(ctx, &from, Options{})
	if err != nil {
		return false, err
	}
	s, err := prepare(ctx, &in, Options{}.withDefaults())
	if err != nil {
		return false, err
	}
	err = hunt.Follow(s, hunt.ScriptOf(found.Search, 0), false)
	return s.Violated() != "", err
}

func spenderWith(ctx context.Context, sys *model.System, o Options, unit search.Work, only []schedule.Kind) (*spender, error) {
	o.Effort, o.HandlerTime, o.Workers = max(1, o.Effort), cmp.Or(o.HandlerTime, call.DefaultLimit), max(1, o.Workers)
	depth := o.Depth
	o.Depth = nil
	x, err := newSpender(sweeps.Scope(ctx), sys, o, unit)
	if err != nil || only == nil {
		return x, err
	}
	q := &x.question
	q.Strategies = slices.DeleteFunc(q.Strategies, func(s effort.Strategy) bool { return !slices.Contains(only, s.Kind) })
	if slices.Contains(only, schedule.BreadthFirst) {
		q.HeadStart = 1
		return x, nil
	}
	first := effort.Strategy{Kind: schedule.BreadthFirst, Run: func(e *effort.Effort, t *effort.Turn) error {
		s, err := t.Search(effort.Task{System: sys, Properties: q.Properties, Work: 1, Explore: func(s *search.Search) error {
			if depth != nil {
				s.MaxDepth, s.MaxWork = depth, 0
			}
			return bfs.Explore(s)
		}})
		if err != nil {
			return err
		}
		e.Show(s)
		e.Tell(e.Slot(), verdict.Of(s, true))
		return nil
	}}
	q.Strategies = slices.Insert(q.Strategies, 0, first)
	return x, nil
}

// ExploreInHunts spends the work of some hunts on them alone.
func ExploreInHunts(ctx context.Context, sys model.System, o Options, hunts int, each search.Work) (*Report, error) {
	o.Effort = hunts
	return ExploreWithWork(ctx, sys, o, int64(each), []schedule.Kind{schedule.Hunting})
}

// WrongGuesses returns how often ExploreReduced starts again, because a removed message was not dead.
func WrongGuesses(ctx context.Context, sys model.System, o Options, from int64) (int, error) {
	o.HandlerTime, o.Workers = call.DefaultLimit, 1
	s, err := prepare(ctx, &sys, o)
	if err != nil {
		return 0, err
	}
	s.ReduceFrom, s.ReduceAlways = from, true
	_, err = explore(s, o, onlyCopies)
	return s.WrongGuesses, err
}

// ExploreShortOfMemory is Explore, but when the search is over no memory is left.
func ExploreShortOfMemory(ctx context.Context, sys model.System, o Options) (*Report, error) {
	r, err := searched(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	r.MaxMemory = 1
	return r.report()
}

// GrowingAfter returns Progress.Growing after each of these times, in a search that has ended.
func GrowingAfter(ctx context.Context, sys model.System, o Options, times ...time.Duration) (growing [][]string, err error) {
	o.Progress = func(p Progress) { growing = append(growing, p.Growing) }
	r, err := searched(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	growing = nil // a slow search has had its own progress
	show := r.progress()
	for _, t := range times {
		show(search.Progress{Elapsed: t, Frontier: 1})
	}
	return growing, nil
}

// ExploreWithFewShifts is Explore with Options.Shift, but compares states only with the shifts that need no budget.
func ExploreWithFewShifts(ctx context.Context, sys model.System, o Options) (*Report, error) {
	o.HandlerTime, o.Workers, o.Shift = call.DefaultLimit, 1, true
	s, err := prepare(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	s.Shift.Budget = 0
	return explore(s, o, onlyCopies)
}

// ExploreTwinsWithWork is ExploreTwins with another amount of work.
func ExploreTwinsWithWork(ctx context.Context, broken, fixed Twin, work int64) (*TwinsReport, error) {
	return exploreTwins(ctx, broken, fixed, Options{Effort: 1, Workers: 1}.withDefaults(), search.Work(work), onlyCopies)
}

// ExploreTwinsWith is ExploreTwinsWithWork with options.
func ExploreTwinsWith(ctx context.Context, broken, fixed Twin, o Options, work int64) (*TwinsReport, error) {
	return exploreTwins(ctx, broken, fixed, o.withDefaults(), search.Work(work), onlyCopies)
}

// ExploreCopies is Explore without the runs as plain Go.
func ExploreCopies(ctx context.Context, sys model.System, o Options) (*Report, error) {
	return exploreIn(ctx, sys, o, onlyCopies)
}
