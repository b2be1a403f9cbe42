package explorer

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// vacuityNotes names the properties that hold by their definition, whatever the agents do. Such a property is probably a mistake.
// But it is true, and can be meant for other settings of the system, so its verdict stays.
func (r *reporter) vacuityNotes(report *Report) (notes []string) {
	for i, p := range report.Properties {
		if p.Verdict == Violated {
			continue
		}
		if t := r.Checker.Parts.UnmatchedType(i); t != nil {
			notes = append(notes, fmt.Sprintf("%q checks no agent, because none has a state of type %s", p.Name, t))
		}
		if p.Verdict == Holds && r.isExcusedAtStart(i) {
			notes = append(notes, fmt.Sprintf("%q cannot fail, because its When is false at the start, which Eventually counts as success: use LeadsTo", p.Name))
		}
	}
	return notes
}

// isExcusedAtStart reports whether a property is an Eventually that applies to no start state.
func (r *reporter) isExcusedAtStart(i int) bool {
	p := &r.Checker.Properties[i]
	if p.Kind != model.KindEventually || p.Applies == nil || len(r.Starts) == 0 {
		return false
	}
	return !slices.ContainsFunc(r.Starts, func(start global.State) bool {
		answer, _, _ := r.Checker.EvaluateStep(i, &start, nil)
		return answer.Applies()
	})
}
