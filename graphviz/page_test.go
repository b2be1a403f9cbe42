package graphviz

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/model"
)

// The drawing of every algorithm fits on a screen, contains the complete violating path, and says
// what is missing.
func TestDrawingsOfAllAlgorithms(t *testing.T) {
	longtest.Require(t)
	if raceEnabled {
		t.Skip("compiling Graphviz takes half a minute with the race detector")
	}
	for _, a := range algos.All() {
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{MaxStates: 400, Graph: explorer.LabelGraph})
		if err != nil {
			t.Fatal(err)
		}
		checkPage(t, a.Name, r.Diagram)
	}
}

// The same holds for other large diagrams.
func TestDrawingsOfWhatIsLarge(t *testing.T) {
	longtest.Require(t)
	if raceEnabled {
		t.Skip("compiling Graphviz takes half a minute with the race detector")
	}
	ring, star, arrows, texts := &explorer.Diagram{Starts: []int{0}}, &explorer.Diagram{}, &explorer.Diagram{}, &explorer.Diagram{}
	for i := range 1000 {
		n := explorer.Node{Name: fmt.Sprint("N", i), Label: fmt.Sprint("N", i), OnPath: i < 12}
		ring.Nodes = append(ring.Nodes, n)
		ring.Edges = append(ring.Edges, explorer.Edge{From: i, To: (i + 1) % 1000, Label: "next", OnPath: i < 11})
		n.OnPath = false
		star.Nodes = append(star.Nodes, n)
		star.Edges = append(star.Edges, explorer.Edge{To: i, Label: "a move that is named at length"})
		arrows.Edges = append(arrows.Edges, explorer.Edge{To: 1, Label: fmt.Sprint("move ", i)})
	}
	arrows.Nodes = star.Nodes[:2]
	for i := range 9 {
		texts.Nodes = append(texts.Nodes, explorer.Node{Name: strings.Repeat("long ", 20+i), Label: strings.Repeat("long ", 20+i) + strings.Repeat("longer", 100)})
		texts.Edges = append(texts.Edges, explorer.Edge{From: i, To: (i + 1) % 9})
	}
	for name, d := range map[string]*explorer.Diagram{"ring": ring, "star": star, "arrows": arrows, "texts": texts} {
		checkPage(t, name, d)
	}
}

func checkPage(t *testing.T, name string, d *explorer.Diagram) {
	t.Helper()
	svg, err := render(t.Context(), digraph.Fit(d))
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	if width, height := measure(svg); width < 20 || width > 1400 || height < 20 || height > 900 {
		t.Errorf("%s: the drawing has %d by %d pixels", name, width, height)
	}
	drawn := bytes.Count(svg, []byte(`class="node"`))
	if said := bytes.Contains(svg, fmt.Appendf(nil, "The diagram shows %d of %d boxes", drawn, len(d.Nodes))); said != (drawn < len(d.Nodes)) {
		t.Errorf("%s: %d of %d boxes are drawn; that this is a part is said: %t", name, drawn, len(d.Nodes), said)
	}
	path := 0
	for _, n := range d.Nodes {
		if n.OnPath {
			path++
		}
	}
	if bold := bytes.Count(svg, []byte(`stroke-width="3"`)); bold < path {
		t.Errorf("%s: %d nodes and arrows are bold, and %d nodes are on the path", name, bold, path)
	}
}

// A box is as wide as its text: in Helvetica, an e has a width of 0.556 times the font size, in
// Times less.
func TestTextsFit(t *testing.T) {
	text := strings.Repeat("e", 100)
	d := &explorer.Diagram{Nodes: []explorer.Node{{Name: text, Label: text}}}
	svg, err := render(t.Context(), digraph.Whole(d))
	if err != nil {
		t.Fatal(err)
	}
	if width, _ := measure(svg); width < 667 {
		t.Errorf("a text of 667 pixels is drawn on %d", width)
	}
}
