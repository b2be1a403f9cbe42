package command

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/printable"
)

// The exit statuses. Scripts and git bisect depend on them.
const (
	StatusOK       = 0
	StatusViolated = 1
	StatusBad      = 2
	StatusEnded    = 3   // early: interrupted, or a limit
	StatusDiverged = 125 // what git bisect skips
)

// StatusOf returns the exit status for a report. If a caveat fails the command, objection says so, and how to accept it.
func StatusOf(r *explorer.Report, terms pass.Terms) (status int, objection string) {
	o := pass.Judge(r, terms)
	switch {
	case o.Unrepeated != nil || o.Violated != nil:
		return StatusViolated, ""
	case r.Walks != nil && terms.IsStrict && !o.Passes(): // a random search always ends at a limit
		return StatusViolated, o.AtCommand()
	case EndedEarly(r), r.Walks != nil:
		return StatusEnded, ""
	case !o.Passes():
		return StatusViolated, o.AtCommand()
	}
	return StatusOK, ""
}

// EndedEarly reports whether a limit or an interrupt ended the search. A maximum
// depth, a boundary and the effort for agents do not: they define what is to be explored. A halt that leaves a run unknown does.
func EndedEarly(r *explorer.Report) bool {
	for _, b := range r.Bounds {
		isEffortOfService := b.Name == explorer.BoundEffort && !IsSpentEffort(r, b)
		if b.IsEarly() || isEffortOfService || b.Name == explorer.BoundHalt {
			return !r.Complete || r.Verdict == explorer.Incomplete // infinite runs are checked after the last state
		}
	}
	return false
}

// IsSpentEffort reports whether a bound is explorer.Options.Effort. A service has a bound with the same name.
func IsSpentEffort(r *explorer.Report, b explorer.Bound) bool {
	return r.Effort != nil && b.Name == explorer.BoundEffort
}

// UsageError is a mistake on the command line.
type UsageError struct {
	text string // one line
	hint string // what to do about it; default: see the help of the command
}

func (e *UsageError) Error() string { return e.text }

// Usagef returns a UsageError that refers to the help.
func Usagef(format string, args ...any) error { return Hintf("", format, args...) }

// Hintf returns a UsageError with a hint.
func Hintf(hint, format string, args ...any) error {
	return &UsageError{fmt.Sprintf(format, args...), hint}
}

// Explain returns the message that the user sees for an error.
func (c *Call) Explain(err error) string {
	usage, ok := errors.AsType[*UsageError](err)
	if !ok {
		return err.Error()
	}
	help := c.Shell(helpName)
	if c.command != nil && c.command.Name != helpName && c.command.Name != versionName {
		help = c.Shell(c.command.Name, "--help")
	}
	return printable.Line(fmt.Sprintf("%s (%s)", usage.text, cmp.Or(usage.hint, "see "+help)))
}
