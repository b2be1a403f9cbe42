// Package timeouts words the budget of timeouts for verdicts and command lines. Unlike the budget of a fault, it
// can disable a fair action, and so turn a verdict into its opposite.
package timeouts

import (
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Unlimited is the value of --max-timeouts that removes the budget.
const Unlimited = "unlimited"

// Way names settings for the reader of a verdict.
type Way struct{ noLimit, timersLast string }

// The ways to change a setting.
var (
	ByFlag = Way{"--max-timeouts " + Unlimited, "--timers-last"}
	InGo   = Way{"no model.Timeouts in System.Budgets", "System.TimersLast"}
)

// Clause returns the text to append to a verdict that rests on a limit, or "" for nil.
//
// If the verdict has a path, that has spent all timeouts, and would mostly spend more, too. Timers that expire last then
// keep retries from piling up. They are no advice otherwise, because they hide violations.
func Clause(limit *int, hasPath bool, way Way) string {
	if limit == nil {
		return ""
	}
	text := "; this rests on the limit of " + printable.Plural(int64(*limit), "timeout") + ": try "
	if hasPath {
		return text + way.noLimit + ", with " + way.timersLast + " if retries make that endless"
	}
	return text + "a higher one, or " + way.noLimit + " if timeouts raise no counter"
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
