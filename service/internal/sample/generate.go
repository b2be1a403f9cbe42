package sample

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Moves are chosen by priorities, as in PCT (Burckhardt et al., ASPLOS 2010): the actor with the highest one moves, so
// one job can get far ahead of another, and a few priorities change on the way. The clock is an actor, too. A pending event
// or a held step with a lower priority therefore waits while time passes. Each execution has its own mix of
// pending events, as in swarm testing (Groce et al., ISSTA 2012).

// execution is a random execution with the choices that it has made at its start.
type execution struct {
	*judge.Execution
	corpus     *corpus
	rng        *rand.Rand
	faultless  rules.Rules // without faults, which are costly to list
	delays     []time.Duration
	isOutdated func() bool

	horizon       int     // about how many moves an execution has
	startMoves    int     // of finishStarts
	faults        int     // that are still to come
	countdown     int     // moves before the next one
	change        float64 // the probability that a step changes a priority
	preempt       float64 // the probability of a preemption
	patience      rules.Patience
	isEager       bool // it has extra tries and early returns
	isLossy       bool // its requests in flight never arrive
	isSlow        bool // its answers take a moment
	hitsLibraries bool // the calls of libraries have as many faults as other code
	hasRare       bool // its faults can be rare ones
	outage        int  // how many more calls fail in an outage
	aimsAtWrites  bool // see faultAfterWrite
	actors        []rules.Actor
	priorities    []float64 // of the actors
	list          []rules.Move

	hasTarget      bool
	awaitsRecovery bool // see writes.go

	// See late.go.
	withholds bool
	release   float64  // the probability that a write releases the late moves
	laggard   *laggard // or nil

	// See loops.go.
	allowance   history.Work
	loopWork    history.Work
	awaitsRetry bool // a library will call its handler again, which its writes need not show; see TestAsynqServer
	isHurried   bool
	isLong      bool // it has had a tail, a long outage or many turns, so it is a costly start for others
	writes      writes
	scanned     int // the moves that writes covers
}

// generator makes the random executions on one table. Each can start where an earlier one has been.
type generator struct {
	monitor *judge.Monitor

	// slowShare is the share of the executions in which answers take time. Such ones have few histories in common.
	slowShare float64

	// isOutdated stops an execution, because another generator would make it with far less work.
	isOutdated func() bool

	corpus   *corpus
	tails    tails
	patience patienceBudget
	delays   []time.Duration
	horizon  float64 // the mean number of moves
	count    int
	spent    [origins]history.Work
}

// newGenerator returns a generator whose spans are often one of some delays.
func newGenerator(m *judge.Monitor, delays []time.Duration, t tails) *generator {
	return &generator{monitor: m, corpus: newCorpus(), tails: t, delays: delays, horizon: 8, isOutdated: func() bool { return false }}
}

// origin is where an execution starts.
type origin uint8

const (
	anywhere origin = iota // at the start, or at a point of the corpus
	atTarget
	atRace
	atWrite
	origins
)

// nextOrigin returns the origin that is furthest behind its share of the work. The shares are equal, because nobody knows which will
// find the bug. They are shares of the work, because a new fault costs ten times as much as a new order.
func (g *generator) nextOrigin() origin {
	c := g.corpus
	isPossible := [origins]bool{anywhere: true, atTarget: c.targets.size > 0, atRace: len(c.races.open) > 0, atWrite: len(c.writes.open) > 0}
	next := anywhere
	for o := range origins {
		if isPossible[o] && g.spent[o] < g.spent[next] {
			next = o
		}
	}
	return next
}

// charge counts the work of an execution. Once each target has had each kind of fault, targets get a third of their share.
// Before, they get five times their share beside a library's worker, which leaves time for only a few dozen executions (TestRiverWorker).
// Writes get three times their share, because each of their executions is long (TestWorkerRecovers).
func (g *generator) charge(o origin, w history.Work) {
	switch {
	case o == atWrite:
		w /= 3
	case o != atTarget:
	case !g.corpus.targets.isFresh():
		w *= 3
	case g.corpus.hasLibrary:
		w /= 5
	}
	g.spent[o] += w
}

