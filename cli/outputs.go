package cli

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/web"
)

const outputCategory = "The output"

// diagramFlags returns the flags for diagrams.
func diagramFlags() []command.Flag {
	return []command.Flag{
		{Name: "dot", Category: outputCategory, Value: "FILE", Doc: "the whole state diagram, as Graphviz DOT"},
		{Name: "svg", Category: outputCategory, Value: "FILE", Doc: "the diagram as SVG; see --graph", Brief: "draw the path to a violation, or the roles, as SVG"},
		{Name: "png", Category: outputCategory, Value: "FILE", Doc: "the same as --svg, as PNG"},
		{Name: "graph", Category: outputCategory, Value: "path|roles|labels|states", Doc: "what the diagram shows (default: the path to a violation, or else the roles; for --dot, labels)"},
		{Name: "sequence", Category: outputCategory, Value: "FILE", Doc: "the path to the violation as a sequence diagram: PNG for .png, Mermaid for .mmd, text for .txt or a terminal, otherwise SVG", Brief: "draw the path to the violation as a sequence diagram"},
	}
}

// reportFlags returns the flags for the report.
func reportFlags() []command.Flag {
	return []command.Flag{
		{Name: "json", Category: outputCategory, Value: "FILE", Doc: "the report as JSON; its violation can be replayed"},
		{Name: "verbose", Category: outputCategory, Doc: "show all counts, the details of each property, and for each move the changed fields and the messages sent", Brief: "show all counts, and all that each move changes"},
		{Name: "quiet", Category: outputCategory, Doc: "no readable report, and no progress"},
	}
}

// ciFlags returns the flags for continuous integration and coverage.
func ciFlags() []command.Flag {
	return []command.Flag{
		{Name: "junit", Category: outputCategory, Value: "FILE", Doc: "the properties as the test cases of a JUnit report"},
		{Name: "sarif", Category: outputCategory, Value: "FILE", Doc: "the errors as SARIF, at the file and line of the handler in which the path ends"},
		{Name: "markdown", Category: outputCategory, Value: "FILE", Doc: "the report for a pull request, with the path to the violation as a Mermaid sequence diagram"},
		{Name: "html", Category: outputCategory, Value: "FILE", Doc: "the report and the path to the violation as an HTML page; step through it in any browser, without a server", Brief: "a page on which to step through the path in a browser"},
		{Name: "itf", Category: outputCategory, Value: "FILE", Doc: "the states on the path to the violation in the Informal Trace Format, which Quint, Apalache and their viewers read"},
		{Name: "cover", Category: outputCategory, Doc: "list the pairs of state and message that never occurred, and the messages never sent, actions never possible and properties never tested; states count as equal if their labels differ only in digits"},
	}
}

// graph returns the diagram that the outputs need.
func graph(c *command.Call) explorer.Graph {
	drawn := c.IsSet("dot", "svg", "png")
	switch name := c.String("graph"); {
	case !slices.Contains([]string{"", "path", "roles", "labels", "states"}, name):
		c.Failf("--graph %s: it must be path, roles, labels or states", name)
	case name != "" && !drawn:
		c.Failf("--graph %s: there is no diagram; add --dot, --svg or --png FILE", name)
	case name == "states":
		return explorer.StateGraph
	case name == "roles":
		return explorer.RoleGraph
	case name == "path", name == "" && c.IsSet("svg", "png", "html"):
		return explorer.DefaultGraph
	case drawn:
		return explorer.LabelGraph
	}
	return explorer.NoGraph
}

// graphFor is graph for a system. A service has no agents whose states or phases could be drawn.
func graphFor(c *command.Call, sys *model.System) explorer.Graph {
	g := graph(c)
	isOfAgents := g == explorer.DefaultGraph || g == explorer.RoleGraph
	if !isOfAgents || servicetest.Of(sys) == nil {
		return g
	}
	if c.IsSet("graph") {
		c.Warnf("--graph: a service has no agents to draw, so the diagram shows its labels")
	}
	return explorer.LabelGraph
}

// diagramOf returns the diagram for a file. Without --graph, DOT is the graph of labels, which programs read.
func diagramOf(c *command.Call, r *explorer.Report, isDOT bool) *explorer.Diagram {
	d := *report.Diagram(r)
	if isDOT && c.String("graph") == "" {
		d.Figures = nil
	} else if c.String("graph") != "states" {
		d.Note = strings.TrimSpace(d.Note + " " + digraph.LabelsNote)
	}
	return &d
}

// addStory adds the story of the violation to a report that will be stored.
func addStory(c *command.Call, r *explorer.Report, sys *model.System) {
	if r.Effort != nil && r.Effort.System != nil {
		sys = r.Effort.System
	}
	if c.IsSet("json") {
		defer c.Watchdog.Pause()() // the path is repeated, and slow handlers must not cost the result
		report.Tell(r, sys)
	}
}

// deliverSearch writes the outputs of a search.
func deliverSearch(c *command.Call, out *output.Files, r *explorer.Report, sys *model.System, lines commandLines) error {
	commands := lines.ofReport(r)
	commands.Objection = setStatus(c, r)
	algorithm, err := c.Algorithm(sys.Name)
	if err != nil {
		return err
	}
	addStory(c, r, sys)
	text := func() string {
		page := terminal.Page{Verbose: c.Bool("verbose")}
		report.WriteSearch(&page, r, sys, commands)
		return page.String()
	}
	// A search that was interrupted is still drawn, if that takes less time than the watchdog allows.
	ctx := context.Background()
	contents := stateDiagrams(c,
		func(w io.Writer) error { return graphviz.DOT(w, diagramOf(c, r, true)) },
		func(w io.Writer) error { return graphviz.SVG(ctx, w, diagramOf(c, r, false)) },
		func(w io.Writer) error { return graphviz.PNG(ctx, w, diagramOf(c, r, false)) })
	maps.Copy(contents, output.Contents{
		"junit":    func(w io.Writer) error { return report.JUnit(w, r, sys, text(), commands.Objection) },
		"sarif":    func(w io.Writer) error { return report.SARIF(w, r, sys, algorithm) },
		"markdown": func(w io.Writer) error { return report.Markdown(w, r, sys, text()) },
		"html": func(w io.Writer) error {
			config := pageConfig(c, lines.flagsOf(sys))
			config.Command = cmp.Or(lines.explore(), lines.own())
			html, err := web.HTML(ctx, config, sys, r, report.Verdict(r), text())
			if err == nil {
				_, err = w.Write(html)
			}
			return err
		},
	})
	if r.Violation != nil {
		contents["sequence"] = func(w io.Writer) error { return writeSequence(c, w, report.Chart(r, sys)) }
		contents["itf"] = func(w io.Writer) error { return writeITF(w, sys, r.Violation) }
	}
	return out.Deliver(r, contents, func(page *terminal.Page) {
		if r.Violation != nil { // its path is repeated, and slow handlers must not cost the result
			defer c.Watchdog.Pause()()
		}
		if c.IsSet("sequence") && r.Violation == nil {
			page.Line("There is no violation to draw: %s is not written.", c.String("sequence"))
		}
		if c.IsSet("itf") && r.Violation == nil {
			page.Line("There is no violation, and so no path: %s is not written.", c.String("itf"))
		}
		report.WriteSearch(page, r, sys, commands)
	})
}
