package chart

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/show/steps"
)

// The tests of package sequence check the layout.
func TestOfStory(t *testing.T) {
	at := []steps.Frame{{File: "/shop/pay.go", Line: 7}}
	c := OfStory(&steps.Story{Lanes: []string{"db", "service"}, Steps: []steps.Step{
		{Who: "pay", What: "db.Get: 1", Stack: at, Call: &steps.Call{From: 1}},
		{Who: "service", What: "crashes", Lane: 1, Fault: true, Crash: true},
		{Who: "pay", What: "db.Put <b>: ok", Stack: at, Call: &steps.Call{From: 1, Sent: 1}},
	}})
	want := &Chart{
		Agents: []string{"db", "service"},
		Rows: []Row{
			{Agent: 1, Label: "pay: Get: 1", State: "pay.go:7"},
			{Agent: 2, Label: "crashes", Fault: true, Breaks: true},
			{Agent: 1, Label: "pay: Put <b>: ok", State: "pay.go:7"},
		},
		Sends: []Arrow{{From: 2, To: 1, Lost: -1}, {From: 2, To: 1, Sent: 1, Arrives: 2, Lost: -1}},
	}
	if diff := cmp.Diff(want, c, cmp.AllowUnexported(Chart{}, told{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if svg := c.SVG(); strings.Count(svg, `class="arrow`) != 2 || !strings.Contains(svg, "Put &lt;b&gt;") {
		t.Errorf("the drawing lacks an arrow or a label:\n%s", svg)
	}
}
