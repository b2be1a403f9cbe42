package paxoslog

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Message is a message between servers and clients.
type Message = model.Message[Body]

// Body is the content of a message.
type Body interface{ model.Detailer }

// Call is an operation on the value of a key.
type Call struct {
	Op         Op
	Key, Value string
}

// Op is the kind of a call.
type Op int

// The operations.
const (
	Read Op = iota
	Append
	Put
)

func (c Call) String() string {
	if c.Op == Read {
		return "read"
	}
	return fmt.Sprintf("%s %q", []string{"", "append", "put"}[c.Op], c.Value)
}

// Command is a client's call in the log. Number counts the client's calls.
type Command struct {
	Client model.ID
	Number int
	Call   Call
}

// Batch is the content of a slot: commands of several clients.
type Batch []Command

// Proposal is a batch that is proposed in a ballot. The zero Proposal means none.
type Proposal struct {
	Ballot int
	Batch  Batch
}

// The messages.
type (
	// Request is a client's call.
	Request struct {
		Number int
		Call   Call
	}

	// Response is the response to a call, with the value that it has read.
	Response struct {
		Number int
		Value  string
	}

	// Prepare asks a server to promise a ballot for this slot and all later ones (phase
	// 1a).
	Prepare struct{ Ballot, Slot int }

	// Promise also brings the slots that the proposer lacks, and the proposal that the
	// server has accepted for the slot after its log (phase 1b).
	Promise struct {
		Ballot   int
		Chosen   Chosen
		Accepted Proposal
	}

	// Accept asks a server to accept a batch for a slot (phase 2a). With the slot -1 and
	// no ballot, a follower asks the master to propose the commands.
	Accept struct {
		Ballot, Slot int
		Batch        Batch
	}

	// Accepted tells the master that its proposal is accepted (phase 2b).
	Accepted struct{ Ballot, Slot int }

	// Chosen tells a server which batches are chosen.
	Chosen struct {
		Store Store // the state before the first slot, if earlier slots are in no log anymore
		First int   // the first slot
		Log   []Batch
	}

	// CatchUp asks for the batches that are chosen from a slot on.
	CatchUp struct{ Slot int }
)

// Detail is the number of the client's call, and the call: r=1 append "a".
func (m Request) Detail() string { return fmt.Sprintf("r=%d %s", m.Number, m.Call) }

// Detail is the number of the client's call, and what it has read: r=1 "a".
func (m Response) Detail() string { return fmt.Sprintf("r=%d %q", m.Number, m.Value) }

// Detail is the ballot: n=1.
func (m Prepare) Detail() string { return fmt.Sprintf("n=%d", m.Ballot) }

// Detail is the ballot, n=1, or "piece".
func (m Promise) Detail() string {
	if m.Ballot == pieceBallot {
		return "piece"
	}
	return fmt.Sprintf("n=%d", m.Ballot)
}

// Detail is the ballot and the slot, n=1 s=0, or "forwarded", or "fetch".
func (m Accept) Detail() string {
	switch m.Slot {
	case anySlot:
		return "forwarded"
	case fetchSlot:
		return "fetch"
	}
	return fmt.Sprintf("n=%d s=%d", m.Ballot, m.Slot)
}

// Detail is the ballot and the slot: n=1 s=0.
func (m Accepted) Detail() string { return fmt.Sprintf("n=%d s=%d", m.Ballot, m.Slot) }

// Detail is the first slot: s=0.
func (m Chosen) Detail() string { return fmt.Sprintf("s=%d", m.First) }

// Detail is the slot: s=0.
func (m CatchUp) Detail() string { return fmt.Sprintf("s=%d", m.Slot) }
