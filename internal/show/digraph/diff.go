package digraph

import (
	"cmp"
	"io"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer"
)

// WriteDiff writes a comparison of two diagrams; see graphviz.DiffDOT.
func WriteDiff(w io.Writer, older, newer *explorer.Diagram) error {
	return overlay(older, newer).write(w, acrossPage)
}

// overlay combines two diagrams. It marks no path.
func overlay(older, newer *explorer.Diagram) *picture {
	checkNames(older)
	checkNames(newer)
	o := &picture{compared: true}
	o.Note = cmp.Or(newer.Note, older.Note)
	o.Nodes = slices.Concat(newer.Nodes, older.Nodes)
	slices.SortStableFunc(o.Nodes, func(a, b explorer.Node) int { return cmp.Compare(a.Name, b.Name) })
	o.Nodes = slices.CompactFunc(o.Nodes, func(a, b explorer.Node) bool { return a.Name == b.Name })
	index := make(map[string]int, len(o.Nodes))
	for i := range o.Nodes {
		o.Nodes[i].OnPath = false
		index[o.Nodes[i].Name] = i
	}
	nodes, edges := make([][2]side, len(o.Nodes)), map[explorer.Edge][2]side{}
	for which, d := range []*explorer.Diagram{older, newer} {
		for i := range d.Nodes {
			nodes[index[d.Nodes[i].Name]][which] = sideOf(&d.Nodes[i])
		}
		for _, e := range d.Edges {
			merged := explorer.Edge{From: index[d.Nodes[e.From].Name], To: index[d.Nodes[e.To].Name], Label: e.Label, Kind: e.Kind}
			in := edges[merged]
			in[which] = sideOf(&d.Nodes[e.To])
			edges[merged] = in
		}
		for _, s := range d.Starts {
			if i := index[d.Nodes[s].Name]; !slices.Contains(o.Starts, i) {
				o.Starts = append(o.Starts, i)
			}
		}
	}
	o.Edges = slices.SortedFunc(maps.Keys(edges), func(a, b explorer.Edge) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.Label, b.Label), cmp.Compare(a.Kind, b.Kind))
	})
	for _, in := range nodes {
		o.nodeIs = append(o.nodeIs, markOf(in[0], in[1]))
	}
	for _, e := range o.Edges {
		o.edgeIs = append(o.edgeIs, markOf(edges[e][0], edges[e][1]))
	}
	return o
}

// mark is how a comparison shows a box or arrow.
type mark struct {
	change change
	gone   bool // it is missing in the newer diagram
}

// change is the difference of a box or arrow between the diagrams.
type change int

const (
	same change = iota
	worse
	fixed
	added
	removed
)

// side describes a box or arrow in one diagram. An arrow is wrong if it leads to a wrong box.
type side struct{ has, wrong bool }

func sideOf(n *explorer.Node) side { return side{true, n.Halted || n.Inconsistent} }

func markOf(older, newer side) mark {
	m := mark{gone: !newer.has}
	switch {
	case newer.wrong && !older.wrong:
		m.change = worse
	case older.wrong && !newer.wrong:
		m.change = fixed
	case !older.has:
		m.change = added
	case !newer.has:
		m.change = removed
	}
	return m
}

// styles contains the name in the legend, the colour and the line width of each change.
var styles = [...]struct{ name, colour, width string }{
	worse:   {"new error", "red3", "3"},
	fixed:   {"fixed error", "green4", "2"},
	added:   {"new", "dodgerblue3", "2"},
	removed: {"gone", "gray50", "1"},
}

// paint shows the mark. If the box or arrow is gone, dashed is added to its style.
func (m mark) paint(a attributes, style string) {
	if m.gone {
		a["style"] = `"` + style + `dashed"`
	}
	if m.change == same {
		return
	}
	a["color"], a["penwidth"] = styles[m.change].colour, styles[m.change].width
	if a["fontcolor"] == "" { // otherwise the font must be readable on a dark background
		a["fontcolor"] = styles[m.change].colour
	}
}

// paintEdge shows the mark of an arrow. Red then means wrong, so a fault has another head instead
// of a red colour.
func (m mark) paintEdge(a attributes, e *explorer.Edge) {
	if e.Kind.Fault() {
		delete(a, "color")
		delete(a, "fontcolor")
		a["arrowhead"] = "empty"
	}
	m.paint(a, "")
}

// pathToChange returns the path from the nearest of the worst changes back to a start state.
func (p *picture) pathToChange() []int {
	changes := make([]change, len(p.Nodes))
	for i, is := range p.nodeIs {
		changes[i] = is.change
	}
	for i, is := range p.edgeIs {
		to := p.Edges[i].To
		if is.change != same && (changes[to] == same || is.change < changes[to]) {
			changes[to] = is.change
		}
	}
	next := p.successors(false)
	nearest := reachable(p.Starts, next, make([]bool, len(p.Nodes)))
	best := -1
	for _, i := range nearest {
		if c := changes[i]; c != same && (best < 0 || c < changes[best]) {
			best = i
		}
	}
	if best < 0 {
		return nil
	}
	way := []int{best}
	for at := best; !slices.Contains(p.Starts, at); way = append(way, at) {
		at = nearest[slices.IndexFunc(nearest, func(i int) bool { return slices.Contains(next[i], at) })]
	}
	return way
}

// legend adds a box for each colour in the diagram.
func (p *picture) legend(s *sheet) {
	for c := worse; c <= removed; c++ {
		has := func(m mark) bool { return m.change == c }
		if !slices.ContainsFunc(p.nodeIs, has) && !slices.ContainsFunc(p.edgeIs, has) {
			continue
		}
		a := attributes{"label": quote(styles[c].name)}
		mark{change: c}.paint(a, "")
		if c == removed {
			a["style"] = "dashed"
		}
		s.add(quote("legend: "+styles[c].name), a)
	}
}
