package local

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// Talks has the pairs of agents in which one sends to the other, or would react to a break of their connection.
type Talks struct {
	HasCycle bool

	classes [][]model.ID
	pairs   map[[2]model.ID]bool // the lower ID first
	trees   []model.ID           // by agent, an ID that all agents of its tree have
	asked   []int                // by agent, the number of its states that AskListeners has tried
}

// NewTalks returns one without any pair. A symmetry can hide pairs, so it adds the images of each in the classes of that symmetry.
func NewTalks(sys *model.System, classes [][]model.ID) *Talks {
	return &Talks{classes: classes, pairs: map[[2]model.ID]bool{}, trees: slices.Clone(sys.Population()), asked: make([]int, len(sys.Agents))}
}

// add adds the agents of a message, and their images. t can be nil.
func (t *Talks) add(from, to model.ID) {
	if t == nil || from == to {
		return
	}
	for _, a := range t.imagesOf(from) {
		for _, b := range t.imagesOf(to) {
			t.connect(min(a, b), max(a, b))
		}
	}
}

func (t *Talks) imagesOf(id model.ID) []model.ID {
	if i := slices.IndexFunc(t.classes, func(class []model.ID) bool { return slices.Contains(class, id) }); i >= 0 {
		return t.classes[i]
	}
	return []model.ID{id}
}

func (t *Talks) connect(a, b model.ID) {
	if a == b || t.pairs[[2]model.ID{a, b}] {
		return
	}
	t.pairs[[2]model.ID{a, b}] = true
	kept, gone := t.trees[a-1], t.trees[b-1]
	t.HasCycle = t.HasCycle || kept == gone
	for i, tree := range t.trees {
		if tree == gone {
			t.trees[i] = kept
		}
	}
}

// AskListeners adds the pairs in which a notice would have an effect in a known state, or its handler would fail.
//
// It cannot wait for the search to make that move. With the limit 0, a restart of the agent can clear a notice that the system still has.
func (t *Table) AskListeners() {
	talks := t.Talks
	if t.Connections == nil || len(t.Agents) == 2 {
		return
	}
	for i := 0; i < len(t.Connections.Ends) && !talks.HasCycle; i++ {
		e := &t.Connections.Ends[i]
		agent, peer := e.IDs()
		states := t.Agents[e.Agent].States
		for n := talks.asked[e.Agent]; n < len(states) && !e.IsSilent && !talks.pairs[[2]model.ID{min(agent, peer), max(agent, peer)}]; n++ {
			if states[n].Listens && !IgnoresHere(t, e.Agent, uint32(n), e.signals[connection.Notice]) {
				talks.add(agent, peer)
			}
		}
	}
	for a := range t.Agents {
		talks.asked[a] = len(t.Agents[a].States)
	}
}
