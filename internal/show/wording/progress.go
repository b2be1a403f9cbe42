package wording

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer"
)

// BrokenTwin returns the clause that announces the violation of a broken twin.
func BrokenTwin(v *explorer.Violation) string {
	return fmt.Sprintf("the broken twin violates %q after %s; the search of the fixed twin begins", v.Property, plural(v.Moves, "move"))
}
