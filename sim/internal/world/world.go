// Package world executes one plan of a test: it starts the nodes, makes the faults and the actions, and judges the end.
package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/linux"
	"github.com/caulk-go/caulk/sim/internal/network"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// World is an execution. Its exported methods are those of sim.World, which describes them.
type World struct {
	*execution

	actions    []Action // as in the shape
	conditions []check
	eventually []check
	finally    []check
	covered    map[uint64]bool

	probes  int // the number of checks at the end of eventually that come from AddProbe
	awaited []*awaitedCall
	untimed time.Duration // the time that does not count towards the Recovery
}

type check struct {
	property string
	do       func() error
	isProbe  bool
}

// Node is a machine with its program.
type Node struct {
	ID        int
	IsLost    bool
	IsUp      bool // start has returned in its present process
	IsDamaged bool // it has had a wipe or a corruption
	linux.Machine

	start     func()
	process   *kernel.Process // the last one; nil before the first
	starter   bubble.Thread   // the goroutine that is in start, or zero
	wasUp     bool            // in any process
	isStopped bool            // by the test
	changes   int             // of its disk
	trust     *Trust          // or nil
	nestings  nestingCount
	activity

	Group []*Node // the nodes of its sim.Servers, or nil
}

// isAwaited reports whether a node is not up, and is meant to be.
func (n *Node) isAwaited() bool { return !n.IsUp && !n.StaysDown() }

// StaysDown reports whether a node is lost or stopped.
func (n *Node) StaysDown() bool { return n.IsLost || n.isStopped }

func (n *Node) isRunning() bool { return n.process != nil && !n.process.IsDead }

// AddNode adds a node.
func (w *World) AddNode(start func()) *Node {
	w.declare("Node")
	if w.Shape.Nodes == plan.MaxNodes {
		w.Refuse(fmt.Sprintf("a test can have at most %d nodes", plan.MaxNodes))
	}
	w.Shape.Nodes++
	return w.addMachine(fmt.Sprint("node", w.Shape.Nodes), start)
}

func (e *execution) addMachine(name string, start func()) *Node {
	host := e.network.AddHost()
	n := &Node{ID: host.ID, Machine: linux.Machine{Name: name, Host: host, Disk: e.newDisk()}, start: start}
	e.nodes = append(e.nodes, n)
	e.system.Machines = append(e.system.Machines, &n.Machine)
	e.startClock(n)
	return n
}

// AddCondition adds a check that is repeated before the first step.
func (w *World) AddCondition(condition string, do func() error) {
	w.declare("BeginWhen")
	w.conditions = append(w.conditions, check{property: condition, do: do})
}

// AddEventually adds a check that is repeated after the last fault.
func (w *World) AddEventually(property string, do func() error) {
	w.declare("Eventually")
	w.Shape.HasEventually = true
	w.eventually = slices.Insert(w.eventually, len(w.eventually)-w.probes, check{property: property, do: do})
}

// AddProbe is AddEventually for a check that writes, or depends on one that does. It comes after all other checks, because a write
// can repair what they would find. It has the whole Recovery for itself.
func (w *World) AddProbe(property string, do func() error) {
	w.declare("Eventually")
	w.Shape.HasEventually = true
	w.eventually = append(w.eventually, check{property: property, do: do, isProbe: true})
	w.probes++
}

// AddFinally adds a check for the end.
func (w *World) AddFinally(property string, do func() error) {
	w.declare("Finally")
	w.finally = append(w.finally, check{property: property, do: do})
}

// AddGoal adds something that some execution must reach, and returns the function that says so. That marks no state.
func (w *World) AddGoal(name string) (reach func()) {
	w.declare("Sometimes")
	i := len(w.Goals)
	w.Shape.Goals = append(w.Shape.Goals, name)
	w.Goals = append(w.Goals, false)
	return func() { w.Goals[i] = true }
}

