package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// State is the state of a test between two moves. README.md lists its invariants. Each state owns
// its Processes and Jobs. It shares all other slices with other states, including those inside a
// Process, so clone them before you write to them.
type State struct {
	// Now is the simulated time since the start of the test.
	Now time.Duration

	// Data holds the data of each fake. Change it only with setData.
	Data []*fake.Data

	// Processes holds the state of each process. A process keeps its index when it restarts.
	Processes []Process

	// Jobs holds the state of each job, in the order of Test.Jobs.
	Jobs []Job

	// Strays are the calls that have no caller but can still take effect, the oldest first.
	Strays []Stray

	// Messages are the messages that queues hide from receivers, sorted by fake and number.
	Messages []Message

	// Returns counts how often hidden messages have become visible since a queue last shrank.
	Returns Returns

	// Outages are the lasting failures of fakes, in which further calls can fail at no cost.
	Outages Outages

	// Used counts the faults so far. A whole outage counts as one.
	Used Faults

	// Preempted counts the choices so far that were charged to Test.Preemptions.
	Preempted int

	// Pause says how long the test has been quiet, and whether it has ended.
	Pause Pause

	// Failure is the first failure of the execution, or nil. A state with a failure has no moves.
	Failure *process.Failure

	// Abandoned counts all strays so far, so it is the Number of the next one. Like the fields
	// below, it does not affect what can happen next.
	Abandoned int

	// Met records which of the Cases have occurred on the way to this state.
	Met Cases

	// Restarted holds the final history of each process that the last move restarted because its
	// New had failed.
	Restarted []*history.Node
}

// Cases is a bit set of uncommon events in an execution. The search and the verdict read it to
// learn which special rules and assumptions have been applied.
type Cases uint16

// These are the events that Cases can contain.
const (
	// FailureWithoutFault means that a job or a New has failed, and no fault in its own process
	// explains that.
	FailureWithoutFault Cases = 1 << iota

	// RetriedConflict means that a job has become due again because it failed after ErrConflict.
	RetriedConflict

	// CrashChangedData means that the OnCrash function of a fake has changed its data.
	CrashChangedData

	// LoopParked means that a polling loop has used up its turns, so its call was left open.
	LoopParked

	// PauseCut means that the clock has stopped before the end of a Wait, because a loop seemed to
	// start a goroutine for each call. Parking cannot stop such a loop.
	PauseCut

	// MutexStoppedClock means that time had to pass while a goroutine was waiting for a mutex.
	MutexStoppedClock

	// BackedOff means that a job has had to wait after many conflicts in a row.
	BackedOff

	// StrayDropped means that a request in flight was dropped because its session had ended.
	StrayDropped

	// StrayExpired means that a request in flight was dropped after Assumptions.RequestLifetime.
	StrayExpired

	// TriesUsedUp means that a job has had all the extra tries, or the messages all the early
	// returns, that Assumptions.ExtraTries allows.
	TriesUsedUp

	// WaiterDropped means that a write lost its caller after it had waited at its fake, and was
	// dropped instead of staying in flight.
	WaiterDropped

	// NewRestarted means that a process has started again because its New had failed.
	NewRestarted
)

// Clone returns a copy of s that has its own Processes and Jobs, and shares all other slices.
func (s *State) Clone() *State { return s.copyTo(&State{}) }

func (s *State) copyTo(spare *State) *State {
	c := *s
	c.Processes = append(spare.Processes[:0], s.Processes...)
	c.Jobs = append(spare.Jobs[:0], s.Jobs...)
	*spare = c
	return spare
}

// Spent returns the number of the faults and preemptions so far.
func (s *State) Spent() int { return s.Used.Total() + s.Preempted }

// Call returns the open call that a move concerns.
func (s *State) Call(m Move) process.Open { return s.Processes[m.Process].Calls[m.Call] }

func (s *State) fail(f *process.Failure) {
	if s.Failure == nil {
		s.Failure = f
	}
}

func (s *State) violate(property, reason string) {
	s.fail(&process.Failure{Property: property, Reason: reason})
}

// setData stores the data of an outcome in the fake with the given index, or records the failure of
// the outcome. If the data changes, it updates the hidden messages, and no loop counts as idle any
// longer.
func (s *State) setData(index int, o history.Outcome) {
	s.fail(o.Failure)
	before := s.Data[index]
	if o.Failure != nil || o.Data == before {
		return
	}
	s.Data = slices.Clone(s.Data)
	s.Data[index] = o.Data
	s.trackMessages(index, before)
	s.Pause.Polling = false
	s.updateLoops(func(l *Loop) { l.Idle = 0 })
}

// Process is the state of a process.
type Process struct {
	// Node is the history of the process since its last start, with the resulting status.
	*history.Node

	// Life counts the earlier starts of the process.
	Life int

	// Marks holds the marks that are not empty, sorted by Call.ID. Change it only with setMark.
	Marks []Mark

	// Loops counts, for each job and method, how often the process has woken up with a call during
	// the current pause.
	Loops []Loop

	// Queues has bit i set if a goroutine of New has called Receive on fake i.
	Queues uint64

	// Held is true if a Hold delays the whole process: time can pass before its next step.
	Held bool

	// Owed says whether and when the process starts again if its New fails. It is Nothing once New
	// has returned.
	Owed Owed
}

// Mark records the progress of a call, which its process cannot see. The call is either open, or
// the one that will end an open session.
type Mark struct {
	// Call is the call that the mark describes.
	Call *process.Call

	// Answer is the result that waits for the caller. It is nil until the effect is complete.
	Answer *fake.Answer

	// Begun is true if the call has had a part of its effect, and needs another Effect.
	Begun bool

	// Arrived is true if the call has waited at its fake while time passed. If it then loses its
	// caller, it is dropped, unless it is remote.
	Arrived bool

	// Parked is true if the call was left open during a Wait, to skip iterations of a polling loop.
	// That delay is artificial, so the call can take effect even after its deadline.
	Parked bool

	// Held is true if a Hold delays the call: time can pass before its effect and its answer.
	Held bool

	// Lost is true if Call is the end of a session that the server has dropped in a Disconnect.
	Lost bool
}

// Mark returns the mark of c. If c has none, it returns an empty mark, in which only Call is set.
func (p *Process) Mark(c *process.Call) Mark {
	for _, m := range p.Marks {
		if m.Call == c {
			return m
		}
	}
	return Mark{Call: c}
}

// setMark replaces the mark of m.Call, or removes it if m is empty. It builds a new slice, because
// other states share the old one.
func (p *Process) setMark(m Mark) {
	var marks []Mark
	for _, other := range p.Marks {
		if other.Call != m.Call {
			marks = append(marks, other)
		}
	}
	if m != (Mark{Call: m.Call}) {
		marks = append(marks, m)
	}
	slices.SortFunc(marks, func(a, b Mark) int { return a.Call.ID - b.Call.ID })
	p.Marks = marks
}
