package local

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// Connections contains the rules of model.Break. It is a part of the Environment, with one slot for
// each End: 1 while a notice waits there, and otherwise 0.
//
// Its signals are messages of the table, so a handler is called for a notice only in the states in
// which one waits. Its methods take the slots of the Environment, and the local states of all agents.
type Connections struct {
	Ends []End

	table   *Table
	indexes [][]int // by agent and peer: the index in Ends; nil for an agent that is never told
}

// End is an agent's end of its connection to a peer. Both are indexes.
type End struct {
	Agent, Peer int
	Slot        int

	in, out int // the queues
	signals [connection.Signals]uint32
}

// newConnections adds its slots to those of an environment.
func newConnections(t *Table, env *Environment) *Connections {
	c := &Connections{table: t, indexes: make([][]int, len(t.Agents))}
	for agent := range t.Agents {
		if !model.Notice.Concerns(t.Model, model.ID(agent+1)) {
			continue
		}
		for peer := range t.Agents {
			c.indexes[agent] = append(c.indexes[agent], len(c.Ends))
			if peer != agent {
				c.Ends = append(c.Ends, End{Agent: agent, Peer: peer, Slot: len(env.Limits)})
				env.Limits = append(env.Limits, 1)
			}
		}
	}
	return c
}

func (e *End) ids() (agent, peer model.ID) { return model.ID(e.Agent + 1), model.ID(e.Peer + 1) }

// Signal returns the message of a signal to the end.
func (e *End) Signal(s connection.Signal) uint32 { return e.signals[s] }

// learnSignals gives numbers to all signals, before any message has one.
func (c *Connections) learnSignals() (err error) {
	t := c.table
	for i := range c.Ends {
		e := &c.Ends[i]
		agent, peer := e.ids()
		e.in = t.queueBetween(ends{peer, agent})
		e.out = t.queueBetween(ends{agent, peer})
		for s := range e.signals {
			e.signals[s], err = t.learn(t.Caller.Signal(peer, agent, connection.Signal(s)))
			if err != nil {
				return err
			}
		}
	}
	t.Signals = len(t.Messages)
	return nil
}

// IsSignal reports whether a message of the table is a connection.Signal.
func (t *Table) IsSignal(message uint32) bool { return int(message) < t.Signals }

// EndOf returns the end of an agent, or nil if that agent is never told of this peer.
func (c *Connections) EndOf(agent, peer int) *End {
	if c.indexes[agent] == nil || agent == peer {
		return nil
	}
	return &c.Ends[c.indexes[agent][peer]]
}

func (c *Connections) state(states []uint32, agent int) *State {
	return &c.table.Agents[agent].States[states[agent]]
}

// isUp reports whether an end has a connection on which its agent can send.
func (c *Connections) isUp(e *End, slots, states []uint32) bool {
	return slots[e.Slot] == 0 && c.reaches(e, slots, states)
}

func (c *Connections) reaches(e *End, slots, states []uint32) bool {
	agent, peer := e.ids()
	isCut := c.table.Env.Severs(slots, agent, peer) || c.table.Env.Severs(slots, peer, agent)
	return !isCut && c.state(states, e.Peer).Runs()
}

// WithSignals takes the first message of each queue, and returns all that can have moves. It modifies
// its argument.
func (c *Connections) WithSignals(heads, slots, states []uint32) []uint32 {
	count := len(heads)
	for i := range c.Ends {
		e := &c.Ends[i]
		first := slices.IndexFunc(heads[:count], func(m uint32) bool { return int(c.table.QueueOf[m]) == e.in })
		switch {
		case slots[e.Slot] != 0:
			heads = append(heads, e.signals[connection.Notice])
			if first >= 0 {
				heads[first] = e.signals[connection.Held]
			}
		case first < 0 && c.state(states, e.Agent).Listens && c.isUp(e, slots, states):
			heads = append(heads, e.signals[connection.Idle])
		}
	}
	return heads
}

// HoldsMessages reports whether, by a result of WithSignals, a message waits behind a notice. Timers
// that expire last wait for that message, although they wait for no notice. If the agent can refuse
// messages, nothing says yet that this one can be delivered.
func (c *Connections) HoldsMessages(heads []uint32) bool {
	return slices.ContainsFunc(c.Ends, func(e End) bool {
		return slices.Contains(heads, e.signals[connection.Held]) && !c.table.Model.Agents[e.Agent].CanRefuse()
	})
}

// CanBreak reports whether a move with this effect breaks connections.
func (e *Effect) CanBreak() bool { return e.Fault || e.Kind == model.Recover }

// Apply changes the notices as a move does, and calls lose for each queue whose messages a break
// loses. states are those after the move.
func (c *Connections) Apply(slots, states []uint32, m Move, lose func(queue int)) {
	if m.Kind == model.Notice {
		slots[c.EndOf(m.Agent, int(c.table.Messages[m.Message].From-1)).Slot] = 0
	}
	if !m.CanBreak() {
		return
	}
	for i := range c.Ends {
		e := &c.Ends[i]
		if c.Breaks(m, e) && c.state(states, e.Agent).Listens {
			slots[e.Slot] = 1
			lose(e.in)
			lose(e.out)
		}
		if e.Agent != m.Agent || !m.ReplacesProcess() {
			continue
		}
		dialsInVain := c.state(states, e.Agent).Listens && !c.reaches(e, slots, states)
		if !dialsInVain {
			slots[e.Slot] = 0
		}
	}
}

// ReplacesProcess reports whether a move ends the process of its agent, or begins a new one.
func (e *Effect) ReplacesProcess() bool { return e.Fate == model.BreaksAll || e.Kind == model.Recover }

// Breaks reports whether a move that CanBreak breaks the connection of an end.
func (c *Connections) Breaks(m Move, e *End) bool {
	switch {
	case m.Kind.Global():
		cut := c.table.Env.cuts[m.Cut-1]
		agent, peer := e.ids()
		return cut.Severs(agent, peer) || cut.Severs(peer, agent)
	case m.ReplacesProcess():
		return m.Agent == e.Agent || m.Agent == e.Peer
	}
	queue := c.table.Messages[m.Message].Queue // it is a drop or a disconnect
	return queue == e.in || queue == e.out
}

// LosesSent reports whether a message is lost because its sender has no connection. The slots and
// the states are those after the move that sends it.
func (c *Connections) LosesSent(slots, states []uint32, message uint32) bool {
	m := &c.table.Messages[message]
	e := c.EndOf(int(m.From-1), int(m.To-1))
	return e != nil && c.state(states, e.Agent).Listens && !c.isUp(e, slots, states)
}

// KnownNotices calls f for each known move that tells an agent of a break.
func (t *Table) KnownNotices(f func(agent, peer model.ID, hasEffect bool)) {
	for a := range t.Agents {
		for state := range t.Agents[a].States {
			t.Agents[a].States[state].Received(func(message uint32, moves []Transition) {
				for i := range moves {
					tr := &moves[i]
					if tr.Kind != model.Notice {
						continue
					}
					isSeen := tr.Number != Unseen
					hasEffect := tr.Next != uint32(state) || len(tr.Sent) > 0 || tr.Timing.Started != 0 || isSeen
					f(model.ID(a+1), t.Messages[message].From, hasEffect)
				}
			})
		}
	}
}
