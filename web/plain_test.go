package web_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// gate lets everybody in while its list has room, which a copy never has.
type gate struct{}

type guests struct {
	Invited  []string
	IsInside bool
}

func (gate) Fresh(self model.ID, _ []model.ID, _ int) (guests, []model.Message[string]) {
	return guests{Invited: make([]string, 0, 1)}, []model.Message[string]{{To: self, Body: "stranger"}}
}

func (gate) Receive(s guests, _ model.Message[string]) (guests, []model.Message[string]) {
	s.IsInside = len(s.Invited) < cap(s.Invited)
	return s, nil
}

func TestAPathAsPlainGo(t *testing.T) {
	address := serveList(t, []model.Algorithm{{Name: "gate", Summary: "admits", Agents: 1, Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{model.Of(gate{})}, Properties: []model.Property{model.EachAgent("closed", func(_ model.ID, s guests) error {
			if s.IsInside {
				return errors.New("a stranger is inside")
			}
			return nil
		})}}
	}}})
	_, answer := ask(t, address+"api/find", `{"Flags":"--algo gate","Path":[],"To":"violation"}`, nil)
	place, _ := json.Marshal(map[string]any{"Flags": "--algo gate", "Path": answer["Path"], "AsPlainGo": answer["AsPlainGo"]})
	_, state := ask(t, address+"api/state", string(place), nil)
	if !strings.Contains(fmt.Sprint(state["Wrong"]), "a stranger is inside") {
		t.Errorf("the search answers %v, and there the failures are %v", answer, state["Wrong"])
	}
}
