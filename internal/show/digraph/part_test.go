package digraph

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// tree returns a diagram in which every node except the last ones has three successors. It can
// contain a marked path to one node.
func tree(n, violated int) *explorer.Diagram {
	d := &explorer.Diagram{Starts: []int{0}}
	for i := range n {
		name := fmt.Sprintf("N%04d", i)
		d.Nodes = append(d.Nodes, explorer.Node{Name: name, Label: name})
		for to := 3*i + 1; to <= 3*i+3 && to < n; to++ {
			d.Edges = append(d.Edges, explorer.Edge{From: i, To: to, Label: fmt.Sprintf("{Next;%d}", to)})
		}
	}
	for at := violated; at > 0; at = (at - 1) / 3 {
		d.Nodes[at].OnPath, d.Edges[at-1].OnPath = true, true
		d.Nodes[0].OnPath = true
	}
	return d
}

func names(d *explorer.Diagram) []string {
	var list []string
	for _, n := range d.Nodes {
		list = append(list, strings.TrimLeft(n.Name, "N0"))
	}
	return list
}

func TestPart(t *testing.T) {
	const more = " A box whose label ends in → has more outgoing arrows. The DOT output contains all %d boxes."
	twoStarts := tree(40, 0)
	twoStarts.Starts = []int{39, 1}
	for _, tt := range []struct {
		what         string
		d            *explorer.Diagram
		nodes, edges int
		want         []string
		note         string
	}{
		{"small", tree(6, 0), 6, 5, []string{"", "1", "2", "3", "4", "5"}, ""},
		{"without a path", tree(100, 0), 6, 100, []string{"", "1", "2", "3", "4", "5"}, "The diagram shows 6 of 100 boxes: the start and its successors."},
		{"few edges", tree(100, 0), 6, 2, []string{"", "1", "2"}, "The diagram shows 3 of 100 boxes: the start and its successors."},
		{"several starts", twoStarts, 4, 9, []string{"1", "4", "5", "39"}, "The diagram shows 4 of 40 boxes: the start and its successors."},
		{"with a path", tree(100, 50), 7, 100, []string{"", "1", "5", "16", "49", "50", "51"}, "The diagram shows 7 of 100 boxes: the bold path and its surroundings."},
		{"a path of many edges", tree(100, 50), 7, 1, []string{"", "1", "5", "16", "50"}, "The diagram shows 5 of 100 boxes: the bold path."},
		{"a long path", tree(100, 50), 3, 100, []string{"5", "16", "50"}, "The diagram shows 3 of 100 boxes: the end of the bold path."},
	} {
		part := pictureOf(tt.d).part(tt.nodes, tt.edges)
		if tt.note != "" {
			tt.note += fmt.Sprintf(more, len(tt.d.Nodes))
		}
		if got := names(&part.Diagram); !slices.Equal(got, tt.want) || part.Note != tt.note {
			t.Errorf("%s: nodes %q, want %q; note %q, want %q", tt.what, got, tt.want, part.Note, tt.note)
		}
	}
	if part := pictureOf(tree(5, 0)).part(4, 9); part.Nodes[0].More || !part.Nodes[1].More {
		t.Errorf("what is left out is marked elsewhere: %+v", part.Nodes)
	}
}
