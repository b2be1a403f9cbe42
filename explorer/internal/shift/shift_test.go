package shift_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/shift"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// riser starts with the term that is the length of its start value.
type riser struct{}

func (riser) Fresh(model.ID, []model.ID, int) (model.Counter, []model.Message[int]) { return 0, nil }

func (riser) Start(_ model.Counter, value string) (model.Counter, []model.Message[int]) {
	return model.Counter(len(value)), nil
}

func (riser) Receive(term model.Counter, _ model.Message[int]) (model.Counter, []model.Message[int]) {
	return term, nil
}

func TestStatesAreFoldedOntoTheLowest(t *testing.T) {
	cases := []struct {
		first, second string
		isFolded      bool
	}{
		{"xxx", "xxxx", true}, // although it comes first
		{"x", "xx", false},
		{"", "x", false},   // 0 is not shifted
		{"xx", "x", false}, // another difference
		{"xx", "xxx", true},
	}
	sys := &model.System{Agents: []model.Node{model.Of(riser{}), model.Of(riser{})}}
	for _, c := range cases {
		sys.OtherStarts = append(sys.OtherStarts, map[model.ID]string{1: c.first, 2: c.second})
	}
	caller, err := call.New(sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	system := global.System{Table: local.NewTable(sys, caller)}
	starts, err := system.Starts()
	if err != nil {
		t.Fatal(err)
	}
	folder := shift.New(system)
	for i := range starts {
		folder.Add(&starts[i])
	}
	for i, c := range cases {
		if got := folder.Fold(&starts[i+1]); got != c.isFolded {
			t.Errorf("%+v is folded: %t", c, got)
		}
	}
}
