package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// The room of a table, in characters.
const (
	rowWidth = 200

	// CellWidth is the length of a text that a cell can show whole. A longer one may be cut.
	CellWidth = 36

	// narrowCell is the least width at which a cell of several lines is still readable.
	narrowCell = 12
)

// maxFields limits the columns of an agent, unless the property depends on more fields.
const maxFields = 5

// table contains the states of a story from some step on, and the columns that show them.
type table struct {
	*story.Story
	first   int
	states  [][]story.Local
	columns []column
	widths  map[column]int // the results of widthOf
	isWhole bool           // the columns fit on a page, so none is cut to less than CellWidth
}

// column shows a field of an agent, or its label.
type column struct {
	agent   model.ID
	field   string
	isLabel bool
}

// tableOf returns the table of the states from a step on.
func tableOf(s *story.Story, first int) *table {
	t := &table{Story: s, first: first, widths: map[column]int{}}
	for n, states := range s.States() {
		if n >= first {
			t.states = append(t.states, states)
		}
	}
	if s.Start == nil {
		return t
	}
	t.choose(t.candidates())
	return t
}

// choice contains the fields that the columns of an agent can show.
type choice struct {
	fields   []string // in the order of the columns
	ranked   []string // the same, the most important first
	deciding int      // the violation depends on so many of the first, in both lists
}

// candidates returns the choice of each agent. After the deciding fields, it prefers those that
// have changed last, because they are nearest to the violation.
func (t *table) candidates() (all []choice) {
	telling := t.Telling()
	ofType := map[string][]model.ID{}
	for a, agent := range t.Agents {
		ofType[agent.Type] = append(ofType[agent.Type], model.ID(a+1))
	}
	type kind struct {
		state    string
		hasLabel bool
	}
	known := map[kind]choice{}
	for a, agent := range t.Agents {
		key, peers := kind{agent.Type, agent.HasLabel}, ofType[agent.Type]
		c, isKnown := known[key]
		if !isKnown {
			c.fields = slices.DeleteFunc(telling[a], func(name string) bool { return t.isInLabel(agent, peers, name) })
			for c.deciding < len(c.fields) && slices.Contains(agent.Deciding, c.fields[c.deciding]) {
				c.deciding++
			}
			last := t.lastChanges(agent.Type)
			c.ranked = slices.Clone(c.fields)
			slices.SortStableFunc(c.ranked[c.deciding:], func(x, y string) int { return last[y] - last[x] })
			known[key] = c
		}
		all = append(all, c)
	}
	return all
}

// lastChanges returns the last step that changes each field, in any agent with a type of state.
func (t *table) lastChanges(state string) map[string]int {
	last := map[string]int{}
	for i, step := range t.Steps {
		for _, u := range step.Updates {
			if u.Agent == story.Observer || t.Agents[u.Agent-1].Type != state {
				continue
			}
			for _, f := range u.Fields {
				last[f.Name] = i + 1
			}
		}
	}
	return last
}

// isInLabel reports whether the label of an agent says what a field would. A label may only count the elements of a
// collection, so it must also tell apart all values that the collection has on the path, in all agents of its type.
func (t *table) isInLabel(a story.Agent, ofType []model.ID, name string) bool {
	isWholeState := name == ""
	isRead := isWholeState || slices.Contains(a.InLabel, name)
	if !a.HasLabel || !isRead {
		return false
	}
	values := map[string]string{} // by label
	for _, states := range t.states {
		for _, id := range ofType {
			local := states[id]
			for _, f := range local.Select([]string{name}) {
				if f.Kind != canonical.Collection {
					continue
				}
				if other, isKnown := values[local.Label]; isKnown && other != f.Text {
					return false
				}
				values[local.Label] = f.Text
			}
		}
	}
	return true
}

// choose sets the columns: the deciding fields of each agent, and as many others as fit on a page.
// It leaves out a deciding field only if even narrow cells would not fit, and then begins with the
// agents on which the violation does not depend.
func (t *table) choose(choices []choice) {
	for most := maxFields; most > 0; most-- {
		t.setColumns(choices, func(a int) int { return max(most, choices[a].deciding) })
		t.isWhole = t.width(CellWidth) <= rowWidth
		if t.isWhole {
			return
		}
	}
	counts := make([]int, len(choices))
	for a, c := range choices {
		counts[a] = max(1, c.deciding)
	}
	for _, decides := range []bool{false, true} {
		for most := min(slices.Max(counts), rowWidth); most > 0 && t.width(narrowCell) > rowWidth; most-- {
			for a, agent := range t.Agents {
				if agent.Decides == decides {
					counts[a] = min(counts[a], most)
				}
			}
			t.setColumns(choices, func(a int) int { return counts[a] })
		}
	}
	t.isWhole = t.width(CellWidth) <= rowWidth
}

