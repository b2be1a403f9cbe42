package search

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
)

// round is one run of the explorer, with one set of guesses.
type round struct {
	*search
	graph    *graph
	inert    *inert
	keys     keyer
	assumed  premises
	abort    func()
	scratch  []*scratch // for each depth of successors
	path     [maxLocalMoves]rules.Move
	errors   map[jobResult]bool
	deadline bool           // a call has had a deadline
	several  bool           // a process has had several open calls
	orphan   *schedule.Site // the first at an end
	reported time.Time
}

// scratch is memory that is used again and again. Most successors are known already, and need no copy.
type scratch struct {
	moves []rules.Move
	next  rules.State
}

// maxLocalMoves limits the moves to one successor. A wrong guess can make a cycle of local moves.
const maxLocalMoves = 64

type jobResult struct {
	job    int
	result *process.Result
}

// premises are what a round takes for granted until it sees otherwise.
type premises struct {
	met          rules.Cases
	readsResults bool
	triesLocks   bool
}

func (s *search) premises() premises {
	return premises{s.rules.Met & (rules.FailureWithoutFault | rules.RetriedConflict | rules.CrashChangedData), s.judge.readsResults, s.Host.Control.Seen().TryLock}
}

func newRound(s *search) *round {
	r := &round{search: s, assumed: s.premises(), errors: map[jobResult]bool{}, reported: time.Now()}
	r.inert = &inert{rules: s.rules, changes: s.changes, known: map[inertKey]inertness{}}
	anonymous := !s.Host.Habits().Identity && r.assumed.met&rules.CrashChangedData == 0
	r.keys = keyer{
		test:      &s.Test.Test,
		timeless:  s.rules.Clock == rules.NoClock && s.takes(Merging),
		lives:     !anonymous,
		results:   r.assumed.readsResults,
		symmetric: anonymous && !r.assumed.readsResults && s.takes(Symmetry) && len(s.Host.Jobs) > 1,
	}
	s.judge.checks = 0
	return r
}

// isOutdated reports whether a premise of the round has turned out to be false.
func (r *round) isOutdated() bool { return r.premises() != r.assumed }

// needsClock reports whether the round has seen, without any probe, that time matters.
func (r *round) needsClock() bool {
	table := r.rules.Table
	switch {
	case table.TicksReadClock || table.Resolution%time.Millisecond != 0:
		return r.rules.Clock < rules.FineClock
	case r.deadline || table.Resolution > 0 || r.Host.Control.Seen().Clock: // the fine clock differs from the coarse one by less than a millisecond
		return r.rules.Clock == rules.NoClock
	}
	return false
}

// explore runs the explorer.
func (r *round) explore(o explorer.Options) (*explorer.Report, error) {
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	r.abort = cancel
	r.graph = newGraph(r.rules, &r.keys, r.expand, r.options.Graph != explorer.NoGraph)
	r.graph.ordered = r.options.Search == explorer.BFS && !r.options.KeepGoing
	r.graph.add(r.start())

	o = r.judge.options(o)
	if o.MaxTime > 0 {
		o.MaxTime = max(o.MaxTime-time.Since(r.began), time.Nanosecond)
	}
	if o.Progress != nil {
		o.Progress = r.progress
	}
	return explorer.Explore(ctx, r.graph.system(r.judge), o)
}

func (r *round) start() *rules.State {
	r.classes.inState(&rules.State{})
	return r.rules.Start()
}

func (r *round) progress(p explorer.Progress) {
	p.Elapsed = time.Since(r.began)
	p.States += r.earlier
	p.Growing = nil // the number of the state always grows
	r.reported = time.Now()
	r.options.Progress(p)
}

// expand lists the successors of a state for the explorer.
func (r *round) expand(s *rules.State, yield successorFunc) {
	if r.rules.Table.Err() != nil || r.isOutdated() || r.needsClock() {
		r.abort()
		return
	}
	r.successors(s, r.path[:0], yield)
}

