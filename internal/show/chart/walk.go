package chart

import (
	"slices"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// longestState is the maximum length of state labels in a chart.
const longestState = 40

// OfWalk returns the chart of a path of agents, given its steps and the walk along them, which can end early.
func OfWalk(sys *model.System, steps []trace.Step, w walk.Walk) *Chart {
	c := &Chart{Start: printable.Line(w.Start), Sends: w.Arrows}
	for _, id := range sys.Population() {
		c.Agents = append(c.Agents, printable.Line(sys.NameOf(id)))
	}
	lines := w.Lines(sys, steps)
	long := slices.ContainsFunc(steps, func(s trace.Step) bool { return utf8.RuneCountInString(s.State) > longestState })
	if long {
		c.Start = ""
	}
	for i, step := range steps {
		kind, known := model.ParseMoveKind(step.Move)
		if !known {
			kind = model.Act
		}
		row := Row{Agent: step.To, Label: lines[i].What, State: printable.Line(step.State), Fault: kind.Fault()}
		if long {
			row.State = lines[i].Note(i, longestState, true)
		}
		row.Breaks = kind.Fate(sys.Network) >= model.Ends
		row.Gone = row.Breaks && kind.Handler() == ""
		c.Rows = append(c.Rows, row)
	}
	return c
}
