// Package live checks Go code that was not written for caulk: mutable objects, such as the nodes of
// a Raft library.
//
// An [Adapter] describes how to create an object, how to pass it a message, and which actions it
// takes. [New] makes agents from it, for a [model.System]:
//
//	nodes := live.New(live.Adapter[raft, message]{
//		New:     func(id model.ID, all []model.ID) *raft { return newRaft(id, all) },
//		Receive: func(n *raft, m model.Message[message], send live.Send[message]) { … },
//		Actions: []live.Action[raft, message]{{Name: "campaign", Kind: model.Timer, Do: …}},
//	})
//	system := model.System{
//		Agents:     nodes.Agents(3),
//		Properties: []model.Property{model.Always("one leader", func(v model.View) error { … nodes.All(v) … })},
//	}
//
// # How it works
//
// The state of an agent is the identity of its object: a digest of its complete content, including
// unexported fields. A table maps each identity to its history, the inputs that first led to it. To
// make a step, the package creates an object, repeats the inputs of its history, and then adds the
// new one. This is called a replay. caulk makes a step once for each distinct pair of state and
// message, so a search of millions of system states replays a few thousand histories.
//
// # Why the results are right
//
// The identity includes everything in the object, except what Adapter.Ignore names. If a field
// cannot be compared, the search returns an error with its path and a remedy. Every replay must
// lead to the same identity as before, and every step is made twice. So random choices, clocks and
// global variables are detected as a field that differs. If different histories lead to one
// identity, the package compares their next steps, which reveals errors in Adapter.Ignore. No
// goroutine may outlive a step, and functions that only read an object must not change it.
package live

import (
	"reflect"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/heap"
	"github.com/caulk-go/caulk/model"
)

// Adapter describes objects of type N, which send each other messages with bodies of type M. Bodies
// must be plain values or generated protobuf messages.
//
// The functions are called many times, for objects that exist for one step. They must not store
// anything outside the object, or start goroutines that outlive the call.
type Adapter[N, M any] struct {
	// New creates the object of a new agent, or of an agent after a wipe.
	New func(self model.ID, population []model.ID) *N

	// Receive passes a message to the object, which can keep it.
	Receive func(n *N, m model.Message[M], send Send[M])

	// Actions are the actions that an agent takes without a message.
	Actions []Action[N, M]

	// Loop is the loop that a program runs around the library, such as the Ready loop of etcd's
	// raft.
	Loop Loop[N, M]

	// Restart creates the object of an agent that restarts after a crash. Of the old object, it
	// must use only what is on disk. Nil if the agent has no disk: it can then be wiped, but not
	// restarted.
	Restart func(self model.ID, population []model.ID, old *N) *N

	// Writes returns the object's counter of writes to disk. If the agent can restart, the search
	// then includes crashes between two writes of a step. It can be nil.
	Writes func(n *N) *Writes

	// PowerFailure removes from the object's disk what was written but not synced; Restart follows.
	// It is used if the system has a budget of model.PowerFailures, and can be nil.
	PowerFailure func(n *N)

	// Label returns the short name of a state for diagrams and paths, such as "leader 2". It must
	// not change the object.
	Label func(n *N) string

	// Show returns a plain value that is shown to users instead of the object; nil: show all fields
	// that are not zero. It must not change the object.
	Show func(n *N) any

	// Ignore names types and fields that do not influence the behaviour of the object: "Logger", or
	// "raft.logger" for the field logger of a struct raft.
	//
	// If New seeds the shared generator of math/rand, that counts as a part of the object, unless "math/rand" is named here.
	Ignore []string

	// Unordered permits the object to send the messages to one receiver in random order, for
	// example because it ranges over a map. Do not use it on a network that preserves this order.
	// The order between receivers never matters.
	Unordered bool
}

// Send sends a message. It copies the body immediately.
type Send[M any] func(to model.ID, body M)

