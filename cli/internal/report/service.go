package report

import (
	"slices"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// writeStory writes the path of a service as go test does. --verbose adds each move, with its changes of fakes.
func writeStory(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	p.Line("%s", servicetest.Of(sys).Story())
	if !p.Verbose {
		p.Line("Obvious moves are left out: --verbose and diagrams number all %d.", v.Moves)
		return
	}
	p.Line("All moves:")
	w := walk.Along(sys, nil, v.Path)
	for i, step := range v.Path {
		p.Line("%3d  %s", i+1, printable.Line(step.Move))
		if i >= len(w.Effects) {
			continue
		}
		for _, change := range w.Effects[i].Changes {
			p.Line("       %s", printable.Line(change.String()))
		}
	}
}

// Diagram returns the diagram of a report, for drawing.
func Diagram(r *explorer.Report) *explorer.Diagram {
	if !servicetest.IsSetting(r.Setting) {
		return r.Diagram
	}
	d := *r.Diagram
	d.Edges = slices.Clone(d.Edges)
	for i, e := range d.Edges {
		d.Edges[i].Label = servicetest.MoveName(e.Label)
	}
	d.Path = slices.Clone(d.Path)
	for i, m := range d.Path {
		d.Path[i].Label = servicetest.MoveName(m.Label)
	}
	return &d
}
