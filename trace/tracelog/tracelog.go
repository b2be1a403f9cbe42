// Package tracelog defines the format of traces, in which running nodes record
// their steps. It writes and reads them; package validate checks them.
//
// A node writes JSON, one object per line, to agent-N.jsonl in its trace folder.
// When that file is full, and whenever the node starts, the file is renamed to
// agent-N.K.jsonl, with the next higher K, and a new file begins. So the files of an
// agent are in order of K, and the one without K is the newest. The oldest files are
// removed.
//
// # Steps
//
// Each start of a node's process is an incarnation, counted from 0 and never used
// twice by an agent. The steps of an incarnation are numbered 1, 2, 3 and so on: this
// is the seq. The first is begin, wipe or restart. Each step is one atomic move of the
// model. A file without one of the steps in between was manipulated.
//
// A step is durable if a [Commit] of its incarnation has its seq or a greater one, or
// if Durable of a later restart does. If the process dies before that, the step is
// rolled back. No other agent notices such a step, since its messages leave the node
// only after the Commit line is written. A durable step is never undone. At the end of
// a truncated trace, a step without a commit may or may not have been durable.
//
// # References
//
// A message is identified by the agent, incarnation and seq of the step that sent
// it, and by its index among the messages of that step, counted from 0. A delivery
// has this reference, so that validation can check who sent the message, to whom, and
// how often it was delivered. A message from a client, an ID outside the population,
// has no reference, since nobody recorded its sending. Messages to such an ID are
// answers to clients, and no step receives them.
//
// # Notices
//
// A step with the move "connection-notice" calls the agent's method Disconnected: see
// [model.Break]. Its Message has the peer as its sender, and no body or reference.
//
// # Encoding
//
// States and message bodies are in the canonical encoding, as base64. A state is
// identified by its [Digest], which also depends on the fingerprint of its type.
//
// JSON names are a contract: fields are added, never renamed, and readers ignore
// unknown fields.
package tracelog

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Schema is the name of the format.
const Schema = "caulk/trace/v1"

// Line is one line of a trace. Exactly one field is set.
type Line struct {
	Head   *Head   `json:"head,omitempty"`
	Step   *Step   `json:"step,omitempty"`
	Commit *Commit `json:"commit,omitempty"`
	Stop   *Stop   `json:"stop,omitempty"`
	Panic  *Panic  `json:"panic,omitempty"`
}

// Point is a point in the history of an agent: after step Seq of an incarnation, or
// before its first step if Seq is 0.
type Point struct {
	Agent       model.ID `json:"agent"`
	Incarnation int      `json:"incarnation"`
	Seq         int      `json:"seq"`
}

// Head is the first line of each file: the system, and the agent's state when the
// file began. The next Step has Seq+1.
type Head struct {
	Schema  string        `json:"schema"`
	Setting trace.Setting `json:"setting"` // its faults are those that the run allows
	Point
	States   string `json:"states"`   // fingerprint of the type of the agent's states
	Messages string `json:"messages"` // fingerprint of the type of the messages' bodies

	// Migrations is the number of the agent's migrations: see model.Upgrade.
	Migrations int `json:"migrations,omitempty"`

	// Version is runner.Config.Version. With one, other incarnations can be in another folder.
	Version int `json:"version,omitempty"`

	// Local names the parameters in which the traces of one run can differ: see model.Param.
	Local []string `json:"local,omitempty"`

	// Outside lists the agents that only stand in for the world: see runner.Config.Outside. They
	// have no traces, and their messages no references.
	Outside []model.ID `json:"outside,omitempty"`

	// File is the number of this file among the agent's, and Before is the size of the
	// previous one in bytes. They show whether a file is missing or was truncated later.
	// The Writer sets them.
	File   int   `json:"file,omitempty"`
	Before int64 `json:"before,omitempty"`

	// State is the agent's state after Seq; empty if Seq is 0.
	State []byte `json:"state,omitempty"`

	// Kept is the persisted state that the node found on its disk, if the next step is
	// a restart; empty otherwise.
	Kept []byte `json:"kept,omitempty"`

	// HasQueues says that the next step, a restart or a wipe, has found all messages that the last incarnation had queued.
	HasQueues bool `json:"has_queues,omitempty"`

	// Tick is the length of a tick in nanoseconds, if the agent has countdowns.
	Tick time.Duration `json:"tick,omitempty"`

	At int64 `json:"at"` // by the node's clock, in microseconds since 1970; for information only
}

