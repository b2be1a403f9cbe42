package sequence

import (
	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// storyChart returns the chart of a service's story, or nil if the agent is no service.
func storyChart(agent model.Node, path []trace.Step) *Chart {
	teller, ok := agent.(steps.Teller)
	if !ok {
		return nil
	}
	drawn := chart.OfStory(teller.Tell(path))
	c := &Chart{Agents: drawn.Agents, Sends: drawn.Sends, numbered: true}
	for _, r := range drawn.Rows {
		c.Rows = append(c.Rows, Row(r))
	}
	return c
}
