package search

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
)

// largest names the job or fake that has the most different states, and what engines know of the cause.
func (s *search) largest() string {
	text, most := "nothing yet", 1
	consider := func(n int, format, name string) {
		if n > most {
			text = fmt.Sprintf(format, name, printable.Grouped(int64(n)))
			most = n
		}
	}
	s.classes.InState(&rules.State{})
	for i, start := range s.rules.Start().Data {
		consider(len(slices.Collect(s.changes.Walk(start))), "the data of %s has %s values", s.Host.Fakes[i].Name)
	}
	histories := make([]int, len(s.Host.Jobs))
	for _, root := range s.rules.Table.Roots {
		histories[root.Input.Job] += countHistories(root)
	}
	for i, n := range histories {
		consider(n, "the process of %s can have %s different sequences of answers", story.ProcessName(s.Host, i))
	}
	for _, f := range s.Host.Fakes {
		if f.Guesser == nil {
			continue
		}
		if cause := f.Guesser.Largest(); cause != "" {
			text += fmt.Sprintf("; in %s, %s", f.Name, printable.Line(cause))
		}
	}
	return text
}

func countHistories(n *history.Node) int {
	count := 1
	for _, child := range n.Children {
		count += countHistories(child)
	}
	return count
}
