// Package digraph writes all diagrams of states as DOT. It does not lay them out, so that a test can write
// them without the size of Graphviz in its build. Package graphviz documents the output, and renders it.
package digraph

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/emicklei/dot"

	"github.com/caulk-go/caulk/explorer"
)

// Write writes the complete diagram; see graphviz.DOT.
func Write(w io.Writer, d *explorer.Diagram) error {
	if len(d.Figures) > 0 {
		_, err := w.Write(sourceOf(&d.Figures[0], lookOf(&d.Figures[0])))
		return err
	}
	return withPath(d).write(w, acrossPage)
}

// LabelsNote belongs in the caption of a graph of labels.
const LabelsNote = "A box stands for all states with its label, so a chain of arrows need not be a path."

// File is a diagram with a name for its file, without an extension.
type File struct {
	Name    string
	Diagram *explorer.Diagram
}

// Files returns all pictures that a diagram contains, the default one first.
func Files(d *explorer.Diagram) (files []File) {
	if len(d.Figures) == 0 {
		return []File{{"states", d}}
	}
	for i, f := range d.Figures {
		files = append(files, File{f.Name, &explorer.Diagram{Figures: d.Figures[i : i+1]}})
	}
	return files
}

// picture is a diagram, or a comparison of two diagrams.
type picture struct {
	explorer.Diagram
	compared bool
	faded    bool   // arrows that are not on the path are pale
	nodeIs   []mark // of a comparison; otherwise all are zero
	edgeIs   []mark
	numbers  map[int]int // of the moves of the path, by edge; nil if their labels contain them
}

// direction is the main direction of the arrows.
type direction string

const (
	acrossPage direction = "LR"
	downPage   direction = "TB"
)

// attributes are the attributes of a DOT statement, with quotes where DOT needs them.
type attributes map[string]string

// sheet is a graph whose nodes keep their names and order. Package dot writes numbers as names.
type sheet struct {
	*dot.Graph
	names []string // by number, counted from 1
}

// add adds a node, or a statement with defaults: DOT has them for graph, node and edge.
func (s *sheet) add(name string, a attributes) dot.Node {
	s.names = append(s.names, name)
	n := s.Node(fmt.Sprintf("%09d", len(s.names))) // package dot sorts nodes by this
	n.Delete("label")
	a.set(n.AttributesMap)
	return n
}

func (a attributes) set(in dot.AttributesMap) {
	for name, value := range a { //tidy:unordered package dot sorts them
		in.Attr(name, dot.Literal(value))
	}
}

// statement matches a line about a node or an edge.
var statement = regexp.MustCompile(`(?m)^\tn(\d+)(?:->n(\d+))?(\[.*)?;$`)

// text returns the graph in DOT, with the names of the nodes. Package dot always calls them n1, n2 and so on. But users keep these
// files under version control, where one new node would then rename all later ones.
func (s *sheet) text() string {
	text := strings.ReplaceAll(s.String(), "\n\t\n", "\n") // without empty lines
	return statement.ReplaceAllStringFunc(text, func(line string) string {
		m := statement.FindStringSubmatch(line)
		line = "\t" + s.name(m[1])
		if m[2] != "" {
			line += " -> " + s.name(m[2])
		}
		if m[3] != "" {
			line += " " + m[3]
		}
		return line + ";"
	})
}

func (s *sheet) name(number string) string {
	n, _ := strconv.Atoi(number)
	return s.names[n-1]
}

func (p *picture) write(w io.Writer, to direction) error {
	checkNames(&p.Diagram)
	s := &sheet{Graph: dot.NewGraph(dot.Directed)}
	s.ID("caulk")
	// Graphviz has no fonts here, but it knows the widths of Helvetica. For a list of fonts, it uses
	// the widths of Times, which is narrower.
	graph := attributes{"rankdir": string(to), "nodesep": "0.2", "ranksep": "0.35"}
	if p.Failure != "" || p.Note != "" {
		maps.Copy(graph, attributes{"label": caption(captionWidth, p.Failure, p.Note), "labelloc": "t", "labeljust": "l", "fontname": "Helvetica", "fontsize": "12"})
	}
	s.add("graph", graph)
	s.add("node", attributes{
		"shape": "box", "style": "filled", "fillcolor": "white", "fontname": "Helvetica", "fontsize": "12", "height": "0.3", "margin": `"0.1,0.05"`,
	})
	s.add("edge", attributes{"fontname": "Helvetica", "fontsize": "10", "arrowsize": "0.7"})
	nodes := make([]dot.Node, len(p.Nodes))
	for _, i := range order(&p.Diagram) {
		a := nodeAttributes(&p.Nodes[i])
		p.nodeIs[i].paint(a, "filled,")
		nodes[i] = s.add(quote(p.Nodes[i].Name), a)
	}
	p.legend(s)
	for i := range p.Edges {
		e := &p.Edges[i]
		a := edgeAttributes(e, to)
		if number := p.numbers[i]; number > 0 {
			a["xlabel"] = quote(fmt.Sprintf("%d.%s", number, p.content(number)))
		}
		if p.faded && !e.OnPath {
			fade(a, e)
		}
		if p.compared {
			p.edgeIs[i].paintEdge(a, e)
		}
		a.set(s.Edge(nodes[e.From], nodes[e.To]).AttributesMap)
	}
	_, err := io.WriteString(w, s.text())
	return err
}

// order returns the nodes, the start states first. Graphviz begins with them, and reverses arrows
// that lead back to earlier nodes.
func order(d *explorer.Diagram) []int {
	first := slices.Clone(d.Starts)
	for i := range d.Nodes {
		if !slices.Contains(d.Starts, i) {
			first = append(first, i)
		}
	}
	return first
}

func checkNames(d *explorer.Diagram) {
	seen := make(map[string]bool, len(d.Nodes))
	for i := range d.Nodes {
		name := d.Nodes[i].Name
		if seen[name] {
			panic(fmt.Sprintf("graphviz: two nodes of a diagram are called %q", name))
		}
		seen[name] = true
	}
}

func nodeAttributes(n *explorer.Node) attributes {
	a := attributes{}
	// The default label is the name, except that Graphviz ignores names that start with a percent
	// sign.
	if label := nodeLabel(n); label != quote(n.Name) || strings.HasPrefix(n.Name, "%") {
		a["label"] = label
	}
	if n.Halted {
		a["color"], a["fillcolor"] = "darkorange", "moccasin"
	}
	if n.Inconsistent { // of a node that is also halted, only the border shows it
		a["fillcolor"], a["fontcolor"] = "firebrick", "white"
	}
	if n.Terminal {
		a["peripheries"] = "2"
	}
	if n.OnPath {
		a["penwidth"] = bold
	}
	return a
}

func edgeAttributes(e *explorer.Edge, to direction) attributes {
	a := attributes{}
	if label := e.Label; label != "" {
		if to == downPage { // so that the label does not touch the arrow
			label = " " + strings.ReplaceAll(label, "\n", " \n ") + " "
		}
		a["label"] = quote(label)
	}
	if e.Kind.Fault() {
		a["color"], a["fontcolor"] = "red3", "red3"
		if !e.OnPath { // most faults lead back to earlier states, and would reverse the layout
			a["constraint"] = "false"
		}
	}
	if e.OnPath {
		a["penwidth"] = bold
	}
	return a
}

const bold = "3"
