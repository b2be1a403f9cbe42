package rules

import "time"

// Move is a step, a pending event, a fault, or the passing of time. Its numbers are indexes in the state before it.
type Move struct {
	Kind    Kind
	Process int  // -1 if it belongs to none
	Job     int  // of Begin, Repeat, End, LoseAck and Cancel
	Call    int  // in the process; of Land, Stray.Number; of Disconnect, an index in Sessions; of Return, in Messages
	Fake    int  // of Tick and Return
	Choice  int  // of Tick and Error; of Run and Choose, as in process.Input; of Wait, its Patience
	Span    Span // of Wait and Stall; of Answer, none or Moment
}

// All is the Call of a Hold of a whole process, and of a Return of all messages that are due.
const All = -1

// Kind is the kind of a move.
type Kind uint8

// The kinds of moves: steps, for which time waits; the passing of time; pending events; and faults.
const (
	Begin  Kind = iota // an attempt at a job starts
	Effect             // a call acts on its fake; that of a late call is a pending event
	Answer             // its caller gets the result
	GiveUp             // a call whose context or session has ended returns
	End                // an attempt that has returned is acknowledged
	Run                // a ready goroutine gets the turn
	Choose             // a goroutine goes on or is preempted, or gets a case of a select, an order of a map or a random number

	Wait   // time passes, because no step is possible, or only held ones
	Repeat // a job that was lost or has failed begins again
	Land   // a stray takes effect; the end of a session is a step
	Return // hidden messages become visible

	Crash      // a process loses its memory, and starts again
	Timeout    // a call fails at its deadline
	Error      // a call fails at once
	LoseAck    // an attempt ends, and its job is repeated
	Tick       // a fake takes a step of its own
	Stall      // time passes, although steps are possible
	Cancel     // the context of a running attempt ends
	Disconnect // a server ends a session, and its client does not notice
	Hold       // time no longer waits for a call, or for a process

	Kinds // their number
)

// IsOfJob reports whether such a move has a Job.
func (k Kind) IsOfJob() bool {
	return k == Begin || k == Repeat || k == End || k == LoseAck || k == Cancel
}

// IsOfCall reports whether such a move always concerns an open call, which State.Call returns.
func (k Kind) IsOfCall() bool {
	return k == Effect || k == Answer || k == GiveUp || k == Timeout || k == Error
}

// IsFault reports whether such a move needs a budget, unless it is in an outage.
func (k Kind) IsFault() bool { return k >= Crash }

// Cost returns what such a move takes from the budget, unless it is in an outage.
func (k Kind) Cost() Faults {
	switch {
	case k == Crash:
		return Faults{Crashes: 1}
	case k == Cancel:
		return Faults{Cancels: 1}
	case k.IsFault():
		return Faults{Timeouts: 1}
	}
	return Faults{}
}

// IsStep reports whether a move of the state is a step.
func (s *State) IsStep(m Move) bool {
	switch m.Kind {
	case Effect:
		return !s.Call(m).Late
	case Land:
		return s.Stray(m).EndsSession()
	}
	return m.Kind < Wait
}

// Span is how much time passes. It is a little more than its Length, so that a lease of just this length is over.
type Span struct {
	// Length counts from the start of a Stall, and from that of the pause for a Wait. 0 is as long as the rules allow, and
	// for a Stall, until everything would have settled.
	Length time.Duration

	// Exact ends it at the next millisecond, instead of a round time that is at most a tenth of the Length later.
	Exact bool

	// WakeUps ends a Stall earlier, when processes have woken up so often. A Wait ignores it.
	WakeUps int
}

// Moment is the Span of an Answer that takes time: a microsecond.
var Moment = Span{Length: time.Microsecond}

// end returns when a span ends that has begun at a time.
func (s Span) end(from time.Duration) time.Duration {
	unit := time.Millisecond
	for _, round := range [...]time.Duration{100 * time.Millisecond, 5 * time.Second, 5 * time.Minute, 2 * time.Hour} {
		if !s.Exact && round <= s.Length/10 {
			unit = round
		}
	}
	return (from + s.Length).Truncate(unit) + unit
}

// Actor is who makes a move: a job or a goroutine of a process, a pending event, or the clock.
type Actor struct {
	Kind                 Kind // Begin for all steps
	Process, Job, Number int
}

// ActorOf returns who makes a move of a state. Unlike the numbers of a move, an actor means the same in other states.
func (t *Test) ActorOf(s *State, m Move) Actor {
	a := Actor{Process: m.Process}
	switch {
	case m.Kind.IsOfJob() && m.Kind != Repeat:
		a.Job = t.Jobs[m.Job].Local
	case m.Kind.IsOfCall():
		a.Job = s.Call(m).Job
		if m.Kind == Effect && !s.IsStep(m) {
			a.Kind = m.Kind
		}
	case m.Kind == Run || m.Kind == Choose:
		a.Job = s.Thread(m).Job
		a.Number = s.Thread(m).Number
	default:
		a = Actor{m.Kind, m.Process, m.Job, m.Call}
	}
	return a
}
