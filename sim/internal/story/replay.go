package story

import (
	"fmt"
	"io"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// Replay writes all events as they happen, one to a line. Of several messages in a row that have no readable text, such as those
// of TLS, it writes only the first, and then counts the others.
type Replay struct {
	Out io.Writer

	isFolding bool // the last event was such a message
	folded    int
	lost      int // of the folded messages
	until     time.Duration
}

// Write writes an event, or counts it.
func (r *Replay) Write(e Event) {
	isUnreadable := e.Kind == Message && !isReadable(e.Data)
	if isUnreadable && r.isFolding {
		r.folded++
		r.until = e.At
		if e.IsLost {
			r.lost++
		}
		return
	}
	r.Flush()
	r.isFolding = isUnreadable
	text := e.what(widthInReplay)
	if e.Kind == Log {
		text = "| " + text
	}
	switch {
	case len(e.Stack) == 0:
	case e.Kind == Violation: // an assertion fails inside its library, and a replay prints no stack
		text += "  " + Chain(e.Stack)
	default:
		text += "  " + e.Stack[0].String()
	}
	fmt.Fprintf(r.Out, "%s  %-6s  %s\n", clock(e.At), Name(e.Node), text)
}

// Flush writes the line for the messages that have been counted. It must follow the last event.
func (r *Replay) Flush() {
	if r.folded == 0 {
		return
	}
	text := printable.Plural(int64(r.folded), "more message") + " without readable text"
	if r.lost > 0 {
		text += fmt.Sprintf(", %d of them missed", r.lost)
	}
	fmt.Fprintf(r.Out, "%s  %-6s  (%s)\n", clock(r.until), "", text)
	r.folded, r.lost = 0, 0
}
