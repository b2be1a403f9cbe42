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
	"github.com/caulk-go/caulk/trace"
)

// diffCommand compares two algorithms.
func diffCommand() *command.Command {
	return &command.Command{
		Name:      "diff",
		Usage:     "compare two algorithms: what does the newer one fix or break?",
		ArgsUsage: "OLDER NEWER",
		Description: `Explores both algorithms in the same setting, past violations, and compares the unhandled messages, the pairs of agent state and message that occur in only one of them, and the verdict on each property. If the newer algorithm breaks something, the report shows the shortest path to it. The last line says whether anything broke. Both algorithms must accept all flags.

Exit status:

  0  nothing broke in the explored states
  1  the newer algorithm has a new unhandled message, violated property
     or panic
  2  bad usage
  3  a limit or an interrupt ended the search of the older algorithm, or
     that of the newer one before it broke anything`,
		Details: `States are compared by their labels, so agents need a Label method. Without one, states are numbered in order of discovery, which differs between variants.

In the diagram, new errors are red, fixed errors green, other additions blue and other removals gray. Dashed parts exist only in the older algorithm.`,
		Flags: slices.Concat(command.Without(flags.System(), "algo"), flags.Faults(), flags.Bounds(),
			command.Without(diagramFlags(), "graph", "sequence"), []command.Flag{
				{Name: "json", Category: outputCategory, Value: "FILE", Doc: "the comparison as JSON"},
			}, command.Without(reportFlags(), "json", "verbose")),
		Common: []string{"agents", "param", "network", "faults", "wipe", "svg", "json"},
		Action: diff,
	}
}

func diff(c *command.Call) (err error) {
	var variants [2]report.Variant
	var options explorer.Options // the same for both, but checked against each
	for i, name := range c.Args {
		variants[i].System = flags.ReadSystemOf(c, name, trace.Setting{})
		options = flags.ReadSearch(c, variants[i].System)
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
	case command.EndedEarly(older) || command.EndedEarly(newer):
		c.Status = command.StatusEnded
	}
	ctx := context.Background()
	contents := stateDiagrams(c,
		func(w io.Writer) error { return graphviz.DiffDOT(w, older.Diagram, newer.Diagram) },
		func(w io.Writer) error { return graphviz.DiffSVG(ctx, w, older.Diagram, newer.Diagram) },
		func(w io.Writer) error { return graphviz.DiffPNG(ctx, w, older.Diagram, newer.Diagram) })
	return out.Deliver(compared, contents, func(page *terminal.Page) { report.WriteComparison(page, compared, variants[0], variants[1]) })
}
