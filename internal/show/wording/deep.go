package wording

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// nightlyEffort is the first that is suggested for a search for deep bugs. It takes a few minutes on one core.
const nightlyEffort = 16

// stepToDeepBugs returns the next step after a whole sample without a violation, or "" if the reader
// wants a proof. A step towards a proof can follow, because its command must end the line.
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
	case strings.HasPrefix(toProof, noHope), strings.HasPrefix(toProof, noForecast): // these do not name their purpose
		return step + "; for a proof, " + toProof
	case toProof != "":
		return step + "; " + toProof
	}
	return step
}
