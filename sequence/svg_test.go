package sequence_test

import (
	"encoding/xml"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// On random walks through all algorithms, with all faults, texts do not overlap, and no line
// crosses a text. Quick runs test every twentieth algorithm.
func TestSVGIsReadable(t *testing.T) {
	for i, a := range algos.All() {
		if i%20 > 0 && !longtest.Enabled() {
			continue
		}
		t.Run(a.Name, func(t *testing.T) {
			sys, err := a.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			sys.Lossy, sys.Wipe, sys.Crash = true, sys.Population(), sys.Population()[:1]
			sys.Budgets = map[model.Budget]int{model.Drops: 3}
			if sys.Network == model.Bag {
				sys.Budgets[model.Duplicates] = 3
			}
			mustBeReadable(t, wander(t, &sys, 40).SVG())
		})
	}
	for _, loop := range []int{0, 2, 3} {
		c := lossy(t)
		c.LoopFrom, c.End = new(loop), "it goes on for ever"
		mustBeReadable(t, c.SVG())
	}
}

// Red is used only for faults and violations.
func TestSVGWithoutAnythingWrong(t *testing.T) {
	c := chart(t, "mark2", func(*model.System) {}, "{Prepare;1->3;n=1}")
	for end, wrong := range map[string]bool{"": false, "it is broken": true} {
		c.End = end
		if svg := c.SVG(); strings.Contains(svg, "#e5484d") != wrong {
			t.Errorf("%q is not red in\n%s", end, svg)
		}
	}
}

// wander returns the chart of a random walk.
func wander(t *testing.T, sys *model.System, moves int) *sequence.Chart {
	s, err := stepper.New(sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	start, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	o := trace.Outcome{Stepper: s, Start: start}
	lots := rand.New(rand.NewPCG(1, 2))
	for at := start; len(o.Made) < moves; {
		choices, err := s.Moves(at)
		if err != nil {
			t.Fatal(err)
		}
		if len(choices) == 0 {
			break
		}
		choice := choices[lots.IntN(len(choices))]
		o.Made = append(o.Made, choice)
		if at = choice.Next; at.IsZero() {
			break
		}
	}
	c := sequence.New(sys, o.Steps(), walk.OfReplay(sys, o, nil))
	c.End = "this is where the walk ends"
	return c
}

type box struct {
	left, top, right, bottom float64
	text                     string
}

func mustBeReadable(t *testing.T, svg string) {
	t.Helper()
	var texts []box
	var lines [][4]float64
	var page box
	d := xml.NewDecoder(strings.NewReader(svg))
	for {
		token, err := d.Token()
		if err != nil {
			break // TestSVG checks that it is well-formed
		}
		e, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		attributes := map[string]string{}
		for _, a := range e.Attr {
			attributes[a.Name.Local] = a.Value
		}
		number := func(name string) float64 { n, _ := strconv.ParseFloat(attributes[name], 64); return n }
		switch e.Name.Local {
		case "svg":
			page = box{0, 0, number("width"), number("height"), "the page"}
		case "path":
			lines = append(lines, straight(t, attributes["d"])...)
		case "text":
			var text string
			if err := d.DecodeElement(&text, &e); err != nil {
				t.Fatal(err)
			}
			width := 7.2 * float64(utf8.RuneCountInString(text))
			left := number("x") - width*map[string]float64{"start": 0, "middle": 0.5, "end": 1}[attributes["text-anchor"]]
			texts = append(texts, box{left, number("y") - 9, left + width, number("y") + 2, text})
		}
	}
	if len(texts) < 5 || len(lines) < 5 {
		t.Fatalf("%d texts and %d lines in\n%s", len(texts), len(lines), svg)
	}
	for i, a := range texts {
		if a.left < 0 || a.right > page.right || a.bottom > page.bottom {
			t.Errorf("%q leaves the page: %v of %v", a.text, a, page)
		}
		for _, b := range texts[:i] {
			if a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom {
				t.Errorf("%q is written over %q", a.text, b.text)
			}
		}
		for _, l := range lines {
			if a.crossed(l) {
				t.Errorf("a line strikes through %q: %v", a.text, l)
			}
		}
	}
}

// crossed checks a point for each pixel of a line.
func (b box) crossed(l [4]float64) bool {
	n := math.Max(1, math.Max(math.Abs(l[2]-l[0]), math.Abs(l[3]-l[1])))
	for i := 0.0; i <= n; i++ {
		x, y := l[0]+(l[2]-l[0])*i/n, l[1]+(l[3]-l[1])*i/n
		if x > b.left && x < b.right && y > b.top && y < b.bottom {
			return true
		}
	}
	return false
}

// straight returns the lines of a path; curves count as straight lines.
func straight(t *testing.T, path string) (lines [][4]float64) {
	t.Helper()
	for _, letter := range "MHVCQLhlvmz" {
		path = strings.ReplaceAll(path, string(letter), fmt.Sprintf(" %c ", letter))
	}
	words := strings.Fields(path)
	var x, y float64
	for len(words) > 0 {
		command := words[0]
		count := map[string]int{"M": 2, "H": 1, "V": 1, "C": 6, "Q": 4, "L": 2, "l": 2, "m": 2, "v": 1, "h": 1}[command]
		numbers := make([]float64, 2)
		for _, w := range words[1 : 1+count] {
			n, err := strconv.ParseFloat(w, 64)
			if err != nil {
				t.Fatalf("%v in %s", err, path)
			}
			numbers = append(numbers, n)
		}
		words = words[1+count:]
		last := numbers[len(numbers)-2:]
		toX, toY := last[0], last[1]
		switch command {
		case "H":
			toX, toY = last[1], y
		case "V":
			toX, toY = x, last[1]
		case "h":
			toX, toY = x+last[1], y
		case "l", "m":
			toX, toY = x+last[0], y+last[1]
		case "v":
			toX, toY = x, y+last[1]
		case "z":
			toX, toY = x, y
		}
		if command != "M" && command != "m" {
			lines = append(lines, [4]float64{x, y, toX, toY})
		}
		x, y = toX, toY
	}
	return lines
}
