package runner_test

import (
	"maps"

	"github.com/caulk-go/caulk/model"
)

// The files in testdata/releases.zip were written by this agent, with each release of caulk: it got
// the values "tea" and, after a restart, "rice". So do not change it. It has types without a name,
// also inside interfaces, because the first release named these differently.
type grocer struct{}

type shelf struct {
	Goods   map[string]struct{}
	Last    any
	Count   int
	Waiting []string // not persistent
}

type order = struct {
	Name string `json:"name"`
	rank int
}

func (grocer) Fresh(model.ID, []model.ID, int) (shelf, []model.Message[any]) { return shelf{}, nil }

func (grocer) Start(s shelf, name string) (shelf, []model.Message[any]) {
	goods := map[string]struct{}{name: {}}
	maps.Copy(goods, s.Goods)
	o := order{name, s.Count + 1}
	return shelf{goods, o, o.rank, []string{name}}, []model.Message[any]{{To: 1, Body: o}}
}

func (grocer) Receive(s shelf, _ model.Message[any]) (shelf, []model.Message[any]) {
	s.Waiting = nil
	return s, nil
}

func (grocer) Persist(s shelf) shelf { return shelf{Goods: s.Goods, Last: s.Last, Count: s.Count} }

func (grocer) Restart(_ model.ID, _ []model.ID, _ int, s shelf) (shelf, []model.Message[any]) {
	return s, nil
}

func grocery() model.System {
	return model.System{Name: "grocery", Agents: []model.Node{model.Of(grocer{})}, Restart: []model.ID{1}, Lossy: true}
}
