package digraph_test

import (
	"fmt"
	"io"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// BenchmarkPathOfManyAgents shows that the time for each agent does not grow with their number.
func BenchmarkPathOfManyAgents(b *testing.B) {
	for _, agents := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(agents), func(b *testing.B) {
			s := &story.Story{Start: &story.Step{}, Steps: []story.Step{{Agent: 1}}}
			for _, id := range model.IDs(agents) {
				s.Agents = append(s.Agents, story.Agent{Name: fmt.Sprint(id), Type: fmt.Sprint(id), HasLabel: true, InLabel: []string{"N"}, Deciding: []string{"N"}})
				s.Start.Updates = append(s.Start.Updates, story.Update{Agent: id, Local: story.Local{Fields: []story.Field{{Name: "N", Text: "0"}}}})
			}
			for b.Loop() {
				if err := digraph.Write(io.Discard, &explorer.Diagram{Figures: []figure.Figure{figure.OfPath(s)}}); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*agents), "ns/agent")
		})
	}
}
