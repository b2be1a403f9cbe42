package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/model"
)

// riser counts up to its limit. It ignores the message that it can send to itself at the start.
type riser struct {
	limit int
	sends bool
}

func (r riser) Fresh(id model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	if r.sends {
		return 0, []model.Message[int]{{To: id}}
	}
	return 0, nil
}

func (riser) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (r riser) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "rise", Fair: true, Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n < r.limit }}}
}

func TestAPropertyThatCannotFailGetsANote(t *testing.T) {
	atLeast := func(n int) func(model.View) bool {
		return func(v model.View) bool { return model.StateOf[int](v, 1) >= n }
	}
	for _, c := range []struct {
		property model.Property
		note     string
	}{
		{model.EachAgent("right type", func(model.ID, int) error { return nil }), ""},
		{model.EachAgent("pointer", func(model.ID, *int) error { return nil }), "none has a state of type *int"},
		{model.EachPair("pair", func(model.ID, bool, model.ID, bool) error { return nil }), "none has a state of type bool"},
		{model.EachChange("change", func(model.ID, bool, bool) error { return nil }), "none has a state of type bool"},
		{model.Eventually("from the start", atLeast(2)).When(atLeast(0)), ""},
		{model.Eventually("only later", atLeast(9)).When(atLeast(1)), "use LeadsTo"},
	} {
		sys := model.System{Agents: []model.Node{model.Of(riser{limit: 2})}, Properties: []model.Property{c.property}}
		r := explore(t, sys, explorer.Options{})
		notes := strings.Join(r.Notes, "\n")
		if r.Verdict != explorer.Holds || (notes == "") != (c.note == "") || !strings.Contains(notes, c.note) {
			t.Errorf("%s is %s with the notes %q, want holds with %q", c.property.Name, r.Verdict, notes, c.note)
		}
	}
}

func TestASampleSaysIfNoMessageHadAnEffect(t *testing.T) {
	fine := model.Always("fine", func(model.View) error { return nil })
	for _, sends := range []bool{false, true} {
		sys := model.System{Agents: []model.Node{model.Of(riser{limit: 1 << 30, sends: sends})}, Properties: []model.Property{fine}}
		r := spend(t, sys, explorer.Options{}, littleWork, only(effort.Hunt))
		if r.Verdict != explorer.Incomplete || strings.Contains(strings.Join(r.Notes, "\n"), "no message has changed") != sends {
			t.Errorf("with an ignored message: %t; the verdict is %s, and the notes are %q", sends, r.Verdict, r.Notes)
		}
	}
}
