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
	Strays    []Stray // the oldest first
	Abandoned int     // the number of the next stray; it changes nothing else
	Used      Faults
	Preempted int // the number of preemptions
	Rest      Rest
	Returns   int              // how often hidden messages have returned since a queue has shrunk
	Postponed int              // for how many rungs their first return has been put off
	Dropped   uint64           // a bit for each queue whose messages can return before the next rest
	Raced     bool             // jobs have had the extra try of Race
	Failure   *process.Failure // or nil; there are no moves after it
}

// Clone returns a copy.
func (s *State) Clone() *State { return s.copyTo(&State{}) }

func (s *State) copyTo(spare *State) *State {
	c := *s
	c.Processes = append(spare.Processes[:0], s.Processes...)
	c.Jobs = append(spare.Jobs[:0], s.Jobs...)
	*spare = c
	return spare
}

// spent returns the number of the faults and preemptions so far.
func (s *State) spent() int { return s.Used.Total() + s.Preempted }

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
	if o.Data.Visible+o.Data.Hidden < before.Visible+before.Hidden {
		s.Returns = 0
		s.Postponed = 0
	}
	s.Rest.Idle = false
	s.updateLoops(func(l *Loop) { l.Idle = 0 })
}

// Process is the state of a process.
type Process struct {
	*history.Node
	Life  int    // the number of its crashes
	Marks []Mark // of those calls that have one, by ID
	Loops []Loop // during a rest
}

// Mark is what has happened to an open call. The end of an open session has a mark only if the session is lost: it has Arrived.
type Mark struct {
	Call    *process.Call
	Answer  *fake.Answer // nil until its effect
	Arrived bool         // it has waited at its fake while time passed, so it cannot become a stray
	Parked  bool         // it was held while time passed, so its deadline does not count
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

// Stray is a call that has lost its caller before its effect.
type Stray struct {
	Node   *history.Node // a history after which it is open
	Call   *process.Call
	Number int // of earlier strays in the execution
}

// Stray returns the stray of a Land.
func (s *State) Stray(m Move) Stray {
	return s.Strays[slices.IndexFunc(s.Strays, func(stray Stray) bool { return stray.Number == m.Call })]
}

// Job is the state of a job.
type Job struct {
	Result   *process.Result // of a job that is Done; nil if it was lost in a crash
	Queues   uint64          // a bit for each fake from which it has received: it is a worker
	Held     uint64          // a bit for each queue that has given this attempt a message, which no stall has outlasted
	Phase    Phase
	Owed     Owed
	Rung     uint8 // of the ladder, for which it waits if it is Repeated or Late
	Setbacks uint8 // conflicts in a row; of a worker, turns in a row without a Receive
	Turns    uint8 // of a worker
	Retry    bool  // it is Repeated, or has become Due after that
	Conflict bool  // this attempt has received ErrConflict
	Received bool  // this attempt has called Receive
}

// Succeeded reports whether the job is done, without an error.
func (j Job) Succeeded() bool { return j.Phase == Done && j.Result != nil && j.Result.Err == nil }

// Phase is how far a job is.
type Phase uint8

// The phases.
const (
	Unstarted Phase = iota // it is due when the jobs of JobSpec.After have succeeded
	Due
	Running  // until its End
	Repeated // it can begin now or after any rung, and is due after the last
	Late     // it is due after its rung
	Last     // it waits for its last try
	Done     // a worker is due again when its queue has a visible message
)

// Owed is what happens to a job if its attempt fails.
type Owed uint8

// What a job is owed.
const (
	Nothing  Owed = iota // the error is its result
	LastTry              // there has been a fault, which can have left a lease or a lock behind
	AnyRetry             // a fault has hit this attempt
)

// Rest is the passing of time since the last Begin, End, Land, fault or return of messages.
type Rest struct {
	Until time.Duration // the end of the current rung; 0: none has begun
	Calm  int           // rungs that have passed with no job or message waiting for them
	Idle  bool          // only loops run, and they change nothing
	Over  bool          // this is the end of the test
}

// Loop counts the calls of one method with which a job has woken up during a rest.
type Loop struct {
	Job, Fake int
	Method    string
	Turns     int
	Idle      int // turns since data has changed
}

// updateLoops changes all loops of a state.
func (s *State) updateLoops(change func(l *Loop)) {
	for i := range s.Processes {
		p := &s.Processes[i]
		p.Loops = slices.Clone(p.Loops)
		for k := range p.Loops {
			change(&p.Loops[k])
		}
	}
}

// endRest starts the rest anew, after something has happened.
func (s *State) endRest() {
	s.Rest = Rest{}
	for i := range s.Processes {
		s.Processes[i].Loops = nil
	}
}
