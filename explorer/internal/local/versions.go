package local

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// Versions records what the two versions of a rolling upgrade do. It sees each transition when that
// is computed, so it also has those that a sweep does not store in the table. Its unexported
// methods do nothing if it is nil.
type Versions struct {
	Steps    map[VersionStep]bool
	Arrivals map[Arrival]bool

	isOld [][]bool // by agent and state

	// These are nil unless the system has a property of moves. See Table.LookAlike.
	lookalikes  [][]uint32          // by agent and state: the first state with the same appearance
	appearances []map[string]uint32 // by agent: the first state with each appearance
}

// VersionStep is a move of an agent, or its start, without its states.
type VersionStep struct {
	*Effect
	Agent   int      // its index
	IsOld   bool     // the older version has produced the effect
	IsStart bool     // the effect has only Sent
	Sender  model.ID // of the message of the move; 0 if there is none, or its sender is hidden
}

// Arrival is the delivery of a message to one version of its receiver.
type Arrival struct {
	Message uint32
	IsOld   bool
}

func newVersions(sys *model.System) *Versions {
	if sys.Agents[0].Versions() == nil {
		return nil
	}
	v := &Versions{Steps: map[VersionStep]bool{}, Arrivals: map[Arrival]bool{}, isOld: make([][]bool, len(sys.Agents))}
	if slices.ContainsFunc(sys.Properties, func(p model.Property) bool { return p.Kind == model.KindStep }) {
		v.lookalikes = make([][]uint32, len(sys.Agents))
		for range sys.Agents {
			v.appearances = append(v.appearances, map[string]uint32{})
		}
	}
	return v
}

// addState must be called for each new state of an agent, in the order of their numbers.
func (v *Versions) addState(t *Table, agent int, state uint32) {
	if v == nil {
		return
	}
	id, bytes := model.ID(agent+1), t.Agents[agent].States[state].Bytes
	v.isOld[agent] = append(v.isOld[agent], version.IsOld(t.Caller.Local(id, bytes).State))
	if v.lookalikes == nil {
		return
	}
	appearance := t.Caller.Appearance(id, bytes)
	first, isKnown := v.appearances[agent][appearance]
	if !isKnown {
		first = state
		v.appearances[agent][appearance] = state
		t.bytes += len(appearance)
	}
	v.lookalikes[agent] = append(v.lookalikes[agent], first)
}

func (v *Versions) addStart(agent int, state uint32, e *Effect) {
	if v != nil {
		v.Steps[VersionStep{Effect: e, Agent: agent, IsOld: v.isOld[agent][state], IsStart: true}] = true
	}
}

// addTransition records a move. message is -1 for an own move.
func (v *Versions) addTransition(t *Table, agent, message int, tr Transition) {
	if v == nil {
		return
	}
	step := VersionStep{Effect: tr.Effect, Agent: agent, IsOld: v.isOld[agent][tr.Next]}
	if message >= 0 {
		step.Sender = t.Messages[message].From
	}
	v.Steps[step] = true
	if tr.Kind == model.Deliver {
		v.Arrivals[Arrival{Message: uint32(message), IsOld: step.IsOld}] = true
	}
}

// LookAlike reports whether a move between two states of an agent is no change for a property of
// moves. In a rolling upgrade, different states can look alike, such as an old one and the new one
// that it becomes.
func (t *Table) LookAlike(agent int, x, y uint32) bool {
	if x == y || t.Versions == nil || t.Versions.lookalikes == nil {
		return x == y
	}
	first := t.Versions.lookalikes[agent]
	return first[x] == first[y]
}
