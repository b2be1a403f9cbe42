package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/show/caveats"
)

// acceptFlags returns the flags that say which caveats fail a command.
func acceptFlags() []command.Flag {
	return []command.Flag{
		{Name: "accept", Category: outputCategory, Value: "KIND[=NAME]", Repeatable: true, Doc: "let the caveats of a kind pass, or only those of one property or timer; the kind untested accepts what is untested"},
		{Name: "strict", Category: outputCategory, Doc: "also fail on a caveat that only says that a sample was small"},
	}
}

// termsOf reads acceptFlags, which the command can lack.
func termsOf(c *command.Call) pass.Terms {
	terms := pass.Terms{IsStrict: c.Bool("strict")}
	kinds := append(caveats.Kinds(), explorer.CaveatUntested)
	for _, value := range c.Strings("accept") {
		kind, property, _ := strings.Cut(value, "=")
		if !slices.Contains(kinds, explorer.CaveatKind(kind)) {
			c.Failf("--accept %s: there is no such kind of caveat; it is one of %q", value, kinds)
		}
		terms.Accept = append(terms.Accept, explorer.Caveat{Kind: explorer.CaveatKind(kind), Property: property})
	}
	return terms
}

// searchContext returns the context for the search of a command.
func searchContext(c *command.Call) context.Context { return termsOf(c).With(c.Context) }

// setStatus sets the exit status for a report. If the command fails on a caveat, it returns a line that says so.
func setStatus(c *command.Call, r *explorer.Report) (objection string) {
	c.Status, objection = command.StatusOf(r, termsOf(c))
	return objection
}
