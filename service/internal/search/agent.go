package search

import "github.com/caulk-go/caulk/model"

// system returns the graph as a system. Its start is the first state that was added.
func (g *graph) system(j *judge) model.System {
	class := func(m model.Move) string {
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.unforced[m.Action] {
			return ""
		}
		return "any move"
	}
	return model.System{
		Agents:     []model.Node{node{model.Named("service", model.Of(agent{g})), g}},
		Properties: j.properties(g),
		Fairness:   []model.Fairness{{Class: class}},
	}
}

// agent has the methods that every agent needs.
type agent struct{ g *graph }

type messages = []model.Message[struct{}]

func (agent) Fresh(model.ID, []model.ID, int) (uint32, messages) { return 0, nil }

func (agent) Receive(n uint32, _ model.Message[struct{}]) (uint32, messages) { return n, nil }

// Actions only announces that there are some: node lists them.
func (agent) Actions() []model.Action[uint32, struct{}] {
	return []model.Action[uint32, struct{}]{{Name: "move", Do: func(n uint32) (uint32, messages, bool) { return n, nil, false }}}
}

func (a agent) Label(n uint32) string {
	if !a.g.named {
		return ""
	}
	a.g.mu.Lock()
	defer a.g.mu.Unlock()
	return a.g.labels[n]
}

// Present returns the data of the fakes, by their names.
func (a agent) Present(n uint32) any {
	a.g.mu.Lock()
	defer a.g.mu.Unlock()
	data := map[string]any{}
	for i, f := range a.g.rules.Table.Host.Fakes {
		data[f.Name] = f.Present(a.g.vertices[n].snapshot.data[i].Value)
	}
	return data
}

// node is the agent with its moves.
type node struct {
	model.Node
	g *graph
}

// ListOutcomes is called by package model in place of the actions.
func (n node) ListOutcomes(at model.Site, l model.Local) []model.Outcome {
	n.g.mu.Lock()
	defer n.g.mu.Unlock()
	from := l.State.(uint32)
	outcomes := at.Buffer[:0]
	for i, to := range n.g.edges(from) {
		move := model.Move{Kind: model.Act, Action: n.g.name(from, i), From: at.Self, To: at.Self}
		outcomes = append(outcomes, model.Outcome{Move: move, Next: model.Local{State: to}})
	}
	return outcomes
}
