// Package rules defines what can happen in a test of a service: which moves are possible in a
// state, and what they do. It follows docs/reference/service-rules.md. It knows no property, no
// bound and no strategy: a rule holds whatever it costs.
//
// README.md in this directory defines the terms, and lists the invariants of [State].
package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Test is what the rules need to know of a test, besides its code.
type Test struct {
	Jobs        []JobSpec
	Faults      Faults
	Preemptions int // the limit; they happen only under caulk check
	Assume      Assumptions
}

// JobSpec describes a job.
type JobSpec struct {
	Name    string
	Group   int // the index of the first job with the same code
	Process int
	Local   int // its index in the process
	NoRetry bool
	After   []int // jobs that must have succeeded before it begins
}

// Faults counts faults.
type Faults struct{ Crashes, Timeouts, Cancels int }

// Total returns the number of all faults.
func (f Faults) Total() int { return f.Crashes + f.Timeouts + f.Cancels }

// Plus returns the sum of two counts.
func (f Faults) Plus(g Faults) Faults {
	return Faults{f.Crashes + g.Crashes, f.Timeouts + g.Timeouts, f.Cancels + g.Cancels}
}

// Budget limits the faults of an execution.
type Budget struct {
	Faults
	Together int // faults of all kinds, and preemptions
}

// Machine runs processes. A *history.Table is the true one. Whoever puts a cheaper one in its place must check its answers.
type Machine interface {
	// Step returns the history that has one more input.
	Step(n *history.Node, in process.Input, around ...*fake.Data) *history.Node

	// MustWait reports whether an Exact call, which is open after a history, has to wait on some data at a time.
	MustWait(n *history.Node, c *process.Call, data *fake.Data, now time.Duration) bool

	// Clock returns what its clock shows at a time.
	Clock(t time.Duration) time.Duration
}

// Rules applies the rules to a test. Moves and Apply do not change it.
type Rules struct {
	Test
	Table   *history.Table // has the fakes, and the effects of calls
	Machine Machine
	Budget  Budget
}

// New returns the rules of a test, with all its faults, on a table.
func New(t Test, table *history.Table) *Rules {
	return &Rules{Test: t, Table: table, Machine: table, Budget: Budget{t.Faults, t.Faults.Total() + t.Preemptions}}
}

// Start returns the first state.
func (r *Rules) Start() *State {
	host := r.Table.Host
	x := execution{r, &State{Jobs: make([]Job, len(r.Jobs))}}
	for _, f := range host.Fakes {
		x.s.Data = append(x.s.Data, r.Table.Catalog.Store.Start(f))
	}
	x.age()
	for i := range host.Jobs {
		x.s.Processes = append(x.s.Processes, Process{})
		x.boot(process.Input{Kind: process.Boot, Job: i})
	}
	x.finishMove()
	return x.s
}

// Moves appends the moves of a state: steps, then pending events and the Wait, then faults. A Wait and a Stall can
// have any Span, a Wait any Patience, and an Answer can take a Moment: the caller chooses these.
// While a goroutine waits for a choice, its options are the only moves. To see whether calls have to wait, Moves runs their functions.
func (r *Rules) Moves(moves []Move, s *State) []Move {
	if s.Failure != nil {
		return moves
	}
	x := execution{r, s}
	first := len(moves)
	moves = x.steps(moves)
	if s.Chooser() >= 0 {
		return moves
	}
	steps := moves[first:]
	moves = x.repeats(moves)
	moves = x.returns(moves)
	moves = x.waits(moves, steps)
	moves = x.landings(moves)
	moves = x.lateEffects(moves)
	return x.faults(moves, steps)
}

// IsOptional reports whether a move is one that the end does not wait for.
func IsOptional(s *State, m Move) bool {
	switch m.Kind {
	case Repeat:
		return s.Jobs[m.Job].Phase == Failed
	case Return:
		return m.Call != All
	case Land, Effect:
		return !s.IsStep(m)
	}
	return m.Kind.IsFault()
}

