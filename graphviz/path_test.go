package graphviz_test

import (
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// The default picture of every violated algorithm is its path.
func TestFiguresOfAllAlgorithms(t *testing.T) {
	eachViolation(t, explorer.Options{Graph: explorer.DefaultGraph, CheapLabels: true}, checkFigure)
}

// The graphs of labels and states have every move of the path, with its number, and name the property.
func TestPathsOfAllAlgorithms(t *testing.T) {
	eachViolation(t, explorer.Options{Graph: explorer.LabelGraph}, func(t *testing.T, sys model.System, r *explorer.Report) {
		checkPath(t, r)
		if r.States < 100 {
			checkPath(t, search(t, sys, explorer.StateGraph))
		}
	})
}

// eachViolation checks the report of every violated algorithm. Quick runs test a move that stays in its box, a loop, and a broken connection.
func eachViolation(t *testing.T, o explorer.Options, check func(*testing.T, model.System, *explorer.Report)) {
	for _, a := range algos.All() {
		quick := a.Name == "mark2" || a.Name == "stenning-silent" || a.Name == "stream-gap"
		if a.Bug == "" || !quick && !longtest.Enabled() {
			continue
		}
		t.Run(a.Name, func(t *testing.T) {
			if strings.HasPrefix(a.Name, "mark6-") && longtest.Scale(0, 1) < 2 {
				t.Skipf("the search has ten million states: run it with %s=2", longtest.Variable)
			}
			sys := systemWithBug(t, a)
			r, err := explorer.Explore(t.Context(), sys, o)
			if err != nil {
				t.Fatal(err)
			}
			if r.Violation == nil && r.Halted > 0 {
				return // the bug is an unhandled message
			}
			check(t, sys, r)
		})
	}
}

// systemWithBug returns the system that the BugFlags of an algorithm describe.
func systemWithBug(t *testing.T, a model.Algorithm) model.System {
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	// The fields of a setting that each flag adds to, as JSON.
	fields := map[string]string{
		"--wipe": `"wipe":[$1]`, "--restart": `"restart":[$1]`, "--start": `"starts":{"$1":"$2"}`, "--param": `"params":{"$1":$2}`,
		"--max-wipes": `"budgets":{"wipes":$1}`, "--max-restarts": `"budgets":{"restarts":$1}`, "--max-disconnects": `"budgets":{"disconnects":$1}`,
	}
	setting := trace.SettingOf(&sys)
	if strings.Contains(a.BugFlags, "--start") {
		setting.Starts = nil
	}
	for flag := range slices.Chunk(strings.Fields(a.BugFlags), 2) {
		key, value, _ := strings.Cut(flag[1], "=")
		field := strings.NewReplacer("$1", key, "$2", value).Replace(fields[flag[0]])
		if err := json.Unmarshal([]byte("{"+field+"}"), &setting); err != nil || field == "" {
			t.Fatalf("the test cannot read %s: %v", flag, err)
		}
	}
	setting.Agents = 0 // the parameters can change it
	sys, err = setting.System(&a)
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

func search(t *testing.T, sys model.System, graph explorer.Graph) *explorer.Report {
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Graph: graph})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var (
	svgText      = regexp.MustCompile(`<text[^>]*>([^<]*)</text>`)
	numberedEdge = regexp.MustCompile(`^\t(".*") -> (".*") \[.*\blabel="(.*)",penwidth=3,xlabel="(\d+)\."\];`)
)

// squeeze removes all space, because drawings wrap their texts.
func squeeze(s string) string { return strings.Join(strings.Fields(s), "") }

func textOf(svg string) string {
	var b strings.Builder
	for _, m := range svgText.FindAllStringSubmatch(svg, -1) {
		b.WriteString(html.UnescapeString(m[1]))
	}
	return squeeze(b.String())
}

func checkPath(t *testing.T, r *explorer.Report) {
	t.Helper()
	if r.Violation == nil {
		t.Fatalf("the verdict is %s, without a path", r.Verdict)
	}
	type edge struct{ from, to, label string }
	edges := map[string]edge{}
	source, drawn := dot(t, r.Diagram), textOf(svg(t, r.Diagram))
	for line := range strings.Lines(source) {
		if strings.Contains(line, "xlabel") {
			m := numberedEdge.FindStringSubmatch(line)
			edges[m[4]] = edge{m[1], m[2], strings.ReplaceAll(m[3], `\"`, `"`)}
		}
	}
	if len(edges) != r.Violation.Moves {
		t.Errorf("the DOT has %d numbered edges for %d moves", len(edges), r.Violation.Moves)
	}
	at := edges["1"].from
	for i, step := range r.Violation.Path {
		e := edges[fmt.Sprint(i+1)]
		if e.label != step.Label || e.from != at {
			t.Errorf("move %d, %s from %s, is %v in the DOT", i+1, step.Label, at, e)
		}
		at = e.to
		if !strings.Contains(drawn, squeeze(fmt.Sprint(i+1, ".", step.Label))) {
			t.Errorf("move %d, %s, is not in the SVG", i+1, step.Label)
		}
	}
	if p := r.Violation.Property; !strings.Contains(source, p) || !strings.Contains(drawn, squeeze(p+`" is violated`)) {
		t.Errorf("the diagram does not say that %q is violated", p)
	}
}

// fuse has one label, and panics at its eighth move.
type fuse struct{}

func (fuse) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (fuse) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }
func (fuse) Label(int) string                                                { return "lit" }

func (fuse) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "burn", Do: func(n int) (int, []model.Message[int], bool) {
		if n == 7 {
			panic("bang")
		}
		return n + 1, nil, true
	}}}
}

// Moves that repeat, and one that panics, are drawn, but not counted as edges.
func TestPathInOneBox(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(fuse{})}}
	checkPath(t, search(t, sys, explorer.StateGraph))
	r := search(t, sys, explorer.LabelGraph)
	checkPath(t, r)
	if r.Violation.Moves != 8 || *r.LabelEdges != 0 || len(r.Diagram.Edges) != 0 {
		t.Errorf("%d moves, %d counted edges and %d edges, want 8, 0 and 0", r.Violation.Moves, *r.LabelEdges, len(r.Diagram.Edges))
	}
}

func TestPathLongerThanAPage(t *testing.T) {
	longtest.Require(t)
	d := ring(70)
	d.Starts, d.Failure = []int{0}, `"short" is violated`
	v := &explorer.Violation{Property: "short", Moves: 50}
	for _, n := range d.Nodes[1:51] {
		v.Path = append(v.Path, trace.Step{Label: "next", State: n.Name})
	}
	d.Edges = append(d.Edges, explorer.Edge{From: 30, To: 10, Label: "shortcut"})
	d.MarkPath(d.Nodes[0].Name, v.Path)
	checkPath(t, &explorer.Report{Violation: v, Diagram: d})
	if drawn := textOf(svg(t, d)); strings.Contains(drawn, "shortcut") || !strings.Contains(drawn, "N030→") {
		t.Error("an arrow across the long path is drawn, or its box does not say that one is missing")
	}
}
