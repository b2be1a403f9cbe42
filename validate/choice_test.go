package validate

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// generous is a till that adds 1 or 2 for any coin.
type generous struct {
	till
	chooser model.Chooser
}

func (g generous) Receive(d drawer, _ model.Message[coin]) (drawer, []model.Message[coin]) {
	d.Total += model.Choose(g.chooser, 1, 2)
	return d, nil
}

// countsFrom says that the total grows by one at a time.
func countsFrom(start int) model.Property {
	next := func(n int, step func(string, int)) { step("add", n+1) }
	return model.Refines("counts", model.Spec[int]{Starts: []int{start}, Next: next}, total)
}

func TestChoicesInTraces(t *testing.T) {
	sys := tills(model.Bag, countsFrom(0))
	sys.Agents[1] = model.Choosing(func(c model.Chooser) model.Node { return model.Of(generous{chooser: c}) })
	sys.Budgets = map[model.Budget]int{model.Duplicates: 1}
	r := newRun(t, sys)
	second := []int{1}
	for _, choices := range [][]int{{0}, second} {
		r.step(r.nodes[1], tracelog.Step{Move: tracelog.Deliver, Message: &r.wire[0], Choices: choices}, r.nodes[1].state)
	}
	r.commit(2)
	report := check(t, sys, r.write())
	verdicts(t, report, Violated)
	var labels []string
	for _, step := range report.Violation.Path {
		labels = append(labels, step.Label)
	}
	if !slices.Equal(labels, []string{"Duplicate {coin;1->2}", "{coin;1->2} chooses 1", "{coin;1->2} chooses 2"}) {
		t.Errorf("the path is %q: %s", labels, report.Violation.NoPath)
	}
	for index, want := range map[int]string{0: "the state after it is different", 2: "its choices [2] do not fit"} {
		second[0] = index
		if got := check(t, sys, r.write()).FirstInvalid; got == nil || !strings.Contains(got.Reason, want) {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}

func TestStartOfRefinement(t *testing.T) {
	sys := tills(model.Bag, countsFrom(1))
	if v := check(t, sys, exampleRun(t, sys).write()).Violation; v == nil || !strings.Contains(v.Reason, "the specification does not allow the start") {
		t.Errorf("got %+v", v)
	}
}

func TestMisusedRefinementIsNotViolated(t *testing.T) {
	spec := model.Spec[int]{Next: func(int, func(string, int)) {}}
	sys := tills(model.Bag, model.Refines("sent", spec, func(v model.View) int { return len(v.InFlight()) }))
	_, err := Check(sys, exampleRun(t, sys).write(), nil)
	if err == nil || !strings.Contains(err.Error(), "its mapping reads the messages") {
		t.Errorf("got %v", err)
	}
}
