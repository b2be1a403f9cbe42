package report

import (
	"fmt"
	"math"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// writeSize explains the number of states, if the report does.
func writeSize(p *terminal.Page, r *explorer.Report) {
	size := r.Size
	if size == nil {
		return
	}
	p.Line("\n%s", p.Paint(terminal.Bold, "Where the states come from:"))
	fields := "values of fields"
	if size.FieldsSampled {
		fields = "values of fields, at least"
	}
	var rows [][]string
	add := func(name, text string) {
		if text != "" {
			rows = append(rows, []string{name, text})
		}
	}
	add("parts of a state", partsText(size.Parts))
	add("local states", varietiesText(size.Agents))
	add(fields, varietiesText(size.Fields))
	add("distinct messages", varietiesText(size.Messages))
	levels := size.Levels
	if !r.Complete && len(levels) > 0 { // the last one can be incomplete
		levels = levels[:len(levels)-1]
	}
	add("states by depth", levelsText(levels))
	p.Table("ll", rows)
	if len(size.Advice) > 0 {
		p.Line("\n%s", p.Paint(terminal.Bold, "What short searches suggest:"))
	}
	for i, a := range size.Advice {
		p.Line("  %d. %s", i+1, printable.Line(a.Text))
	}
}

func partsText(parts []explorer.Part) string {
	var texts []string
	for _, part := range parts {
		texts = append(texts, fmt.Sprintf("%s: %s (×%s)", part.Name, grouped(part.Values), factorText(part.Factor)))
	}
	return strings.Join(texts, "; ")
}

func varietiesText(list []explorer.Variety) string {
	var texts []string
	for _, v := range list {
		texts = append(texts, printable.Line(v.Name)+": "+grouped(int64(v.Values)))
	}
	return strings.Join(texts, "; ")
}

// levelsText returns the sizes of some levels, evenly spaced, and the growth of the last ones.
func levelsText(levels []int64) string {
	const most = 6
	last := len(levels) - 1
	if last < 1 {
		return ""
	}
	step := (last + most - 1) / most
	var texts []string
	for depth := (last-1)%step + 1; depth <= last; depth += step {
		texts = append(texts, fmt.Sprintf("%d: %s", depth, grouped(levels[depth])))
	}
	text := strings.Join(texts, "; ")
	if last < 2 || levels[last-2] == 0 {
		return text
	}
	return text + "; " + trendText(levels, step)
}

// trendText describes the last of some levels, of which every step-th is shown.
func trendText(levels []int64, step int) string {
	const leastChange = 0.05
	last := len(levels) - 1
	growth := math.Sqrt(float64(levels[last]) / float64(levels[last-2])) // odd and even levels often differ
	switch {
	case growth >= 1+leastChange:
		return fmt.Sprintf("growing %s times a level", factorText(growth))
	case growth <= 1-leastChange:
		return "shrinking"
	}
	// In a deep search, small changes add up from one level that is shown to the next.
	since := last - (step+1)/2*2
	switch change := float64(levels[last]) / float64(levels[since]); {
	case change >= 1+leastChange:
		return "growing slowly"
	case change <= 1-leastChange:
		return "shrinking slowly"
	}
	return fmt.Sprintf("steady since depth %d", since)
}

func factorText(factor float64) string {
	if factor >= 10 {
		return grouped(int64(math.Round(factor)))
	}
	return fmt.Sprintf("%.1f", factor)
}
