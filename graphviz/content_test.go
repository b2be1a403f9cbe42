package graphviz_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// echo sends a body to itself, and records its arrival.
type echo struct{ body any }

func (e echo) Fresh(self model.ID, _ []model.ID, _ int) (bool, []model.Message[any]) {
	return false, []model.Message[any]{{To: self, Body: e.body}}
}

func (echo) Receive(bool, model.Message[any]) (bool, []model.Message[any]) { return true, nil }

type (
	payload []byte
	verb    string
	record  struct{ Text string }
)

func (v verb) Kind() string { return string(v) }

func TestPathShowsContent(t *testing.T) {
	silent := model.Always("silent", func(v model.View) error {
		if model.StateOf[bool](v, 1) {
			return errors.New("it has arrived")
		}
		return nil
	})
	for _, c := range []struct {
		body any
		want string
	}{
		{"ping", `"ping"`},
		{"", `""`},
		{"<b>\n\"&\\N", `"<b>\n\"&\\N"`},
		{strings.Repeat("é", 5000), `"` + strings.Repeat("é", 58) + "…"},
		{[]byte("ping"), `"ping"`},
		{[]byte{0, 255}, "{0, 255}"},
		{payload("pong"), `"pong"`},
		{7, "7"},
		{verb("commit"), ""},
		{record{"a"}, ""},
	} {
		sys := model.System{Agents: []model.Node{model.Of(echo{c.body})}, Properties: []model.Property{silent}}
		r := search(t, sys, explorer.StateGraph)
		label := "{" + model.MessageKind(c.body) + ";1->1}"
		if m := r.Diagram.Path[0]; m.Content != c.want || m.Label != label || len(r.Diagram.Edges) != 1 {
			t.Errorf("%s: the move is %+v; want the content %s", r.Violation.Path[0].Body, m, c.want)
		}
		if drawn := textOf(svg(t, r.Diagram)); !strings.Contains(drawn, squeeze("1."+label+c.want)) {
			t.Errorf("%s is not in the drawing: %s", c.want, drawn)
		}
		source := dot(t, search(t, sys, explorer.LabelGraph).Diagram)
		if strings.Contains(source, `xlabel="1. `) != (c.want != "") {
			t.Errorf("the content is %q, but the DOT is\n%s", c.want, source)
		}
	}
}
