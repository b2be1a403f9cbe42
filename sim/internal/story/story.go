// Package story tells an execution as numbered steps.
//
// An execution has thousands of messages and lines of logs. The story has all faults, actions and notes, and around them only
// the messages that lead to a note or to the violation, the first that each fault holds up, the connections that begin or end
// near them, those that a hang repeats, and the last lines of the logs.
package story

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/sim/internal/network"
)

// Event is something that has happened on a node.
type Event struct {
	Kind  Kind
	At    time.Duration
	Node  int // 0 is the test itself
	Text  string
	Stack []steps.Frame

	Follows bool // it is a loss of a disk that follows from an earlier one
	IsHang  bool // it is a Violation because something has not happened in time

	Span    Span     // that it begins or ends
	With    []int    // the other nodes on which the span begins
	History *History // of Calls

	Disturbs time.Duration  // of a Fault: for how long changes of its node's connections can be due to it
	Change   network.Change // of a Connection, whose Text is a remark

	// Of a message, whose receiver is Node, and whose Text is a remark.
	From           int
	Port, FromPort uint16
	Sent           time.Duration
	Data           []byte
	IsLost         bool

	index     int // among all events
	reading   reading
	relevance relevance
}

// Kind is the kind of an event.
type Kind uint8

// The kinds.
const (
	Action Kind = iota
	Fault
	Crash
	Note
	Wait       // what a goroutine does at a mutex
	Unfinished // where an action or another goroutine waits at the violation
	Violation
	Message
	Connection
	Log

	// Only a timeline shows these.
	End
	Calls
)

// withoutHidden removes the events that are neither steps nor logs.
func withoutHidden(events []Event) []Event {
	return slices.DeleteFunc(events, func(e Event) bool { return e.Kind == End || e.Kind == Calls })
}

// isTraffic reports whether a story shows the event only if it is relevant.
func (e Event) isTraffic() bool { return e.Kind == Message || e.Kind == Connection }

// eachNode is the Node of an event that stands for the same one on all nodes.
const eachNode = -1

// Name returns what a story calls a node.
func Name(node int) string {
	switch node {
	case 0:
		return "test"
	case eachNode:
		return "each node"
	}
	return fmt.Sprint("node ", node)
}

func clock(at time.Duration) string { return fmt.Sprintf("%8.4fs", at.Seconds()) }

// what returns what the node of an event does.
func (e Event) what(width int) string {
	switch {
	case e.Kind == Connection:
		return changeText(e.Change) + e.Text
	case e.Kind == Violation: // its reason can have several lines
		return printable.Line(strings.Join(strings.Fields(e.Text), " "))
	case e.Kind == Log: // loggers such as zap separate their columns with tabs
		return printable.Line(strings.ReplaceAll(e.Text, "\t", "    "))
	case e.Kind != Message:
		return printable.Line(e.Text)
	case e.IsLost:
		return fmt.Sprintf("misses %s from %s", preview(e.Data, width), Name(e.From))
	case e.reading.subject != "":
		text := fmt.Sprintf("gets %s from %s", printable.Shorten(printable.Line(e.reading.subject), 2*width), Name(e.From))
		if len(e.reading.body) > 0 {
			text += ": " + preview(e.reading.body, width)
		}
		return text + e.Text
	}
	return fmt.Sprintf("gets %s from %s", preview(e.Data, width), Name(e.From)) + e.Text
}

func isOwn(f steps.Frame) bool { return source.IsUserCode("", f.File) }

// Chain returns the innermost line of a stack, and the innermost one of the user's own code if that is another.
func Chain(stack []steps.Frame) string {
	own := slices.IndexFunc(stack, isOwn)
	if own > 0 {
		return fmt.Sprintf("%v, from %v", stack[0], stack[own])
	}
	return stack[0].String()
}

// InLibrary returns the end of a sentence that names the innermost functions of a stack, or "" if that is the user's own code. The
// name of a library's file says little, and a mutex is often locked by a small helper.
func InLibrary(stack []steps.Frame) string {
	if source.IsUserCode("", stack[0].File) {
		return ""
	}
	text := " in " + stack[0].Function
	if len(stack) > 1 {
		text += ", which " + stack[1].Function + " calls"
	}
	return text
}

