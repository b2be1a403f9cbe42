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

// The ways to check without the budget.
const (
	ByFlag = "--max-timeouts " + Unlimited
	InGo   = "without model.Timeouts in System.Budgets"
)

// Clause returns the text to append to a verdict that rests on a limit, or "" for nil. way is ByFlag or InGo.
func Clause(limit *int, way string) string {
	if limit == nil {
		return ""
	}
	return "; this rests on the limit of " + printable.Plural(int64(*limit), "timeout") + ": try " + way
}

// Flags returns the flags for the setting of a system. If its timers have no budget, they say so, because that
// of the algorithm would apply otherwise.
func Flags(sys *model.System) []string {
	flags := trace.SettingOf(sys).Flags()
	if _, limited := sys.Budgets[model.Timeouts]; limited || !slices.ContainsFunc(sys.Agents, hasTimer) {
		return flags
	}
	return append(flags, "--max-timeouts", Unlimited)
}

func hasTimer(n model.Node) bool {
	return n != nil && slices.ContainsFunc(n.Actions(), func(a model.NodeAction) bool { return a.Kind == model.Timer })
}
