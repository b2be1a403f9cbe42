// Package plan describes executions as data. The same Plan always gives the same execution of a test.
package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/legacy"
)

// Plan is an execution.
type Plan struct {
	Seed uint64 // of everything that the other fields leave open
	Noise
	Steps []Step `json:",omitempty"` // in the order of their times

	// MustStart says that the functions of all nodes return if there is no fault, so none is meant to serve for ever.
	MustStart bool `json:",omitzero"`

	// Focus, unless it is 0, makes the execution count the points of each node in a short span from this time on.
	Focus time.Duration `json:",omitzero"`

	// OnlyLoses, unless it is empty, has all that power failures can lose, as in world.Result.Losses. They keep the rest.
	OnlyLoses []string `json:",omitempty"`

	// Trace is the hash of the trace up to the violation, in a kept plan; otherwise it is 0. It does not change the execution.
	Trace uint64 `json:",omitzero,string"`

	// OldFormat is set if the plan was stored in an earlier format, whose behaviours its execution
	// then has. A file or a word has its Format in place of this field.
	OldFormat legacy.Format `json:",omitzero"`
}

// Noise is the disorder that needs no fault. Without any, goroutines run in turn until they block, all clocks agree, and a
// message takes a millisecond.
type Noise struct {
	Shuffle bool          `json:",omitzero"` // a goroutine gets a random priority whenever it is woken
	Preempt int           `json:",omitzero"` // a goroutine is preempted at one of so many points
	Jitter  time.Duration `json:",omitzero"` // a message or a sync takes up to so much longer
	Lag     time.Duration `json:",omitzero"` // a quarter of the woken goroutines are late by up to this
	Splits  bool          `json:",omitzero"` // a short write to a busy connection can arrive in two parts
	Drift   int64         `json:",omitzero"` // each clock is fast or slow by up to so many parts per million
	Skew    time.Duration `json:",omitzero"` // each wall clock starts ahead or behind by up to this
	Zeros   bool          `json:",omitzero"` // a power failure can keep the length of a file without its new bytes

	// LostNames lets a power failure lose a synced file or folder until the folder that contains it is synced.
	LostNames bool `json:",omitzero"`

	// Buffers, unless it is 0, is the size in bytes with which the buffers of each connection start.
	Buffers int `json:",omitzero"`

	// Libraries makes it a point when any library locks a mutex, if each process has its own variables of that library.
	Libraries bool `json:",omitzero"`

	// PreemptAt is a line, such as "pay.go:12", before which a goroutine always lets all others run. It is not stored, because lines move.
	PreemptAt string `json:"-"`
}

// Step is a fault or an action.
type Step struct {
	At   time.Duration
	Kind Kind
	Node int // its ID, or one of the constants

	Name string `json:",omitzero"` // of an action
	Arg  int    `json:",omitzero"` // of an action

	For   time.Duration `json:",omitzero"` // how long a fault lasts
	Peers uint64        `json:",omitzero"` // the other end of a link: bit i is the node whose ID is higher by i+1, in a circle

	// After, unless it is 0, makes a fault wait for that point of its node, counted from 1, also across a restart. With
	// AtDisk, only changes of the disk count. With AtLock, each line that locks a mutex counts once, so that a few busy lines
	// do not get most faults. With AtNested, only a read lock counts whose goroutine already holds one on the same mutex. Only
	// a Stall can wait for that, and it then ends as soon as a writer waits for the mutex.
	After    int  `json:",omitzero"`
	AtDisk   bool `json:",omitzero"`
	AtLock   bool `json:",omitzero"`
	AtNested bool `json:",omitzero"`

	IsFinal  bool `json:",omitzero"` // the node does not start again, if the test allows that
	LosesAll bool `json:",omitzero"` // a power failure keeps only what is durable

	// A fault of a disk begins with the first access that it fails, after it has let Skip of them pass. If For is 0, it fails only one.
	Access Access `json:",omitzero"` // that a DiskError fails; "" stands for all
	Skip   int    `json:",omitzero"`

	IsReadOnly bool `json:",omitzero"` // a DiskError fails all changes, with EROFS; it has no Access

	Choice uint64        `json:",omitzero"` // the seed of a corruption
	Ahead  time.Duration `json:",omitzero"` // how far the wall clock is ahead after a Jump; it is behind if this is negative
}

