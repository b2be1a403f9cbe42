package recheck

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// machine is an agent whose state is a number, with a fair action for each edge. It halts at 9.
type machine []edge

type edge struct {
	from int
	name string
	to   int
}

func (machine) Fresh(model.ID, []model.ID, int) (int, []model.Message[string])        { return 0, nil }
func (machine) Receive(s int, _ model.Message[string]) (int, []model.Message[string]) { return s, nil }
func (machine) Halted(s int) bool                                                     { return s == 9 }

func (m machine) Actions() (actions []model.Action[int, string]) {
	for _, e := range m {
		do := func(s int) (int, []model.Message[string], bool) { return e.to, nil, s == e.from }
		actions = append(actions, model.Action[int, string]{Name: e.name, Fair: true, Do: do})
	}
	return actions
}

func isNot(n int) func(model.View) error {
	return func(v model.View) error {
		if model.StateOf[int](v, 1) == n {
			return errors.New("bad number")
		}
		return nil
	}
}

func TestPath(t *testing.T) {
	properties := []model.Property{
		model.Always("never 2", isNot(2)),
		model.Always("never 7", isNot(7)),
		model.AtEnd("no end at 5", isNot(5)),
		model.Eventually("reaches 6", func(v model.View) bool { return model.StateOf[int](v, 1) == 6 }),
	}
	for name, tt := range map[string]struct {
		property  string
		loopFrom  *int
		today     machine // after the move a, from 0 to 1
		maxStates int64
		want      string
	}{
		"unchanged":       {"never 2", nil, machine{{1, "b", 2}}, 0, "still fails at move 2 of 2"},
		"fixed":           {"never 2", nil, machine{{1, "b", 3}}, 0, "fixed: nothing fails"},
		"move renamed":    {"never 2", nil, machine{{1, "c", 2}}, 0, "still fails: 1 move had to be left out, and a search finds another path, of 2 moves: never 2: bad number"},
		"move removed":    {"never 2", nil, nil, 0, "fixed: 1 move had to be left out, and a search finds no violation in any of 2 states"},
		"another bug":     {"never 2", nil, machine{{1, "c", 7}}, 0, "fixed: "},
		"too many states": {"never 2", nil, machine{{1, "c", 3}, {3, "d", 2}}, 2, "diverged: 1 move had to be left out, and a search ended early"},
		"halt renamed":    {"", nil, machine{{1, "c", 6}, {6, "d", 9}}, 0, "diverged: 1 move had to be left out, and a search finds agents that halt"},
		"halt removed":    {"", nil, machine{{1, "c", 6}}, 0, "fixed: "},
		"panic removed":   {"no panic", nil, machine{{1, "c", 6}}, 0, "fixed: "},
		"good end":        {"no end at 5", nil, machine{{1, "b", 4}}, 0, "fixed: nothing fails"},
		"later end":       {"no end at 5", nil, machine{{1, "b", 4}, {4, "c", 5}}, 0, "still fails: the path no longer leads to an end, and"},
		"no end at all":   {"no end at 5", nil, machine{{1, "b", 0}}, 0, "diverged: the path no longer leads to an end, and a search never tested"},
		"same loop":       {"reaches 6", new(0), machine{{1, "b", 0}}, 0, "still fails at move 2 of 2"},
		"longer loop":     {"reaches 6", new(0), machine{{1, "b", 3}, {3, "c", 0}}, 0, "still fails: the run can no longer continue like this for ever, and"},
		"no loop":         {"reaches 6", new(0), machine{{1, "b", 3}, {3, "c", 6}}, 0, "fixed: the run can no longer"},

		"property renamed":              {"reaches six", new(0), machine{{1, "b", 0}}, 0, `error: toy no longer has the property "reaches six"`},
		"property renamed, still fails": {"never two", nil, machine{{1, "b", 2}}, 0, "still fails at move 2 of 2"},
	} {
		sys := model.System{Name: "toy", Agents: []model.Node{model.Of(append(tt.today, edge{0, "a", 1}))}, Properties: properties}
		path := trace.Path{Steps: []trace.Step{{Label: "a 1"}, {Label: "b 1"}}, Property: tt.property, LoopFrom: tt.loopFrom}
		r, err := Path(t.Context(), &sys, path, Options{LeaveOut: true, Search: explorer.Options{MaxStates: tt.maxStates}})
		got := r.String()
		if err != nil {
			got = "error: " + err.Error()
		}
		if !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: %s\nwant %s", name, got, tt.want)
		}
	}
}
