package graphviz_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/figure"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

var figureArrow = regexp.MustCompile(`(?m)^\t"(s\d+)" -> "(s\d+)" `)

// checkFigure checks that the only way through the default picture is the path of the report, which replays, and
// that it ends in red.
func checkFigure(t *testing.T, sys model.System, r *explorer.Report) {
	t.Helper()
	v := r.Violation
	if v.Start != nil {
		sys.Starts, sys.OtherStarts = v.Start, nil
	}
	o, err := trace.Replay(&sys, trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom})
	if err != nil || o.Verdict != trace.StillFails || len(o.Made) != v.Moves {
		t.Fatalf("the path does not replay: %v, %v", o, err)
	}
	source, drawn := dot(t, r.Diagram), textOf(svg(t, r.Diagram))
	arrows := figureArrow.FindAllStringSubmatch(source, -1)
	if len(arrows) != v.Moves {
		t.Fatalf("%d arrows for %d moves", len(arrows), v.Moves)
	}
	for i, made := range o.Made {
		if arrows[i][1] != fmt.Sprint("s", i) || arrows[i][2] != fmt.Sprint("s", i+1) {
			t.Errorf("move %d is the arrow %s", i+1, arrows[i][0])
		}
		line := walk.LineOf(&sys, made.Move)
		if text := fmt.Sprintf("%d. %s: %s", i+1, line.Who, line.What); !strings.Contains(drawn, squeeze(text)) {
			t.Errorf("the picture lacks %q", text)
		}
	}
	red := slices.DeleteFunc(strings.Split(source, "\n"), func(line string) bool { return !strings.Contains(line, "firebrick") })
	if len(red) != 1 || !strings.Contains(red[0], fmt.Sprintf(`"s%d" [`, v.Moves)) {
		t.Errorf("red are %q, want the last box or the last arrow", red)
	}
}

func rolesOf(t *testing.T, name string) figure.Figure {
	a, err := model.FindAlgorithm(algos.All(), name)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Graph: explorer.RoleGraph, CheapLabels: true, MaxStates: 20_000})
	if err != nil {
		t.Fatal(err)
	}
	return r.Diagram.Figures[0]
}

func TestRolesAreSmall(t *testing.T) {
	for _, name := range []string{"raft", "twophase", "mark7"} {
		var sizes []int
		for _, b := range rolesOf(t, name).Boxes {
			if strings.HasPrefix(b.Name, "role") {
				sizes = append(sizes, 0)
			} else {
				sizes[len(sizes)-1]++
			}
		}
		if slices.Min(sizes) < 2 || slices.Max(sizes) > 12 {
			t.Errorf("the roles of %s have %v phases", name, sizes)
		}
	}
}

// See figure 4 of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm".
func TestRolesOfRaft(t *testing.T) {
	f := rolesOf(t, "raft")
	var got []string
	for _, a := range f.Arrows {
		got = append(got, f.Boxes[a.From].Title+" → "+f.Boxes[a.To].Title)
	}
	for _, b := range f.Boxes {
		if len(b.Cells) > 0 && slices.Contains(b.Cells[0].Lines, "timeout, sends RequestVote") {
			got = append(got, b.Title+" → "+b.Title)
		}
	}
	slices.Sort(got)
	want := []string{"Candidate → Candidate", "Candidate → Follower", "Candidate → Leader", "Follower → Candidate", "Leader → Follower", "role server → Follower"}
	if !slices.Equal(got, want) {
		t.Errorf("the arrows are %q, want %q", got, want)
	}
}

func TestTextOfFiguresStaysText(t *testing.T) {
	for _, text := range []string{`</td><b>x</b>`, `"]; x [`, `a\N\G\`, "&lt;&", "]]>", "a>;", "'"} {
		cells := []figure.Cell{{Name: text, Lines: []string{text, ""}}}
		f := figure.Figure{
			Caption: text,
			Boxes:   []figure.Box{{Name: "s0", Title: text, Cells: cells}},
			Arrows:  []figure.Arrow{{Lines: []string{text}}},
		}
		if got := textOf(svg(t, &explorer.Diagram{Figures: []figure.Figure{f}})); got != strings.Repeat(squeeze(text), 5) {
			t.Errorf("five times %q is drawn as %q", text, got)
		}
	}
}

func TestFigureOfAPanic(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(fuse{})}}
	checkFigure(t, sys, search(t, sys, explorer.DefaultGraph))
}
