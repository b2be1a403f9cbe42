// Package chart draws sequence diagrams as SVG. Package sequence is its public form, and adds other formats.
// It is separate because the tests of services draw diagrams, and must not need the libraries for PNG.
package chart

import (
	"cmp"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// Chart is a sequence diagram. Its exported fields are those of sequence.Chart.
type Chart struct {
	Agents   []string
	Start    string
	Rows     []Row
	Sends    []Arrow
	LoopFrom *int
	End      string
	Fine     bool

	told
}

// Row is a sequence.Row.
type Row struct {
	Agent               model.ID
	Label, State        string
	Fault, Breaks, Gone bool
}

// Arrow is a message. If it arrives in the row in which it is sent, it is a straight line.
type Arrow = walk.Arrow

func (c *Chart) loopsFrom(row int) bool { return c.LoopFrom != nil && *c.LoopFrom == row }

// isUnusual reports whether a row gets the strong colour.
func (c *Chart) isUnusual(row int) bool {
	return c.Rows[row].Fault || c.moves != nil && c.moves[row].isUnusual
}

// longestLabel limits the labels of a story, whose text has them in full.
const longestLabel = 100

// OfStory returns a chart with a row for each step, and its line of source code in place of a state.
func OfStory(s *steps.Story) *Chart {
	c := &Chart{Agents: s.Lanes}
	for i, step := range s.Steps {
		label, lane := step.What, step.Lane
		if call := step.Call; call != nil {
			label, lane = strings.TrimPrefix(label, s.Lanes[step.Lane]+"."), call.From
			c.Sends = append(c.Sends, Arrow{From: model.ID(call.From + 1), To: model.ID(step.Lane + 1), Sent: call.Sent, Arrives: i, Lost: -1})
		}
		label = printable.ShortenClauses(label, longestLabel)
		if step.Who != s.Lanes[lane] {
			label = step.Who + ": " + label
		}
		c.Rows = append(c.Rows, Row{Agent: model.ID(step.Lane + 1), Label: cmp.Or(step.Label, label), State: step.Site(), Fault: step.Fault, Breaks: step.Crash})
	}
	return c
}
