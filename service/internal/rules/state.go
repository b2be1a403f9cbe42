package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// State is the state of a test between two moves. States share their slices, except Processes and
// Jobs.
type State struct {
	Now       time.Duration
	Data      []*fake.Data // of each fake
	Processes []Process
	Jobs      []Job
	Strays    []Stray   // the oldest first
	Messages  []Message // the hidden ones, by fake and number
	Returns   Returns
	Outages   Outages
	Used      Faults
	Preempted int // the number of preemptions
	Pause     Pause
	Failure   *process.Failure // or nil; there are no moves after it

	// The rest changes no move.
	Abandoned int   // the number of the next stray
	Met       Cases // on the way to this state

	Restarted []*history.Node // the histories in which a New has failed in the last move, and was started again
}

// Cases is a set of rules that few executions need.
type Cases uint16

// The cases.
const (
	FailureWithoutFault Cases = 1 << iota // a job or a New has failed, and no fault of its process explains it
	RetriedConflict                       // a job has been repeated after ErrConflict
	CrashChangedData                      // by the function of OnCrash
	LoopParked                            // a loop has been held in a call while time passed
	PauseCut                              // a loop that cannot be parked has ended a pause early
	MutexStoppedClock                     // time has passed while a goroutine waited for a mutex
	BackedOff                             // a job has had to wait after many conflicts
	StrayDropped                          // by the end of its session
	StrayExpired                          // see Assumptions.RequestLifetime
	TriesUsedUp                           // a job or the messages have had as many early tries as Assumptions.ExtraTries allows
	WaiterDropped                         // a write has lost its caller after it has waited at its fake
	NewRestarted                          // a process has started again because its New has failed
)

// Clone returns a copy.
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

// setData sets the data of a fake, or fails.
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
	*history.Node
	Life   int    // the number of its earlier starts
	Marks  []Mark // of those calls that have one, by ID
	Loops  []Loop // during a pause
	Queues uint64 // a bit for each fake from which the goroutines of New have received
	Held   bool   // time does not wait for its next step
	Owed   Owed   // if its New fails; Nothing once that has returned
}

// Mark is what has happened to an open call, or to the end of an open session.
type Mark struct {
	Call    *process.Call
	Answer  *fake.Answer // nil until its effect
	Begun   bool         // it has had a part of its effect, and continues
	Arrived bool         // it has waited at its fake while time passed, so it cannot become a stray
	Parked  bool         // it is a turn of a loop that has waited while time passed, so its deadline does not count
	Held    bool         // time waits neither for its effect nor for its answer
	Lost    bool         // it is the end of a session that the server has ended
}

// Mark returns the mark of an open call.
func (p *Process) Mark(c *process.Call) Mark {
	for _, m := range p.Marks {
		if m.Call == c {
			return m
		}
	}
	return Mark{Call: c}
}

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