// InOwnFunction names the innermost function of the user's own code in a stack, or else its innermost function: " in db.open at db.go:12".
func InOwnFunction(stack []steps.Frame) string {
	own := slices.IndexFunc(stack, isOwn)
	frame := stack[max(own, 0)]
	return fmt.Sprintf(" in %s at %v", frame.Function, frame)
}

// Within returns the end of a sentence that says how far a stack has got in the package that the
// user's code calls: ", within db.Conn.send (conn.go:80, from pay.go:12)". It has the innermost line
// of each file. The packages below that one are often codecs and buffers, which do not say what
// the goroutine waits for.
func Within(stack []steps.Frame) string {
	own := max(slices.IndexFunc(stack, isOwn), 0)
	i := max(own-1, 0)
	for i > 0 && path.Dir(stack[i-1].File) == path.Dir(stack[i].File) {
		i--
	}
	var files, lines []string
	for _, f := range stack[i : own+1] {
		if !slices.Contains(files, f.File) {
			files = append(files, f.File)
			lines = append(lines, f.String())
		}
	}
	return fmt.Sprintf(", within %s (%s)", stack[i].Function, strings.Join(lines, ", from "))
}

// Tell returns the story of some events, with up to so many lines of logs after each step. Its timeline has all logs.
func Tell(events []Event, nodes, logs int) *steps.Story {
	events = withRelevantTraffic(readProtocols(events))
	timeline := draw(events, nodes)
	s := tell(withoutHidden(events), nodes, logs)
	s.Timeline = timeline
	return s
}

// TellBriefly is Tell with fewer steps, if there are many. Its result is only for Text.
func TellBriefly(events []Event, nodes, logs int) *steps.Story {
	events = withoutHidden(withRelevantTraffic(readProtocols(events)))
	return tell(abridge(events, nodes), nodes, logs)
}

// laneOf returns the lane of a node. That of the test is the last.
func laneOf(node, nodes int) int { return (node + nodes) % (nodes + 1) }

func tell(events []Event, nodes, logs int) *steps.Story {
	s := new(steps.Story)
	for node := 1; node <= nodes; node++ {
		s.Lanes = append(s.Lanes, Name(node))
	}
	s.Lanes = append(s.Lanes, Name(0))

	last := &s.Start
	for _, e := range events {
		if e.Kind == Log {
			last.Logs = append(last.Logs, steps.Log{Who: Name(e.Node), Text: e.what(widthInStory)})
			continue
		}
		step := steps.Step{Who: Name(e.Node), What: e.what(widthInStory), Stack: e.Stack, Time: e.At}
		step.Fault = e.Kind == Fault || e.Kind == Crash
		if e.Kind == Violation {
			step.What = "violates " + printable.ShortenClauses(step.What, 160)
		}
		last.Logs = steps.Abridge(last.Logs, 0, logs)
		s.Steps = append(s.Steps, step)
		last = &s.Steps[len(s.Steps)-1]
	}
	last.Logs = steps.Abridge(last.Logs, 0, logs)
	return s
}

// Text returns a story as lines, with the time of each step, and the stack of its last.
func Text(s *steps.Story) string {
	timed := *s
	timed.Steps = slices.Clone(s.Steps)
	indent := func(step *steps.Step) {
		step.Logs = slices.Clone(step.Logs)
		for i := range step.Logs {
			step.Logs[i].Text = printable.Shorten(step.Logs[i].Text, 200)
			step.Logs[i].Who = strings.Repeat(" ", len(clock(0))+2) + step.Logs[i].Who
		}
	}
	indent(&timed.Start)
	for i := range timed.Steps {
		step := &timed.Steps[i]
		step.Who = clock(step.Time) + "  " + step.Who
		indent(step)
	}
	text := timed.Text()
	if n := len(s.Steps); n > 0 && len(s.Steps[n-1].Stack) > 1 {
		const most = 10
		stack := s.Steps[n-1].Stack
		for _, f := range stack[:min(len(stack), most)] {
			text += fmt.Sprintf("      in %s (%v)\n", printable.Line(f.Function), f)
		}
	}
	return text
}
