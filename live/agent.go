package live

import "github.com/caulk-go/caulk/model"

// Agent returns the behaviour of one agent. It can be used for any number of agents.
func (n *Nodes[N, M]) Agent() model.Node { return node[N, M]{model.Of(agent[N, M]{n}), n} }

// node is an agent whose optional methods depend on the adapter.
type node[N, M any] struct {
	model.Node
	nodes *Nodes[N, M]
}

// Persists implements model.Node.
func (a node[N, M]) Persists() bool { return a.nodes.adapter.Restart != nil }

// CanInterrupt implements model.Node.
func (a node[N, M]) CanInterrupt() bool { return a.nodes.adapter.Writes != nil }

// Buffers implements model.Node.
func (a node[N, M]) Buffers() bool { return a.Persists() && a.nodes.adapter.PowerFailure != nil }

// CanLabel implements model.Node.
func (a node[N, M]) CanLabel() bool { return a.nodes.adapter.Label != nil }

// Label implements model.Node.
func (a node[N, M]) Label(state any) (label string, ok bool) {
	if !a.CanLabel() {
		return "", false
	}
	return a.nodes.adapter.Label(a.nodes.Of(state)), true
}

type agent[N, M any] struct{ nodes *Nodes[N, M] }

func (a agent[N, M]) Fresh(self model.ID, population []model.ID, _ int) (State[N], []model.Message[M]) {
	return a.nodes.step(State[N]{}, input{cause: begins, self: self, count: len(population)})
}

func (a agent[N, M]) Receive(s State[N], m model.Message[M]) (State[N], []model.Message[M]) {
	return a.nodes.step(s, input{cause: receives, self: m.To, from: m.From, body: a.nodes.encode(m.Body)})
}

func (a agent[N, M]) Actions() (actions []model.Action[State[N], M]) {
	action := func(name string, kind model.ActionKind, fair bool, in input, enabled func(s State[N]) bool) {
		actions = append(actions, model.Action[State[N], M]{Name: name, Kind: kind, Fair: fair, Do: func(s State[N]) (State[N], []model.Message[M], bool) {
			if !enabled(s) {
				return s, nil, false
			}
			next, sent := a.nodes.step(s, in)
			return next, sent, true
		}})
	}
	for i, own := range a.nodes.adapter.Actions {
		action(own.Name, own.Kind, own.Fair, input{cause: acts, index: i}, func(s State[N]) bool {
			return own.When == nil || own.When(a.nodes.Of(s))
		})
	}
	loop := a.nodes.adapter.Loop
	if !loop.Split {
		return actions
	}
	for i, step := range loop.Steps {
		action(step.Name, model.Step, true, input{cause: loops, index: i}, func(s State[N]) bool {
			return s.Step == i && (i > 0 || loop.When(a.nodes.Of(s)))
		})
	}
	return actions
}

func (a agent[N, M]) Present(s State[N]) any { return a.nodes.present(s) }

// Persist returns the complete state, because Adapter.Restart chooses what is on disk.
func (a agent[N, M]) Persist(s State[N]) State[N] { return s }

func (a agent[N, M]) Restart(self model.ID, population []model.ID, _ int, kept State[N]) (State[N], []model.Message[M]) {
	return a.nodes.step(kept, input{cause: restarts, self: self, count: len(population)})
}

func (a agent[N, M]) PowerFailure(s State[N]) []State[N] {
	synced, _ := a.nodes.step(s, input{cause: losesPower})
	return []State[N]{synced}
}
