package local

import "github.com/caulk-go/caulk/model"

// VersionStep is a move of an agent in a rolling upgrade, or its start. The table records each when
// it is computed, so it also has those whose transitions a sweep does not store.
type VersionStep struct {
	*Effect
	Agent   int      // its index
	IsOld   bool     // the older version has produced the effect
	IsStart bool     // the effect has only Sent and Timing
	Sender  model.ID // of the message of the move; 0 if there is none, or its sender is hidden
}

// addVersionStep records a move in a rolling upgrade. message is -1 for an own move.
func (t *Table) addVersionStep(agent, message int, tr Transition) {
	if t.VersionSteps == nil {
		return
	}
	step := VersionStep{Effect: tr.Effect, Agent: agent, IsOld: t.Agents[agent].States[tr.Next].IsOld}
	if message >= t.Signals {
		step.Sender = t.Messages[message].From
	}
	t.VersionSteps[step] = true
}

// addVersionStart is addVersionStep for the start of an agent.
func (t *Table) addVersionStart(agent int, state uint32, e *Effect) {
	if t.VersionSteps != nil {
		t.VersionSteps[VersionStep{Effect: e, Agent: agent, IsOld: t.Agents[agent].States[state].IsOld, IsStart: true}] = true
	}
}