// setColumns sets the columns to the label of each agent, and a number of its fields. It leaves out
// those that are empty in every row.
func (t *table) setColumns(choices []choice, count func(agent int) int) {
	t.columns = nil
	for a, c := range choices {
		id, before := model.ID(a+1), len(t.columns)
		add := func(c column) {
			if t.widthOf(c) > 0 {
				t.columns = append(t.columns, c)
			}
		}
		label := column{agent: id, isLabel: true}
		if t.Agents[a].HasLabel {
			add(label)
		}
		chosen := c.ranked[:min(count(a), len(c.ranked))]
		for _, name := range c.fields {
			if slices.Contains(chosen, name) {
				add(column{agent: id, field: name})
			}
		}
		hasOutage := func(states []story.Local) bool { return states[id].Outage != "" }
		if len(t.columns) == before && slices.ContainsFunc(t.states, hasOutage) {
			t.columns = append(t.columns, label)
		}
	}
}

// width returns the width of a row whose cells have at most so many characters in a line.
func (t *table) width(widestCell int) (total int) {
	const gap = 2
	for _, c := range t.columns {
		total += min(t.widthOf(c), widestCell) + gap
	}
	return total
}

// widthOf returns the length of the longest text of a column.
func (t *table) widthOf(c column) int {
	width, isKnown := t.widths[c]
	if !isKnown {
		for _, states := range t.states {
			width = max(width, utf8.RuneCountInString(c.text(states)))
		}
		t.widths[c] = width
	}
	return width
}

func (c column) text(states []story.Local) string {
	local := states[c.agent]
	if c.isLabel {
		return local.Label
	}
	for _, f := range local.Select([]string{c.field}) {
		return strings.TrimPrefix(f.Name+": "+f.Text, ": ")
	}
	return ""
}

// box returns the row of the state after n moves.
func (t *table) box(n int) Box {
	b, step := Box{Name: fmt.Sprintf("s%d", n), Title: "start"}, t.Step(n)
	if n > 0 {
		b.Title = fmt.Sprintf("after %d", n)
	}
	switch {
	case t.Start == nil: // the story knows only the labels
		b.Cells = []Cell{{Name: "all agents", Lines: []string{step.State}}}
		return b
	case step.Panics && step.Agent > 0:
		b.Cells = []Cell{{Name: t.Agents[step.Agent-1].Name, Lines: step.Changes, IsChanged: true}}
		return b
	}
	for i, c := range t.columns {
		cell := Cell{Name: t.Agents[c.agent-1].Name, Lines: t.lines(i, n)}
		cell.IsChanged = n > t.first && !slices.Equal(cell.Lines, t.lines(i, n-1))
		b.Cells = append(b.Cells, cell)
	}
	return b
}

// lines returns the texts of column i after n moves. The first column of an agent also says why the agent does not run.
func (t *table) lines(i, n int) []string {
	c, states := t.columns[i], t.states[n-t.first]
	outage := states[c.agent].Outage
	isFirst := i == 0 || t.columns[i-1].agent != c.agent
	switch {
	case c.isLabel:
		return []string{cmp.Or(outage, c.text(states))}
	case isFirst && outage != "":
		return []string{outage, c.text(states)}
	}
	return []string{c.text(states)}
}

// arrow returns the arrow of move n.
func (t *table) arrow(n int) Arrow {
	const longestMove = 2 * rowWidth
	step := t.Step(n)
	text := fmt.Sprintf("%d. %s: %s", n, step.Who, story.ShortenMessage(step.What, longestMove))
	if remark := t.Remark(n - 1); remark != "" {
		text += " " + remark
	} else if step.Sent > 0 && step.Sent < n-1 { // a table has no line that leads to the sender
		text += fmt.Sprintf(" (sent in move %d)", step.Sent)
	}
	a := Arrow{From: n - t.first - 1, To: n - t.first, Lines: []string{text}}
	for i, change := range step.Changes {
		if i >= len(step.Changed) || !t.shows(n, step.Changed[i]) {
			a.Lines = append(a.Lines, change)
		}
	}
	if step.Hint != "" {
		a.Lines = append(a.Lines, step.Hint)
	}
	if step.IsUnusual() {
		a.Style = Fault
	}
	return a
}

// shows reports whether a cell shows at a glance how move n has changed a field.
func (t *table) shows(n int, field string) bool {
	c := column{agent: t.Step(n).Agent, field: field}
	return t.isWhole && slices.Contains(t.columns, c) && utf8.RuneCountInString(c.text(t.states[n-t.first])) <= CellWidth
}
