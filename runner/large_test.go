package runner_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The parameter large gives mark7 another type of states. Nodes switch it on and off one at a time, each after it has missed
// more than its log and a piece can hold. They keep their data, and their traces are valid together, as either system.
func TestALocalParameterChangesTheTypeOfStates(t *testing.T) {
	longtest.Require(t)
	plain := system(t, "mark7")
	params := maps.Clone(plain.Params)
	params["large"], params["bytes"] = 300, 1
	large, err := paxoslog.Algorithms()[0].System(model.Config{Params: params})
	if err != nil || large.Node(1).StateType() == plain.Node(1).StateType() {
		t.Fatal("the types are equal, or", err)
	}
	large.Restart, large.Wipe, large.Lossy = plain.Restart, plain.Wipe, true
	c := start(t, plain, nil)
	puts := 0
	value := func(n int) string { return strings.Repeat(fmt.Sprint(n), 100) }
	for _, sys := range []model.System{large, plain} {
		c.sys = sys
		for id := model.ID(1); id <= 3; id++ {
			c.kill(id)
			for range 4 {
				puts++
				c.put(id%3+1, puts, fmt.Sprint(puts), value(puts))
			}
			c.begin(id, nil)
			c.expect(id, "1", value(1))
			c.expect(id, fmt.Sprint(puts), value(puts))
		}
	}
	c.stop()
	for _, c.sys = range []model.System{large, plain} {
		if r := c.valid(); r.NotJudged != "" {
			t.Error(r.NotJudged)
		}
	}
}
