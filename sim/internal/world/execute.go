package world

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/linux"
	"github.com/caulk-go/caulk/sim/internal/network"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
	"github.com/caulk-go/caulk/sim/internal/variables"
)

// Test is what all executions share.
type Test struct {
	T                  *testing.T
	Setup              func(*World)
	Duration, Recovery time.Duration
	MayExit            bool
	Lost, Damaged      int
	Date               time.Time
	Sites              *kernel.Sites
	Variables          *variables.Set // see kernel.Kernel
	Memory             uint64
	Folders            []string // that each disk has; the first is the working directory
	Home               string   // one more folder, unless it is empty
}

// Options say what an execution records. They do not change it.
type Options struct {
	Traces bool
	Tells  bool
	Live   io.Writer // with Tells: gets the events as they happen; can be nil
}

// Result is the outcome of an execution.
type Result struct {
	Shape     plan.Shape
	Hash      uint64 // of its trace
	Work      int64
	Simulated time.Duration
	Took      time.Duration // real time; set by package sim

	Property, Reason string // of a violation
	Refusal          string // why it could not go on
	IsUnstarted      bool   // at the end, the function of a node had not returned
	LacksMemory      bool   // that is the refusal
	CallsC           bool   // the same
	HasTraffic       bool   // a node has sent a packet to another
	HasBlockedWrite  bool   // a write to a socket has found its buffers full
	WasStuck         bool   // it has taken seconds to notice an endless loop

	Lost    int     // nodes
	GaveUp  int     // processes, after an error of their disks
	Faults  []int   // how many have happened, as in plan.Faults
	Actions []int   // the same, as in the shape
	Returns []int   // the actions that have returned
	Goals   []bool  // as in the shape
	States  []State // in the order of their first visits
	Points  []int   // by node ID: see plan.Plan.Focus

	// The most points at which one node has changed its disk: in the whole plan, and before its function has first returned.
	Changes, ChangesAtStart int

	// Fired has the times at which faults have got to their points, by the times of their steps.
	Fired map[time.Duration]time.Duration

	Nestings []Nesting // in the order of their first writers
	Stalled  string    // the Nesting.Lines of the last stall at a nested read lock

	Lacks []string // the features of Linux that nodes have asked for in vain

	Subtests        []Subtest // that nodes have started
	ChangesRealTest bool      // see bubble.TestUse

	// Losses name what power failures have lost, such as "node1 name data/db" or "node2 content log".
	Losses []string

	Varies string // how its outputs differ when it is repeated; set by the search

	Trace, Outputs kernel.Trace  `json:"-"`
	Events         []story.Event `json:"-"`
	Trusted        []Trust       `json:"-"`
	Preempted      bubble.Stack  `json:"-"` // see kernel.Kernel
}

// State is a visit of an abstract state.
type State struct {
	Hash uint64
	At   time.Duration
}

// Fails reports whether the execution has a violation.
func (r *Result) Fails() bool { return r.Property != "" }

// startCost is the work of an execution in which nothing happens.
const startCost = 1000

// Execute executes a plan. The program must have one processor meanwhile.
func (t *Test) Execute(p plan.Plan, o Options) *Result {
	e := &execution{Options: o, test: t, plan: p}
	w := &World{execution: e, covered: map[uint64]bool{}}
	k := kernel.New(host{e}, p.Seed, p.Noise, t.Sites)
	k.Legacy = p.OldFormat.Behaviours()
	k.Trace.Records, k.Trace.Sought = o.Traces, p.Trace
	k.Variables, k.Memory = t.Variables, t.Memory
	e.kernel = k
	e.Faults = make([]int, len(plan.Faults()))
	e.Fired = map[time.Duration]time.Duration{}
	e.nested = map[kernel.MutexID][]Nesting{}
	e.network = network.New(k, p.Jitter)
	e.network.Splits = p.Splits
	e.network.Buffers = p.Buffers
	e.network.Legacy = k.Legacy
	e.network.HasPrivate = t.Variables != nil // a test that is older than Isolate can rely on a single address
	e.system = &linux.System{Kernel: k, Folder: t.Folders[0], Jitter: p.Jitter, Seed: p.Seed, Host: host{e}}
	if o.Tells {
		k.ListsBlocked = true
		e.network.Observe = e.tellMessage
		e.network.ObserveChange = e.tellChange
		e.replay.Out = o.Live
	}

	ctx, cancel := context.WithCancel(context.Background())
	w.outsideContext = ctx
	done := make(chan struct{})
	var watch sync.WaitGroup
	watch.Go(func() { k.Watch(done, linux.ProcessorTime) })
	judge := outsideOfBubble(&watch, done, w.judgeEnd)
	k.Drive(t.T, p.Seed, func() {
		w.drive()
		w.waitsAtEnd = w.actionWaits()
		w.cleanUp(judge)
		k.EndAll()
	})
	close(done)
	watch.Wait()

	e.phase = inFinally
	w.judgeEnd()
	cancel()
	w.cleanUpOutside()
	e.noteTestUse()
	e.endLines()
	e.phase = isOver
	e.system.Close()
	e.replay.Flush()
	r := e.Result
	r.Trace, r.Hash = k.Trace, kernel.Mix(k.Trace.Hash, kernel.Hash(r.Property))
	r.Outputs, r.LacksMemory, r.Preempted = k.Outputs, k.LacksMemory, k.Preempted
	r.CallsC, r.HasTraffic = k.CallsC, e.network.HasTraffic
	r.HasBlockedWrite = e.system.HasBlockedWrite
	r.Work, r.WasStuck = k.Work+startCost, k.WasStuck()
	return &r
}

