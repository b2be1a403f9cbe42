package sequence_test

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// chart returns the chart of a path, given its labels.
func chart(t *testing.T, algo string, change func(*model.System), labels ...string) *sequence.Chart {
	t.Helper()
	a, err := model.FindAlgorithm(algos.All(), algo)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	change(&sys)
	var path trace.Path
	for _, label := range labels {
		path.Steps = append(path.Steps, trace.Step{Label: label})
	}
	o, err := trace.Replay(&sys, path)
	if err != nil || len(o.Made) != len(labels) {
		t.Fatalf("%v, %v", o, err)
	}
	return sequence.New(&sys, o.Steps(), walk.OfReplay(&sys, o, nil))
}

func wiped(t *testing.T) *sequence.Chart {
	c := chart(t, "mark2", func(s *model.System) { s.Wipe = []model.ID{3} },
		"{Prepare;1->3;n=1}", "{Promise;3->1;n=1}", "{Accept;1->2;n=1}", "Wipe 3")
	c.End = `different <stores> & "values"`
	return c
}

// A message that is lost, duplicated or sent again has an arrow each time.
func lossy(t *testing.T) *sequence.Chart {
	return chart(t, "alternatingbit", func(s *model.System) { s.Budgets = map[model.Budget]int{model.Drops: 1} },
		"resend 1", "Drop {Datum;1->2;1 b=1}", "{Datum;1->2;1 b=1}", "{Ack;2->1;b=1}")
}

// Each of these texts means something else to Mermaid.
func TestMermaidShowsTextAsItIs(t *testing.T) {
	for text, want := range map[string]string{
		"$$x$$":        "#36;#36;x#36;#36;",
		"%%{init}%%":   "#37;#37;{init}#37;#37;",
		"&lt;":         "#38;lt#59;",
		`a\n`:          "a#92;n",
		"\uFB02°amp¶ß": "#64258;°amp#182;ß",
		"a\rb\nc":      "a\uFFFDb c",
		"":             "#32;",
	} {
		c := &sequence.Chart{Agents: []string{text}}
		if got := c.Mermaid(); got != "sequenceDiagram\n  participant a1 as "+want+"\n" {
			t.Errorf("%q: %s", text, got)
		}
	}
}

func TestMermaid(t *testing.T) {
	for _, tt := range []struct {
		c    *sequence.Chart
		want string
	}{
		{wiped(t), `sequenceDiagram
  participant a1 as agent 1
  participant a2 as agent 2
  participant a3 as agent 3
  Note over a1,a3: R1I0I0
  a1->>a3: Prepare n=1 → R1I0P1
  a3->>a1: Promise n=1 → L1I0P1
  a1->>a2: Accept n=1 → L1I0P1
  Note over a3: is wiped, forgets all → L1I0I0
  a1--xa2: Prepare n=1 still on its way
  a1--xa3: Accept n=1 still on its way
  a2--xa1: Accepted n=1 still on its way
  Note over a1,a3: different #lt;stores#gt; #38; "values"
`},
		{lossy(t), `sequenceDiagram
  participant a1 as sender
  participant a2 as receiver
  Note over a1,a2: 1.1 []
  Note over a1: resend → 1.1 []
  a1-xa2: Datum 1 b=1 is lost → 1.1 []
  a1->>a2: Datum 1 b=1 → 1.1 [1]
  a2->>a1: Ack b=1 → 2.0 [1]
  a1--xa2: Datum 2 b=0 still on its way
`},
	} {
		if got := tt.c.Mermaid(); got != tt.want {
			t.Errorf("%s\nnot\n%s", got, tt.want)
		}
	}
}

func TestText(t *testing.T) {
	want := `
                       agent 1  agent 2  agent 3
                       |        |        |          R1I0I0
Prepare n=1            |---------------->o          R1I0P1
Promise n=1            o<----------------|          L1I0P1
Accept n=1             |------->o        |          L1I0P1
is wiped, forgets all  |        |        x          L1I0I0
still on its way: agent 1 → agent 2: Prepare n=1
still on its way: agent 1 → agent 3: Accept n=1
still on its way: agent 2 → agent 1: Accepted n=1
different <stores> & "values"
`
	if got := "\n" + wiped(t).Text(); got != want {
		t.Errorf("%s\nnot%s", got, want)
	}
}

