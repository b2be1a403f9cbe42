package cli

import (
	"context"
	"io"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
)

// diffCommand compares two algorithms.
func diffCommand() *command.Command {
	return &command.Command{
		Name:      "diff",
		Usage:     "compare two algorithms: what does the newer one fix or break?",
		ArgsUsage: "OLDER NEWER",
		Description: `Explores both algorithms in the same setting, past violations, and compares the unhandled messages, the pairs of agent state and message that occur in only one of them, and the verdict on each property. If the newer algorithm breaks something, the report shows the shortest path to it. The last line says whether anything broke. Both algorithms must accept all flags.

With --effort, it answers whether a bug of OLDER is fixed: it proves NEWER in small settings in which OLDER still fails. For one algorithm with two values of a parameter, name it twice, and add --newer-param.

Exit status:

  0  nothing broke in the explored states; with --effort, no violation
     of the newer algorithm was found, which need not prove the fix
  1  the newer algorithm has a new unhandled message, violated property
     or panic; with --effort, it has any violation, or a caveat or
     something untested that --accept does not name
  2  bad usage
  3  a limit or an interrupt ended the search of the older algorithm, or
     that of the newer one before it broke anything; or both panic; with
     --effort, also if the older one has no violation`,
		Details: `States are compared by their labels, so agents need a Label method. Without one, states are numbered in order of discovery, which differs between variants.

In the diagram, new errors are red, fixed errors green, other additions blue and other removals gray. Dashed parts exist only in the older algorithm.`,
		Flags: slices.Concat(command.Without(flags.System(), "algo"), []command.Flag{flags.NewerParam()}, flags.Faults(),
			[]command.Flag{flags.Effort(), flags.Shift()}, command.Only(flags.Order(), "seed"), flags.Bounds(),
			command.Without(diagramFlags(), "graph", "sequence"), []command.Flag{
				{Name: "json", Category: outputCategory, Value: "FILE", Doc: "the comparison as JSON"},
			}, acceptFlags(), command.Without(reportFlags(), "json", "verbose")),
		Common: []string{"agents", "param", "newer-param", "faults", "wipe", "effort", "svg", "json"},
		Action: diff,
	}
}

func diff(c *command.Call) (err error) {
	var variants [2]report.Variant
	var options explorer.Options // the same for both, but checked against each
	for i, name := range c.Args {
		variants[i].System = flags.ReadVariant(c, name, i == 1)
		options = flags.ReadSearch(c, variants[i].System)
	}
	options.Shift = c.Bool("shift")
	termsOf(c) // a mistake must show before the search
	if options.Effort > 0 {
		return diffTwins(c, variants[0].System, variants[1].System, options)
	}
	for _, f := range acceptFlags() {
		if c.IsSet(f.Name) {
			c.Check(command.Hintf("add --effort", "--%s: a comparison of all states has no caveats", f.Name))
		}
	}
	if options.Shift {
		c.Check(command.Hintf("add --effort", "--shift: a comparison of all states cannot fold them"))
	}
	options.KeepGoing, options.Cover, options.NoReduction = true, true, true
	options.Graph = explorer.LabelGraph // the report then has all unhandled messages, however large the system is
	out := output.Open(c, "dot", "svg", "png", "json")
	for i, v := range variants {
		if variants[i].Report, err = search(c, v.System, options); err != nil {
			return err
		}
	}
	older, newer := variants[0].Report, variants[1].Report
	compared, err := explorer.Compare(older, newer)
	switch {
	case err != nil:
		return err
	case compared.Broke && !command.EndedEarly(older):
		c.Status = command.StatusViolated
	case command.EndedEarly(older) || command.EndedEarly(newer), report.Panics(newer.Violation): // a panic ends a search
		c.Status = command.StatusEnded
	}
	ctx := context.Background()
	contents := stateDiagrams(c,
		func(w io.Writer) error { return graphviz.DiffDOT(w, older.Diagram, newer.Diagram) },
		func(w io.Writer) error { return graphviz.DiffSVG(ctx, w, older.Diagram, newer.Diagram) },
		func(w io.Writer) error { return graphviz.DiffPNG(ctx, w, older.Diagram, newer.Diagram) })
	return out.Deliver(compared, contents, func(page *terminal.Page) { report.WriteComparison(page, compared, variants[0], variants[1]) })
}