// outsideOfBubble returns a function with which the driver can call f once, on a goroutine that is
// not simulated. That is possible until done is closed.
func outsideOfBubble(group *sync.WaitGroup, done <-chan struct{}, f func()) func() {
	asked, answered := make(chan struct{}), make(chan struct{})
	group.Go(func() {
		defer close(answered)
		select {
		case <-asked:
			f()
		case <-done:
		}
	})
	return func() {
		close(asked)
		<-answered
	}
}

// guard calls code of the test outside of the simulation. A panic there is a violation.
func (w *World) guard(do func()) {
	defer func() {
		if p := recover(); p != nil {
			w.violate(0, kernel.NoPanic, "panic: "+bubble.PanicText(p), bubble.CurrentStack())
		}
	}()
	bubble.Adopt(do)
}

// judgeEnd calls the checks of Finally, unless it has done so.
func (w *World) judgeEnd() {
	checks, before := w.finally, w.phase
	w.finally, w.phase = nil, inFinally
	defer func() { w.phase = before }()
	for _, c := range checks {
		if w.hasFailed() || w.plan.Fits(w.Shape) != nil {
			return
		}
		w.guard(func() {
			if err := c.do(); err != nil {
				w.violate(0, c.property, err.Error(), nil)
			}
		})
	}
}

func (w *World) drive() {
	bubble.TakeSyscalls()
	bubble.SetClocks(w.kernel)
	self := w.addMachine("test", nil)
	self.process = w.kernel.NewProcess(0, 0)
	self.process.Go(func() {
		w.kernel.Initialize()
		w.test.Setup(w)
		w.kernel.After(0, w.begin)
	})
	w.kernel.After(4*plan.Longest, func() { w.stopWith("the execution does not end") })
	w.kernel.After(w.test.Recovery, func() {
		if w.phase == inSetup {
			w.stopWith("the setup does not return: it must only declare nodes, actions and checks")
		}
	})
	w.kernel.RunUntil(func() bool { return false })
}

// begin starts the nodes, and then the plan.
func (w *World) begin() {
	w.phase, w.origin = inPrelude, w.kernel.Now()
	if w.Shape.Nodes == 0 {
		w.stopWith("the setup adds no node: call World.Node")
		return
	}
	if w.plan.Fits(w.Shape) != nil { // the caller sees that in the shape
		w.kernel.Stop()
		return
	}
	w.Points = make([]int, len(w.nodes))
	w.skewClocks()
	w.tellBuffers()
	for _, n := range w.nodes[1:] {
		w.tellDrift(n)
		w.bootAfter(n, 0)
	}
	if len(w.conditions) == 0 {
		w.beginPlan()
		return
	}
	w.await(w.conditions, "the start", func() { w.kernel.After(0, w.beginPlan) })
}

func (w *World) beginPlan() {
	w.phase, w.begun = inPlan, w.kernel.Now()
	end := w.test.Duration
	for _, s := range w.plan.Steps {
		w.schedule(s)
		end = max(end, s.At+w.test.Duration/10)
	}
	w.kernel.After(end, w.finish)
}

