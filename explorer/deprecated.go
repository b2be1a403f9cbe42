package explorer

import (
	"slices"
	"strings"
)

// Awry is a message for which an agent has no rule.
//
// Deprecated: Use Unhandled.
type Awry = Unhandled

// CheckpointSchema is the name of the first format of checkpoints.
//
// Deprecated: Use ReadCheckpoint, which knows all formats.
const CheckpointSchema = "caulk/checkpoint/v1"

// Reduction is a way to explore fewer states.
//
// Deprecated: The search chooses its reduction, and gives the same verdicts. See Options.NoReduction.
type Reduction int

// The reductions.
//
// Deprecated: See Reduction.
const (
	Ignored Reduction = iota
	Dead
	Minimal
	Symmetry
)

func (r Reduction) String() string { return [...]string{"ignored", "dead", "minimal", "symmetry"}[r] }

// Reductions returns all reductions, in order.
//
// Deprecated: See Reduction.
func Reductions() []Reduction { return []Reduction{Ignored, Dead, Minimal, Symmetry} }

// addDeprecated fills in the deprecated fields of a report, and notes the deprecated options that were set.
func (r *reporter) addDeprecated(report *Report) {
	report.Awry = report.Unhandled
	report.Reduce = []string{}
	for _, x := range Reductions() {
		if slices.Contains(r.opts.Reduce, x) {
			report.Reduce = append(report.Reduce, x.String())
		}
	}
	if len(report.Reduce) > 0 {
		report.Notes = append(report.Notes, "the choice of reductions ("+strings.Join(report.Reduce, ", ")+") has no effect any more: the verdict is the same, but the counts can differ")
	}
	//lint:ignore SA1019 the note is for those who still set it
	if len(r.Sys.Model.Alike) > 0 {
		report.Notes = append(report.Notes, "System.Alike has no effect any more: the verdict is the same without symmetry")
	}
}

func (c *Comparison) addDeprecated() {
	c.NewlyAwry, c.StillAwry = c.NewlyUnhandled, c.StillUnhandled
	c.Older.AwryPairs, c.Newer.AwryPairs = c.Older.UnhandledPairs, c.Newer.UnhandledPairs
}

func reductionsNamed(names []string) (list []Reduction) {
	for _, r := range Reductions() {
		if slices.Contains(names, r.String()) {
			list = append(list, r)
		}
	}
	return list
}