// AtOnce returns the step without its wait for a point.
func (s Step) AtOnce() Step {
	s.After, s.AtDisk, s.AtLock = 0, false, false
	return s
}

// The values of Step.Node that are no ID. They still fit when the removal of other steps changes who leads.
const (
	Busiest  = 0  // the node that has lately sent the most requests, which usually leads
	Previous = -1 // the node of the last fault
	All      = -2
)

// MaxNodes is the limit of Step.Peers.
const MaxNodes = 60

// Kind is what a step does.
type Kind string

// The kinds.
const (
	Action    Kind = "action"
	Crash     Kind = "crash"     // the process ends, and starts again after For
	Power     Kind = "power"     // the same for the whole machine
	Pause     Kind = "pause"     // no goroutine of the node runs
	Stall     Kind = "stall"     // one goroutine does not run
	Partition Kind = "partition" // nothing passes between the node with its Peers and all other nodes
	Mute      Kind = "mute"      // nothing passes from the node to its Peers
	Deafen    Kind = "deafen"    // nothing passes from its Peers to the node
	Slow      Kind = "slow"      // what the node sends to its Peers is late
	Lossy     Kind = "lossy"     // what the node sends to its Peers can be lost, or arrive twice
	Reset     Kind = "reset"     // the connections between the node and its Peers break

	DiskError Kind = "diskerror" // accesses to the disk fail
	FullDisk  Kind = "fulldisk"  // nothing on the disk can grow
	Corrupt   Kind = "corrupt"   // a Crash after which a sector has changed
	Wipe      Kind = "wipe"      // a Crash after which the disk is empty
	Jump      Kind = "jump"      // the wall clock is set
)

// Faults returns all kinds except Action.
func Faults() []Kind { return append(UsualFaults(), DiskError, FullDisk, Corrupt, Wipe, Jump) }

// UsualFaults returns the kinds that a test need not ask for.
func UsualFaults() []Kind {
	return []Kind{Crash, Power, Pause, Stall, Partition, Mute, Deafen, Slow, Lossy, Reset}
}

// IsLocal reports whether a fault happens in a node, and not in the network. It can then wait for a point.
func (k Kind) IsLocal() bool {
	return k.Restarts() || k.IsOfDisk() || k == Pause || k == Stall || k == Jump
}

// Restarts reports whether a fault ends the process of its node.
func (k Kind) Restarts() bool { return k == Crash || k == Power || k.Damages() }

// Damages reports whether a fault destroys what a node has synced.
func (k Kind) Damages() bool { return k == Corrupt || k == Wipe }

// IsOfDisk reports whether a fault makes accesses to a disk fail.
func (k Kind) IsOfDisk() bool { return k == DiskError || k == FullDisk }

// Clone returns a copy that shares nothing.
func (p Plan) Clone() Plan {
	p.Steps, p.OnlyLoses = slices.Clone(p.Steps), slices.Clone(p.OnlyLoses)
	return p
}

// Equal reports whether two plans describe the same execution.
func (p Plan) Equal(q Plan) bool {
	return p.Seed == q.Seed && p.Noise == q.Noise && p.MustStart == q.MustStart && p.Focus == q.Focus && p.OldFormat == q.OldFormat &&
		slices.Equal(p.Steps, q.Steps) && slices.Equal(p.OnlyLoses, q.OnlyLoses)
}

// Shape is what the setup of a test declares.
type Shape struct {
	Nodes   int
	Actions []ActionShape
	Goals   []string // that some execution must reach

	HasEventually bool
}

// ActionShape is an action that an execution can have up to so many times.
type ActionShape struct {
	Name  string
	Times int
}

// Equal reports whether two shapes are the same.
func (s Shape) Equal(other Shape) bool {
	return s.Nodes == other.Nodes && slices.Equal(s.Actions, other.Actions) && slices.Equal(s.Goals, other.Goals) && s.HasEventually == other.HasEventually
}

// Fits returns an error if a plan needs a node or an action that a shape does not have.
func (p Plan) Fits(shape Shape) error {
	for _, s := range p.Steps {
		switch {
		case s.Node > shape.Nodes:
			return fmt.Errorf("there is no node %d", s.Node)
		case s.Kind == Action && !slices.ContainsFunc(shape.Actions, func(a ActionShape) bool { return a.Name == s.Name }):
			return fmt.Errorf("there is no action %q", s.Name)
		}
	}
	return nil
}