// successors yields the states after each move of a state, and after the local moves that follow it.
// The states between have the same data as the last, so properties need not see them.
func (r *round) successors(s *rules.State, path []rules.Move, yield successorFunc) {
	depth := len(path)
	r.classes.inState(s)
	local := r.localProcess(s)
	if depth == maxLocalMoves || depth > 0 && local < 0 && !r.isForced(s) {
		yield(path, s)
		return
	}
	if depth == len(r.scratch) {
		r.scratch = append(r.scratch, &scratch{})
	}
	memory := r.scratch[depth]
	memory.moves = r.rules.Moves(memory.moves[:0], s)
	if depth > 0 { // of equally short paths, the first is shown, and a crash is the easiest fault to follow
		slices.SortStableFunc(memory.moves, func(a, b rules.Move) int { return flags(b.Kind == rules.Crash) - flags(a.Kind == rules.Crash) })
	}
	path = append(path, rules.Move{})
	for _, m := range memory.moves {
		if local >= 0 && m.Process != local || r.stallsInVain(s, m) || r.preemptsInVain(s, m) {
			continue
		}
		r.classes.inMove(s, m)
		next := r.rules.ApplyInto(&memory.next, s, m)
		if next == nil {
			return // only longer stalls follow
		}
		r.classes.inState(next)
		r.observe(s, m, next)
		if r.takes(DeadStrays) {
			r.inert.dropDeadStrays(next)
		}
		r.classes.mergeStrays(s, next)
		path[depth] = m
		r.successors(next, path, yield)
	}
}

// isForced reports whether a state is in a turn of a loop, and has only one move, which changes no data. Making
// this at once keeps paths short, and lets the process run on without a replay.
func (r *round) isForced(s *rules.State) bool {
	if !s.Rest.Idle || s.Rest.Over || !r.takes(LocalMoves) {
		return false
	}
	moves := r.rules.Moves(nil, s)
	if len(moves) != 1 {
		return false
	}
	switch m := moves[0]; m.Kind {
	case rules.Wait: // paths meet between two rungs
		return s.Rest.Until != 0 && slices.Equal(r.rules.Apply(s, m).Data, s.Data)
	case rules.Effect, rules.Answer:
		return slices.Equal(r.rules.Apply(s, m).Data, s.Data)
	}
	return false
}

// observe records what a move shows.
func (r *round) observe(before *rules.State, m rules.Move, after *rules.State) {
	if len(before.Data) > 0 && &before.Data[0] != &after.Data[0] {
		r.changes.add(before.Data, after.Data)
		r.worlds.add(r.changes, before.Data, after.Data)
	}
	if m.Kind == rules.End && after.Jobs[m.Job].Result != nil && !after.Jobs[m.Job].Succeeded() {
		r.errors[jobResult{m.Job, after.Jobs[m.Job].Result}] = true
	}
	for i := 0; after.Rest.Over && r.orphan == nil && i < len(after.Processes); i++ {
		r.orphan = after.Processes[i].Orphan
	}
	if m.Process >= 0 {
		calls := before.Processes[m.Process].Calls
		r.several = r.several || len(calls) > 1
		r.deadline = r.deadline || slices.ContainsFunc(calls, func(o process.Open) bool { return o.Deadline > 0 })
	}
}

var errStopped = errors.New("the search was stopped")

func (s *search) isLate() bool {
	return s.ctx.Err() != nil || s.options.MaxTime > 0 && time.Since(s.began) > s.options.MaxTime
}

// poll is called often while guesses are checked. It returns an error if that must end.
func (r *round) poll() error {
	if r.options.Progress != nil && time.Since(r.reported) > time.Second {
		r.progress(explorer.Progress{States: int64(len(r.graph.vertices))})
	}
	if r.isLate() {
		return errStopped
	}
	return r.rules.Table.Err()
}