// On a set, a message can arrive several times.
func TestSet(t *testing.T) {
	c := chart(t, "alternatingbit-bag", func(s *model.System) { s.Network = model.Set },
		"{Datum;1->2;1 b=1}", "{Ack;2->1;b=1}", "{Datum;1->2;2 b=0}", "{Datum;1->2;1 b=1}")
	arrived := 0
	for _, a := range c.Sends {
		if a.Label == "Datum 1 b=1" && a.Sent == -1 && a.Arrives >= 0 {
			arrived++
		}
	}
	if arrived != 2 {
		t.Errorf("the first datum arrives %d times, not twice: %+v", arrived, c.Sends)
	}
}

// All formats mark loops.
func TestLoop(t *testing.T) {
	c := lossy(t)
	c.LoopFrom = new(2)
	for name, want := range map[string]string{c.Mermaid(): "loop for ever\n", c.SVG(): "for ever:", c.Text(): "for ever:"} {
		if !strings.Contains(name, want) {
			t.Errorf("%q is not in\n%s", want, name)
		}
	}
}

func ExampleChart_Mermaid() {
	c := &sequence.Chart{
		Agents: []string{"Client", "Server"},
		Rows:   []sequence.Row{{Agent: 2, Label: "Put k=1;", State: "w1"}, {Agent: 2, Label: "crashes", Fault: true}},
		Sends:  []sequence.Arrow{{From: 1, To: 2, Label: "Put k=1;", Sent: -1, Arrives: 0, Lost: -1}},
	}
	fmt.Print(c.Mermaid())
	// Output:
	// sequenceDiagram
	//   participant a1 as Client
	//   participant a2 as Server
	//   a1->>a2: Put k=1#59; → w1
	//   Note over a2: crashes
}

// Labels cannot break a line or the format of a file.
func TestLabelsThatCannotBePrinted(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(mark{})}}
	steps := []trace.Step{{Move: "deliver", Label: "a\x1b[2J\nb", From: 1, To: 1, Body: "b", State: "S\x00"}}
	c := sequence.New(&sys, steps, nil)
	for _, drawn := range []string{c.Mermaid(), c.SVG(), c.Text()} {
		if strings.ContainsAny(drawn, "\x1b\x00\t") || strings.Contains(drawn, "a\n") {
			t.Errorf("%q holds what cannot be printed", drawn)
		}
	}
}

// If state labels are too long, the chart shows the changes instead.
func TestLongLabels(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(mark{})}}
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	start, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	moves, err := s.Moves(start)
	if err != nil {
		t.Fatal(err)
	}
	w := walk.OfReplay(&sys, trace.Outcome{Stepper: s, Start: start, Made: moves[:1]}, nil)
	for state, want := range map[string]string{"S1": "S1", strings.Repeat("long ", 10): "0 → 1"} {
		w.Steps[0].State = state
		if got := sequence.New(&sys, nil, w).Rows[0].State; got != want {
			t.Errorf("beside the move to %s stands %q, want %q", state, got, want)
		}
	}
}

type mark struct{}

func (mark) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "count", Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n == 0 }}}
}

func (mark) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (mark) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

// The SVG is well-formed for all labels, and shows every move.
func TestSVG(t *testing.T) {
	svg := wiped(t).SVG()
	d := xml.NewDecoder(strings.NewReader(svg))
	var texts []string
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("%v in\n%s", err, svg)
		}
		if text, ok := token.(xml.CharData); ok {
			texts = append(texts, string(text))
		}
	}
	all := strings.Join(texts, "\n")
	for _, want := range []string{"agent 1", "Promise n=1", "is wiped, forgets all", "L1I0I0", `different <stores> & "values"`} {
		if !strings.Contains(all, want) {
			t.Errorf("%q is not in\n%s", want, all)
		}
	}
}
