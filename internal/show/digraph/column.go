package digraph

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/figure"
)

// DOT is written without a layout, so sizes are estimates, in pixels.
const (
	cellMargin = 10 // beside the text of a cell
	arrowGap   = 16 // that Graphviz leaves around the words of an arrow
	freeWidth  = pageWidth - 50
)

// The numbers of characters in a line, and of cells in a row.
const (
	stackedWidth = 28  // of a cell with a line for each field
	wordsWidth   = 64  // of an arrow between such cells
	fullWidth    = 200 // of the page, less the titles of the boxes
	maxCells     = 8
)

// column is the look of a path: its states are below each other, and so are the cells of each agent.
type column struct {
	*figure.Figure
	isStacked bool  // each field has a line. Otherwise the fields run on, beside the name of their agent
	lines     int   // if they run on, the most lines of a cell
	widths    []int // of the text of the cells in a row, in characters
	title     int   // the width of the titles, likewise
}

// columnOf returns the most generous look with which a path fits on a page, or else the one with a line for each state.
func columnOf(f *figure.Figure) *column {
	c := &column{Figure: f, isStacked: true}
	for _, b := range f.Boxes {
		c.title = max(c.title, length(b.Title))
	}
	c.measure()
	if c.width() <= freeWidth && c.height() <= pageHeight {
		return c
	}
	c.isStacked = false
	c.measure()
	for c.width() > freeWidth {
		c.widths[slices.Index(c.widths, slices.Max(c.widths))]--
	}
	c.lines = 3
	for c.lines > 1 && c.height() > pageHeight {
		c.lines--
	}
	return c
}

func length(s string) int { return utf8.RuneCountInString(s) }

// measure sets the widths that the cells need.
func (c *column) measure() {
	c.widths = nil
	for _, b := range c.Boxes {
		for i, cell := range b.Cells {
			lines := []string{strings.Join(runOn(cell.Name+":", cell.Lines), " ")}
			if c.isStacked {
				lines = stacked(cell)
			}
			if i == len(c.widths) && i < maxCells {
				c.widths = append(c.widths, 0)
			}
			for _, line := range lines {
				c.widths[i%maxCells] = max(c.widths[i%maxCells], min(length(line), fullWidth))
			}
		}
	}
}

func (c *column) font() int {
	if c.isStacked {
		return 11
	}
	return 10
}

func (c *column) padding() int {
	if c.isStacked {
		return 4
	}
	return 1
}

// pixels returns the width of a cell. A letter is about half as wide as the font is high.
func (c *column) pixels(characters int) int {
	return characters*c.font()/2 + cellMargin
}

func (c *column) width() int {
	width := c.pixels(c.title)
	for _, w := range c.widths {
		width += c.pixels(w)
	}
	return width
}

func (c *column) height() int {
	const captionLine, margin = 15, 20
	lines, rows := 0, 0
	for i := range c.Boxes {
		for row := range slices.Chunk(c.texts(i), maxCells) {
			lines += len(slices.MaxFunc(row, func(a, b []string) int { return len(a) - len(b) }))
			rows++
		}
	}
	for _, a := range c.Arrows {
		words, _ := c.arrow(a)
		lines += len(words)
	}
	caption := strings.Count(c.graph()["label"], `\l`) * captionLine
	return margin + caption + lines*c.font()*6/5 + rows*2*(c.padding()+1) + len(c.Arrows)*arrowGap
}

func stacked(cell figure.Cell) []string {
	return wrapped(append([]string{cell.Name}, cell.Lines...), stackedWidth)
}

// runOn returns the parts of a text that names something, and goes on with a list.
func runOn(head string, list []string) []string {
	parts := []string{head + " "}
	for i, item := range list {
		if i < len(list)-1 {
			item += ","
		}
		parts = append(parts, item)
	}
	return parts
}

