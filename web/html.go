package web

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/model"
)

// HTML returns the page as one file that needs no server and no network. It shows the path to
// the violation in a report; without a violation, the path to the nearest halted agent, or the
// start state. The report must have the default diagram or one of labels, unless it is that of a service. verdict is its
// verdict in a sentence, and text the readable report. HTML uses the Algorithms, the Flags, the Name and the Command of the Config.
func HTML(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error) {
	return subjectOf(sys).html(ctx, c, sys, r, verdict, text)
}

func (agentsSubject) html(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error) {
	answers, err := record(ctx, c, sys, r, verdict)
	if err != nil {
		return nil, err
	}
	return viewer.HTML("app.js", answers, text, ownFiles())
}

// record returns the answers to all requests that the page can make without a server, by the
// keys of the function ask in kit.js.
func record(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict string) (map[string]any, error) {
	to := found{Path: []move{}}
	switch {
	case r.Violation != nil:
		to = foundOf(sys, r.Violation)
	case r.Halted > 0:
		to = unhandled(sys, r, "").found
	}
	algorithm, err := model.FindAlgorithm(c.Algorithms, sys.Name)
	if err != nil {
		return nil, err
	}
	this := algorithm.WithFormerNames()
	if len(to.Path) == 0 || !strings.Contains(c.Flags, this.BugFlags) {
		//lint:ignore SA1019 it would restore Bug
		this.Bug, this.Hole = "", "" // the page does not show it
	}
	c.Algorithms = []model.Algorithm{this}
	c.System = func(context.Context, []string) (model.System, error) { return *sys, nil }
	s := &server{c}
	p, err := s.locate(ctx, pathRequest{Start: to.Start, Path: to.Path, Run: to.Run, AsPlainGo: to.AsPlainGo})
	if err != nil {
		return nil, err
	}
	drawing, err := p.drawReport(ctx, r)
	if err != nil {
		return nil, err
	}
	answers, ways := map[string]any{}, map[string]way{}
	key, path := "state", []move{}
	for n := 0; ; n++ {
		a, err := s.stateOf(p.prefix(n))
		if err != nil {
			return nil, err
		}
		a.Starts = nil
		a.Command = cmp.Or(c.Command, a.Command)
		answers[key], ways[a.Label] = a, way{More: path}
		if len(r.Diagram.Figures) > 0 {
			ways[fmt.Sprintf("s%d", n)] = way{More: path} // the name of its box
		}
		if n == len(p.Made) {
			a.Moves = []moveAnswer{}
			break
		}
		a.Moves = slices.DeleteFunc(a.Moves, func(m moveAnswer) bool { return m.Label != p.Made[n].Label || m.Body != p.Made[n].Body })
		next := move{Label: p.Made[n].Label}
		if p.needsBody[n] {
			next.Body = p.Made[n].Body
		}
		path = append(path[:n:n], next)
		key += "\n" + next.Label + " " + next.Body
	}
	to.Path = path
	answers["find"] = findAnswer{found: to, Says: verdict, Caveat: caveatOf(r)}
	answers["diagram"] = diagramAnswer{SVG: drawing, Ways: ways}
	answers["algorithms"] = s.catalogue()
	answers["doc/"+this.Name] = this.Doc
	return answers, nil
}

// drawReport returns the diagram of a report as SVG, with the path to the position.
func (p *position) drawReport(ctx context.Context, r *explorer.Report) (string, error) {
	d := *r.Diagram
	if r.Violation == nil && len(p.Made) > 0 { // the report has not marked the path to a halted agent
		d.Nodes, d.Edges = slices.Clone(d.Nodes), slices.Clone(d.Edges)
		d.MarkPath(p.Stepper.Label(p.Start), p.Steps())
	}
	var svg bytes.Buffer
	err := graphviz.SVG(ctx, &svg, &d)
	return svg.String(), err
}
