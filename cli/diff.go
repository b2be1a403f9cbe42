package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	urfave "github.com/urfave/cli/v2"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// diffCommand compares two algorithms.
func (p *program) diffCommand() *urfave.Command {
	return &urfave.Command{
		Name:      "diff",
		Usage:     "compare two algorithms: what does the newer one fix or break?",
		ArgsUsage: "OLDER NEWER",
		Description: `Explores both algorithms in the same setting, past violations, and compares the unhandled messages, the pairs of agent state and message that occur in only one of them, and the verdict on each property. If the newer algorithm breaks something, the report shows the shortest path to it. The last line says whether anything broke. Both algorithms must accept all flags.

States are compared by their labels, so agents need a Label method. Without one, states are numbered in order of discovery, which differs between variants.

In the diagram, new errors are red, fixed errors green, other additions blue and other removals gray. Dashed parts exist only in the older algorithm.

Exit status:

  0  nothing broke in the explored states
  1  the newer algorithm has a new unhandled message, violated property
     or panic
  2  bad usage
  3  a limit or an interrupt ended the search of the older algorithm, or
     that of the newer one before it broke anything`,
		Flags: slices.Concat(withoutFlags(systemFlags(), "algo"), faultFlags(), boundFlags(),
			withoutFlags(diagramFlags(), "graph"), []urfave.Flag{
				&urfave.StringFlag{Name: "json", Category: outputCategory, Usage: "`FILE` the comparison as JSON"},
				quietFlag(),
			}),
		Action: p.diff,
	}
}

func withoutFlags(flags []urfave.Flag, name string) []urfave.Flag {
	return slices.DeleteFunc(flags, func(f urfave.Flag) bool { return f.Names()[0] == name })
}

// variant is one of the two compared algorithms.
type variant struct {
	sys     model.System
	options explorer.Options
	report  *explorer.Report
}

func (p *program) diff(c *urfave.Context) error {
	older, newer := &variant{}, &variant{}
	for i, v := range []*variant{older, newer} {
		if err := p.prepare(c, c.Args().Get(i), v); err != nil {
			return err
		}
	}
	var compared *explorer.Comparison
	diagrams := func(draw func(context.Context, io.Writer, *explorer.Diagram, *explorer.Diagram) error) func(io.Writer, *explorer.Report) error {
		return func(w io.Writer, _ *explorer.Report) error {
			return draw(context.Background(), w, older.report.Diagram, newer.report.Diagram)
		}
	}
	outs, err := p.outputs(c, []output{
		{flag: "dot", render: func(w io.Writer, _ *explorer.Report) error {
			return graphviz.DiffDOT(w, older.report.Diagram, newer.report.Diagram)
		}},
		{flag: "svg", render: diagrams(graphviz.DiffSVG)},
		{flag: "png", render: diagrams(graphviz.DiffPNG)},
		{flag: "json", render: func(w io.Writer, _ *explorer.Report) error { return writeJSON(w, compared) }},
	})
	if err != nil {
		return err
	}
	for _, v := range []*variant{older, newer} {
		if v.report, err = p.search(c, &v.sys, v.options, outs); err != nil {
			return err
		}
	}
	if compared, err = explorer.Compare(older.report, newer.report); err != nil {
		return err
	}
	switch {
	case compared.Broke && !endedEarly(older.report):
		p.status = statusViolated
	case endedEarly(older.report) || endedEarly(newer.report):
		p.status = statusEnded
	}
	return outs.deliver(nil, func(page *page) { page.comparison(compared, older, newer) })
}

// prepare sets the system and the search options of a variant.
func (p *program) prepare(c *urfave.Context, name string, v *variant) (err error) {
	if v.sys, err = p.systemOf(c, name, &trace.Setting{}); err != nil {
		return err
	}
	v.options, err = searchOptions(c, &v.sys)
	v.options.KeepGoing, v.options.Cover, v.options.NoReduction = true, true, true
	v.options.Graph = explorer.LabelGraph // the report then has all unhandled messages, however large the system is
	return err
}

