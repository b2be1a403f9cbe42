// Package store holds the packed states of a search, with their moves and the results of properties,
// for a layout of any size.
//
// The inner loops are generic, and compiled for each of stateset.Sizes. Go compiles generic code again in
// each package that instantiates it, so only this one does, and the searches see interfaces. A generic type
// should embed no type with many methods: each is compiled four times for each size.
package store

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/judge"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Key is a packed state.
type Key = stateset.Key

// Store contains the states of a search in one layout.
type Store struct {
	Sized
	Layout   *stateset.Layout
	Levels   *stateset.Levels
	Set      Set
	Relation Relation
}

// Set is a stateset.Set.
type Set interface {
	Add(k Key) (added bool)
	Each(ranges []stateset.Range, f func(k Key))
	Fill(goroutines int, add func())
	Exclude(k Key)
	Excluded(k Key) bool
	Exclusions() int
	KeepSleepSets(keep bool)
	ReleaseSleepSets(ranges []stateset.Range)
	Len() int64
}

// Numbers is a stateset.Numbers.
type Numbers interface {
	Len() int
	Find(k Key) (number uint32, found bool)
	FindAll(keys stateset.Keys, numbers []uint32) []uint32
	At(i uint32) Key
	First(r stateset.Range) uint32
	Part(p int) stateset.Range
	Locate(i uint32) (p int, index uint32)
}

// Outbox is a stateset.Outbox.
type Outbox interface {
	Flush()
	Len() int
	Shrink()
	Need(successors int64) int64
	Divide(processes, self int)
	TakeForeign() [][]byte
	Receive(data [][]byte, from, to int)
}

// Relation is a packed.Relation.
type Relation interface {
	ByList() bool
	MovesSleep() bool
	Learned(f *global.State)
	NeedUpdate() int64
	Near(to Key) func(k Key) bool
}

// Sized contains the other operations that depend on the size of keys.
type Sized interface {
	// Pack packs a state that must fit into the layout. Unpack reuses the slices of f.
	Pack(f global.State) Key
	CanPack(f global.State) bool
	Unpack(k Key, f *global.State)

	// CountInFlight returns the number of messages in flight. ok is false if the state must be unpacked for that.
	CountInFlight(k Key) (n int, ok bool)
	IsHalted(k Key) bool
	Owner(k Key, processes int) int

	// See judge.Judge.
	Freeze(frozen bool)
	Evaluate(property int, k Key) property.Answer
	Step(property int, k, next Key) property.Answer
	Within(k Key) property.Answer
	Legacy() judge.Legacy
	Inherit(l judge.Legacy)

	// EvaluateInParallel sets most answers of the states that Loops.CheckAll has left, for the properties that permit and
	// need it. The error is that of user code which does not return.
	EvaluateInParallel(unevaluated []stateset.Keys, goroutines int) (hasEvaluated bool, err error)

	// Recall sets the stored result of a property for each state in a range. The store must be frozen.
	Recall(property int, states stateset.Range, answers []uint8)

	// UnpackFields is Unpack without the messages that are not in queues.
	UnpackFields(k Key, f *global.State)

	// LearnedAt records that an agent's state has new transitions, for Update.
	LearnedAt(agent int, state uint32)

	// Update adds new messages, local states and transitions, which must fit into the layout.
	Update()

	NewLister() Lister
	NewWorker() *Worker
	NewOutbox() Outbox

	// Insert is stateset.Set.Insert for all outboxes, in the order of their creation.
	Insert(goroutines int, visit func(worker int, fresh stateset.Range)) (added int64)
	Number() Numbers

	// Need estimates the additional bytes for fresh states, if the search has this number of states.
	Need(fresh, states int64) int64

	// ReleaseOutboxes releases the memory of all outboxes. No state can be added afterwards.
	ReleaseOutboxes()

	// Release releases the memory that is needed only to add states and to evaluate properties.
	Release()
}

// New returns an empty store. Its successors do not contain the dead messages, which can be nil.
func New(sys global.System, c *property.Checker, l *stateset.Layout, dead *reduce.Dead) *Store {
	return byWords[l.Words](sys, c, l, dead)
}

var byWords = [...]func(global.System, *property.Checker, *stateset.Layout, *reduce.Dead) *Store{
	1: newSized[[1]uint64], 2: newSized[[2]uint64], 3: newSized[[3]uint64],
	4: newSized[[4]uint64], 6: newSized[[6]uint64], 8: newSized[[8]uint64],
	16: newSized[[16]uint64], 32: newSized[[32]uint64], 64: newSized[[64]uint64],
}

// State returns an unpacked state.
func (s *Store) State(k Key) (f global.State) {
	s.Unpack(k, &f)
	return f
}
