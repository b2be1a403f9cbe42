package explorer_test

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// tallying returns three interchangeable agents, each of which tells the others once what it has heard, and from whom. add returns
// a map with one more entry.
func tallying[M any](add func(heard M, from model.ID, n int) M, size func(heard M) int) model.System {
	type state struct {
		Self    model.ID
		HasSent bool
		Heard   M
	}
	agent := model.Of(scripted[state, M]{
		fresh: func(self model.ID, _ int) (state, []model.Message[M]) { return state{Self: self}, nil },
		receive: func(s state, m model.Message[M]) (state, []model.Message[M]) {
			s.Heard = add(s.Heard, m.From, size(m.Body))
			return s, nil
		},
		actions: action("tell", func(s state) (state, []model.Message[M], bool) {
			return state{s.Self, true, s.Heard}, model.ToOthers(s.Self, model.IDs(3), s.Heard), !s.HasSent
		}),
	})
	sys := systemOf(agent, agent, agent)
	sys.Symmetric = [][]model.ID{model.IDs(3)}
	return sys
}

func TestAMapGivesTheCountsOfAGoMap(t *testing.T) {
	type shared = model.Map[model.ID, int]
	withMap := tallying(shared.With, shared.Len)
	withGoMap := tallying(func(heard map[model.ID]int, from model.ID, n int) map[model.ID]int {
		heard = maps.Clone(heard)
		heard[from] = n
		return heard
	}, func(heard map[model.ID]int) int { return len(heard) })
	var states []int64
	for _, o := range []explorer.Options{{}, {Symmetry: true}} {
		want := explore(t, withGoMap, o)
		whole := explore(t, withMap, o)
		o.Resume = filepath.Join(t.TempDir(), "search")
		cutAt(t, withMap, explorer.Options{Symmetry: o.Symmetry}, want.States/2, o.Resume)
		for _, got := range []*explorer.Report{whole, explore(t, withMap, o)} {
			if render(t, got) != render(t, want) {
				t.Errorf("with a Map:\n%s\nwith a Go map:\n%s", render(t, got), render(t, want))
			}
		}
		states = append(states, want.States)
	}
	if states[0] < 4*states[1] {
		t.Errorf("symmetry reduces %d states only to %d", states[0], states[1])
	}
}
