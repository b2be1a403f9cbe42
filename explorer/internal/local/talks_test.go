package local

import (
	"testing"

	"github.com/caulk-go/caulk/model"
)

func TestTalksHaveTheImagesOfEachPair(t *testing.T) {
	sys := &model.System{Agents: make([]model.Node, 4)}
	for _, c := range []struct {
		classes  [][]model.ID
		hasCycle bool
	}{
		{nil, false},
		{[][]model.ID{{2, 3, 4}}, false},
		{[][]model.ID{{1, 2, 3}}, true},
		{[][]model.ID{{1, 3}, {2, 4}}, true},
	} {
		talks := NewTalks(sys, c.classes)
		talks.add(1, 2)
		talks.add(2, 1)
		if talks.HasCycle != c.hasCycle {
			t.Errorf("with the classes %v, there is a cycle: %t", c.classes, talks.HasCycle)
		}
	}
}
