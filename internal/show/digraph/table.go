package digraph

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/figure"
)

// DOT is written without a layout, so sizes are estimates, in pixels.
const (
	tableFont  = 10
	cellMargin = 10 // beside the text of a cell
	freeWidth  = pageWidth - 70
)

// The numbers of characters in a line.
const (
	narrowestCell = 6
	wordsWidth    = 200 // of an arrow: the page, less the titles of the rows
)

// table is the look of a path. Each state is a node of its own, so that a page can mark it, and all nodes have cells of the same widths.
// The first node also has the names of the agents.
type table struct {
	*figure.Figure
	limit  int   // of the lines of a cell, in characters
	widths []int // of the columns, in pixels
	title  int   // the width of the titles, likewise
}

// tableOf returns the look of a path. It narrows the widest columns until all fit on a page.
func tableOf(f *figure.Figure) *table {
	t := &table{Figure: f, limit: 2 * figure.CellWidth}
	for _, b := range f.Boxes {
		t.title = max(t.title, pixels(b.Title))
		if len(b.Cells) > len(t.widths) {
			t.widths = make([]int, len(b.Cells))
		}
	}
	t.measure()
	for t.width() > freeWidth && t.limit > narrowestCell {
		t.limit -= narrowestCell
		t.measure()
	}
	return t
}

// pixels returns the width of a cell with a text. It errs on the wide side for Helvetica, or else the columns would not line up.
func pixels(text string) int {
	ems := 0.0
	for _, r := range text {
		switch {
		case strings.ContainsRune(" .,:;!|/()[]{}'\"-ijlftrI", r):
			ems += 0.36
		case r >= utf8.RuneSelf:
			ems += 1.2
		case strings.ContainsRune("mwMW@%", r):
			ems += 1
		case unicode.IsUpper(r):
			ems += 0.78
		default:
			ems += 0.59
		}
	}
	return int(ems*tableFont) + cellMargin
}

// measure sets the widths that the columns need.
func (t *table) measure() {
	clear(t.widths)
	for i, b := range t.Boxes {
		for n := range b.Cells {
			for _, line := range t.text(i, n) {
				t.widths[n] = max(t.widths[n], pixels(line))
			}
		}
	}
	for _, h := range t.headings() {
		room := 0
		for _, width := range t.widths[h.from:h.to] {
			room += width
		}
		for _, line := range h.lines {
			missing := max(pixels(line)-room, 0)
			t.widths[h.from] += missing
			room += missing
		}
	}
}

func (t *table) width() int {
	width := t.title
	for _, w := range t.widths {
		width += w
	}
	return width
}

// isLong reports whether the path fits on a page only with one line for each state and each move.
func (t *table) isLong() bool { return len(t.Boxes) > 12 }

// text returns the lines of a cell. The last box shows the violation, so it has more room. So has
// a cell that has changed, because the new part of a list is at its end.
func (t *table) text(box, cell int) []string {
	most := 2
	switch {
	case box == len(t.Boxes)-1:
		most = 6
	case t.Boxes[box].Cells[cell].IsChanged:
		most = 3
	case t.isLong() && t.limit >= figure.CellWidth:
		most = 1
	}
	return printable.Pack(printable.Commas(t.Boxes[box].Cells[cell].Lines), t.limit, most)
}

// heading is the name of an agent, above its columns.
type heading struct {
	lines    []string
	from, to int
}

func (t *table) headings() (all []heading) {
	if len(t.Boxes) == 0 {
		return nil
	}
	cells := t.Boxes[0].Cells
	for from := 0; from < len(cells); {
		to := from + 1
		for to < len(cells) && cells[to].Name == cells[from].Name {
			to++
		}
		all = append(all, heading{printable.Pack([]string{cells[from].Name}, t.limit*(to-from), 4), from, to})
		from = to
	}
	return all
}

func (*table) font() int { return tableFont }

func (t *table) graph() attributes {
	width := max(captionWidth, t.width()/7)
	if t.isLong() {
		width = max(width, wordsWidth*5/6) // as wide as those words, in a font of 12 instead of 10
	}
	// As a spline, the arrow back of a long loop would be a bow that is wider than the page.
	return attributes{"label": captionOf(t.Figure, width), "ranksep": "0.02", "splines": "polyline"}
}

// box returns the label of a state, with the cells beside its title.
func (t *table) box(i int) string {
	b := t.Boxes[i]
	fill, ink, border := "gray92", "black", "gray40"
	if b.IsWrong {
		fill, ink, border = "firebrick", "white", "firebrick"
	}
	var text strings.Builder
	fmt.Fprintf(&text, `<<table border="0" cellborder="1" cellspacing="0" cellpadding="1" color="%s">`, border)
	if i == 0 {
		text.WriteString(`<tr><td border="0"> </td>`)
		for _, h := range t.headings() {
			fmt.Fprintf(&text, `<td colspan="%d" bgcolor="gray85">%s</td>`, h.to-h.from, markup(h.lines))
		}
		text.WriteString("</tr>")
	}
	fmt.Fprintf(&text, `<tr><td port="t" width="%d" bgcolor="%s"><font color="%s">%s</font></td>`, t.title, fill, ink, markup([]string{b.Title}))
	isOdd := false
	for n, c := range b.Cells {
		if n > 0 && c.Name != b.Cells[n-1].Name {
			isOdd = !isOdd
		}
		text.WriteString(t.cell(i, n, isOdd))
	}
	return text.String() + "</tr></table>>"
}

// cell returns cell n of a box. What the move has not changed is pale, so that the eye finds the changes, and every other agent is shaded.
func (t *table) cell(box, n int, isShaded bool) string {
	b := t.Boxes[box]
	fill, ink := "white", "gray35"
	if isShaded {
		fill = "aliceblue"
	}
	switch {
	case b.Cells[n].IsChanged:
		fill, ink = "lightgoldenrod1", "black"
	case b.IsWrong:
		ink = "black"
	}
	return fmt.Sprintf(`<td port="c%d" width="%d" valign="top" align="left" balign="left" bgcolor="%s"><font color="%s">%s</font></td>`,
		n, t.widths[n], fill, ink, markup(t.text(box, n)))
}

// arrow returns the words of a move. They are never cut, but its effects can be.
func (t *table) arrow(a figure.Arrow) ([]string, attributes) {
	const most = 3 // lines of effects
	if a.IsBack {
		end := func(box int) string {
			if len(t.Boxes[box].Cells) == 0 {
				return quote("t:w") // the words of the moves are on the other side
			}
			return quote(fmt.Sprintf("c%d:e", len(t.Boxes[box].Cells)-1))
		}
		return nil, attributes{"tailport": end(a.From), "headport": end(a.To), "constraint": "false"}
	}
	ports := attributes{"tailport": "t", "headport": "t", "weight": "100"}
	move, effects := wrapped(a.Lines[:1], wordsWidth), a.Lines[1:]
	if len(effects) == 0 {
		return move, ports
	}
	last := len(move) - 1
	width := max(t.width()/5, captionWidth, utf8.RuneCountInString(move[last]+"  —"))
	if t.isLong() {
		width = wordsWidth
	}
	parts := append([]string{move[last] + "  — "}, printable.Commas(effects)...)
	return append(move[:last], printable.Pack(parts, min(width, wordsWidth)+len("  — "), most)...), ports
}

func (*table) below() [][2]int { return nil }
