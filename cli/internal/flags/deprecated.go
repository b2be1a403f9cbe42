package flags

//lint:file-ignore SA1019 this file serves the command lines of earlier releases

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
)

// readFormerReductions reads a list of the values that --reduce had in the first release.
// The report has a note about them.
func readFormerReductions(c *command.Call, o *explorer.Options) {
	all := explorer.Reductions()
	for name := range strings.SplitSeq(c.String("reduce"), ",") {
		i := slices.IndexFunc(all, func(r explorer.Reduction) bool { return r.String() == name })
		if i < 0 {
			c.Failf("--reduce %s: it must be none", c.String("reduce"))
			return
		}
		o.Reduce = append(o.Reduce, all[i])
	}
}
