package walk_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

type ownership struct {
	Owner, Nobody model.ID
	Former        []model.ID
	Terms         map[model.ID]int
	Count         int
}

type handover struct{ To model.ID }

type owner struct{}

func (owner) Fresh(self model.ID, _ []model.ID, _ int) (ownership, []model.Message[handover]) {
	return ownership{Owner: 1, Nobody: 9, Terms: map[model.ID]int{1: 1, 2: 0, 3: 0}, Count: 1}, []model.Message[handover]{{To: self, Body: handover{2}}}
}

func (owner) Receive(s ownership, m model.Message[handover]) (ownership, []model.Message[handover]) {
	s.Terms = map[model.ID]int{1: 1, 2: 1, 3: 0}
	return ownership{m.Body.To, 0, []model.ID{s.Owner, 3}, s.Terms, 2}, nil
}

func replay(t *testing.T, sys *model.System, label string) trace.Outcome {
	o, err := trace.Replay(sys, trace.Path{Steps: []trace.Step{{Label: label}}})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestIDsHaveTheirNames(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Named("Z", model.Of(owner{})), model.Named("B", model.Of(owner{})), model.Of(owner{})}}
	s := walk.OfReplay(&sys, replay(t, &sys, "{handover;1->1}"), nil)
	stored := string(s.Encode())
	for _, want := range []string{
		`"what":"handover To B"`, `"Owner Z → B"`, `"Former [] → [Z, 3]"`, `"Terms[B] 0 → 1"`, `"Owner: Z → B"`, `"text":"{Z: 1, B: 1, 3: 0}"`,
		`"Nobody 9 → 0"`, `"Count 1 → 2"`, `"label":"{handover;1->1}"`,
	} {
		if !strings.Contains(stored, want) {
			t.Errorf("%s is not in %s", want, stored)
		}
	}
	if !strings.Contains(s.Steps[0].State, "Owner: 2") {
		t.Errorf("the label of the state has lost its numbers: %s", s.Steps[0].State)
	}
}
