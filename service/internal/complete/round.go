package complete

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/graph"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/strategy"
	"github.com/caulk-go/caulk/service/internal/value"
)

// round is one search breadth first, of one stage and with one set of guesses.
type round struct {
	*Search
	stage   stage
	graph   *graph.Graph
	inert   *inert
	keys    graph.Keys
	assumed premises
	scratch []*scratch // for each depth of successors
	path    [maxLocalMoves]rules.Move

	pause    func() // returns in the next turn, or when the search is closed
	isClosed bool
	outcome  strategy.Outcome // of run
	err      error

	Observed
	next        int             // the first vertex that has not been expanded
	cut         *explorer.Bound // the limit that has ended it, or nil
	tested      []int64         // of each property
	reached     []uint32        // of each property: the first vertex, or graph.None
	errors      map[jobResult]rules.Job
	hasBacklog  bool // a move was left out for process.Backlog, so the stage is out of reach
	hasDeadline bool // a call has had one
}

type jobResult struct {
	job    int
	result *process.Result
}

// premises are what a round takes for granted until it sees otherwise.
type premises struct {
	met          rules.Cases
	readsResults bool
	triesLocks   bool
	hidesLocks   int // the number of such fakes
}

func (s *Search) premises() premises {
	p := premises{
		met:          s.evidence.Met & (rules.FailureWithoutFault | rules.NewRestarted | rules.RetriedConflict | rules.CrashChangedData),
		readsResults: s.Judge.ReadsResults,
		triesLocks:   s.Host.Control.Seen().TryLock,
	}
	for _, f := range s.Host.Fakes {
		p.hidesLocks += value.Flags(f.HidesLocks())
	}
	return p
}

func (s *Search) newRound(of stage) *round {
	r := &round{Search: s, stage: of, assumed: s.premises(), errors: map[jobResult]rules.Job{}}
	r.inert = &inert{rules: s.rules, changes: s.changes, known: map[inertKey]inertness{}}
	anonymous := !s.Host.Features().Identity && r.assumed.met&rules.CrashChangedData == 0
	r.keys = graph.Keys{
		Test:      &s.Test.Test,
		Timeless:  s.rules.Clock == bounds.NoClock && s.Takes(setup.Merging),
		Lives:     !anonymous,
		Results:   r.assumed.readsResults,
		Symmetric: anonymous && !r.assumed.readsResults && s.Takes(setup.Symmetry) && len(s.Host.Jobs) > 1,
	}
	r.Concurrent = len(s.Host.Jobs[0]) > 1
	r.tested = make([]int64, len(s.Judge.All))
	r.reached = slices.Repeat([]uint32{graph.None}, len(s.Judge.All))
	r.graph = graph.New(s.Judge.Monitor(s.rules.Rules, s.Options.Properties), &r.keys, r.saw)
	s.Judge.Suspect()
	return r
}

// growth is how many times as large as the one before a stage is at least.
const growth = 3

// run searches once, confirms a violation, and checks the guesses. Only its last lines make a stage complete.
func (r *round) run() (strategy.Outcome, error) {
	began := r.turn.Used()
	r.explore()
	switch err := cmp.Or(r.rules.Table.Err(), r.Host.Err()); {
	case err != nil || r.isClosed:
		return strategy.Outcome{Kind: strategy.Done}, err
	case r.needsClock():
		return strategy.Outcome{Kind: strategy.NeedsClock}, nil
	case r.isOutdated():
		return strategy.Outcome{Kind: strategy.Again}, nil
	}

	found, err := r.confirm()
	if err != nil || found.Kind == strategy.NeedsPatience {
		return found, err
	}
	isCut := r.cut != nil && r.cut.Name != explorer.BoundDepth // a round is complete up to its depth
	stopsAtViolation := found.Kind == strategy.Violated && !r.Options.KeepGoing
	stopsAtLimit := isCut && found.Kind != strategy.FalseAlarm
	if stopsAtViolation || stopsAtLimit {
		return r.endSearch(found), nil
	}

	areRight, noticesTime, err := r.checkGuesses()
	switch {
	case errors.Is(err, errStopped):
		r.cut = cmp.Or(r.LimitOfTime(), r.effortBound())
		return r.endSearch(found), nil
	case err != nil || !areRight:
		return strategy.Outcome{Kind: strategy.Again}, err
	case noticesTime:
		return strategy.Outcome{Kind: strategy.NeedsClock}, nil
	case found.Kind == strategy.FalseAlarm: // no guess of the round explains it
		return found, nil
	case found.Kind == strategy.Violated:
		return r.endSearch(found), nil
	}

	r.addEvidence()
	r.completed = append(r.completed, r.stage.Budget)
	r.needed = r.turn.Used() + growth*(r.turn.Used()-began)
	return strategy.Outcome{Kind: strategy.Again}, nil
}

