// Package panics opens the trace of a node of v0.1.9 whose handler has panicked.
package panics

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

type message = model.Message[int]

type divider struct{}

func (divider) Fresh(model.ID, []model.ID, int) (int, []message)                { return 0, nil }
func (divider) Receive(s int, m message) (int, []message)                       { return s + 12/m.Body, nil }
func (divider) Persist(s int) int                                               { return s }
func (divider) Restart(_ model.ID, _ []model.ID, _ int, s int) (int, []message) { return s, nil }

// The node has taken 3, and then 0.
func TestTraceWithAPanic(t *testing.T) {
	sys := model.System{Name: "ratios", Agents: []model.Node{model.Of(divider{})}, Restart: []model.ID{1}}
	r, err := validate.Check(&sys, []string{"testdata/agent-1.jsonl"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != validate.Violated || r.Steps != 2 || r.Violation.Property != "no panic" {
		t.Errorf("%s in %d steps, with the violation %v", r.Verdict, r.Steps, r.Violation)
	}
}