// next makes the random execution that a source of random numbers selects.
func (g *generator) next(rng *rand.Rand) (*judge.Execution, Ending) {
	table := g.monitor.Rules.Table
	defer func() { table.MaxTickWork = 0 }()
	began := table.Meter.Work
	from := g.nextOrigin()
	x := g.start(from, rng)
	isPatient := x.patience > x.MinPatience
	if slices.ContainsFunc(x.Last().Processes, isStarting) && rng.IntN(4) > 0 {
		x.finishStarts()
	}
	ending := g.tails.execute(x, began)
	g.corpus.tickCredit += x.work() - began
	g.patience.charge(x.work()-began, isPatient)
	if !isPatient { // those have their own share
		g.charge(from, x.work()-began+1)
	}
	e := x.Execution
	if ending == Cut {
		e.CountAsEnded()
	}
	active := 1.0
	for i, m := range e.Moves {
		if !e.States[i+1].Pause.Polling && (i < x.startMoves || !g.corpus.followsLibrary(e, i+1)) && m.Kind != rules.Choose {
			active++
		}
	}
	const longest, recent = 100, 20
	g.count++
	g.horizon += (min(max(active-float64(x.startMoves), 1), longest) - g.horizon) / float64(min(g.count, recent))
	return e, ending
}

// start returns an execution that has made the moves of its origin.
func (g *generator) start(from origin, rng *rand.Rand) *execution {
	c := g.corpus
	switch from {
	case atTarget:
		target := c.targets.next(rng)
		x := g.newExecution(target.Fork(), rng)
		x.hasTarget = true
		target.hit(x)
		return x
	case atRace:
		race := c.races.take()
		x := g.newExecution(race.Fork(), rng)
		x.runRace(race.late)
		return x
	case atWrite:
		e, fault := c.writes.take()
		x := g.newExecution(e, rng)
		x.runWrite(fault)
		return x
	}
	e := g.monitor.Start()
	if len(c.points) > 0 && rng.IntN(2) == 0 {
		e = c.rare(rng)
	}
	x := g.newExecution(e, rng)
	patience := g.patience.next(g.count)
	if patience > x.patience {
		x.patience = patience
		x.allowance += shortestTail
	}
	return x
}

// newExecution makes the choices for the rest of an execution.
func (g *generator) newExecution(e *judge.Execution, rng *rand.Rand) *execution {
	m, horizon := g.monitor, int(g.horizon)
	x := &execution{Execution: e, corpus: g.corpus, rng: rng, faultless: *m.Rules, delays: g.delays, horizon: horizon, writes: writes{}}
	if len(x.Moves) > 0 {
		horizon = max(horizon-len(x.Moves), horizon/3, 1)
	}
	x.isOutdated = g.isOutdated
	x.faultless.Budget.Faults = rules.Faults{}
	most := m.Rules.Faults.Total() - x.Last().Used.Total()
	x.faults = max(rng.IntN(most+1), rng.IntN(most+1))
	if g.count == 0 { // or all points and targets would lie behind its faults
		x.faults = 0
	}
	x.countdown = rng.IntN(horizon)
	x.change = [...]float64{2 / float64(horizon), 6 / float64(horizon), 0.5}[rng.IntN(3)]
	x.preempt = math.Pow(10, -2*rng.Float64()) / 2
	x.isEager = rng.IntN(2) == 0
	x.isLossy = rng.IntN(4) == 0
	x.withholds = rng.IntN(3) > 0
	x.release = [...]float64{0.1, 0.3, 0.6}[rng.IntN(3)]
	x.aimsAtWrites = rng.IntN(2) == 0
	x.hasRare = rng.IntN(2) == 0
	x.hitsLibraries = g.count%4 == 3
	x.patience = m.MinPatience
	x.isSlow = rng.Float64() < g.slowShare
	x.allowance = drawAllowance(rng)
	m.Rules.Table.MaxTickWork = x.allowance
	return x
}

func (x *execution) work() history.Work { return x.Rules.Table.Meter.Work }

// goOn makes moves up to a state that a function accepts, and reports whether there is one.
func (x *execution) goOn(until func() bool) (isReached bool) {
	for goesOn := true; goesOn && x.CanGoOn() && !x.isOutdated(); {
		if until() {
			return true
		}
		began := x.work()
		x.Rules.Table.MaxTickWork = x.allowance
		goesOn = x.injectFault() || x.move()
		x.chargeLoops(x.work() - began)
		x.corpus.visit(x)
	}
	return false
}

