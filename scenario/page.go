package scenario

import (
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// page returns the page of a violation. It is that of a service, with the agents in place of the fakes, because package web
// would add the modules that draw diagrams to the user's build. command replays the path.
func page(name string, sys *model.System, v *explorer.Violation, command, report string) ([]byte, error) {
	w := walk.Along(sys, v.Start, v.Path).Explaining(v.Property)
	told := &steps.Story{Command: command, Start: steps.Step{Data: states(sys, w, 0)}}
	for _, id := range sys.Population() {
		told.Lanes = append(told.Lanes, printable.Line(sys.NameOf(id)))
	}
	for i, l := range w.Lines(sys, nil) {
		move := w.Effects[i].Move
		step := steps.Step{Who: l.Who, What: l.What, Fault: l.Fault, Lane: int(move.To) - 1, Moves: i + 1, Data: states(sys, w, i+1)}
		if note := l.Note(i, 80, false); note != "" {
			step.Logs = []steps.Log{{Who: l.Who, Text: note}}
		}
		if frame, ok := source.Handler(sys, move); ok {
			step.Stack = []steps.Frame{frame}
		}
		told.Steps = append(told.Steps, step)
	}
	verdict := printable.Line(v.Property + ": " + printable.FirstLine(v.Reason))
	drawn := chart.OfWalk(sys, v.Path, w)
	drawn.End, drawn.LoopFrom = verdict, v.LoopFrom
	story := viewer.NewStory(told, verdict)
	story.Sequence = drawn.SVG()
	return viewer.HTML("storyfile.js", map[string]any{"test": name, "verdict": verdict, "story": story}, report)
}

// grid is a table for viewer.Tables.
type grid struct {
	Columns []string
	Rows    [][]string
}

// states returns the fields of each agent after some moves.
func states(sys *model.System, w walk.Walk, moves int) (all []any) {
	for _, id := range sys.Population() {
		g := grid{Columns: []string{"", "value"}}
		for _, f := range w.Fields(moves, id) {
			g.Rows = append(g.Rows, []string{printable.Line(f.Name + " "), printable.Line(f.Text)})
		}
		all = append(all, g)
	}
	return all
}
