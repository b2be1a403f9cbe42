package graphviz_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/show/figure"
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
	if v == nil {
		t.Fatalf("the verdict is %s, without a path", r.Verdict)
	}
	if v.Start != nil {
		sys.Starts, sys.OtherStarts = v.Start, nil
	}
	o, err := trace.Replay(&sys, trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom})
	if err != nil || o.Verdict != trace.StillFails || len(o.Made) != v.Moves {
		t.Fatalf("the path does not replay: %v, %v", o, err)
	}
	picture := svg(t, r.Diagram)
	source, drawn := dot(t, r.Diagram), textOf(picture)
	checkSize(t, picture, v.Moves)
	checkMarks(t, r.Diagram.Figures[1], o)
	told := walk.OfReplay(&sys, o, nil)
	checkMarks(t, figure.RolesOfPath(told), o)
	arrows := figureArrow.FindAllStringSubmatch(source, -1)
	if v.LoopFrom != nil && *v.LoopFrom < v.Moves {
		back := arrows[len(arrows)-1]
		if back[1] != fmt.Sprint("s", v.Moves) || back[2] != fmt.Sprint("s", *v.LoopFrom) {
			t.Errorf("the loop from %d is closed by %s", *v.LoopFrom, back[0])
		}
		arrows = arrows[:len(arrows)-1]
	}
	if len(arrows) != v.Moves {
		t.Fatalf("%d arrows for %d moves", len(arrows), v.Moves)
	}
	for i, made := range o.Made {
		if arrows[i][1] != fmt.Sprint("s", i) || arrows[i][2] != fmt.Sprint("s", i+1) {
			t.Errorf("move %d is the arrow %s", i+1, arrows[i][0])
		}
		line := walk.WordsOf(&sys).StepOf(made.Move)
		if made.Move.Kind == model.Disconnect { // only the whole path shows whether a break does more than lose a message
			line = told.Steps[i]
		}
		if text := fmt.Sprintf("%d. %s: %s", i+1, line.Who, line.What); !strings.Contains(drawn, squeeze(text)) {
			t.Errorf("the picture lacks %q", text)
		}
	}
	red := slices.DeleteFunc(strings.Split(source, "\n"), func(line string) bool { return !strings.Contains(line, "firebrick") })
	if len(red) != 1 || !strings.Contains(red[0], fmt.Sprintf(`"s%d" [`, v.Moves)) {
		t.Errorf("red are %q, want the last box or the last arrow", red)
	}
}

// checkSize checks that a picture fits on a screen. A path of more than 18 moves can be higher, by about a line for each move and each state.
func checkSize(t *testing.T, picture string, moves int) {
	t.Helper()
	var width, height int
	if _, err := fmt.Sscanf(picture, `<svg width="%d" height="%d"`, &width, &height); err != nil {
		t.Fatal(err)
	}
	if width > 1400 || height > 900+48*max(0, moves-18) {
		t.Errorf("the picture of %d moves has %d by %d pixels", moves, width, height)
	}
}

var stepNumbers = regexp.MustCompile(` \[([\d, ]+)\]$`)

// checkMarks checks that the roles mark each move of an agent on the path, once.
func checkMarks(t *testing.T, roles figure.Figure, o trace.Outcome) {
	t.Helper()
	var got, want []string
	collect := func(lines []string, isMarked bool) {
		for _, line := range lines {
			if m := stepNumbers.FindStringSubmatch(line); m != nil && isMarked {
				got = append(got, strings.Split(m[1], ", ")...)
			}
		}
	}
	for _, a := range roles.Arrows {
		collect(a.Lines, a.Style == figure.Marked)
	}
	for _, b := range roles.Boxes {
		for _, c := range b.Cells {
			collect(c.Lines, c.IsMarked)
		}
	}
	for i, made := range o.Made {
		if made.Move.Kind.Handler() != "" && !made.Next.IsZero() {
			want = append(want, fmt.Sprint(i+1))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the roles mark the moves %v, want %v", got, want)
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
	longtest.Require(t)
	for _, name := range []string{"raft", "twophase", "mark7"} {
		var sizes []int
		for _, b := range rolesOf(t, name).Boxes {
			if b.IsHeading {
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
		cells := []figure.Cell{{Name: text, Lines: []string{text}}}
		for _, c := range []struct {
			name        string
			boxes, want int
		}{{figure.RolesName, 1, 4}, {figure.PathName, 1, 5}, {figure.PathName, 25, 53}} {
			f := figure.Figure{Name: c.name, Caption: text, Arrows: []figure.Arrow{{Lines: []string{text}}}}
			for i := range c.boxes {
				f.Boxes = append(f.Boxes, figure.Box{Name: fmt.Sprint("s", i), Title: text, Cells: cells})
			}
			got := strings.ReplaceAll(textOf(svg(t, &explorer.Diagram{Figures: []figure.Figure{f}})), ":", "") // it follows names
			if got != strings.Repeat(squeeze(text), c.want) {
				t.Errorf("in the %s, %d times %q is drawn as %q", c.name, c.want, text, got)
			}
		}
	}
}

// Many agents, long values and many roles do not make a picture wider than a screen.
func TestWideFiguresFit(t *testing.T) {
	long := strings.Repeat("Field: {1: 23, 4: 56} ", 20)
	path, roles := figure.Figure{Name: figure.PathName, Caption: long}, figure.Figure{Name: figure.RolesName}
	for i := range 6 {
		cells := slices.Repeat([]figure.Cell{{Name: "participant 12", Lines: []string{long, long}}}, 11)
		path.Boxes = append(path.Boxes, figure.Box{Name: fmt.Sprint("s", i), Title: "after", Cells: cells})
		roles.Boxes = append(roles.Boxes, figure.Box{Name: fmt.Sprint("role", i), Title: strings.Repeat("W", 40), IsHeading: true}, figure.Box{Name: fmt.Sprint("phase", i)})
		roles.Arrows = append(roles.Arrows, figure.Arrow{From: 2 * i, To: 2*i + 1, Lines: []string{"start"}})
		if i > 0 {
			path.Arrows = append(path.Arrows, figure.Arrow{From: i - 1, To: i, Lines: []string{long, long}})
		}
	}
	for _, f := range []figure.Figure{path, roles} {
		picture := svg(t, &explorer.Diagram{Figures: []figure.Figure{f}})
		checkSize(t, picture, len(f.Arrows))
		if words := squeeze(f.Arrows[0].Lines[0]); strings.Count(textOf(picture), words) < len(f.Arrows) {
			t.Errorf("arrows of the %s lack their words", f.Name)
		}
	}
}

func TestFigureOfAPanic(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(fuse{})}}
	checkFigure(t, sys, search(t, sys, explorer.DefaultGraph))
}
