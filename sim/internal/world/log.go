package world

import (
	"bytes"
	"io"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// begunLine is what a process has written to Output since its last newline.
type begunLine struct {
	process *kernel.Process
	text    []byte
}

// Write adds whole lines to the log of the caller's node.
func (w *World) Write(text []byte) (int, error) {
	w.logAsCaller(func(p *kernel.Process) {
		w.print(p, w.takeBegun(p))
		w.print(p, text)
	})
	return len(text), nil
}

// Output returns a writer for the same log, which joins the parts of a line. A line also ends at the
// next Write of its process, at a violation, and with the execution.
func (w *World) Output() io.Writer { return output{w} }

type output struct{ *World }

func (o output) Write(text []byte) (int, error) {
	o.logAsCaller(func(p *kernel.Process) {
		all := append(o.takeBegun(p), text...)
		end := bytes.LastIndexByte(all, '\n') + 1
		o.print(p, all[:end])
		if end < len(all) {
			o.begunLines = append(o.begunLines, begunLine{p, all[end:]})
		}
	})
	return len(text), nil
}

// logAsCaller calls write with the caller's process, if the execution keeps a log.
func (w *World) logAsCaller(write func(*kernel.Process)) {
	switch {
	case !w.Tells || w.phase == isOver:
	case w.phase == inFinally:
		write(w.nodes[0].process)
	default:
		defer bubble.Quiet(bubble.Quiet(true))
		write(w.kernel.Current())
	}
}

// takeBegun removes the begun line of a process, and returns it.
func (e *execution) takeBegun(p *kernel.Process) []byte {
	i := slices.IndexFunc(e.begunLines, func(l begunLine) bool { return l.process == p })
	if i < 0 {
		return nil
	}
	text := e.begunLines[i].text
	e.begunLines = slices.Delete(e.begunLines, i, i+1)
	return text
}

// endLines adds all begun lines to the log.
func (e *execution) endLines() {
	for _, l := range e.begunLines {
		e.print(l.process, l.text)
	}
	e.begunLines = nil
}
