package web_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// counter is an algorithm of somebody's own, whose states have no labels: an agent
// counts to three.
type counter struct{}

type count struct{ N int }

func (counter) Fresh(model.ID, []model.ID, int) (count, []model.Message[int]) { return count{}, nil }

func (counter) Receive(c count, _ model.Message[int]) (count, []model.Message[int]) { return c, nil }

func (counter) Actions() []model.Action[count, int] {
	add := func(n int) func(count) (count, []model.Message[int], bool) {
		return func(c count) (count, []model.Message[int], bool) { return count{c.N + n}, nil, c.N+n <= 3 }
	}
	return []model.Action[count, int]{{Name: "two", Kind: model.Step, Do: add(2)}, {Name: "one", Kind: model.Step, Do: add(1)}}
}

func own() []model.Algorithm {
	return []model.Algorithm{{Name: "own", Summary: "counts", Agents: 1, Make: func(model.Config) model.System {
		return model.System{
			Agents: []model.Node{model.Of(counter{})},
			Properties: []model.Property{model.Always("small", func(v model.View) error {
				if model.StateOf[count](v, 1).N == 3 {
					return errors.New("it is three")
				}
				return nil
			})},
		}
	}}}
}

// States without labels are called by what they are, and can be found by that name.
func TestStatesWithoutLabels(t *testing.T) {
	address := serveList(t, own())
	const one, two = `{"Label":"one 1"}`, `{"Label":"two 1"}`
	for path, want := range map[string]string{"": "count", two: "count{N: 2}", one + "," + one: "count{N: 2}", one + "," + two: "count{N: 3}"} {
		_, state := ask(t, address+"api/state", `{"Flags":"--algo own","Path":[`+path+`]}`, nil)
		if state["Label"] != want {
			t.Errorf("after [%s] the state is %v, want %s", path, state["Label"], want)
		}
	}
	_, found := ask(t, address+"api/find", `{"Flags":"--algo own","Path":[],"To":"label","Label":"count{N: 2}"}`, nil)
	if path, _ := found["Path"].([]any); len(path) != 1 {
		t.Errorf("the way to N: 2 is %v", found)
	}
}

// The diagram calls them the same, so that a click on one finds it.
func TestDiagramOfStatesWithoutLabels(t *testing.T) {
	longtest.Require(t) // it draws
	_, d := ask(t, serveList(t, own())+"api/diagram", `{"Flags":"--algo own"}`, nil)
	for _, label := range []string{"count", "count{N: 2}", "count{N: 3}"} {
		if d["Part"] != false || !strings.Contains(fmt.Sprint(d["SVG"]), "<title>"+label+"</title>") {
			t.Errorf("%s is not in the diagram: %v", label, d)
		}
	}
}

// The test of a path through an algorithm of one's own needs an expression for it,
// which the page asks for.
func TestGoTestOfOnesOwn(t *testing.T) {
	address := serveList(t, own())
	const place = `{"Flags":"--algo own","Path":[{"Label":"one 1"},{"Label":"two 1"}],"As":"test"`
	status, answer := ask(t, address+"api/file", place+`}`, nil)
	if status != 422 || answer["noExpr"] != true {
		t.Errorf("without an expression: status %d, %v", status, answer)
	}
	_, answer = ask(t, address+"api/file", place+`,"Expr":"mine.All()"}`, nil)
	if source := fmt.Sprint(answer["Content"]); !strings.Contains(source, "mine.All()") || !strings.Contains(source, "func TestOwnSmall_") {
		t.Errorf("%v", answer)
	}
}

func named() []model.Algorithm {
	return []model.Algorithm{{Name: "named", Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{model.Named("client", model.Of(greeter{})), model.Named("server", model.Of(counter{}))}}
	}}}
}

// greeter starts with a message to agent 2.
type greeter struct{ counter }

func (greeter) Fresh(id model.ID, _ []model.ID, _ int) (count, []model.Message[int]) {
	return count{}, []model.Message[int]{{From: id, To: 2, Body: 7}}
}

// Agents that have names are called by them, not by their numbers.
func TestNamesOfAgents(t *testing.T) {
	address := serveList(t, named())
	_, state := ask(t, address+"api/state", `{"Flags":"--algo named","Path":[{"Label":"one 2"}]}`, nil)
	for part, want := range map[string]string{
		"Agents": "Name:server", "Network": "client → server", "Moves": "client → server", "Path": "server: one", "Sequence": ">client<",
	} {
		if got := fmt.Sprint(state[part]); !strings.Contains(got, want) || strings.Contains(got, "agent ") {
			t.Errorf("%s must contain %q, and no numbered agent: %s", part, want, got)
		}
	}
}
