// Package timeouts words the budget of timeouts for verdicts and command lines. Unlike the budget of a fault, it
// can disable a fair action, and so turn a verdict into its opposite.
package timeouts

import (
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Unlimited is the value of --max-timeouts that removes the budget.
const Unlimited = "unlimited"

// RestsOn returns the text to append to a verdict that rests on a limit, or "" for nil.
func RestsOn(limit *int) string {
	if limit == nil {
		return ""
	}
	return "; this rests on the limit of " + printable.Plural(int64(*limit), "timeout")
}

// Cure says what to try after such a verdict.
//
// If the verdict has a path, that has spent all timeouts, and would mostly spend more, too. Timers that expire last then
// keep retries from piling up. They are no advice otherwise, because they hide violations.
func Cure(hasPath bool, reader knob.Reader) string {
	noLimit := reader.Name(knob.NoTimeoutLimit)
	if hasPath {
		return "try " + noLimit + ", with " + reader.Name(knob.TimersLast) + " if retries make that endless"
	}
	return "try a higher limit, or " + noLimit + " if timeouts raise no counter"
}

// Clause returns RestsOn with the Cure, for a result that has only one line.
func Clause(limit *int, hasPath bool, reader knob.Reader) string {
	if limit == nil {
		return ""
	}
	return RestsOn(limit) + ": " + Cure(hasPath, reader)
}

// Flags returns the flags for the setting of a system. If its timers have no budget, they say so, because that
// of the algorithm would apply otherwise.
func Flags(sys *model.System) []string {
	setting := trace.SettingOf(sys)
	if setting.From != "" || len(setting.OtherStarts) > 0 {
		setting.Starts = nil // they come from the trace or the algorithm, and --start would replace them all
	}
	flags := setting.Flags()
	if _, limited := sys.Budgets[model.Timeouts]; limited || !slices.ContainsFunc(sys.Agents, HasTimer) {
		return flags
	}
	return append(flags, "--max-timeouts", Unlimited)
}

// HasTimer reports whether an agent has an action of the kind Timer.
func HasTimer(n model.Node) bool {
	return n != nil && slices.ContainsFunc(n.Actions(), func(a model.NodeAction) bool { return a.Kind == model.Timer })
}
