package digraph

import (
	"fmt"
	"html"
	"strings"

	"github.com/emicklei/dot"

	"github.com/caulk-go/caulk/internal/figure"
)

// The maximum numbers of characters in a line.
const (
	cellWidth  = 28 // of an agent
	arrowWidth = 64
)

var arrowColours = [...]string{figure.Plain: "black", figure.Fault: "darkorange3", figure.Marked: "dodgerblue3", figure.Wrong: "firebrick"}

// sourceOf returns the DOT of a figure. It leads down the page, where there is room for the words of arrows.
func sourceOf(f *figure.Figure) []byte {
	s := &sheet{Graph: dot.NewGraph(dot.Directed)}
	s.ID("caulk")
	s.add("graph", attributes{
		"label": caption(f.Caption, f.Legend), "labelloc": "t", "labeljust": "l", "fontname": "Helvetica", "fontsize": "12", "nodesep": "0.4", "ranksep": "0.2",
	})
	s.add("node", attributes{"shape": "plain", "fontname": "Helvetica", "fontsize": "11"})
	s.add("edge", attributes{"fontname": "Helvetica", "fontsize": "11", "arrowsize": "0.7"})
	widths := widthsOf(f)
	var nodes []dot.Node
	for _, b := range f.Boxes {
		nodes = append(nodes, s.add(quote(b.Name), attributes{"label": table(b, widths)}))
	}
	rows := rowsOf(f)
	for _, arrow := range f.Arrows {
		label := ""
		for _, line := range wrapped(arrow.Lines, arrowWidth) {
			label += "  " + escape(line) + `\l`
		}
		colour := arrowColours[arrow.Style]
		a := attributes{"label": `"` + label + `"`, "color": colour, "fontcolor": colour}
		if arrow.Style == figure.Marked || arrow.Style == figure.Wrong {
			a["penwidth"] = bold
		}
		if arrow.To%rows == 0 && arrow.To > 0 { // the box begins a column
			a["constraint"] = "false"
		}
		a.set(s.Edge(nodes[arrow.From], nodes[arrow.To]).AttributesMap)
	}
	return []byte(s.text())
}

// rowsOf returns the number of boxes in a column. A long path has several columns, so that it fits on a screen.
func rowsOf(f *figure.Figure) int {
	const maxRows, maxColumns = 12, 3
	if f.Name != figure.PathName {
		return max(1, len(f.Boxes))
	}
	columns := min(len(f.Arrows)/maxRows+1, maxColumns)
	return len(f.Arrows)/columns + 1
}

// widthsOf returns the width of each agent's cells in points, so that they form a column.
func widthsOf(f *figure.Figure) map[string]int {
	const letter, padding = 6, 14
	widths := map[string]int{}
	for _, b := range f.Boxes {
		for _, c := range b.Cells {
			for _, line := range append(wrapped(c.Lines, cellWidth), c.Name) {
				widths[c.Name] = max(widths[c.Name], letter*len([]rune(line))+padding)
			}
		}
	}
	return widths
}

// table returns the label of a box. Agents are beside its title, and the moves of a phase below it.
func table(b figure.Box, widths map[string]int) string {
	fill, ink, border := "gray92", "black", "gray40"
	if b.IsWrong {
		fill, ink, border = "firebrick", "white", "firebrick"
	}
	text := fmt.Sprintf(`<<table border="0" cellborder="1" cellspacing="0" cellpadding="4" color="%s"><tr><td width="70" bgcolor="%s"><font color="%s">%s</font></td>`,
		border, fill, ink, markup(wrapped([]string{b.Title}, arrowWidth)))
	for _, c := range b.Cells {
		if c.Name == "" {
			text += `</tr><tr><td align="left" balign="left">` + markup(wrapped(c.Lines, arrowWidth)) + `</td>`
			continue
		}
		fill = "white"
		switch {
		case c.IsChanged:
			fill = "lightgoldenrod1"
		case b.IsWrong:
			fill = "mistyrose"
		}
		text += fmt.Sprintf(`<td width="%d" valign="top" bgcolor="%s"><font color="gray35">%s</font><br/>%s</td>`,
			widths[c.Name], fill, markup([]string{c.Name}), markup(wrapped(c.Lines, cellWidth)))
	}
	return text + "</tr></table>>"
}

func wrapped(texts []string, width int) (lines []string) {
	for _, text := range texts {
		lines = append(lines, strings.Split(wrapText(text, width), "\n")...)
	}
	return lines
}

// inTable escapes what Graphviz interprets in a table, in addition to HTML.
var inTable = strings.NewReplacer(`\`, `\\`, "]", "&#93;", "\n", " ")

// markup returns lines as text in a table. It is never empty, which Graphviz refuses.
func markup(lines []string) string {
	var escaped []string
	for _, line := range lines {
		escaped = append(escaped, inTable.Replace(html.EscapeString(Visible(line))))
	}
	if text := strings.Join(escaped, "<br/>"); text != "" {
		return text
	}
	return " "
}
