package cli

import (
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/explorer"
)

// The exit statuses. Scripts and git bisect depend on them.
const (
	statusOK       = 0
	statusViolated = 1
	statusBad      = 2
	statusEnded    = 3   // early: interrupted, or a limit
	statusDiverged = 125 // what git bisect skips
)

// statusOf returns the exit status for a report.
func statusOf(r *explorer.Report) int {
	switch {
	case r.Verdict == explorer.Violated:
		return statusViolated
	case endedEarly(r), r.Walks != nil:
		return statusEnded
	}
	return statusOK
}

// endedEarly reports whether a limit or an interrupt ended the search. A maximum
// depth and a boundary do not: they define what is to be explored.
func endedEarly(r *explorer.Report) bool {
	for _, b := range r.Bounds {
		if b.Name != boundDepth && b.Name != boundBoundary {
			return !r.Complete
		}
	}
	return false
}

// usageError is a mistake on the command line.
type usageError struct {
	text string // one line
	hint string // what to do about it; default: see the help of the command
}

func (e *usageError) Error() string { return e.text }

func usagef(format string, args ...any) error {
	return &usageError{text: fmt.Sprintf(format, args...)}
}

// explain returns the message that the user sees for an error.
func (p *program) explain(err error) string {
	var usage *usageError
	if !errors.As(err, &usage) {
		return err.Error()
	}
	hint := usage.hint
	switch {
	case hint != "":
	case p.command != "" && p.command != helpName && p.command != versionName:
		hint = fmt.Sprintf("see %s %s --help", p.call, p.command)
	default:
		hint = fmt.Sprintf("see %s help", p.call)
	}
	return fmt.Sprintf("%s (%s)", usage.text, hint)
}
