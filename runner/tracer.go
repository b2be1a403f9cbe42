package runner

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// tracer writes the node's trace. Only the loop uses it.
type tracer struct {
	dir    string
	log    *nodelog.Log
	writer *tracelog.Writer // nil if there is no trace, before it begins, and after it has failed
}

// traceError returns the error if the trace cannot be started. Unlike later errors, it prevents the
// start of the node.
func traceError(dir string, err error) error {
	return fmt.Errorf("cannot write a trace to the folder %s: %w", dir, wholefile.Bare(err))
}

// do calls the writer, if there is one. An error ends the trace, but not the node. The file is then
// incomplete.
func (t *tracer) do(f func(w *tracelog.Writer) error) {
	if t.writer == nil {
		return
	}
	if err := f(t.writer); err != nil {
		t.log.Logf(slog.LevelError, "the trace in %s is incomplete: %v", t.dir, wholefile.Bare(err))
		t.writer = nil
	}
}

func (t *tracer) write(l tracelog.Line) {
	t.do(func(w *tracelog.Writer) error { return w.Write(l) })
}

func (t *tracer) flush() { t.do((*tracelog.Writer).Flush) }
func (t *tracer) close() { t.do((*tracelog.Writer).Close) }

// begin starts the first file of an incarnation.
func (t *tracer) begin(h tracelog.Head) error {
	if t.dir == "" {
		return nil
	}
	t.writer = tracelog.NewWriter(t.dir, h.Agent)
	if err := t.writer.Begin(h); err != nil {
		return traceError(t.dir, err)
	}
	return nil
}

// abandon ends the trace of an incarnation that should not have begun. If nothing of it has left the node, it removes
// the file, which would contradict the trace of the earlier incarnation with this number.
func (t *tracer) abandon(id model.ID, isUnseen bool) {
	t.close()
	if t.writer != nil && isUnseen {
		_ = os.Remove(filepath.Join(t.dir, tracelog.Name(id, 0))) // otherwise validate reports it
	}
	t.writer = nil
}

// panicked writes the last line of a trace. It returns a text for the error message, or "".
func (t *tracer) panicked(p tracelog.Panic) string {
	if t.writer == nil {
		return ""
	}
	t.write(tracelog.Line{Panic: &p})
	t.flush()
	return "; the steps before it are in " + filepath.Join(t.dir, tracelog.Name(p.Agent, 0))
}
