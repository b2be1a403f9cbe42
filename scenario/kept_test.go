package scenario_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// A vault opens after many right digits in a row, so no search finds that without the kept path.
const digitsOfVault = 14

func digitOfVault(place int) int { return (place*place + place/2) % 4 }

// The message of the vault, before and after each change of its code.
type (
	digit struct{ Place, Value int }

	digitWithSalt struct{ Place, Salt, Value int }
	digitAtIndex  struct{ Index, Number int }
	keyPress      struct{ Place, Value int }
)

func (digitWithSalt) Kind() string { return "digit" }
func (digitAtIndex) Kind() string  { return "digit" }

// vault is one version of the code. Agent 1 offers all digits for the next place, and counts those that it takes.
type vault struct {
	action  string
	encode  func(place, value int) any
	isFixed bool
	halts   bool // in place of a violation
}

func (vault) Fresh(model.ID, []model.ID, int) (int, []model.Message[any]) { return 0, nil }

func (v vault) Receive(right int, m model.Message[any]) (int, []model.Message[any]) {
	if m.Body != v.encode(right, digitOfVault(right)) || v.isFixed && right == digitsOfVault-1 {
		return -1, nil
	}
	return right + 1, nil
}

func (v vault) Halted(right int) bool { return v.halts && right == digitsOfVault }

func (v vault) Actions() []model.Action[int, any] {
	offer := func(right int) (_ int, sent []model.Message[any], _ bool) {
		for value := range 4 {
			sent = append(sent, model.Send(1, v.encode(right, value))...)
		}
		return right, sent, right >= 0
	}
	giveUp := func(int) (int, []model.Message[any], bool) { return -1, nil, true }
	return []model.Action[int, any]{{Name: "give up", Do: giveUp}, {Name: v.action, Do: offer}}
}

func (v vault) algorithm() []model.Algorithm {
	isShut := model.EachAgent("shut", func(_ model.ID, right int) error {
		if right == digitsOfVault && !v.halts {
			return errors.New("it is open")
		}
		return nil
	})
	return []model.Algorithm{{Name: "vault", Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{model.Of(v)}, Properties: []model.Property{isShut}}
	}}}
}

func pathIntoVault() trace.Path {
	p := trace.Path{Setting: &trace.Setting{Algo: "vault", Agents: 1}, Property: "shut"}
	for place := range digitsOfVault {
		body := fmt.Sprintf("digit{Place: %d, Value: %d}", place, digitOfVault(place))
		p.Steps = append(p.Steps,
			trace.Step{Move: "offer", Label: "offer 1", From: 1, To: 1},
			trace.Step{Move: "deliver", Label: "{digit;1->1}", From: 1, To: 1, Body: body})
	}
	return p
}

func TestAKeptPathSurvivesChangesOfTheCode(t *testing.T) {
	first := func(place, value int) any { return digit{place, value} }
	for name, v := range map[string]vault{
		"no change":         {action: "offer", encode: first},
		"a new field":       {action: "offer", encode: func(place, value int) any { return digitWithSalt{place, 5, value} }},
		"renamed fields":    {action: "offer", encode: func(place, value int) any { return digitAtIndex{place, value} }},
		"a renamed message": {action: "offer", encode: func(place, value int) any { return keyPress{place, value} }},
		"a renamed action":  {action: "show", encode: first},
	} {
		if r := replay(t, v.algorithm(), pathIntoVault()); !r.failed || !strings.Contains(r.said, "shut: it is open") {
			t.Errorf("with %s, failed is %t: %s", name, r.failed, r.said)
		}
	}
}

func TestAKeptHaltSurvivesARename(t *testing.T) {
	v, p := vault{action: "offer", encode: func(place, value int) any { return keyPress{place, value} }, halts: true}, pathIntoVault()
	p.Property = ""
	if r := replay(t, v.algorithm(), p); !r.failed || !strings.Contains(r.said, "Caveat (halt)") {
		t.Errorf("failed is %t: %s", r.failed, r.said)
	}
}

func TestAKeptPathPassesWithoutAProof(t *testing.T) {
	fixed := vault{action: "show", encode: func(place, value int) any { return digit{place, value} }, isFixed: true}
	r := replay(t, fixed.algorithm(), pathIntoVault())
	if r.failed || r.skipped || !strings.HasPrefix(r.said, "no violation, but no proof: ") || !strings.Contains(r.said, "in a sample of ") {
		t.Errorf("failed is %t, and skipped %t: %s", r.failed, r.skipped, r.said)
	}
}
