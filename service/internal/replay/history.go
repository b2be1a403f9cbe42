package replay

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// History determines everything that a process does.
type History struct {
	Process model.ID
	Crashes int // number of crashes so far
	Inputs  []Input
}

// ProcessName identifies the process between two crashes.
func (h History) ProcessName() string { return fmt.Sprintf("%d.%d/", h.Process, h.Crashes) }

// Attempt is one delivery of a job. Job 0 is the process itself: its constructor and its background
// goroutines.
type Attempt struct {
	Job int // from 1
	Try int // number of earlier deliveries
}

// Next returns the next attempt at the same job.
func (a Attempt) Next() Attempt { return Attempt{a.Job, a.Try + 1} }

// Delivery returns the input that starts the attempt.
func (a Attempt) Delivery() Input { return Input{CallID: CallID{a, 0}} }

// CallID identifies a call: the Nth of an attempt, from 1.
type CallID struct {
	Attempt
	N int
}

// Compare orders calls by job, attempt and number.
func (id CallID) Compare(other CallID) int {
	return cmp.Or(id.Job-other.Job, id.Try-other.Try, id.N-other.N)
}

// Input is the delivery of a job, or the answer to a call.
type Input struct {
	CallID        // N is 0 if a job is delivered
	Call   string // describes the answered call, for people
	Answer Answer
}

// Answer is the result of a call.
type Answer struct {
	Value    string // encoded
	Text     string // the value, the error, or "ok", for people
	Err      string // identifies the error; empty if there is none
	Conflict bool   // a transaction failed with ErrConflict: the job can be tried again
	TimedOut bool   // no answer came in time; the call can still have an effect
}

// Message is a call to a fake, or its answer.
type Message struct {
	CallID
	CallText
	Process model.ID // the caller
	Does    string   // of a call: identifies its function, for Serve
	Answer  *Answer  // of an answer
}

// IsSame reports whether two messages belong to the same call.
func (m Message) IsSame(other Message) bool {
	return m.Process == other.Process && m.CallID == other.CallID
}

// Input returns an answer as an input of the caller.
func (m Message) Input() Input { return Input{m.CallID, m.String(), *m.Answer} }

// Kind implements model.Kinder.
func (m Message) Kind() string {
	if m.Answer != nil {
		return "answer to " + m.Name
	}
	return m.Name
}

// Detail implements model.Detailer.
func (m Message) Detail() string {
	if m.Answer != nil {
		return m.Answer.Text
	}
	return m.Args
}
