package cli

import (
	"context"
	"io"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/web"
)

// replayOutputs returns the flags of replay for pictures and the page.
func replayOutputs() []command.Flag {
	return slices.Concat([]command.Flag{
		{Name: "dot", Category: outputCategory, Value: "FILE", Doc: "the states of the path, as Graphviz DOT"},
		{Name: "svg", Category: outputCategory, Value: "FILE", Doc: "the states of the path, as SVG"},
		{Name: "png", Category: outputCategory, Value: "FILE", Doc: "the same as --svg, as PNG"},
		{Name: "graph", Category: outputCategory, Value: "path|roles", Doc: "what the diagram shows: each state of the path (default), or its moves as a state machine for each role"},
	}, command.Only(diagramFlags(), "sequence"), command.Only(ciFlags(), "html"))
}

// checkReplayGraph checks the flag --graph of replay.
func checkReplayGraph(c *command.Call) {
	g := graph(c)
	isOfSearch := g == explorer.LabelGraph || g == explorer.StateGraph
	if isOfSearch && c.IsSet("graph") {
		c.Failf("--graph %s: there is only one path; use path or roles, or draw all states with explore", c.String("graph"))
	}
}

// replayPictures returns the contents of replayOutputs. They show the violation that the search has found, or else the moves
// of the path that are still possible. text returns the readable report.
func replayPictures(c *command.Call, sys *model.System, path trace.Path, r recheck.Result, text func() string) (output.Contents, error) {
	if !c.IsSet("dot", "svg", "png", "sequence", "html") {
		return nil, nil
	}
	if r.Search != nil && r.Search.Violation != nil {
		v := r.Search.Violation
		path = trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom}
		if v.Start != nil {
			one := *sys
			one.Starts, one.OtherStarts = v.Start, nil
			sys = &one
		}
	}
	o, err := trace.Replay(sys, path)
	if c.Bool("leave-out") {
		o, _, err = trace.ReplayPossible(sys, path)
	}
	if err != nil {
		return nil, err
	}
	shown := &explorer.Violation{Path: o.Steps()}
	fails := o.Verdict == trace.StillFails
	if fails && len(o.Made) == len(path.Steps) {
		shown.Property, shown.LoopFrom = path.Property, path.LoopFrom
	}
	told := walk.OfReplay(sys, o, shown.LoopFrom)
	shown.Story = told.Encode()
	contents, diagram := pathPictures(c, sys, shown.Path, told, r.String(), fails)
	contents["html"] = func(w io.Writer) error {
		report := &explorer.Report{Setting: trace.SettingOf(sys), Violation: shown, Diagram: diagram}
		config := pageConfig(c, timeouts.Flags(sys))
		config.Command = commandOfFile(c, c.Arg(), sys)
		html, err := web.HTML(context.Background(), config, sys, report, r.String(), text())
		if err == nil {
			_, err = w.Write(html)
		}
		return err
	}
	return contents, nil
}

// pathPictures returns the contents of replayOutputs except the page, for a path and its story. It also returns the state diagram.
func pathPictures(c *command.Call, sys *model.System, path []trace.Step, told *story.Story, caption string, fails bool) (output.Contents, *explorer.Diagram) {
	picture := figure.OfPath(told)
	if c.String("graph") == figure.RolesName {
		picture = figure.RolesOfPath(told)
	}
	picture.Caption = caption
	diagram := &explorer.Diagram{Figures: []figure.Figure{picture}}
	ctx := context.Background()
	contents := stateDiagrams(c,
		func(w io.Writer) error { return graphviz.DOT(w, diagram) },
		func(w io.Writer) error { return graphviz.SVG(ctx, w, diagram) },
		func(w io.Writer) error { return graphviz.PNG(ctx, w, diagram) })
	contents["sequence"] = func(w io.Writer) error {
		chart := sequence.New(sys, path, told)
		chart.End, chart.Fine = caption, !fails
		return writeSequence(c, w, chart)
	}
	return contents, diagram
}
