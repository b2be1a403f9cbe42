package chart

import (
	"slices"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/show/story"
)

// longestState is the maximum length of state labels in a chart.
const longestState = 40

// Of returns the chart of a story of agents. The caller sets its End.
func Of(s *story.Story) *Chart {
	c := &Chart{LoopFrom: s.LoopFrom}
	for _, a := range s.Agents {
		c.Agents = append(c.Agents, a.Name)
	}
	for _, m := range s.Messages {
		c.Sends = append(c.Sends, Arrow{From: m.From, To: m.To, Label: m.Text, Sent: m.Sent - 1, Arrives: m.Arrives - 1, Lost: m.Lost - 1, Gone: m.Gone > 0})
	}
	long := slices.ContainsFunc(s.Steps, func(step story.Step) bool { return utf8.RuneCountInString(step.State) > longestState })
	if !long {
		c.Start = s.Step(0).State
	}
	for i, step := range s.Steps {
		row := Row{Agent: step.Agent, Label: step.What, State: step.State, Fault: step.Fault, Breaks: step.Breaks, Gone: step.Gone}
		if long {
			row.State = step.Note(i, longestState, true)
		}
		c.Rows = append(c.Rows, row)
	}
	return c
}
