package wording

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// nightlyEffort is the first that is suggested for a search for deep bugs. It takes a few minutes on one core.
const nightlyEffort = 16

// stepToDeepBugs returns the next step after a whole sample without a violation, or "" if the reader
// wants a proof. A step towards a proof can follow, because its command must end the line. A short
// report has only one of the two steps.
func stepToDeepBugs(r *explorer.Report, reader Reader) string {
	e := r.Effort
	isSample := r.Verdict == explorer.Incomplete && e != nil && r.EndedBy().Name == explorer.BoundEffort
	if !isSample || r.Endless || e.Aim == explorer.AimAtHolds.String() || reader.Twin.Of != nil {
		return ""
	}
	amount := max(nightlyEffort, FurtherEffort(e))
	if e.Aim == explorer.AimAtDeepBugs.String() {
		return fmt.Sprintf("to search further, use another seed, or an effort of %d", amount)
	}
	step := fmt.Sprintf("to look for deeper bugs, use --effort %d --aim deep-bugs", amount)
	if reader.Reader == knob.Test {
		step = fmt.Sprintf("to look for deeper bugs, add a nightly case with Effort: %d and Aim: explorer.AimAtDeepBugs", amount)
	}
	switch toProof := remedy(r, reader); {
	case reader.IsShort && prefersProof(e):
		return ""
	case reader.IsShort:
		return step
	case toProof != "":
		return step + "; " + toProof
	}
	return step
}

// prefersProof reports whether the step towards a proof is worth more than a search for deep bugs.
// Endless growth is usually a mistake in the model. A forecast is of less use to a user who has asked
// only for a search for bugs, and so is one for a smaller setting, which can lack what a bug needs.
func prefersProof(e *explorer.Effort) bool {
	if e.Remedy == nil {
		return false
	}
	isEndless := e.Remedy.Growing != "" || e.Remedy.PilesUp
	hasNoAim := e.Aim == ""
	return isEndless || (hasNoAim && e.Remedy.Forecast != nil && e.Remedy.Lowered == nil)
}
