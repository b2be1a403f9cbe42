package terminal

import (
	"fmt"
	"io"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// Meter shows the progress of a long task on a terminal, by updating one line.
type Meter struct {
	w      io.Writer
	width  int // 0: not a terminal
	shown  bool
	warned bool
}

const quietTime = time.Second // before the line appears

// NewMeter returns a meter that writes to a stream.
func NewMeter(w io.Writer) *Meter { return &Meter{w: w, width: displayOf(w).Width} }

// Show shows the progress after the elapsed time.
func (m *Meter) Show(elapsed time.Duration, text string) {
	if elapsed < quietTime || m.width == 0 {
		return
	}
	text = printable.Line(text)
	if room := m.width - 1; columns(text) > room {
		text = string([]rune(text)[:max(0, room)])
	}
	fmt.Fprintf(m.w, "\r%s\x1b[K", text)
	m.shown = true
}

// Warn writes the first error immediately, and ignores later ones.
func (m *Meter) Warn(name string, err error) {
	if err != nil && !m.warned {
		m.warned = true
		m.Note(name + ": " + err.Error())
	}
}

// Note writes a line that stays.
func (m *Meter) Note(text string) {
	m.Clear()
	fmt.Fprintln(m.w, printable.Lines(text))
}

// Clear removes the line from the terminal.
func (m *Meter) Clear() {
	if m.shown {
		fmt.Fprint(m.w, "\r\x1b[K")
		m.shown = false
	}
}
