package search

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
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
	text += s.mostVariedCall()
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

// mostVariedCall names the line whose calls have had the most different arguments and answers, if it has had several.
func (s *search) mostVariedCall() (text string) {
	type variant struct {
		*process.Operation
		*fake.Answer
	}
	seen := map[variant]bool{}
	counts, most := map[string]int{}, 1
	for nodes := slices.Clone(s.rules.Table.Roots); len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Children...) {
		in := nodes[0].Input
		answer := cmp.Or(in.Answer, nodes[0].Effect.Answer)
		if answer == nil || seen[variant{in.Call.Operation, answer}] {
			continue
		}
		seen[variant{in.Call.Operation, answer}] = true
		site := s.Host.Fakes[in.Call.Fake].Name + in.Call.Line
		counts[site]++
		if counts[site] > most {
			most = counts[site]
			text = fmt.Sprintf("; a call of %s has %s different arguments or answers", printable.Line(site), printable.Grouped(int64(most)))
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
