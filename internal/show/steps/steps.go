// Package steps is the story of a service: the numbered steps that every output shows for a path.
package steps

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/trace"
)

// Teller is the only agent of a system, if it is a service.
type Teller interface {
	// Tell returns the story of a path, as far as its moves are possible.
	Tell(path []trace.Step) *Story
}

// Story is a path without the moves that go without saying. Its texts are printable lines.
type Story struct {
	Lanes []string // who takes part: the fakes, the processes, and the clock if time passes
	Start Step     // only its Logs and Data
	Steps []Step

	Command  string    // runs only this path; can be empty
	Timeline *Timeline // of a cluster; otherwise nil
}

// Step is something that happens.
type Step struct {
	Who, What string
	Label     string  // a shorter What for a diagram; can be empty
	Stack     []Frame // the user's code, the innermost first; empty if the step is at no line
	Lane      int     // index of the lane on which it happens; of a call, that of the fake
	Call      *Call   // or nil
	Fault     bool
	Crash     bool
	Moves     int           // of the path, up to this step
	Time      time.Duration // since the start
	Logs      []Log         // written before the next step
	Data      []any         // of each fake, after the step; never modified
}

// Call is a call that takes effect.
type Call struct {
	From int // index of the caller's lane
	Sent int // index of the step; an earlier one if the call arrives late
}

// Frame is a line in a function.
type Frame struct {
	Function string // without the path of its package
	File     string // with slashes; absolute, if its folder is known
	Line     int
}

// String returns the text in stories: pay.go:12.
func (f Frame) String() string {
	return fmt.Sprintf("%s:%d", printable.Line(path.Base(f.File)), f.Line)
}

// Log is a line that a process has written.
type Log struct{ Who, Text string }

// Site returns the line of a step as text, or "".
func (s Step) Site() string {
	if len(s.Stack) == 0 {
		return ""
	}
	return s.Stack[0].String()
}

// Columns are the widths of the columns of a story as text.
type Columns struct{ Number, Who, What int }

// widest is the width up to which a step moves the lines of the others to the right.
const widest = 64

// Text returns a line for each step and each log, except the middle of very many in a row.
func (s *Story) Text() string {
	c := Columns{Number: len(fmt.Sprint(len(s.Steps))) + 1}
	for _, step := range append([]Step{s.Start}, s.Steps...) {
		c.Who = max(c.Who, utf8.RuneCountInString(step.Who))
		for _, l := range step.Logs {
			c.Who = max(c.Who, utf8.RuneCountInString(l.Who))
		}
		if width := utf8.RuneCountInString(step.What); width <= widest && len(step.Stack) > 0 {
			c.What = max(c.What, width)
		}
	}
	var b strings.Builder
	b.WriteString(c.Logs(Abridge(s.Start.Logs, logsAtEachEnd, logsAtEachEnd)))
	for i, step := range s.Steps {
		b.WriteString(c.Step(i, step))
		b.WriteString(c.Logs(Abridge(step.Logs, logsAtEachEnd, logsAtEachEnd)))
	}
	return b.String()
}

// logsAtEachEnd limits the logs of one step in a text. A loop can write thousands.
const logsAtEachEnd = 20

// Abridge returns so many of the first and the last lines of logs, with the number of the others in between.
func Abridge(logs []Log, first, last int) []Log {
	others := len(logs) - first - last
	if others <= 1 {
		return logs
	}
	gap := Log{Text: fmt.Sprintf("(%d more lines)", others)}
	return slices.Concat(logs[:first], []Log{gap}, logs[first+others:])
}

// Step returns the line of the step with an index.
func (c Columns) Step(i int, s Step) string {
	line := fmt.Sprintf("%*d  %-*s  %-*s  %s", c.Number, i+1, c.Who, s.Who, c.What, s.What, s.Site())
	return strings.TrimRight(line, " ") + "\n"
}

// Logs returns the lines of logs. They have no numbers, so that a new log statement renumbers nothing.
func (c Columns) Logs(logs []Log) string {
	var b strings.Builder
	for _, l := range logs {
		fmt.Fprintf(&b, "%*s  %-*s  | %s\n", c.Number, "", c.Who, l.Who, l.Text)
	}
	return b.String()
}
