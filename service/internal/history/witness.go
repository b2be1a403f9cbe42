package history

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
)

var inputTexts = [...]string{
	process.Boot:    "New runs",
	process.Begin:   " begins",
	process.Cancel:  ": its context is cancelled",
	process.Answer:  " returns",
	process.GiveUp:  ": its caller gives up",
	process.TimeOut: ": no answer comes in time",
	process.Reset:   " fails",
	process.Pass:    "time passes",
	process.Run:     "",
	process.Choose:  "",
}

// witness records the end of a history before it first runs. If it makes a goroutine of the service panic, or
// calls os.Exit, nothing else can tell the path.
func (t *Table) witness(last *Node) {
	const most = 20
	recent := make([]*Node, 0, most) // the whole Path is slow after many turns of a loop
	for n := last; n != nil && len(recent) < most; n = n.Parent {
		recent = append(recent, n)
	}
	jobs := t.Host.Jobs[last.boot.Input.Job]
	lines := t.lines[:0]
	for _, n := range slices.Backward(recent) {
		in := n.Input
		if inputTexts[in.Kind] == "" || n.Quiet {
			continue
		}
		lines = append(lines, "  "...)
		if in.Call != nil {
			lines = append(lines, in.Call.Text...)
		} else if in.Kind == process.Begin || in.Kind == process.Cancel {
			lines = append(lines, jobs[in.Job].Name...)
		}
		lines = append(lines, inputTexts[in.Kind]...)
		if in.Answer != nil && in.Answer.Err != nil {
			lines = append(lines, " an error"...)
		}
		lines = append(lines, '\n')
	}
	t.lines = lines
	t.Host.Runtime.Output.Witness(lines)
}
