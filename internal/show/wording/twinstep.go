package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
)

// Twin is what the next step must know about a report that belongs to twins.
type Twin struct {
	Of       *explorer.TwinsReport
	HasSizes bool // caulk can lower more than the budgets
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
	case twins.Proof == nil && r.Verdict == explorer.Incomplete && !twins.Broken.Violation.IsOnlyAsPlainGo:
		return stepToFix(r, reader)
	}
	return ""
}

// stepToBug never suggests fewer faults, because the bug can need any of them.
func stepToBug(r *explorer.Report, reader Reader) string {
	if r.Verdict != explorer.Incomplete || r.Effort == nil {
		return "to find the bug, check that the broken twin has it, and that the setting allows the faults and sizes that it needs"
	}
	size := "the number of agents or requests"
	for _, f := range slices.Backward(r.Effort.Factors) {
		if !strings.HasPrefix(f.Name, "max-") {
			size = printable.Line(f.Name)
		}
	}
	return fmt.Sprintf("to find the bug, lower %s and keep all faults, or %s", size, raiseEffort(FurtherEffort(r.Effort), reader))
}

// stepToFix returns "" if the step is that of any system without a proof, as when a value grows without end.
func stepToFix(r *explorer.Report, reader Reader) string {
	if r.Effort == nil || r.Effort.Remedy == nil {
		return ""
	}
	switch found := r.Effort.Remedy; {
	case found.Growing != "" || found.PilesUp:
		return ""
	case found.Forecast != nil:
		return forecast(found) + ": " + raiseEffort(max(found.Forecast.Effort, 2*r.Effort.Amount), reader)
	case !reader.Twin.HasSizes:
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

// HasSizes returns Twin.HasSizes for the algorithms of twins, which can be nil.
func HasSizes(broken, fixed *model.Algorithm) bool {
	isSize := func(p model.Param) bool { return p.IsSize }
	return broken != nil && fixed != nil && slices.ContainsFunc(fixed.Params, isSize)
}
