package symmetry

import (
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// pointer is an agent that points at any agent, once. So a state is a function on the agents, and its signatures
// cannot tell one cycle of four from two cycles of two.
type pointer struct{ agents int }

func (pointer) Fresh(model.ID, []model.ID, int) (model.ID, []model.Message[int]) { return 0, nil }

func (pointer) Receive(at model.ID, _ model.Message[int]) (model.ID, []model.Message[int]) {
	return at, nil
}

func (p pointer) Actions() (actions []model.Action[model.ID, int]) {
	for id := range model.ID(p.agents) {
		do := func(at model.ID) (model.ID, []model.Message[int], bool) { return id + 1, nil, at == 0 }
		actions = append(actions, model.Action[model.ID, int]{Name: fmt.Sprint("point at ", id+1), Do: do})
	}
	return actions
}

// functions returns all states in which each of some agents points at one.
func functions(t *testing.T, agents int) (*Permuter, []global.State) {
	m := &model.System{Agents: slices.Repeat([]model.Node{model.Of(pointer{agents})}, agents)}
	caller, err := call.New(m, 0)
	if err != nil {
		t.Fatal(err)
	}
	sys := global.System{Table: local.NewTable(m, caller)}
	g := New(sys, [][]model.ID{m.Population()})
	states, err := sys.Starts()
	if err == nil {
		err = g.CheckStarts(states)
	}
	for agent := 0; agent < agents && err == nil; agent++ {
		var own []local.Transition
		own, err = sys.OwnMoves(agent, states[0].Agents[agent], 0)
		var next []global.State
		for _, f := range states {
			for _, tr := range own {
				next = append(next, sys.After(f, global.Move{Agent: agent, Message: -1, Transition: tr}))
			}
		}
		states = next
	}
	if err == nil {
		err = g.Check(func(int, uint32) {})
	}
	if err != nil {
		t.Fatal(err)
	}
	return g.NewPermuter(), states
}

// The numbers of functions on n unlabelled points are sequence A001372 of the OEIS.
func TestOneRepresentativeForEachOrbit(t *testing.T) {
	for agents, want := range map[int]int{2: 3, 3: 7, 4: 19, 5: 47} {
		p, states := functions(t, agents)
		total := len(states)
		for i := range states {
			p.Represent(&states[i])
		}
		representatives, images := global.Distinct(states), map[string]bool{}
		for _, f := range representatives {
			p.Images(&f, nil, nil, nil, func(image, _ *global.State) bool {
				images[image.Key()] = true
				return true
			})
		}
		if len(representatives) != want || len(images) != total {
			t.Errorf("%d agents: %d representatives with %d images, want %d with %d", agents, len(representatives), len(images), want, total)
		}
	}
}

func TestMatchFindsExactlyTheOrbit(t *testing.T) {
	p, states := functions(t, 4)
	representative := func(f global.State) global.State {
		f = f.Clone()
		p.Represent(&f)
		return f
	}
	for _, f := range states[:64] {
		for _, to := range states {
			want := representative(f).Equal(representative(to))
			if image, found := p.Match(&f, &f, &to, true, to.Equal); found != want || found && !image.Equal(to) {
				t.Fatalf("%v to %v: got %v, %t; want %t", f.Agents, to.Agents, image.Agents, found, want)
			}
		}
	}
}