// comparison writes the differences between two variants. The errors that only the newer
// one has come last, with their paths, and then the verdict.
func (p *page) comparison(c *explorer.Comparison, older, newer *variant) {
	p.line("%s", p.paint(bold, "older  "+describe(&older.sys)))
	p.line("%s", p.paint(bold, "newer  "+describe(&newer.sys)))
	p.line("")
	a, b := c.Older, c.Newer
	p.table("lrr", [][]string{
		{pad("", 12), printable.Line(a.Algo), printable.Line(b.Algo)},
		{"states", grouped(a.States), grouped(b.States)},
		{"transitions", grouped(a.Transitions), grouped(b.Transitions)},
		{"unhandled", fmt.Sprint(a.UnhandledPairs), fmt.Sprint(b.UnhandledPairs)},
		{"verdict", string(a.Verdict), string(b.Verdict)},
	})
	p.changes(c)
	p.pairsByState("fixed", pairsOf(c.Fixed))
	p.pairsByState("still unhandled", pairsOf(c.StillUnhandled))
	p.pairsByState("newly reachable", c.NewlyReachable)
	p.pairsByState("no longer reachable", c.NoLongerReachable)
	for _, q := range c.NewlyUnhandled {
		p.line("\n%s %s", p.paint(red, "newly unhandled:"), p.paint(bold, pairTitle(explorer.Unhandled{
			AgentState: q.AgentState, Message: q.Message, Moves: *q.NewerMoves, Path: q.Path})))
		p.moves(&newer.sys, q.Path, nil, walk.Along(&newer.sys, nil, q.Path))
	}
	if v := newer.report.Violation; v != nil && breaks(c, v.Property) {
		p.line("\n%s %s", p.paint(red, "newly violated:"), p.paint(bold, fmt.Sprintf("%s, %s:", printable.Line(v.Property), length(v))))
		p.moves(&newer.sys, v.Path, v.LoopFrom, walk.Along(&newer.sys, v.Start, v.Path))
	}
	p.line("")
	for _, v := range []*variant{older, newer} {
		if len(v.report.Bounds) > 0 {
			p.line("Of %s:", v.sys.Name)
			p.bounds(v.report)
		}
	}
	p.outcome(c)
}

// changes writes the verdicts of both variants on each property.
func (p *page) changes(c *explorer.Comparison) {
	if len(c.Properties) == 0 {
		return
	}
	p.line("")
	var rows [][]string
	for _, q := range c.Properties {
		text := fmt.Sprintf("%s → %s", cmp.Or(q.Older, "missing"), cmp.Or(q.Newer, "missing"))
		if q.Change == explorer.Same {
			text = string(q.Newer)
		}
		colour := map[explorer.Change]string{explorer.Broken: red, explorer.Mended: green}[q.Change]
		rows = append(rows, []string{printable.Line(q.Name), p.paint(colour, text)})
	}
	p.table("ll", rows)
}

func pairsOf(changes []explorer.PairChange) (pairs []explorer.Pair) {
	for _, c := range changes {
		pairs = append(pairs, c.Pair)
	}
	return pairs
}

// pairsByState writes the messages that agents can receive in each state.
func (p *page) pairsByState(title string, pairs []explorer.Pair) {
	if len(pairs) == 0 {
		return
	}
	p.line("\n%s", p.paint(bold, title+": "+plural(int64(len(pairs)), "pair")))
	var states []string
	messages := map[string][]string{}
	for _, q := range pairs {
		state := printable.Line(q.AgentState)
		if len(messages[state]) == 0 {
			states = append(states, state)
		}
		messages[state] = append(messages[state], q.Message)
	}
	var rows [][]string
	for _, state := range states {
		for _, line := range p.list(messages[state], widest(states...)+4) {
			rows = append(rows, []string{state, line})
			state = ""
		}
	}
	p.table("ll", rows)
}

// breaks reports whether only the newer variant violates a property.
func breaks(c *explorer.Comparison, property string) bool {
	if property == noPanic {
		return c.Older.Violation == nil || c.Older.Violation.Property != noPanic
	}
	return slices.ContainsFunc(c.Properties, func(q explorer.PropertyChange) bool { return q.Name == property && q.Change == explorer.Broken })
}

// outcome writes the last line: whether anything broke, and what changed.
func (p *page) outcome(c *explorer.Comparison) {
	var changes []string
	if n := len(c.NewlyUnhandled); n > 0 {
		changes = append(changes, plural(int64(n), "pair")+" newly unhandled")
	}
	if n := len(c.Fixed); n > 0 {
		changes = append(changes, plural(int64(n), "pair")+" fixed")
	}
	for _, q := range c.Properties {
		switch q.Change {
		case explorer.Broken:
			changes = append(changes, printable.Line(q.Name)+" "+string(q.Newer))
		case explorer.Mended:
			changes = append(changes, printable.Line(q.Name)+" no longer "+string(q.Older))
		}
	}
	verdict, otherwise := p.paint(green, "nothing broken"), "no change"
	if c.Broke {
		verdict, otherwise = p.paint(red, "broken"), "a handler panics"
	}
	p.line("%s: %s", verdict, cmp.Or(enumerate(changes, "and"), otherwise))
}