// The moves of steps. The first step of an incarnation, and no other, is Begin, Wipe or
// Restart.
const (
	Begin   = "begin"   // a new agent: calls Fresh with incarnation 0, and then Start if there is a Value
	Wipe    = "wipe"    // an agent that lost its state: calls Fresh
	Restart = "restart" // an agent that lost what it did not persist: calls Restart
	Start   = "start"   // the agent receives Value from outside, after its beginning
	Deliver = "deliver" // the agent receives Message
	Act     = "act"     // the agent performs its own action Action
)

// Step is a step of an agent, with its result.
type Step struct {
	Point
	Move    string    `json:"move"`
	Action  string    `json:"action,omitempty"`  // of an act
	Value   *string   `json:"value,omitempty"`   // of a start; of a begin, if the agent was started
	Message *Received `json:"message,omitempty"` // of a deliver or a notice

	// Choices contains, for each call of model.Choose in the step, the index of the alternative that it returned.
	Choices []int `json:"choices,omitempty"`

	// For a restart, Kept is the digest of the state that the node found on its disk, and
	// Durable is the last step stored there. The steps of that incarnation up to Durable
	// are durable, even without a Commit. A Commit may include later steps, which did not
	// change the persisted state.
	Kept    string `json:"kept,omitempty"`
	Durable *Point `json:"durable,omitempty"`

	Before string `json:"before,omitempty"` // digest of the state before; empty for the first of an incarnation
	After  string `json:"after"`            // digest of the state after
	Sent   []Sent `json:"sent,omitempty"`   // in the order of sending

	At int64 `json:"at"` // as in Head; the countdowns that the step starts are measured from it, unless it is a late expiry
}

// Received is a delivered message.
type Received struct {
	From model.ID `json:"from"`          // a client if outside the population
	Ref  *Ref     `json:"ref,omitempty"` // nil for a client
	Body []byte   `json:"body"`
	Text string   `json:"text"` // the message's label, for information only
}

// Sent is a sent message.
type Sent struct {
	To   model.ID `json:"to"` // a client if outside the population
	Body []byte   `json:"body"`
	Text string   `json:"text"` // as in Received
}

// Ref identifies a message: the one with an index, counted from 0, among those that the
// step sent.
type Ref struct {
	Point
	Index int `json:"index"`
}

// Commit records that the steps of the incarnation up to Seq are durable, so that their
// messages may leave the node. It follows after those steps.
type Commit struct {
	Point
	At int64 `json:"at"` // as in Head
}

// Stop is the last line of a node that was stopped properly. All its steps are durable.
type Stop struct {
	Point
	At int64 `json:"at"` // as in Head
}

// Panic is the last line of a node that has failed: the step after Seq, in which the agent's code
// panicked, or another panic that ended the process.
type Panic struct {
	Point
	Move    string    `json:"move,omitempty"` // empty if no handler panicked
	Action  string    `json:"action,omitempty"`
	Value   *string   `json:"value,omitempty"`
	Message *Received `json:"message,omitempty"`
	Reason  string    `json:"reason"`
	Stack   string    `json:"stack"`
	At      int64     `json:"at"` // as in Head
}

// At returns the Point of the field that is set.
func (l Line) At() Point {
	switch {
	case l.Head != nil:
		return l.Head.Point
	case l.Step != nil:
		return l.Step.Point
	case l.Commit != nil:
		return l.Commit.Point
	case l.Stop != nil:
		return l.Stop.Point
	case l.Panic != nil:
		return l.Panic.Point
	}
	return Point{}
}

// First reports whether a move is the first of an incarnation.
func First(move string) bool { return move == Begin || move == Wipe || move == Restart }

// Digest identifies a state. It returns the first 128 bits, in hexadecimal, of the
// SHA-256 of the fingerprint of its type, a newline, and its canonical encoding.
func Digest(fingerprint string, encoding []byte) string {
	h := sha256.New()
	h.Write([]byte(fingerprint + "\n"))
	h.Write(encoding)
	return hex.EncodeToString(h.Sum(nil)[:16])
}