// Action is an action that an agent takes without a message.
type Action[N, M any] struct {
	Name string // unique within the agent
	Kind model.ActionKind
	Fair bool // see model.Action

	// When reports whether the action is possible; nil: always. It must not change the object.
	When func(n *N) bool
	Do   func(n *N, send Send[M])
}

// Loop is repeated after every input while When returns true, as part of the same move.
//
// If Split is set, each step is a separate move. Other moves can happen in between: messages,
// timers, or a crash and restart, after which the loop starts again.
type Loop[N, M any] struct {
	When  func(n *N) bool // reports whether there is work; must not change the object
	Steps []Step[N, M]
	Split bool
}

// Step is a part of a Loop.
type Step[N, M any] struct {
	Name string // the name of the move, if Split is set
	Do   func(n *N, send Send[M])
}

// State identifies an object in the search. Nodes.Object returns the object.
type State[N any] struct {
	ID   [16]byte // the first half of the SHA-256 of the object's content
	Step int      // the next step of a split loop
}

// OfThisProcess marks a state as valid only in this process. The commands run, node and validate therefore reject such
// states.
func (State[N]) OfThisProcess() string { return "the identity of an object in memory" }

// Of returns the name of the object's type.
func (State[N]) Of() string { return reflect.TypeFor[N]().Name() }

// Nodes contains the agents of one Adapter, and the table of their objects. It is safe for
// concurrent use.
type Nodes[N, M any] struct {
	adapter    Adapter[N, M]
	bodies     *canonical.Codec
	sentinels  *canonical.Identities // of bodies
	walker     *heap.Walker          // computes identities
	unfiltered *heap.Walker          // without Ignore, to find fields that must not be ignored
	checks     checks
	generator  sharedGenerator

	running  sync.Mutex // held while library code runs
	table    map[State[N]]*entry[N]
	outcomes map[transition[N]]State[N]
	steps    map[[2]State[N]]written // the last step between two states, if Adapter.Writes is set
	writes   count                   // of the last step
	recent   []*entry[N]             // the entries whose objects are in memory, the oldest first
	failure  error                   // the error that ended the search
}

// New returns agents for an adapter. Do not share them between systems.
func New[N, M any](a Adapter[N, M]) *Nodes[N, M] {
	a.Ignore, a.Actions, a.Loop.Steps = slices.Clone(a.Ignore), slices.Clone(a.Actions), slices.Clone(a.Loop.Steps)
	generator := sharedGenerator{isIgnored: slices.Contains(a.Ignore, sharedGeneratorName)}
	a.Ignore = slices.DeleteFunc(a.Ignore, func(name string) bool { return name == sharedGeneratorName })
	bodies, _ := canonical.NewTypes().Codec(reflect.TypeFor[M]()) // after an error, the search rejects the type
	// Sentinel errors keep their identity. Other pointers do not, because a library may modify a message that it has received.
	sentinels := canonical.NewIdentities()
	sentinels.WatchOnlyErrors(true)
	return &Nodes[N, M]{
		adapter:    a,
		bodies:     bodies.With(sentinels),
		sentinels:  sentinels,
		generator:  generator,
		walker:     heap.New(append([]string{writeCountName}, a.Ignore...)...),
		unfiltered: heap.New(writeCountName),
		table:      map[State[N]]*entry[N]{},
		outcomes:   map[transition[N]]State[N]{},
		steps:      map[[2]State[N]]written{},
	}
}

// Agents returns a number of identical agents, for model.System.Agents.
func (n *Nodes[N, M]) Agents(count int) []model.Node {
	return slices.Repeat([]model.Node{n.Agent()}, count)
}

// Object returns the object of an agent. The caller must not change it, because several properties
// can read it concurrently. The agent must be one of these Nodes.
func (n *Nodes[N, M]) Object(v model.View, id model.ID) *N { return n.Of(v.State(id)) }

// All returns the objects of all agents of this type, in order of ID. The caller must not change
// them.
func (n *Nodes[N, M]) All(v model.View) (all []*N) {
	for _, s := range model.StatesOf[State[N]](v) {
		all = append(all, n.Of(s))
	}
	return all
}