// confirm executes the path to the first violation directly. If the round has none, the outcome is Done.
func (r *round) confirm() (strategy.Outcome, error) {
	n := r.graph.Violating
	if n == graph.None {
		return strategy.Outcome{Kind: strategy.Done}, nil
	}
	moves, _ := r.unfold(n)
	return r.ConfirmShortest(moves, r.graph.Vertices[n].Failures[0].Property, r.precision)
}

// endSearch returns the outcome of a round that no other follows, given that of confirm.
func (r *round) endSearch(found strategy.Outcome) strategy.Outcome {
	r.addEvidence()
	if found.Kind == strategy.Violated {
		return found
	}
	return strategy.Outcome{Kind: strategy.Done}
}

// checkGuesses reports whether the guesses about calls and merges were right. If not, the next round does not make the wrong ones.
// If so, it also probes whether the service notices the time that the clock leaves out.
func (r *round) checkGuesses() (areRight, noticesTime bool, err error) {
	areRight = r.inert.confirm(r.mustStop)
	if !areRight {
		return false, false, r.poll()
	}
	leaves, areRight, err := r.classes.Verify(r.changes, r.poll)
	if !areRight || err != nil {
		return false, false, err
	}
	noticesTime, err = r.prober.probe(leaves, r.poll)
	return true, noticesTime, err
}

// addEvidence records what a round has shown. It is not for a round with a wrong guess, whose states need not be reachable.
func (r *round) addEvidence() {
	for e, job := range r.errors { //tidy:unordered they go into a set
		r.evidence.AddResult(r.Jobs[e.job], job)
	}
	for i, states := range r.tested {
		r.evidence.Tested[i] = max(r.evidence.Tested[i], states)
		if _, isKnown := r.evidence.Witnesses[i]; isKnown {
			continue
		}
		moves, isReached := r.witness(i)
		if isReached {
			r.evidence.Witnesses[i] = moves
		}
	}
}

// isOutdated reports whether a premise of the round has turned out to be false.
func (r *round) isOutdated() bool { return r.premises() != r.assumed }

// needsClock reports whether the round has seen, without any probe, that time matters.
func (r *round) needsClock() bool {
	table := r.rules.Table
	switch {
	case table.TicksReadClock || table.Resolution%time.Millisecond != 0:
		return r.rules.Clock < bounds.FineClock
	case r.hasDeadline || table.Resolution > 0 || r.Host.Control.Seen().Clock: // the fine clock differs from the coarse one by less than a millisecond
		return r.rules.Clock == bounds.NoClock
	}
	return false
}

var errStopped = errors.New("the search was stopped")

// mustStop reports whether the checks of a round have to end.
func (r *round) mustStop() bool {
	return r.IsLate() || r.isOutOfWork() || r.isClosed
}

// poll is called often while guesses are checked. It returns an error if that must end.
func (r *round) poll() error {
	r.ShowProgress(0, 0)
	r.pause()
	if r.mustStop() {
		return errStopped
	}
	return r.rules.Table.Err()
}

// isOutOfWork reports whether the search has used its share of the effort, or could not complete its stage with it.
func (r *round) isOutOfWork() bool {
	exceedsShare := !r.stage.isDemanded && max(r.turn.Used(), r.needed) > r.turn.Limit
	return r.rules.Table.HasCutSleep || r.hasBacklog || exceedsShare
}

func (r *round) effortBound() *explorer.Bound {
	return &explorer.Bound{Name: explorer.BoundEffort, Limit: r.Effort}
}

