package advice

import (
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

type replica struct {
	Term model.Counter
	Log  []struct{ Index uint8 }
	Vote *int
	Name string
}

func TestMeasureNamesEachQuantity(t *testing.T) {
	most := map[string]int{}
	var counters []string
	state := replica{Term: 3, Log: []struct{ Index uint8 }{{7}, {4}}, Name: "east"}
	measure(reflect.ValueOf(state), "the state", func(name string, n int, isCounter bool) {
		most[name] = max(most[name], n)
		if isCounter {
			counters = append(counters, name)
		}
	})
	if d := cmp.Diff(map[string]int{"Term": 3, "the length of Log": 2, "Log[].Index": 7, "the length of Name": 4}, most); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff([]string{"Term"}, counters); d != "" {
		t.Error(d)
	}
}

func TestSplitStatesDifferOnlyInTheChangedField(t *testing.T) {
	type server struct{ replica }
	a, b := splitState{}, splitState{}
	a.add("", reflect.ValueOf(server{replica{Term: 1, Vote: new(2)}}))
	b.add("", reflect.ValueOf(&server{replica{Term: 2, Vote: new(2)}}))
	for _, field := range []string{"Term", "Log", "Vote", "Name"} {
		hash, isKnown := a[field]
		if differs := hash != b[field]; !isKnown || differs != (field == "Term") {
			t.Errorf("%s: known %t, differs %t", field, isKnown, differs)
		}
	}
}
