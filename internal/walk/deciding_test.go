package walk_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// keeper has a ledger, whose last fields a line would hide without a reason to show them.
type keeper struct{}

type ledger struct {
	Epoch, Entries int
	Status         string
	Parts          map[model.ID]int
	Acked          []int
}

func (keeper) Fresh(model.ID, []model.ID, int) (ledger, []model.Message[int]) {
	return ledger{Status: "ready"}, nil
}

func (keeper) Receive(l ledger, _ model.Message[int]) (ledger, []model.Message[int]) { return l, nil }

func (keeper) Persist(l ledger) ledger {
	return ledger{Epoch: l.Epoch, Entries: l.Entries, Acked: l.Acked}
}

func (keeper) Restart(_ model.ID, _ []model.ID, _ int, l ledger) (ledger, []model.Message[int]) {
	l.Epoch++
	l.Status = "ready"
	return l, nil
}

func (keeper) Actions() []model.Action[ledger, int] {
	return []model.Action[ledger, int]{{Name: "open", Do: func(l ledger) (ledger, []model.Message[int], bool) {
		return ledger{l.Epoch + 1, l.Entries + 1, "open", map[model.ID]int{2: 1}, []int{7}}, nil, true
	}}}
}

func TestLinesBeginWithTheDecidingFields(t *testing.T) {
	acked := func(v model.View) int { return len(model.StateOf[ledger](v, 1).Acked) }
	sys := model.System{
		Agents: []model.Node{model.Of(keeper{})}, Restart: []model.ID{1},
		Properties: []model.Property{
			model.Always("state", func(v model.View) error {
				if acked(v) > 0 {
					return errors.New("acknowledged")
				}
				return nil
			}),
			model.EveryStep("move", func(before, after model.View) error {
				if acked(after) == acked(before) {
					return errors.New("the same")
				}
				return nil
			}),
			model.Eventually("run", func(v model.View) bool { return acked(v) == 0 }),
			model.Always("panics", func(v model.View) error {
				return errors.New("first: " + "01234567"[model.StateOf[ledger](v, 1).Acked[0]:])
			}),
		},
	}
	path := []trace.Step{{Label: "open 1"}, {Label: "Restart 1"}}
	for _, p := range sys.Properties {
		if got := along(&sys, path, p.Name).Note(0); !strings.HasPrefix(got, "Acked [] → [7], ") {
			t.Errorf("for the property %q, the first move shows %s", p.Name, got)
		}
	}
	lines := along(&sys, path, "no panic")
	if got := lines.Note(0); !strings.HasPrefix(got, "Epoch") {
		t.Errorf("without a property, the first move shows %s", got)
	}
	if got := lines.Note(1); !strings.HasPrefix(got, `Parts {2: 1} → {}, Status "open" → "ready", `) {
		t.Errorf("the restart shows %s", got)
	}
}

func TestFieldsThatDecideIndirectly(t *testing.T) {
	fails := func(is bool) error {
		if is {
			return errors.New("it fails")
		}
		return nil
	}
	sys := model.System{
		Agents:   []model.Node{model.Of(keeper{})},
		Observer: model.Observe(0, func(_ int, e model.Event) int { return len(e.After.(ledger).Acked) }),
		Properties: []model.Property{
			model.Always("Parts Acked", func(v model.View) error {
				l := model.StateOf[ledger](v, 1)
				return fails(len(l.Parts) > 0 || len(l.Acked) > 0)
			}),
			model.Always("Acked", func(v model.View) error { return fails(model.ObserverOf[int](v) > 0) }),
			model.Always("Entries", func(v model.View) error { return fails(model.StateOf[ledger](v, 1).Entries > 0) }),
		},
	}
	path := []trace.Step{{Label: "open 1"}}
	for _, p := range sys.Properties {
		step := along(&sys, path, p.Name).Steps[0]
		got := step.Changed[:step.Essential]
		if want := strings.Fields(p.Name); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("the deciding fields are %q, want %q", got, want)
		}
	}
}

func TestAFlagThatIsNeverSetDecides(t *testing.T) {
	type caller struct{ Asked, Other, answered bool }
	sys := pairOf(caller{}, "ask", func(caller) (caller, []model.Message[int], bool) { return caller{Asked: true}, nil, true })
	sys.Properties = []model.Property{model.Eventually("answered", func(v model.View) bool {
		return model.StateOf[caller](v, 1).answered && model.StateOf[caller](v, 2).answered
	})}
	if got := along(sys, stepsOf("ask 1"), "answered").Agents[0].Deciding; !slices.Equal(got, []string{"answered"}) {
		t.Errorf("the deciding fields are %q", got)
	}
}