// explore expands the states of a round in the order in which it has reached them, up to the first violation. So the path to
// that is a shortest one, and of these the one in which the first jobs move first.
func (r *round) explore() {
	g := r.graph
	g.Add(graph.None, r.start())
	depth, levelEnd := 0, 1
	for ; r.next < len(g.Vertices) && (g.Violating == graph.None || r.Options.KeepGoing); r.next++ {
		if r.next == levelEnd {
			depth++
			levelEnd = len(g.Vertices)
		}
		r.pause()
		r.ShowProgress(depth, len(g.Vertices)-r.next)
		r.cut = r.limitAt(depth)
		if r.cut != nil {
			r.cut.Cut = int64(len(g.Vertices) - r.next)
			return
		}
		if r.isVoid() {
			return
		}
		r.expand(uint32(r.next))
	}
}

func (r *round) start() *rules.State {
	r.classes.InState(&rules.State{})
	return r.rules.Start()
}

// isVoid reports whether the rest of a round would be of no use.
func (r *round) isVoid() bool {
	return r.rules.Table.Err() != nil || r.Host.Err() != nil || r.isOutdated() || r.needsClock() || r.isClosed
}

// limitAt returns the limit that keeps the next state from being expanded, or nil.
func (r *round) limitAt(depth int) *explorer.Bound {
	o := r.Options
	switch v := r.graph.Vertices[r.next]; {
	case len(v.Failures) > 0 || v.State.Failure != nil:
		return nil
	case o.Depth != nil && depth >= *o.Depth && r.hasMoves(v.State):
		return &explorer.Bound{Name: explorer.BoundDepth, Limit: *o.Depth}
	case r.isOutOfWork():
		return r.effortBound()
	}
	return cmp.Or(r.LimitOfTime(), r.LimitOfSize(len(r.graph.Vertices), r.next))
}

func (r *round) hasMoves(s *rules.State) bool {
	r.classes.InState(s)
	return len(r.rules.Moves(nil, s)) > 0
}

// stateWork is the work of expanding a state, without its moves.
const stateWork history.Work = 6

func (r *round) expand(n uint32) {
	g := r.graph
	v := g.Vertices[n]
	g.Vertices[n].State = nil
	if len(v.Failures) > 0 {
		return
	}
	r.States++
	r.Meter.Work += stateWork
	before := r.Transitions
	r.successors(v.State, r.path[:0], func(_ []rules.Move, next *rules.State) {
		r.Transitions++
		g.Add(n, next)
	})
	if r.Transitions == before {
		r.Terminal++
	}
}

// saw is the judge.Observer of the graph.
func (r *round) saw(property int, isReached bool) {
	r.tested[property]++
	if isReached && r.reached[property] == graph.None {
		r.reached[property] = uint32(len(r.graph.Vertices))
	}
}

// unfold returns moves that lead to a vertex in a direct execution. The graph keeps only one of several
// symmetric states, so it looks for the moves anew.
func (r *round) unfold(n uint32) (all []rules.Move, last *rules.State) {
	g := r.graph
	last = r.start()
	at := uint32(0)
	for _, to := range g.Path(n) {
		from := last
		r.successors(from, nil, func(moves []rules.Move, next *rules.State) {
			if last == from && g.Find(at, next) == to {
				all = append(all, moves...)
				last = next.Clone()
			}
		})
		at = to
	}
	return script.WithAllDelays(r.Test, r.precision.LongestDelay, all, last), last
}

// witness returns moves that reach a Sometimes property. A job can have succeeded in the place of a symmetric one.
func (r *round) witness(property int) (moves []rules.Move, isReached bool) {
	job := r.Judge.All[property].Job
	isAlike := func(other int) bool {
		return r.keys.Symmetric && min(job, other) >= 0 && r.Jobs[other].Group == r.Jobs[job].Group
	}
	n := r.reached[property]
	for i, p := range r.Judge.All {
		if isAlike(p.Job) {
			n = min(n, r.reached[i])
		}
	}
	if n == graph.None {
		return nil, false
	}
	moves, last := r.unfold(n)
	for other := range r.Jobs {
		if isAlike(other) && !last.Jobs[job].Succeeded() && last.Jobs[other].Succeeded() {
			exchange(moves, job, other)
			break
		}
	}
	return moves, true
}

// exchange exchanges two symmetric processes in some moves.
func exchange(moves []rules.Move, a, b int) {
	for i := range moves {
		m := &moves[i]
		if m.Process == a || m.Process == b {
			m.Process = a + b - m.Process
		}
		if m.Kind.IsOfJob() && (m.Job == a || m.Job == b) {
			m.Job = a + b - m.Job
		}
	}
}
