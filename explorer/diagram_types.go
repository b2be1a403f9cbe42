package explorer

import (
	"regexp"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Diagram is a transition diagram of the explored states.
type Diagram struct {
	Starts []int // indexes of nodes, in the order of the start states
	Nodes  []Node
	Edges  []Edge
	Note   string // what the diagram leaves out, and why; can be empty

	// Path contains every move of the path to the violation, in order. Unlike Edges, it includes
	// moves that stay in their node.
	Path    []PathMove
	Failure string // which property fails, and why; empty if none does

	// Figures contains the pictures of DefaultGraph and RoleGraph. Package graphviz draws the first one in place of the
	// nodes and edges. Their content is internal.
	Figures []figure.Figure `json:"-"`
}

// Node is a label or, in a diagram of states, a system state. Labels are sorted by Name, and states
// by their distance from the start.
type Node struct {
	Name         string   // unique: the label, or s0, s1 and so on for states
	Label        string   // of the system state
	InFlight     []string // messages on the network, in a diagram of states
	Halted       bool     // an agent is halted
	Inconsistent bool     // a state with this label violates an always property
	Terminal     bool     // a state with this label has no moves, and is neither halted nor inconsistent
	OnPath       bool     // on the path to the violation
	More         bool     // edges from here were left out
}

// Edge is a move between two different nodes. Edges are sorted by From, To and Label.
type Edge struct {
	From, To int // indexes of nodes
	Label    string
	Kind     model.MoveKind
	OnPath   bool // on the path to the violation
}

// PathMove is a move of the path in a diagram.
type PathMove struct {
	From, To string // names of nodes; equal also if the handler panics
	Label    string
	Kind     model.MoveKind
	Content  string // the start of a message that is a string, bytes or an int, unless Label describes it
}

// MarkPath sets the Path of a diagram of labels, and marks its nodes and edges as far as the diagram
// contains them.
func (d *Diagram) MarkPath(start string, path []trace.Step) {
	names := []string{start}
	for i, step := range path {
		if step.State != "" || i < len(path)-1 { // otherwise the last handler panics
			names = append(names, step.State)
		}
	}
	d.markPath(names, path)
}

// markPath is MarkPath for the names of the nodes on the path, from the start. There is none after
// a panic.
func (d *Diagram) markPath(names []string, path []trace.Step) {
	type arrow struct{ from, to, label string }
	passed := map[string]bool{names[0]: true}
	taken := map[arrow]bool{}
	d.Path = nil
	for i, step := range path {
		kind, known := engine.Named(model.MoveKinds(), step.Move)
		if !known {
			kind = model.Act
		}
		m := PathMove{From: names[i], To: names[min(i+1, len(names)-1)], Label: step.Label, Kind: kind, Content: contentOf(step)}
		d.Path = append(d.Path, m)
		passed[m.To] = true
		taken[arrow{m.From, m.To, m.Label}] = true
	}
	for i, n := range d.Nodes {
		if passed[n.Name] {
			d.Nodes[i].OnPath = true
		}
	}
	for i, e := range d.Edges {
		if taken[arrow{d.Nodes[e.From].Name, d.Nodes[e.To].Name, e.Label}] {
			d.Edges[i].OnPath = true
		}
	}
}

var (
	// plainBody matches a Step.Body without fields. Its group is the content, without the type.
	plainBody = regexp.MustCompile(`^(?:[^"({]*\()?(".*")\)?$|^[^"({]*(\{\d[\d, ]*\})$|^(-?\d+)$`)

	// withoutDetail matches a message in a label. Its group is the kind.
	withoutDetail = regexp.MustCompile(`\{([^;]*);\d*->\d+\}`)
)

// contentOf returns PathMove.Content. It reads the text of the body, because a step has nothing else.
func contentOf(step trace.Step) string {
	const longest = 60
	body, label := plainBody.FindStringSubmatch(step.Body), withoutDetail.FindStringSubmatch(step.Label)
	if body == nil || label == nil {
		return ""
	}
	content := strings.Join(body[1:], "")
	if strings.Trim(content, `"`) == label[1] {
		return ""
	}
	if runes := []rune(content); len(runes) > longest {
		return string(runes[:longest-1]) + "…"
	}
	return content
}
