package wording

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// Twin is what the next step must know about a report that belongs to twins.
type Twin struct {
	Of    *explorer.TwinsReport
	Sizes []string // the result of SizesOf
}

// stepOfTwin returns the next step for a twin that lacks its result: the violation, or the proof of the
// fix. For any other report, it returns "".
func stepOfTwin(r *explorer.Report, reader Reader) string {
	twins := reader.Twin.Of
	switch {
	case twins == nil || r.Violation != nil || r.EndedBy().IsEarly():
		return ""
	case r == twins.Broken:
		return stepToBug(r, reader)
	case twins.Proof == nil && !caveats.Fails(r) && !twins.Broken.Violation.IsOnlyAsPlainGo:
		return stepToFix(r, reader)
	}
	return ""
}

// stepToBug never suggests fewer faults, because the bug can need any of them.
func stepToBug(r *explorer.Report, reader Reader) string {
	if r.Verdict != explorer.Incomplete || r.Effort == nil {
		return "to find the bug, check that the broken twin has it, and that the setting allows the faults and sizes that it needs"
	}
	raise := raiseEffort(FurtherEffort(r.Effort), reader)
	sizes := reader.Twin.Sizes
	if len(sizes) == 0 {
		return "to find the bug, keep all faults, and " + raise
	}
	size := sizes[0]
	if i := slices.IndexFunc(r.Effort.Factors, func(f explorer.Factor) bool { return slices.Contains(sizes, f.Name) }); i >= 0 {
		size = r.Effort.Factors[i].Name
	}
	return fmt.Sprintf("to find the bug, lower %s and keep all faults, or %s", printable.Line(size), raise)
}

// stepToFix returns "" if the step is that of any system without a proof, as when a value grows without end.
func stepToFix(r *explorer.Report, reader Reader) string {
	if r.Effort != nil && r.Verdict == explorer.Holds { // the bug is known only in a smaller size
		return "to prove the fix in a setting that has the bug, " + raiseEffort(FurtherEffort(r.Effort), reader)
	}
	if hasBound(r, explorer.BoundBehind) {
		return stepToLimitBreaks(reader)
	}
	if hasBound(r, explorer.BoundBoundary) {
		return "to prove the fix, replace System.Boundary by limits in the agents, because nothing beyond it is explored"
	}
	if r.Effort == nil || r.Effort.Remedy == nil {
		return ""
	}
	switch found := r.Effort.Remedy; {
	case found.Growing != "" || found.PilesUp:
		return ""
	case found.Forecast != nil:
		return forecast(found) + ": " + raiseEffort(max(found.Forecast.Effort, 2*r.Effort.Amount), reader)
	case len(reader.Twin.Sizes) == 0:
		return "to prove the fix in a smaller setting, give each twin its Algorithm, with IsSize for the parameters that can be lower"
	}
	return noForecast + "the smallest setting with the bug is too large, so simplify the model, or " + raiseEffort(FurtherEffort(r.Effort), reader)
}

func raiseEffort(to int, reader Reader) string {
	if reader.Reader == knob.Test {
		return fmt.Sprintf("raise Options.Effort to %d", to)
	}
	return fmt.Sprintf("try --effort %d", to)
}

// SizesOf returns the names of the values, apart from budgets, that can be lower in both twins.
func SizesOf(broken, fixed explorer.Twin) (names []string) {
	if broken.Algorithm == nil {
		return nil
	}
	space, _ := smaller.New(&fixed.System, fixed.Algorithm, smaller.Sizes) // after an error, it has only budgets
	for _, axis := range space.Axes() {
		if !axis.IsBudget {
			names = append(names, axis.Name)
		}
	}
	return names
}
