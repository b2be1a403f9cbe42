package itf

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// wantJSON compares without quotation marks.
func wantJSON(t *testing.T, v any, want string) {
	t.Helper()
	text, err := json.Marshal(v)
	if got := strings.ReplaceAll(string(text), `"`, ""); err != nil || got != want {
		t.Errorf("got  %s, %v\nwant %s", got, err, want)
	}
}

func TestValues(t *testing.T) {
	type vote struct{ yes, _ bool }
	type ring struct{ next *ring }
	cyclic := &ring{}
	cyclic.next = cyclic
	for _, c := range []struct {
		v    any
		want string
	}{
		{uint64(math.MaxUint64), "{#bigint:18446744073709551615}"},
		{[]int8{-1}, "[{#bigint:-1}]"},
		{[]int(nil), "[]"},
		{"a\xff", `\a\\xff\`},
		{1.5, "{#unserializable:1.5}"},
		{model.IDSet{10: true, 2: true, 3: false}, "{#set:[{#bigint:2},{#bigint:10}]}"},
		{map[string]struct{}(nil), "{#set:[]}"},
		{map[vote]bool{{yes: true}: false}, "{#map:[[{yes:true},false]]}"},
		{[]any{vote{}, nil}, "[{tag:vote,value:{yes:false}},{tag:None,value:{#tup:[]}}]"},
		{new("x"), "{tag:Some,value:x}"},
		{struct{ tag, tag_ string }{"a", "b"}, "{tag_:a,tag__:b}"},
		{canonical.Parts{{Name: "#set", Text: "1"}}, "{#map:[[#set,1]]}"},
		{cyclic, `{#unserializable:\u0026ring{next: \u0026…}}`},
		{nil, "{#unserializable:nil}"},
	} {
		wantJSON(t, presented(c.v), c.want)
	}
}

// toggle sends itself two equal messages, and answers each for ever.
type toggle struct{ panics bool }

func (toggle) Fresh(self model.ID, _ []model.ID, _ int) (bool, []model.Message[string]) {
	return false, model.ToAll([]model.ID{self, self}, "go")
}

func (a toggle) Receive(isOn bool, m model.Message[string]) (bool, []model.Message[string]) {
	if a.panics && isOn {
		panic("it is on")
	}
	return !isOn, []model.Message[string]{m}
}

// along returns the trace of some deliveries that violate a property.
func along(t *testing.T, sys model.System, property string, moves int, loopFrom *int) *Trace {
	t.Helper()
	sys.Properties = []model.Property{model.Eventually("ends", func(model.View) bool { return false })}
	v := &explorer.Violation{Property: property, LoopFrom: loopFrom}
	for range moves {
		v.Path = append(v.Path, trace.Step{Label: "{string;1->1}"})
	}
	states, err := Of(&sys, v)
	if err != nil {
		t.Fatal(err)
	}
	return states
}

func TestNetworks(t *testing.T) {
	const m = "{body:go,from:{#bigint:1},to:{#bigint:1}}"
	for network, want := range map[model.Network]string{
		model.Set:  "{#set:[" + m + "]}",
		model.Bag:  "{#map:[[" + m + ",{#bigint:2}]]}",
		model.Fifo: "[" + m + "," + m + "]",
	} {
		got := along(t, model.System{Network: network, Agents: []model.Node{model.Of(toggle{})}, Crash: []model.ID{1}}, "ends", 0, nil)
		wantJSON(t, got.Vars, "[agent1,crashed,mbt::actionTaken,network]")
		wantJSON(t, got.States, "[{#meta:{index:0},agent1:false,crashed:{#set:[]},mbt::actionTaken:init,network:"+want+"}]")
	}
}

func TestLoops(t *testing.T) {
	shape := func(got *Trace) []any { return []any{len(got.States), got.Loop, got.Meta["moves-repeat-from"]} }
	sys := model.System{Agents: []model.Node{model.Of(toggle{})}}
	wantJSON(t, shape(along(t, sys, "ends", 3, new(1))), "[4,1,null]")
	wantJSON(t, shape(along(t, sys, "ends", 3, nil)), "[4,3,null]")
	wantJSON(t, shape(along(t, sys, "ends", 3, new(2))), "[4,null,2]")
	sys.Agents[0] = model.Of(toggle{panics: true})
	wantJSON(t, shape(along(t, sys, "no panic", 2, nil)), "[2,null,null]")
}