// texts returns the lines of each cell of a box. The last box shows the violation, so it has more room.
func (c *column) texts(box int) (texts [][]string) {
	const lastLines = 6
	lines := c.lines
	if box == len(c.Boxes)-1 {
		lines = lastLines
	}
	for i, cell := range c.Boxes[box].Cells {
		if c.isStacked {
			texts = append(texts, stacked(cell))
			continue
		}
		width := c.widths[i%maxCells]
		text := clipped(runOn(cell.Name+":", cell.Lines), width, lines)
		isCut := strings.HasSuffix(text[len(text)-1], "…")
		if isCut && cell.IsChanged && box > 0 { // or it could look as it did before
			text = clipped(runOn(cell.Name+":", newFirst(cell.Lines, c.Boxes[box-1].Cells[i].Lines)), width, lines)
		}
		texts = append(texts, text)
	}
	return texts
}

// newFirst returns the lines of a cell, beginning with those that it did not have before.
func newFirst(lines, before []string) []string {
	var changed, same []string
	for _, line := range lines {
		if slices.Contains(before, line) {
			same = append(same, line)
		} else {
			changed = append(changed, line)
		}
	}
	return append(changed, same...)
}

// clipped returns the first lines of a text, and marks it if there are more. It keeps each part whole if that is possible.
func clipped(parts []string, width, most int) []string {
	var words []string
	for i, part := range parts {
		room := width
		if i == 1 { // a line should have more than a name
			room -= length(parts[0]) + 1
		}
		if length(part) <= room {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(wrapText(part, width))...)
		}
	}
	lines := printable.Fill(words, " ", width)
	if len(lines) > most {
		lines = lines[:most]
		lines[most-1] += " …"
	}
	return lines
}

func (c *column) graph() attributes {
	return attributes{"label": caption(max(captionWidth, c.width()/7), c.Caption, c.Legend, c.Note), "ranksep": "0.02"}
}

// box returns the label of a state, with the agents beside its title.
func (c *column) box(i int) string {
	b := c.Boxes[i]
	fill, ink, border := "gray92", "black", "gray40"
	if b.IsWrong {
		fill, ink, border = "firebrick", "white", "firebrick"
	}
	rows := max(1, (len(b.Cells)+maxCells-1)/maxCells)
	text := fmt.Sprintf(`<<table border="0" cellborder="1" cellspacing="0" cellpadding="%d" color="%s"><tr>`, c.padding(), border)
	text += fmt.Sprintf(`<td port="t" rowspan="%d" width="%d" bgcolor="%s"><font color="%s">%s</font></td>`, rows, c.pixels(c.title), fill, ink, markup([]string{b.Title}))
	for n, lines := range c.texts(i) {
		if n > 0 && n%maxCells == 0 {
			text += "</tr><tr>"
		}
		text += c.cell(b, n, lines)
	}
	return text + "</tr></table>>"
}

// cell returns cell n of a box. An agent that the move has not changed is pale, so that the eye finds the changes.
func (c *column) cell(b figure.Box, n int, lines []string) string {
	fill, ink := "white", "gray40"
	switch {
	case b.Cells[n].IsChanged:
		fill, ink = "lightgoldenrod1", "black"
	case b.IsWrong:
		ink = "black"
	}
	align := "left"
	if c.isStacked {
		align = "center"
	}
	return fmt.Sprintf(`<td width="%d" valign="top" align="%s" balign="%[2]s" bgcolor="%s"><font color="%s">%s</font></td>`,
		c.pixels(c.widths[n%maxCells]), align, fill, ink, markup(lines))
}

// arrow returns the words of a move. They are never cut, but its changes can be.
func (c *column) arrow(a figure.Arrow) ([]string, attributes) {
	const most = 3 // lines of changes
	ports := attributes{"tailport": "t", "headport": "t"}
	move, changes := wrapped(a.Lines[:1], fullWidth), a.Lines[1:]
	switch {
	case len(changes) == 0:
		return move, ports
	case c.isStacked:
		width := max(wordsWidth, c.width()/6-c.title)
		return append(wrapped(move, width), clipped(runOn("", changes)[1:], width, most)...), ports
	}
	last := len(move) - 1
	return append(move[:last], clipped(runOn(move[last]+"  —", changes), fullWidth+length("  — "), most)...), ports
}

func (*column) below() [][2]int { return nil }
