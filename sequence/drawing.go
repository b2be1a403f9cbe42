package sequence

import "github.com/caulk-go/caulk/internal/walk"

// chartOf returns the chart of an agent that draws its own paths.
func chartOf(d walk.Drawing) *Chart {
	c := &Chart{Agents: d.Lifelines, Sends: d.Arrows}
	for _, e := range d.Events {
		c.Rows = append(c.Rows, Row{Agent: e.Lifeline, Label: e.Text, Fault: e.Fault, Breaks: e.Restarts})
	}
	return c
}