// declare refuses a declaration that comes too late.
func (w *World) declare(method string) {
	w.checkCurrent()
	if w.phase != inSetup {
		w.Refuse("World." + method + " is called after the setup has returned: call it in the function that sim.Check gets")
	}
}

// checkCurrent panics in a world whose result has been read. What it were told would be lost.
func (w *World) checkCurrent() {
	if w.phase == isOver {
		panic("this sim.World belongs to an earlier execution: keep nothing of it in package-level variables")
	}
}

// Fail ends the execution with a violation.
func (w *World) Fail(property, reason string) {
	w.checkCurrent()
	if w.phase == inFinally {
		w.violate(0, property, reason, bubble.CurrentStack())
		return
	}
	bubble.Quiet(true)
	w.violate(w.kernel.Current().Machine, property, reason, bubble.CurrentStack())
	w.kernel.Halt()
}

// FailStart ends the caller, whose node cannot start. It does not return.
func (w *World) FailStart(err error) {
	p := w.kernel.Current()
	if p.MayGiveUp {
		panic(err) // which the kernel takes for an exit
	}
	w.Fail(NodesStart, fmt.Sprintf("node %d cannot start: %v", p.Machine, err))
}

// Note adds a step to the story.
func (w *World) Note(text string) {
	w.checkCurrent()
	if w.phase == inFinally {
		return
	}
	defer bubble.Quiet(bubble.Quiet(true))
	w.kernel.Output([]byte(text))
	if w.Tells {
		w.tell(story.Event{Kind: story.Note, Node: w.kernel.Current().Machine, Text: text}, bubble.CurrentStack())
	}
}

// LastEvent returns the index of the last event of the story, or -1.
func (w *World) LastEvent() int { return len(w.Events) - 1 }

// TellHistory adds a history to the story, if the execution is told. Only then does it call the function.
func (w *World) TellHistory(history func() *story.History) {
	if w.Tells {
		w.Events = append(w.Events, story.Event{Kind: story.Calls, History: history()})
	}
}

// Cover records that an abstract state is reached.
func (w *World) Cover(state string) {
	const most = 1000 // in one execution
	w.checkCurrent()
	hash := kernel.Hash(state)
	if w.phase == inFinally || w.covered[hash] || len(w.States) == most {
		return
	}
	defer bubble.Quiet(bubble.Quiet(true))
	w.covered[hash] = true
	w.kernel.Mark(hash)
	w.States = append(w.States, State{hash, w.planTime()})
}

// execution is the part of a world that the test does not see. It is the host of its kernel.
type execution struct {
	Result
	Options
	fixtures
	test *Test
	plan plan.Plan

	kernel  *kernel.Kernel
	network *network.Network
	system  *linux.System
	nodes   []*Node // the first is the test itself, which has no faults

	phase    phase
	origin   time.Duration // when the setup has returned
	begun    time.Duration // when the conditions have held
	armed    []armedFault
	calm     time.Duration // no fault so far lasts longer
	previous int           // the node of the last fault

	nested map[kernel.MutexID][]Nesting // that have had no writer yet
	isHang bool                         // the violation is that something has not happened in time

	diskFaults []*diskFault
	damaged    int // nodes

	replay           story.Replay // writes to Live
	hasToldWrongDisk bool         // see host.Resolves
	toldHeirs        [][2]int     // see host.Inherits
	waitsAtEnd       []actionWait // for the checks of Finally, which run when the goroutines are gone
}

type phase uint8

const (
	inSetup   phase = iota
	inPrelude       // the nodes run, and the plan waits for the conditions
	inPlan
	inFinally
	isOver
)

// now returns the time as stories count it.
func (e *execution) now() time.Duration { return e.kernel.Now() - e.origin }

// planTime returns the time as plans count it.
func (e *execution) planTime() time.Duration {
	if e.phase < inPlan {
		return 0
	}
	return e.kernel.Now() - e.begun
}
