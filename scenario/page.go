package scenario

import (
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/model"
)

// page returns the page of a violation. It is that of a service, with the agents in place of the fakes, because package web
// would add the modules that draw diagrams to the user's build. command replays the path.
func page(name string, sys *model.System, v *explorer.Violation, command, report string) ([]byte, error) {
	s := reported.Story(sys, v)
	told := &steps.Story{Command: command}
	for _, a := range s.Agents {
		told.Lanes = append(told.Lanes, a.Name)
	}
	for n, locals := range s.States() {
		if n == 0 {
			told.Start.Data = states(locals)
			continue
		}
		i, l := n-1, s.Step(n)
		kind, _ := model.ParseMoveKind(l.Kind)
		move := model.Move{Kind: kind, To: l.Agent, Action: l.Action}
		step := steps.Step{Who: l.Who, What: l.What, Fault: l.Fault, Lane: int(move.To) - 1, Moves: n, Data: states(locals)}
		if note := l.Note(i, 80, false); note != "" {
			step.Logs = []steps.Log{{Who: l.Who, Text: note}}
		}
		if frame, ok := source.Handler(sys, move); ok {
			step.Stack = []steps.Frame{frame}
		}
		told.Steps = append(told.Steps, step)
	}
	verdict := printable.Line(v.Property + ": " + printable.FirstLine(v.Reason))
	drawn := chart.Of(s)
	drawn.End = verdict
	shown := viewer.NewStory(told, verdict)
	shown.Sequence = drawn.SVG()
	return viewer.HTML("storyfile.js", map[string]any{"test": name, "verdict": verdict, "story": shown}, report)
}

// grid is a table for viewer.Tables.
type grid struct {
	Columns []string
	Rows    [][]string
}

// states returns the fields of each agent after some moves.
func states(locals []story.Local) (all []any) {
	for _, l := range locals[1:] {
		g := grid{Columns: []string{"", "value"}}
		for _, f := range l.Fields {
			g.Rows = append(g.Rows, []string{printable.Line(f.Name + " "), printable.Line(f.Text)})
		}
		all = append(all, g)
	}
	return all
}