// finish waits for the end of all faults, and then starts the checks of Eventually.
func (w *World) finish() {
	w.armed = nil
	w.diskFaults = slices.DeleteFunc(w.diskFaults, func(f *diskFault) bool { return !f.hasBegun })
	switch k := w.kernel; {
	case w.calm >= k.Now():
		k.After(w.calm-k.Now()+w.test.Duration/10+1, w.finish) // a node that restarts reads its disk, which can fail
	case k.IsSpinning():
		k.After(time.Second, w.finish)
	case w.checkOperations() != nil: // the cluster gets its whole time to recover from them
		w.await(nil, "the last fault", func() {
			k.After(0, func() { w.await(w.eventually, "the last operation", k.Stop) })
		})
	case len(w.eventually) == 0 && !slices.ContainsFunc(w.nodes[1:], func(n *Node) bool { return n.isAwaited() && (n.wasUp || w.plan.MustStart) }):
		w.IsUnstarted = w.checkUp() != nil // one that has never returned may be meant to serve for ever
		k.Stop()
	default:
		w.await(w.eventually, "the last fault", k.Stop)
	}
}

// hasFailed reports whether the execution has a violation, is refused, or could not begin.
func (e *execution) hasFailed() bool { return e.Fails() || e.Refusal != "" || e.isMisfit }

// violate ends the execution, unless it has ended.
func (e *execution) violate(node int, property, reason string, stack bubble.Stack) {
	if e.hasFailed() {
		return
	}
	if property == "" {
		property = "the test"
	}
	e.endLines()
	e.tellUnfinished()
	e.tellBackground()
	e.tellWaiters()
	e.tell(story.Event{Kind: story.Violation, Node: node, Text: property + ": " + reason, IsHang: e.isHang}, stack)
	e.Property, e.Reason = property, reason
	e.kernel.Stop()
}

func (e *execution) stopWith(refusal string) {
	if !e.hasFailed() {
		e.Refusal = refusal
	}
	e.kernel.Stop()
}

// Refuse ends the execution from the running goroutine, and does not return.
func (e *execution) Refuse(reason string) {
	if e.phase == inFinally {
		e.stopWith(reason)
		panic(reason) // see World.guard
	}
	bubble.Quiet(true)
	host{e}.Refuse(e.kernel.Current(), reason, bubble.CurrentStack())
	e.kernel.Halt()
}

// host is the kernel.Host and the linux.Host of an execution.
type host struct{ *execution }

func (h host) Syscall(p *kernel.Process, c *bubble.Syscall) { h.system.Call(p, c) }

func (h host) Print(p *kernel.Process, text []byte) { h.print(p, text) }

func (h host) Quit(p *kernel.Process, call string) { h.Exit(p, call, bubble.CurrentStack()) }

func (h host) Unsupported(what string) {
	h.Refuse(h.kernel.Current(), what+" is not simulated", bubble.CurrentStack())
}

func (h host) Lacks(feature string) {
	if !slices.Contains(h.Result.Lacks, feature) {
		h.Result.Lacks = append(h.Result.Lacks, feature)
	}
}

func (h host) Fail(p *kernel.Process, property, reason string, stack bubble.Stack) {
	h.violate(p.Machine, property, reason, stack)
}

func (h host) Exit(p *kernel.Process, call string, stack bubble.Stack) {
	switch {
	case p.Machine == 0:
		h.violate(p.Machine, kernel.NoPanic, call, stack)
	case !h.test.MayExit && !p.MayGiveUp:
		h.violate(p.Machine, kernel.NoPanic, call+"; if that is intended, set Options.MayExit", stack)
	default:
		if p.MayGiveUp {
			h.GaveUp++
			h.calm = max(h.calm, h.kernel.Now()+h.test.Duration/10)
		}
		h.tell(story.Event{Kind: story.Action, Node: p.Machine, Text: "calls " + call}, stack)
		h.crash(h.nodes[p.Machine], plan.Step{Kind: plan.Crash, For: h.test.Duration / 10})
	}
}

func (h host) Refuse(p *kernel.Process, reason string, stack bubble.Stack) {
	frames, entry := stack.Frames()
	if len(frames) > 0 {
		reason += fmt.Sprintf(" (%s calls %s at %s)", story.Name(p.Machine), entry, story.Chain(frames))
	}
	h.stopWith(reason)
}