// anyOf returns one of the listed moves that a function accepts. There must be one.
func (x *execution) anyOf(accepts func(rules.Move) bool) (chosen rules.Move) {
	n := 0
	for _, m := range x.list {
		if !accepts(m) {
			continue
		}
		n++
		if x.rng.IntN(n) == 0 {
			chosen = m
		}
	}
	return chosen
}

// move makes a move of the actor with the highest priority. It reports whether the execution can go on.
func (x *execution) move() (goesOn bool) {
	s := x.Last()
	x.faultless.Machine = x.Rules.Table
	if !s.HasHolds() && len(s.Outages) == 0 {
		x.faultless.Machine = optimistic{x.Rules.Table, x.corpus.waiters}
	}
	x.list = slices.DeleteFunc(x.faultless.Moves(x.list[:0], s), func(m rules.Move) bool { return x.leavesOut(s, m) })
	if len(x.list) == 0 || s.Pause.Over && x.rng.IntN(2) == 0 {
		return false
	}
	if s.Chooser() >= 0 {
		costs := slices.ContainsFunc(x.list, s.Costs) && x.rng.Float64() < x.preempt
		return x.Make(x.anyOf(func(m rules.Move) bool { return s.Costs(m) == costs }))
	}
	isReleased := false
	if x.withholds {
		isReleased = x.withhold(s)
	}
	if x.isHurried && len(x.list) > 1 {
		x.list = slices.DeleteFunc(x.list, isWait)
	}
	first := -1
	for _, m := range x.list {
		if i := x.indexOf(x.Rules.ActorOf(s, m)); first < 0 || x.priorities[i] > x.priorities[first] {
			first = i
		}
	}
	m := x.anyOf(func(m rules.Move) bool { return x.Rules.ActorOf(s, m) == x.actors[first] })
	lags := !isReleased && x.startLag(s, m)
	if lags {
		return x.move()
	}
	if m.Kind == rules.Effect && x.mustWait(s, m) {
		x.corpus.waiters[s.Call(m).Operation] = true
		return x.move()
	}
	m = x.inOutage(s, m)
	if m.Kind == rules.Wait {
		m = m.WithPatience(x.MinPatience)
		m.Span = x.waitSpan(s)
	}
	if m.Kind == rules.Wait && s.HasLoops() {
		m = m.WithPatience(x.patience)
	}
	if m.Kind == rules.Answer && x.isSlow {
		m.Span = rules.Moment
	}
	isMade := x.Make(m)
	if !isMade {
		return x.makeNext()
	}
	x.changePriorities(m, first)
	if isReleased {
		x.priorities[first] = highestPriority
	}
	return true
}

// optimistic is a rules.Machine for listing moves. It presumes that a command which has never had to wait need not wait now. To ask its
// engine would cost a command for each open call in each state. Only the move that is chosen is checked, by mustWait.
// Without this, TestRiverWorker needs more work.
type optimistic struct {
	*history.Table
	waiters map[*process.Operation]bool
}

func (o optimistic) MustWait(n *history.Node, c *process.Call, data *fake.Data, now time.Duration) bool {
	isPresumed := c.IsRemote() && !n.Open(c).Late && !o.waiters[c.Operation]
	return !isPresumed && o.Table.MustWait(n, c, data, now)
}

// mustWait reports whether a listed Effect is that of a command which has to wait after all.
func (x *execution) mustWait(s *rules.State, m rules.Move) bool {
	c := s.Call(m).Call
	return c.IsRemote() && x.Rules.Table.MustWait(s.Processes[m.Process].Node, c, s.Data[c.Fake], s.Now)
}

func isWait(m rules.Move) bool { return m.Kind == rules.Wait }

// leavesOut reports whether a move is not in the mix of this execution.
func (x *execution) leavesOut(s *rules.State, m rules.Move) bool {
	switch {
	case s.IsInOutage(m):
		return x.outage == 0
	case m.Kind == rules.Repeat || m.Kind == rules.Return:
		return !x.isEager && rules.IsOptional(s, m)
	}
	return x.isLossy && rules.IsOptional(s, m)
}

