package web_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// found asks for a path, and gives the place that it leads to, as a request.
func found(t *testing.T, address, request string) (place string, path []any) {
	t.Helper()
	_, answer := ask(t, address+"api/find", request, nil)
	q := map[string]any{}
	if err := json.Unmarshal([]byte(request), &q); err != nil {
		t.Fatal(err)
	}
	q["Start"], q["Path"], q["Run"] = answer["Start"], answer["Path"], answer["Run"]
	body, err := json.Marshal(q)
	if err != nil {
		t.Fatal(err)
	}
	path, _ = answer["Path"].([]any)
	return string(body), path
}

// What a search has found is told by the place itself, and so by a link to it: also
// what fails on a move, and on a run that goes on for ever.
func TestPlacesSayWhatIsWrong(t *testing.T) {
	address := serve(t)
	for flags, want := range map[string]string{
		"--algo mark2 --wipe 3":                   "agents 2 and 3 are idle at n=0 with different stores",
		"--algo mark1":                            "agent 3 is halted",
		"--algo alternatingbit --param resends=0": "everything is confirmed: it never happens",
		"--algo twophase-blocking":                "for ever",
	} {
		place, _ := found(t, address, fmt.Sprintf(`{"Flags":%q,"To":"violation"}`, flags))
		_, state := ask(t, address+"api/state", place, nil)
		if wrong := fmt.Sprint(state["Wrong"]); !strings.Contains(wrong, want) || strings.Count(wrong, want) > 1 {
			t.Errorf("%s: %s, want %q", flags, wrong, want)
		}
	}
}

// A random walk continues the path. After a failure it begins at the start.
func TestRandomWalk(t *testing.T) {
	address := serve(t)
	const moved = `"Path":[{"Label":"{Prepare;1->3;n=1}"}],"To":"random"}`
	_, path := found(t, address, `{"Flags":"--algo mark3",`+moved)
	if len(path) < 2 || path[0].(map[string]any)["Label"] != "{Prepare;1->3;n=1}" {
		t.Errorf("the walk does not continue the path: %v", path)
	}
	_, path = found(t, address, `{"Flags":"--algo mark0",`+moved) // every move halts an agent
	if len(path) != 1 {
		t.Errorf("the walk continues after a failure: %v", path)
	}
}

// The whole diagram and a part both have every move of the path.
func TestDiagramHasThePath(t *testing.T) {
	address := serve(t)
	for _, part := range []bool{false, true} {
		place, path := found(t, address, fmt.Sprintf(`{"Flags":"--algo mark4-forgets","To":"violation","As":"dot","Part":%t}`, part))
		_, file := ask(t, address+"api/file", place, nil)
		dot := fmt.Sprint(file["Content"])
		if len(path) != 8 || strings.Count(dot, "xlabel") != 8 || !strings.Contains(dot, `\"agreement\" is violated`) {
			t.Errorf("part %t: the diagram lacks one of %d moves, or the property:\n%s", part, len(path), dot)
		}
	}
}

// The diagram of a large system is that around the state that is shown, and knows the
// way to each of its labels.
func TestNeighbourhood(t *testing.T) {
	longtest.Require(t)
	address := serve(t)
	place := `{"Flags":"--algo twophase --param managers=9","Path":[]}`
	_, state := ask(t, address+"api/state", place, nil)
	for range 8 {
		moves := state["Moves"].([]any)
		last := moves[len(moves)-1].(map[string]any)
		step := fmt.Sprintf(`{"Label":%q,"Body":%q}]}`, last["Label"], last["Body"])
		place = strings.Replace(strings.TrimSuffix(place, "]}")+","+step, "[,", "[", 1)
		_, state = ask(t, address+"api/state", place, nil)
	}
	_, d := ask(t, address+"api/diagram", place, nil)
	if d["Part"] != true {
		t.Error("it is said to be whole")
	}
	ways, _ := d["Ways"].(map[string]any)
	if label := fmt.Sprint(state["Label"]); ways[label] == nil || !strings.Contains(fmt.Sprint(d["SVG"]), "<title>"+label+"</title>") {
		t.Fatalf("%s is not among the labels %v", label, ways)
	}
	for label := range ways {
		checkWay(t, address, place, label, ways[label].(map[string]any))
	}
}

// checkWay goes the way from a place to a label.
func checkWay(t *testing.T, address, place, label string, way map[string]any) {
	t.Helper()
	q := map[string]any{}
	if err := json.Unmarshal([]byte(place), &q); err != nil {
		t.Fatal(err)
	}
	path, _ := q["Path"].([]any)
	more, _ := way["More"].([]any)
	q["Path"] = slices.Concat(path[:int(way["Keep"].(float64))], more)
	body, err := json.Marshal(q)
	if err != nil {
		t.Fatal(err)
	}
	if _, state := ask(t, address+"api/state", string(body), nil); state["Label"] != label {
		t.Errorf("the way to %s leads to %v: %s", label, state["Label"], body)
	}
}
