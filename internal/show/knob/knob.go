// Package knob names the settings that advice refers to. The command has a flag for each, and a test has a field. A report does not
// know its reader, so its notes have both names, and a Reader keeps one.
package knob

import "strings"

// Knob is a setting.
type Knob struct{ flag, field string }

// The settings.
var (
	Assumptions    = Knob{"--verbose", "Report.Assumptions"}
	Depth          = Knob{"--depth", "Options.Depth"}
	Effort         = Knob{"--effort 1", "Options.Effort: 1"}
	Faults         = Knob{"--faults", "System.WithFaults"}
	FaultBudgets   = Knob{"flags such as --max-crashes", "System.Budgets"}
	MaxBehind      = Knob{"--max-behind", "System.MaxBehind"}
	MaxMemory      = Knob{"--max-memory", "Options.MaxMemory"}
	MaxStates      = Knob{"--max-states", "Options.MaxStates"}
	MaxTime        = Knob{"--max-time", "Options.MaxTime"}
	MaxTimeouts    = Knob{"--max-timeouts", "model.Timeouts in System.Budgets"}
	NoLateEnds     = Knob{"--max-behind 0", "System.MaxBehind: new(0)"}
	NoReduction    = Knob{"--reduce none", "Options.NoReduction"}
	NoTimeoutLimit = Knob{"--max-timeouts unlimited", "no model.Timeouts in System.Budgets"}
	PrivateNetwork = Knob{"--private-network", "Options.PrivateNetwork"}
	Set            = Knob{"--network set", "the network model.Set"}
	Symmetry       = Knob{"--symmetry", "Options.Symmetry"}
	TimersLast     = Knob{"--timers-last", "System.TimersLast"}

	all = []Knob{Assumptions, Depth, Effort, Faults, FaultBudgets, MaxBehind, MaxMemory, MaxStates, MaxTime, MaxTimeouts, NoLateEnds, NoReduction, NoTimeoutLimit, PrivateNetwork, Set, Symmetry, TimersLast}
)

// String returns both names.
func (k Knob) String() string { return k.flag + " (" + k.field + ")" }

// Reader is who reads a text.
type Reader int

// The readers.
const (
	Command Reader = iota
	Test
)

// Name returns the name that the reader knows.
func (r Reader) Name(k Knob) string {
	if r == Test {
		return k.field
	}
	return k.flag
}

// Own returns a text in which each result of Knob.String is replaced by the reader's name.
func (r Reader) Own(text string) string {
	for _, k := range all {
		text = strings.ReplaceAll(text, k.String(), r.Name(k))
	}
	return text
}
