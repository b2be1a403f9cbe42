package wording

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/pace"
)

// BrokenTwin returns the clause that announces the violation of a broken twin.
func BrokenTwin(v *explorer.Violation) string {
	return fmt.Sprintf("the broken twin violates %q after %s; the search of the fixed twin begins", v.Property, plural(v.Moves, "move"))
}

// EffortProgress says how far a running effort has got. An aim can extend an effort, and nobody knows
// in advance by how much, so the extension has no percentage.
func EffortProgress(p explorer.Progress) string {
	text := fmt.Sprintf("%.0f%% of the effort", 100*p.EffortSpent)
	if p.EffortSpent > 1 {
		text = "going on beyond the planned effort"
	}
	switch {
	case p.Left > 0:
		return text + ", about " + pace.Words(p.Left) + " left"
	case p.IsCheckingLiveness: // meanwhile, the percentage may stand still
		return text + ", checking liveness"
	}
	return text
}
