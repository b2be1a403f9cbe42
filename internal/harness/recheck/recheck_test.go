package recheck

import (
	"errors"
	"slices"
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

func is(n int) func(model.View) bool {
	return func(v model.View) bool { return model.StateOf[int](v, 1) == n }
}

func TestPath(t *testing.T) {
	properties := []model.Property{
		model.Always("never 2", isNot(2)),
		model.Always("never 7", isNot(7)),
		model.AtEnd("no end at 5", isNot(5)),
		model.Eventually("reaches 6", is(6)),
		model.EventuallyAlways("leaves 8", func(v model.View) bool { return model.StateOf[int](v, 1) != 8 }),
		model.LeadsTo("8 leads to 6", is(8), is(6)),
	}
	for name, tt := range map[string]struct {
		property  string
		loopFrom  *int
		today     machine // after the move a, from 0 to 1
		maxStates int64
		want      string
	}{
		"unchanged":         {"never 2", nil, machine{{1, "b", 2}}, 0, "still fails at move 2 of 2"},
		"fixed":             {"never 2", nil, machine{{1, "b", 3}}, 0, "fixed: nothing fails"},
		"move renamed":      {"never 2", nil, machine{{1, "c", 2}}, 0, "still fails: 1 move had to be left out, and a search finds another path, of 2 moves: never 2: bad number"},
		"move removed":      {"never 2", nil, nil, 0, "fixed: 1 move had to be left out, and a search finds no violation in any of 2 states"},
		"another bug":       {"never 2", nil, machine{{1, "c", 7}}, 0, "fixed: "},
		"too many states":   {"never 2", nil, machine{{1, "c", 3}, {3, "d", 2}}, 2, "diverged: 1 move had to be left out, and a search ended early"},
		"halt renamed":      {"", nil, machine{{1, "c", 6}, {6, "d", 9}}, 0, "diverged: 1 move had to be left out, and a search finds agents that halt"},
		"halt removed":      {"", nil, machine{{1, "c", 6}}, 0, "fixed: "},
		"panic removed":     {"no panic", nil, machine{{1, "c", 6}}, 0, "fixed: "},
		"good end":          {"no end at 5", nil, machine{{1, "b", 4}}, 0, "fixed: nothing fails"},
		"later end":         {"no end at 5", nil, machine{{1, "b", 4}, {4, "c", 5}}, 0, "still fails: the path no longer leads to an end, and"},
		"no end at all":     {"no end at 5", nil, machine{{1, "b", 0}}, 0, "diverged: the path no longer leads to an end, and a search never tested"},
		"same loop":         {"reaches 6", new(0), machine{{1, "b", 0}}, 0, "still fails at move 2 of 2"},
		"longer loop":       {"reaches 6", new(0), machine{{1, "b", 3}, {3, "c", 0}}, 0, "still fails: the run can no longer continue like this for ever, and"},
		"later in the loop": {"leaves 8", new(0), machine{{1, "b", 3}, {3, "c", 8}, {8, "d", 0}}, 0, "still fails: the run can no longer"},
		"due later":         {"8 leads to 6", nil, machine{{1, "b", 3}, {3, "c", 8}}, 0, "still fails: the run can no longer"},
		"good loop":         {"leaves 8", new(0), machine{{1, "b", 0}}, 0, "fixed: nothing fails"},
		"labels of a loop":  {"", nil, machine{{1, "b", 0}}, 0, "still fails at move 2 of 2, b 1: reaches 6"},
		"labels to an end":  {"", nil, machine{{1, "b", 3}}, 0, "still fails at move 2 of 2, b 1: reaches 6"},
		"harmless labels":   {"", nil, machine{{1, "b", 3}, {3, "c", 6}}, 0, "fixed: nothing fails"},
		"no loop":           {"reaches 6", new(0), machine{{1, "b", 3}, {3, "c", 6}}, 0, "fixed: the run can no longer"},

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

// talker sends itself some words, one after another. Its state is the length of the last.
type talker []string

func (t talker) Fresh(model.ID, []model.ID, int) (int, []model.Message[string]) {
	return 0, []model.Message[string]{{To: 1, Body: t[0]}}
}

func (t talker) Receive(_ int, m model.Message[string]) (int, []model.Message[string]) {
	if next := slices.Index(t, m.Body) + 1; next < len(t) {
		return len(m.Body), []model.Message[string]{{To: 1, Body: t[next]}}
	}
	return len(m.Body), nil
}

// All strings have the same label, so a replay can deliver another one than the path.
func TestAnotherMessageWithTheSameLabel(t *testing.T) {
	system := func(words ...string) *model.System {
		return &model.System{Agents: []model.Node{model.Of(talker(words))}, Properties: []model.Property{model.Always("never 2", isNot(2))}}
	}
	found, err := explorer.Explore(t.Context(), *system("no"), explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	path := trace.Path{Property: "never 2", Steps: found.Violation.Path}
	for last, want := range map[string]trace.Verdict{"no": trace.StillFails, "yes": trace.Fixed} {
		r, err := Path(t.Context(), system("hello", last), path, Options{})
		if err != nil || r.Verdict != want {
			t.Errorf("with %q: %s, %v; want %s", last, r, err, want)
		}
	}
}

func TestReplayReportsItsProgress(t *testing.T) {
	sys := &model.System{Agents: []model.Node{model.Of(machine{{0, "on", 1}, {1, "halt", 9}})}}
	p := trace.Path{Steps: []trace.Step{{Label: "on 1"}, {Label: "halt 1"}}}
	for _, leaveOut := range []bool{false, true} {
		var seen []int
		_, err := Path(t.Context(), sys, p, Options{LeaveOut: leaveOut, Replayed: func(moves int) { seen = append(seen, moves) }})
		if err != nil || !slices.Equal(seen, []int{0, 1}) {
			t.Errorf("with LeaveOut %t: %v, %v", leaveOut, seen, err)
		}
	}
}

func TestAPropertyOfAnotherTypeShowsNoFix(t *testing.T) {
	sys := &model.System{Agents: []model.Node{model.Of(machine{{0, "a", 1}})}}
	path := trace.Path{Property: "p", Steps: []trace.Step{{Label: "a 1"}}}
	for want, property := range map[string]model.Property{
		"fixed: nothing fails": model.EachAgent("p", func(model.ID, int) error { return nil }),
		"never tested p":       model.EachAgent("p", func(model.ID, *int) error { return nil }),
		"with 1 caveat":        model.EachAgent("p", func(model.ID, string) error { return nil }),
	} {
		sys.Properties = []model.Property{property}
		r, err := Path(t.Context(), sys, path, Options{})
		if err != nil || !strings.Contains(r.String(), want) {
			t.Errorf("the result is %q, %v; want %q", r, err, want)
		}
	}
}
