package web

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// HTML returns the page as one file that needs no server and no network. It shows the path to
// the violation in a report; without a violation, the path to the nearest halted agent, or the
// start state. If the report has a diagram, the page shows that, too. verdict is the report's
// verdict in a sentence, and text the readable report. HTML uses the Name and the Command of the Config.
func HTML(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error) {
	return subjectOf(sys).html(ctx, c, sys, r, verdict, text)
}

func (agentsSubject) html(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error) {
	page := reported.Page{Name: sys.Name, Verdict: verdict, Report: text, Command: cmp.Or(c.Command, c.explore(sys)), System: sys}
	var halting []trace.Step
	if r.Violation != nil {
		page.Story = reported.Story(sys, new(*r.Violation)) // the report is the caller's
	} else {
		page.Story, halting = nearestHalt(sys, r)
	}
	if halting != nil {
		page.Verdict += "; on this path, " + page.Story.End.Reason
	}
	if r.Diagram == nil {
		return page.HTML()
	}
	d := *r.Diagram
	if halting != nil { // the report has not marked this path
		d.Nodes, d.Edges = slices.Clone(d.Nodes), slices.Clone(d.Edges)
		d.MarkPath(page.Story.Step(0).State, halting)
	}
	var svg bytes.Buffer
	if err := graphviz.SVG(ctx, &svg, &d); err != nil {
		return nil, err
	}
	page.Diagram, page.Graph = svg.String(), "labels"
	if len(d.Figures) > 0 {
		page.Graph = d.Figures[0].Name
	}
	return page.HTML()
}

// nearestHalt returns the shortest path to an unhandled message in a report, and its story. If there is none, the story has only the start.
func nearestHalt(sys *model.System, r *explorer.Report) (*story.Story, []trace.Step) {
	if r.Unhandled == nil || len(*r.Unhandled) == 0 {
		return walk.Along(sys, nil, trace.Path{}, ""), nil
	}
	path := slices.MinFunc(*r.Unhandled, func(a, b explorer.Unhandled) int { return a.Moves - b.Moves }).Path
	_, o := replayHalt(sys, path)
	return walk.OfReplay(sys, o, nil), path
}