// highestPriority is above all random ones.
const highestPriority = 1

// changePriorities changes some priorities after the move of an actor.
func (x *execution) changePriorities(m rules.Move, mover int) {
	for i := range x.priorities {
		changes := i == mover && (m.Kind > rules.Wait || x.rng.Float64() < x.change)
		if changes || m.Kind == rules.Wait && x.rng.IntN(3) == 0 {
			x.priorities[i] = x.rng.Float64()
		}
	}
}

func (x *execution) indexOf(a rules.Actor) int {
	i := slices.Index(x.actors, a)
	if i < 0 {
		i = len(x.actors)
		x.actors = append(x.actors, a)
		x.priorities = append(x.priorities, x.rng.Float64())
	}
	return i
}

// A constructor can make more calls than the jobs. It would then get most of the faults, and one job would often end before
// the next process has started. So in most executions, the constructors finish first. Without this, TestLongConstructors fails.

// isStarting reports whether a process is at a call of its constructor.
func isStarting(p rules.Process) bool { return !p.Built && len(p.Calls) > 0 }

// finishStarts makes the steps of processes whose constructors have not returned, as long as there are any.
func (x *execution) finishStarts() {
	for x.CanGoOn() && x.startMoves < maxPrefix {
		s := x.Last()
		x.list = x.faultless.Moves(x.list[:0], s)
		i := slices.IndexFunc(x.list, func(m rules.Move) bool {
			return m.Process >= 0 && !s.Processes[m.Process].Built && s.IsStep(m) && !s.Costs(m)
		})
		if i < 0 || !x.Make(x.list[i]) {
			return
		}
		x.startMoves++
	}
}

// A bug often needs a delay within a window, such as after a lease and before a deadline. These are mostly round numbers, and a
// span ends just after its length. So the spans of random executions are round numbers, the delays of the search, or any.
// Without the round ones, TestNarrowWindow needs twice as many executions.

var roundSpans = [...]time.Duration{
	2 * time.Second, 3 * time.Second, 5 * time.Second, 10 * time.Second, 15 * time.Second, 20 * time.Second, 30 * time.Second,
	2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
}

// waitSpan returns a random span if anything could happen meanwhile. A job that runs will probably wake up soon, and the
// tickers of other processes would run through a long span in vain.
func (x *execution) waitSpan(s *rules.State) (span rules.Span) {
	if !x.isHurried && (len(x.list) > 1 || x.faults > 0 || len(s.Strays)+len(s.Messages) > 0) {
		span = x.span(s.Pause.Length)
	}
	next, _ := slices.BinarySearch(x.delays, s.Pause.Length+1)
	if span.Length == 0 && next < len(x.delays) && slices.ContainsFunc(s.Jobs, rules.Job.IsRunning) {
		span.Length = x.delays[next]
	}
	return span
}

// span returns a random span that is longer than a pause.
func (x *execution) span(pause time.Duration) rules.Span {
	next, _ := slices.BinarySearch(x.delays, pause+1)
	later := x.delays[next:]
	part, u := math.Modf(8 * x.rng.Float64())
	var d time.Duration
	switch {
	case part == 0 || len(later) == 0:
		return rules.Span{}
	case part <= 2:
		return rules.Span{Length: later[int((part-1+u)/2*float64(len(later)))]}
	case part <= 5:
		d = roundSpans[int((part-3+u)/3*float64(len(roundSpans)))]
	case part == 6:
		d = between(time.Second, time.Hour, u)
	default:
		d = between(time.Millisecond, x.Rules.Assume.Settle, u)
	}
	return rules.Span{Length: (pause + min(d, x.Rules.Assume.Settle)).Truncate(time.Millisecond), Exact: true}
}

// between returns the duration at a fraction of a logarithmic scale, rounded to about a tenth of itself.
func between(shortest, longest time.Duration, fraction float64) time.Duration {
	d := time.Duration(float64(shortest) * math.Pow(float64(longest/shortest), fraction))
	unit := time.Millisecond
	for _, u := range [...]time.Duration{10 * time.Millisecond, 100 * time.Millisecond, time.Second, 10 * time.Second, time.Minute, 10 * time.Minute} {
		if u <= d/10 {
			unit = u
		}
	}
	return d.Round(unit)
}
