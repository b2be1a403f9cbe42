package local

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Log records the calls of user code, in order, with digests of their results. If another process
// repeats these calls, it assigns the same numbers to all states and messages. So a checkpoint
// contains no user data, and changes of the user code are detected. The methods of a nil Log do
// nothing.
type Log struct {
	Start Digest // of the start states
	Calls []Call

	digest  [sha256.Size]byte // of all results so far
	scratch []byte
}

// Results returns a digest of all results so far.
func (l *Log) Results() Digest { return Digest(l.digest[:]) }

// Digest is the beginning of a digest of a result and all earlier ones. It suffices to find the
// first result that has changed.
type Digest [8]byte

// Call is an entry of a Log.
type Call struct {
	// Agent is the index of an agent. The number of agents means the observer, and higher numbers
	// mean queues.
	Agent   int
	State   uint32 // the state of the agent or observer, or the content of the queue
	About   int    // a message, or a transition for the observer; -1: own moves
	Omitted Needs  // see State
	Result  Digest
}

// begin is called after the start states have been computed. These calls are not recorded, because
// every search repeats them.
func (l *Log) begin() {
	if l != nil {
		l.Calls = l.Calls[:0]
		l.Start = Digest(l.digest[:])
	}
}

func (l *Log) add(t *Table, agent int, state uint32, message int, moves []Transition) {
	if l == nil {
		return
	}
	l.digestMoves(t, agent, moves)
	q := Call{agent, state, message, 0, Digest(l.digest[:])}
	if message < 0 {
		q.Omitted = t.Agents[agent].States[state].Omitted
	}
	l.Calls = append(l.Calls, q)
}

func (l *Log) addObserved(t *Table, state, transition, next uint32) {
	if l != nil {
		l.digestText(t.Caller.UnmarkedMemory(t.Observer.States[next]))
		l.Calls = append(l.Calls, Call{len(t.Agents), state, int(transition), 0, Digest(l.digest[:])})
	}
}

func (l *Log) addPushed(t *Table, queue int, content, message uint32) {
	if l != nil {
		l.Calls = append(l.Calls, Call{len(t.Agents) + 1 + queue, content, int(message), 0, Digest(l.digest[:])})
	}
}

// digestMoves adds a result to the digest, using values, not numbers.
func (l *Log) digestMoves(t *Table, agent int, moves []Transition) {
	if l == nil {
		return
	}
	text := func(b []byte, s string) []byte { return append(binary.AppendUvarint(b, uint64(len(s))), s...) }
	b := append(l.scratch[:0], l.digest[:]...)
	b = binary.AppendUvarint(b, uint64(len(moves)))
	for _, tr := range moves {
		b = text(text(b, tr.Kind.String()), tr.Action+tr.Choice)
		b = append(b, byte(tr.Spends))
		if t.Env != nil { // Needs includes all of Spends, whose high bits otherwise follow from the kind
			b = binary.AppendUvarint(b, uint64(tr.Needs)<<32|uint64(tr.Timing.Started)<<16|uint64(tr.Timing.Stopped))
		}
		next := &t.Agents[agent].States[tr.Next]
		b = text(b, t.Caller.UnmarkedLocal(model.ID(agent+1), next.Bytes))
		b = append(b, 0)
		if next.Halted {
			b[len(b)-1] = 1
		}
		b = binary.AppendUvarint(b, uint64(len(tr.Sent)))
		for _, m := range tr.Sent {
			e := &t.Messages[m].Envelope
			b = binary.AppendUvarint(b, uint64(e.To))
			b = text(b, t.Caller.UnmarkedBody(e.Body))
		}
	}
	l.digest = sha256.Sum256(b)
	l.scratch = b
}

func (l *Log) digestText(text string) {
	if l != nil {
		b := append(l.scratch[:0], l.digest[:]...)
		l.scratch = append(b, text...)
		l.digest = sha256.Sum256(l.scratch)
	}
}

// ErrInvalidCall means that a search could not have made a call.
var ErrInvalidCall = errors.New("no search makes this call here")

// Repeat repeats in a table a call from the log of another process. All earlier calls must have been repeated,
// and the table must have a Log. It returns ErrInvalidCall, or an error that describes the first
// changed result.
func (q Call) Repeat(t *Table) error {
	n := t.Results
	if !q.isValid(t) {
		return ErrInvalidCall
	}
	err := q.perform(t)
	switch {
	case err == nil && t.Results != n+1:
		return ErrInvalidCall // the result was already known
	case err != nil:
		return err
	case t.Log.Calls[n].Result != q.Result:
		return fmt.Errorf("%s returns a different result", q.Site(t))
	}
	return nil
}

// isValid reports whether a call contains only known numbers.
func (q Call) isValid(t *Table) bool {
	agents, queue := len(t.Agents), q.Agent-len(t.Agents)-1
	switch {
	case q.Agent < 0 || queue >= len(t.Queues):
		return false
	case queue >= 0:
		return int(q.State) < len(t.Queues[queue].Contents) && q.About >= 0 && q.About < len(t.Messages) && t.Messages[q.About].Queue == queue
	case q.Agent == agents:
		return t.Observer != nil && int(q.State) < len(t.Observer.States) && q.About >= 0 && q.About < len(t.Observer.seen)
	case int(q.State) >= len(t.Agents[q.Agent].States):
		return false
	}
	return q.About < 0 || q.About < len(t.Messages) && int(t.Messages[q.About].To) == q.Agent+1
}

func (q Call) perform(t *Table) (err error) {
	queue := q.Agent - len(t.Agents) - 1
	switch {
	case queue >= 0:
		t.Push(queue, q.State, uint32(q.About))
	case q.Agent == len(t.Agents):
		_, err = t.Observer.Observe(q.State, &t.Observer.seen[q.About].Transition)
	case q.About < 0:
		_, err = t.callActions(q.Agent, q.State, q.Omitted)
	default:
		_, err = t.Receive(q.Agent, q.State, uint32(q.About))
	}
	return err
}

// Site describes the handler that a call calls.
func (q Call) Site(t *Table) call.Site {
	if q.Agent >= len(t.Agents) {
		return call.Site{What: "the observer"}
	}
	id := model.ID(q.Agent + 1)
	site := call.Site{
		Agent: id,
		State: canonical.Format(t.Caller.Local(id, t.Agents[q.Agent].States[q.State].Bytes).State),
		What:  "an own action or Fresh",
	}
	if q.About >= 0 {
		m := &t.Messages[q.About]
		site.What = model.Deliver.Handler()
		if t.IsSignal(uint32(q.About)) {
			site.What = model.Notice.Handler()
		}
		site.Message = t.Caller.FormatMessage(m.Envelope)
	}
	return site
}
