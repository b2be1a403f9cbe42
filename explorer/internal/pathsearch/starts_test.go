package pathsearch

import (
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The time for start states is linear in their number. When each was compared with all others, this
// test took minutes.
func TestManyStarts(t *testing.T) {
	longtest.Require(t)
	const many = 50_000
	sys := &model.System{Agents: []model.Node{model.Of(idler{})}}
	caller, err := call.New(sys, call.DefaultLimit)
	if err != nil {
		t.Fatal(err)
	}
	// Each state of the agent is a start state twice, and has no moves.
	table := local.NewTable(sys, caller)
	var starts []global.State
	for i := range uint32(many) {
		table.Agents[0].States = append(table.Agents[0].States, local.State{OwnKnown: true})
		f := global.State{Agents: []uint32{i}}
		starts = append(starts, f, f)
	}
	if n := len(global.Distinct(starts)); n != many {
		t.Errorf("of %d starts, each twice, %d are distinct", many, n)
	}
	for name, run := range map[string]func(*search.Search) error{"breadth first": bfs.Explore, "depth first": DepthFirst} {
		system := global.System{Table: table}
		checker, err := property.NewChecker(system, nil)
		if err != nil {
			t.Fatal(err)
		}
		s := search.New(t.Context(), system, checker, search.Options{Workers: 1})
		s.Starts = starts
		begun := time.Now()
		if err := run(s); err != nil {
			t.Fatal(err)
		}
		if s.States != many || s.Terminal != many || s.Deepest != 0 {
			t.Errorf("%s: of %d starts, each twice, there are %+v", name, many, s.Counts)
		}
		if took := time.Since(begun); took > 20*time.Second {
			t.Errorf("%s: it took %s", name, took)
		}
	}
}

// idler does nothing.
type idler struct{}

func (idler) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (idler) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }
