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

// Step says what a running search is doing. It is empty while one without an effort explores
// states.
func Step(p explorer.Progress) string {
	switch {
	case p.Left > 0:
		return p.Step + ", about " + pace.Words(p.Left) + " left"
	case !p.IsCheckingLiveness:
		return p.Step
	case p.Step == "":
		return "checking liveness"
	}
	return p.Step + ", checking liveness"
}
