package cli

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/sys/shell"
)

// strictFlags returns the flags that let caveats fail a command.
func strictFlags() []command.Flag {
	return []command.Flag{
		{Name: "strict", Category: outputCategory, Doc: "exit with 1 if the verdict has a caveat, or if something is untested"},
		{Name: "accept", Category: outputCategory, Value: "KIND[=NAME]", Repeatable: true, Doc: "with --strict, let the caveats of a kind pass, or only those of one property or timer"},
	}
}

// acceptedCaveats reads --accept.
func acceptedCaveats(c *command.Call) (accepted []explorer.Caveat) {
	for _, value := range c.Strings("accept") {
		kind, property, _ := strings.Cut(value, "=")
		if !slices.Contains(caveats.Kinds(), explorer.CaveatKind(kind)) {
			c.Failf("--accept %s: there is no such kind of caveat; it is one of %q", value, caveats.Kinds())
		}
		accepted = append(accepted, explorer.Caveat{Kind: explorer.CaveatKind(kind), Property: property})
	}
	if accepted != nil && !c.Bool("strict") {
		c.Check(command.Hintf("add --strict", "--accept: no caveat fails this command anyway"))
	}
	return accepted
}

// strictContext returns the context for the search of a command, which can lack the flag --strict.
func strictContext(c *command.Call) context.Context {
	if !c.Has("strict") || !c.Bool("strict") {
		return c.Context
	}
	return caveats.Strict(c.Context, acceptedCaveats(c))
}

// setStatus sets the exit status for a report. If only --strict makes the command fail, it returns a line that says why.
func setStatus(c *command.Call, r *explorer.Report) (strictFailure string) {
	c.Status = command.StatusOf(r)
	if !c.Has("strict") || !c.Bool("strict") || c.Status == command.StatusViolated {
		return ""
	}
	open := caveats.Unaccepted(r.Caveats, acceptedCaveats(c))
	untested := caveats.Untested(r)
	if len(r.Properties) == 0 { // only a complete search says so itself
		untested = cmp.Or(untested, "there is no property to check")
	}
	isUntested := c.Status == command.StatusOK && untested != ""
	if len(open) == 0 && !isUntested {
		return ""
	}
	c.Status = command.StatusViolated
	if isUntested {
		return "--strict fails, because something is untested: " + printable.Line(untested)
	}
	var words []string
	for _, caveat := range open {
		value := string(caveat.Kind)
		if name := caveats.NameOf(caveat); name != "" {
			value += "=" + name
		}
		if !slices.Contains(words, value) {
			words = append(words, "--accept", value)
		}
	}
	return "--strict fails on " + printable.Plural(int64(len(open)), "caveat") + ". If the system is meant to be so, add " + shell.Line(words...)
}
