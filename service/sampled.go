package service

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// fewSamples is the number of random executions below which a verdict warns. A bug that one in a hundred shows is then
// missed more often than one time in three.
const fewSamples = 100

// sampleNotes says what makes the random executions of a sampled verdict weaker than their number suggests.
func sampleNotes(t *search.Test, r *search.Result) []string {
	if !isSampled(r.Report) {
		return nil
	}
	cut, givenUp := r.Endings.Cut, r.Endings.GivenUp
	unmet := ""
	if r.Endings.Unmet != "" {
		unmet = fmt.Sprintf(", one with %q", printable.Line(r.Endings.Unmet))
	}
	return applying([]remark{
		{cut > 0, fmt.Sprintf("%d of them reached the end; %d stopped when only loops were left, and the properties of the end held, then or a few turns later", r.Samples-cut-givenUp, cut)},
		{givenUp > 0, fmt.Sprintf("warning: %d of them were given up, since their end is too far%s: let loops poll less often and repair sooner, or use model.Always", givenUp, unmet)},
		{r.Samples < fewSamples, fmt.Sprintf("warning: so few executions miss most bugs that need a fault at a certain step: try -%s=%d", testcall.EffortFlag, min(10*t.Effort, testcall.MaxEffort))},
	})
}

// refutedNotes names a violation that has not counted.
func refutedNotes(r *search.Result) []string {
	text := fmt.Sprintf("%q was violated while a loop was held in its call, but not with more turns, so the search began again with those; "+
		"for loops that are really slow, allow a timeout", r.Refuted)
	return applying([]remark{{r.Refuted != "", text}})
}

// turnFields are the assumptions that decide when a loop is parked.
const turnFields = "Assume.IdleTurns, LoopTurns and JobTurns"

func turnsText(t *search.Test, p rules.Patience) string {
	a, factor := t.Assume, int(max(p, 1))
	return fmt.Sprintf("%d idle or %d busy turns, or %d while a job runs", a.IdleTurns*factor, a.LoopTurns*factor, a.JobTurns*factor)
}
