package digraph

import (
	"html"
	"maps"
	"strconv"
	"strings"

	"github.com/emicklei/dot"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/figure"
)

// lineWidth is the maximum number of characters in a line of the roles.
const lineWidth = 48

var arrowColours = [...]string{
	figure.Plain: "black", figure.Fault: "darkorange3", figure.Marked: "dodgerblue3",
	figure.Wrong: "firebrick", figure.Fixed: "green4",
}

// look is what differs between the DOT of a path and that of the roles.
type look interface {
	graph() attributes
	font() int
	box(i int) (label string)
	arrow(a figure.Arrow) (lines []string, more attributes)
	below() (pairs [][2]int)
}

// lookOf returns the look of a figure. It leads down the page, where there is room for the words of arrows.
func lookOf(f *figure.Figure) look {
	if f.Name == figure.PathName {
		return tableOf(f)
	}
	return roles{Figure: f}
}

// drawingOf returns the drawing of a figure. Roles that are too wide for a page are put into rows.
func drawingOf(f *figure.Figure) Drawing {
	return func(layout Layout) error {
		width, _, err := layout(sourceOf(f, lookOf(f)))
		for across := 2; across > 0 && err == nil && width > pageWidth && f.Name == figure.RolesName; across-- {
			width, _, err = layout(sourceOf(f, roles{f, across}))
		}
		return err
	}
}

// sourceOf returns the DOT of a figure.
func sourceOf(f *figure.Figure, look look) []byte {
	font := strconv.Itoa(look.font())
	s := &sheet{Graph: dot.NewGraph(dot.Directed)}
	s.ID("caulk")
	graph := attributes{"labelloc": "t", "labeljust": "l", "fontname": "Helvetica", "fontsize": "12"}
	maps.Copy(graph, look.graph())
	s.add("graph", graph)
	s.add("node", attributes{"shape": "plain", "fontname": "Helvetica", "fontsize": font})
	s.add("edge", attributes{"fontname": "Helvetica", "fontsize": font, "arrowsize": "0.6"})
	var nodes []dot.Node
	for i, b := range f.Boxes {
		nodes = append(nodes, s.add(quote(b.Name), attributes{"label": look.box(i)}))
	}
	for _, arrow := range f.Arrows {
		lines, a := look.arrow(arrow)
		label := ""
		for _, line := range lines {
			label += "  " + escape(line) + `\l`
		}
		colour := arrowColours[arrow.Style]
		maps.Copy(a, attributes{"label": `"` + label + `"`, "color": colour, "fontcolor": colour})
		if arrow.Style == figure.Marked || arrow.Style == figure.Wrong || arrow.Style == figure.Fixed {
			a["penwidth"] = "2"
		}
		a.set(s.Edge(nodes[arrow.From], nodes[arrow.To]).AttributesMap)
	}
	for _, pair := range look.below() {
		attributes{"style": "invis", "weight": "0"}.set(s.Edge(nodes[pair[0]], nodes[pair[1]]).AttributesMap)
	}
	return []byte(s.text())
}

// captionOf returns the label of a figure, in lines of some characters. Its texts can contain names of any length.
func captionOf(f *figure.Figure, width int) string {
	const longest = 800
	return caption(width, printable.Shorten(f.Caption, longest), f.Legend, printable.Shorten(f.Setting, longest), f.Note)
}

// roles is the look of state machines.
type roles struct {
	*figure.Figure
	across int // the number of roles in a row; 0: all
}

func (r roles) graph() attributes {
	return attributes{"label": captionOf(r.Figure, captionWidth), "nodesep": "0.3", "ranksep": "0.2"}
}

// below returns pairs of boxes of which the second must be lower: each box of a row of roles, and the headings of the next
// row. The attribute pack would do the same, but Graphviz then loses the labels of some arrows.
func (r roles) below() (pairs [][2]int) {
	var above, row []int
	headings := 0
	for i, b := range r.Boxes {
		if b.IsHeading && r.across > 0 {
			if headings%r.across == 0 {
				above, row = row, nil
			}
			headings++
			for _, higher := range above {
				pairs = append(pairs, [2]int{higher, i})
			}
		}
		row = append(row, i)
	}
	return pairs
}

func (roles) font() int { return 11 }

// box returns the label of a phase, with its moves below its title.
func (r roles) box(i int) string {
	b := r.Boxes[i]
	text := `<<table border="0" cellborder="1" cellspacing="0" cellpadding="4" color="gray40">`
	text += `<tr><td width="70" bgcolor="gray92">` + markup(wrapped([]string{b.Title}, lineWidth)) + `</td></tr>`
	for _, c := range b.Cells {
		ink := arrowColours[figure.Plain]
		if c.IsMarked {
			ink = arrowColours[figure.Marked]
		}
		text += `<tr><td align="left" balign="left"><font color="` + ink + `">` + markup(wrapped(c.Lines, lineWidth)) + `</font></td></tr>`
	}
	return text + "</table>>"
}

func (roles) arrow(a figure.Arrow) ([]string, attributes) {
	return wrapped(a.Lines, lineWidth), attributes{}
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