// Next returns the first move of a state before the end that is not optional. If that is a Wait, it has the patience p.
func (r *Rules) Next(s *State, p Patience) Move {
	faultless := *r
	faultless.Budget = Budget{}
	moves := faultless.Moves(nil, s)
	return moves[slices.IndexFunc(moves, func(m Move) bool { return !IsOptional(s, m) })].WithPatience(p)
}

// Allows reports whether a move can be made in a state.
func (r *Rules) Allows(s *State, m Move) bool {
	m.Span = Span{}
	if m.Kind == Wait && m.Patience() >= 0 && m.Patience() <= MaxPatience {
		m = m.WithPatience(0)
	}
	return slices.Contains(r.Moves(nil, s), m)
}

// Apply returns the state after a move. It returns nil if time cannot pass as a Stall, or a Wait beside a held step,
// wants it: a goroutine waits for a mutex, or a process makes too many calls meanwhile. If the table has a MaxTickWork, it also
// returns nil for any move that exceeds it.
func (r *Rules) Apply(s *State, m Move) *State { return r.ApplyInto(&State{}, s, m) }

// ApplyInto is Apply, but overwrites a spare state with the result.
func (r *Rules) ApplyInto(spare, s *State, m Move) *State {
	x := execution{r, s.copyTo(spare)}
	x.s.Restarted = nil
	x.releaseHold(m)
	possible := true
	switch m.Kind {
	case Begin, Repeat:
		x.beginAttempt(m)
	case Effect:
		x.effect(m.Process, s.Call(m).Call)
	case Answer:
		if m.Span == Moment {
			x.passMoment()
		}
		x.answer(m.Process, s.Call(m).Call)
	case GiveUp:
		x.giveUp(m.Process, s.Call(m).Call)
	case End:
		x.endAttempt(m.Job)
	case Run:
		x.input(m.Process, process.Input{Kind: process.Run, Choice: m.Choice})
	case Choose:
		x.choose(m)
	case Wait:
		possible = x.wait(m.Span, m.Patience())
	case Land:
		x.land(s.Stray(m))
	case Return:
		x.returnMessages(m)
	default:
		possible = x.applyFault(m)
	}
	if !possible || x.s.Failure == &history.TooManyTicks {
		return nil
	}
	x.finishMove()
	return x.s
}

// execution is a state under the rules. Its methods modify the state, except those that list moves. Each other file
// has the methods for one section of the rules.
type execution struct {
	*Rules
	s *State
}

// step returns the history that has one more input.
func (x execution) step(n *history.Node, in process.Input) *history.Node {
	return x.Machine.Step(n, in, x.s.Data...)
}

// Assumptions are the numbers in the rules. Package service documents them.
type Assumptions struct {
	Settle          time.Duration
	Forever         time.Duration
	RequestLifetime time.Duration
	OutageCalls     int
	ExtraTries      int
	Conflicts       int
	Deliveries      int
	IdleTurns       int
	LoopTurns       int
	JobTurns        int
}

// Usual returns the default assumptions for a time to settle.
func Usual(settle time.Duration) Assumptions {
	return Assumptions{
		Settle: settle, Forever: 31 * settle, RequestLifetime: 15 * time.Minute,
		OutageCalls: 50, ExtraTries: 2, Conflicts: 5, Deliveries: 10, IdleTurns: 2, LoopTurns: 10, JobTurns: 100,
	}
}

// backoffs are the first pauses of whatever is tried again and again. Later ones last until everything has settled.
var backoffs = [...]time.Duration{time.Second, time.Minute, time.Hour}

// backoff returns the pause that follows n earlier ones.
func (a *Assumptions) backoff(n int) time.Duration {
	if n < len(backoffs) {
		return min(backoffs[n], a.Settle)
	}
	return a.Settle
}
