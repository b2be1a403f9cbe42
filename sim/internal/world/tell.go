package world

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// tell records an event, if the execution is told.
func (e *execution) tell(event story.Event, stack bubble.Stack) {
	if !e.Tells || e.Fails() {
		return
	}
	event.At = e.now()
	event.Stack, _ = stack.Frames()
	e.Events = append(e.Events, event)
	if e.Live != nil {
		e.replay.Write(event)
	}
}

// tellEnd records the end of a span. It has no point, so a goroutine of a node can call it.
func (e *execution) tellEnd(node int, span story.Span) {
	if e.Tells && !e.Fails() {
		e.Events = append(e.Events, story.Event{Kind: story.End, At: e.now(), Node: node, Span: span})
	}
}

// down is the span in which a node has no process.
var down = story.Span{Kind: steps.DownBar}

// tellDown makes the last event the reason why its node is down.
func (e *execution) tellDown() {
	if e.Tells && !e.Fails() {
		e.Events[len(e.Events)-1].Span = down
	}
}

// spanOf returns what lasts of a fault.
func spanOf(s plan.Step) story.Span {
	switch {
	case s.Kind.Restarts(): // see tellDown
		return story.Span{}
	case s.For == 0, s.Kind == plan.Jump, s.Kind == plan.Reset:
		return story.Span{}
	case s.Kind.IsOfDisk():
		return story.Span{Kind: steps.DiskBar, For: s.For}
	case s.Kind.IsLocal():
		return story.Span{Kind: steps.PausedBar, For: s.For}
	}
	return story.Span{Kind: steps.NetworkBar, For: s.For}
}

// stack returns that of the caller, if the execution is told.
func (e *execution) stack() bubble.Stack {
	if !e.Tells {
		return nil
	}
	return bubble.CurrentStack()
}

func spanText(d time.Duration) string { return d.Round(10 * time.Microsecond).String() }

// operation returns the name of a function for people.
func operation(function string) string {
	for prefix, text := range map[string]string{ //tidy:unordered at most one fits
		"runtime.chansend": "a send", "runtime.selectnbsend": "a send", "runtime.chanrecv": "a receive", "runtime.selectnbrecv": "a receive",
		"runtime.selectgo": "a select", "runtime.closechan": "the close of a channel", "runtime.chanlen": "the len of a channel",
		"atomic.caulk": "an atomic operation",
	} {
		if strings.HasPrefix(function, prefix) {
			return text
		}
	}
	return function
}

func (e *execution) print(p *kernel.Process, text []byte) {
	if !e.Tells {
		return
	}
	for line := range strings.Lines(string(text)) {
		e.tell(story.Event{Kind: story.Log, Node: p.Machine, Text: strings.TrimRight(line, "\r\n")}, nil)
	}
}

func (e *execution) tellMessage(m network.Message) {
	e.tell(story.Event{Kind: story.Message, Node: m.To, From: m.From, Port: m.Port, FromPort: m.FromPort, Sent: m.Sent - e.origin, Data: m.Data, IsLost: m.IsLost}, nil)
}

func (e *execution) tellChange(c network.Change) {
	if c.Host == 0 || c.Peer == 0 || e.phase == isOver { // the test's own connections are its calls
		return
	}
	e.tell(story.Event{Kind: story.Connection, Node: c.Host, Change: c}, nil)
}

func (e *execution) tellDrift(n *Node) {
	drift := e.drift(n)
	if drift == 0 {
		return
	}
	how := "fast"
	if drift < 0 {
		how = "slow"
	}
	e.tell(story.Event{Kind: story.Fault, Node: n.ID, Text: fmt.Sprintf("has a clock that is %g%% %s", math.Abs(float64(drift))/1e4, how)}, nil)
}

func (e *execution) tellBuffers() {
	if e.plan.Buffers > 0 {
		e.tell(story.Event{Kind: story.Fault, Text: fmt.Sprintf("gives all sockets small buffers of %d bytes", e.plan.Buffers)}, nil)
	}
}

func (e *execution) tellFault(n *Node, s plan.Step, peers []int, stack bubble.Stack) {
	if !e.Tells {
		return
	}
	var names []string
	for _, id := range peers {
		names = append(names, story.Name(id))
	}
	span := spanText(s.For)
	if s.IsFinal {
		span = "ever"
	}
	event := story.Event{Kind: story.Fault, Node: n.ID, Span: spanOf(s)}
	if s.Kind != plan.Jump && !s.Kind.IsOfDisk() {
		event.Disturbs = s.For + story.Aftermath
	}
	others := "nobody"
	if len(names) > 0 {
		others = printable.Enumerate(names, "and")
	}
	switch s.Kind {
	case plan.Jump:
		event.Text = "its wall clock jumps " + signed(e.jumpTo(n, s.Ahead), "forward", "back")
	case plan.Crash, plan.Corrupt, plan.Wipe:
		event.Kind, event.Text = story.Crash, fmt.Sprint("crashes for ", span)
	case plan.Power:
		event.Kind, event.Text = story.Crash, fmt.Sprint("loses power for ", span)
	case plan.Pause:
		event.Text = fmt.Sprint("is paused for ", span)
	case plan.Stall:
		event.Text = fmt.Sprint("stalls one goroutine for ", span)
		if s.AtNested {
			event.Text = "stalls one goroutine between two read locks of a mutex until a writer waits, for at most " + span
		}
	case plan.Partition:
		event.Text = fmt.Sprint("is cut off for ", span)
		if len(peers) > 0 {
			event.Text += ", together with " + others
			event.With = peers
		}
	case plan.Mute:
		event.Text = fmt.Sprintf("cannot send to %s for %v", others, span)
	case plan.Deafen:
		event.Text = fmt.Sprintf("receives nothing from %s for %v", others, span)
	case plan.Slow:
		event.Text = fmt.Sprintf("has a slow link to %s for %v", others, span)
	case plan.Lossy:
		event.Text = fmt.Sprintf("has a lossy link to %s for %v", others, span)
	case plan.Reset:
		event.Text = "loses its connections with " + others
	}
	if frames, entry := stack.Frames(); len(frames) > 0 {
		event.Text += ", before " + operation(entry) + story.InLibrary(frames)
	}
	if s.Kind.Restarts() || s.Kind == plan.Pause {
		event.Text += e.interruptedStart(n)
	}
	e.tell(event, stack)
}

// interruptedStart returns the clause that says where a node is in its start function, or "". A start that is interrupted often
// leaves files half written, and the step that interrupts it can be at an unrelated line, or at none.
func (e *execution) interruptedStart(n *Node) string {
	if !e.Tells || !n.isRunning() || n.starter == (bubble.Thread{}) {
		return ""
	}
	stack := n.starter.Stack()
	if len(stack) == 0 { // it is the caller
		stack = bubble.CurrentStack()
	}
	frames, _ := stack.Frames()
	if len(frames) == 0 {
		return ", during its start"
	}
	return ", during its start" + story.InOwnFunction(frames)
}
