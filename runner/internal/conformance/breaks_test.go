package conformance

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Traces have no disconnects and no reconnects, so the replay guesses them. It makes each as late as
// possible: before a step for which the agent must be on another connection. A guess is a move of the
// model, so a missing one can only make the replay fail.

// guesses returns a moment, and then those after the hidden moves that the next step of an agent can need.
func (r *replayer) guesses(m moment, agent model.ID) []moment {
	all := []moment{m}
	if r.System().Network != model.TCP {
		return all
	}
	for _, peer := range r.System().Population() {
		for i := 0; i < len(all) && peer != agent; i++ {
			for _, c := range r.hiddenMoves(all[i], agent, peer) {
				next := m
				next.State = c.Next
				if !slices.ContainsFunc(all, func(known moment) bool { return known.Equal(c.Next) }) {
					all = append(all, next)
				}
			}
		}
	}
	return all
}

// hiddenMoves returns the moves with a connection that can help the next step of an agent.
func (r *replayer) hiddenMoves(m moment, agent, peer model.ID) (all []stepper.Choice) {
	index := m.made[agent-1]
	step := r.steps[agent-1][index]
	isFromPeer := step.Message != nil && step.Message.From == peer
	isNotice := isFromPeer && step.Move == machine.NoticeMove
	isUntold := !r.listens(agent)
	sendsUntold := isUntold && r.reaches(agent, index, peer)
	receivesUntold := isUntold && isFromPeer
	canMoveOn := isNotice || sendsUntold || tracelog.First(step.Move)
	canBreak := canMoveOn && r.canUseBreak(m, agent, peer)
	if isNotice || sendsUntold || receivesUntold || canBreak {
		all = r.reconnects(m.State, agent, peer)
	}
	lacksBreak := isNotice && behind(m.State, agent, peer) == 0
	if !canBreak && !lacksBreak {
		return all
	}
	all = append(all, r.disconnects(m.State, agent, peer)...)
	// A peer that is behind could be the first again and again, and would have no more notices for it.
	if behind(m.State, peer, agent) == 0 {
		all = append(all, r.disconnects(m.State, peer, agent)...)
	}
	return all
}

// canUseBreak reports whether one more break would lose a message to or from a listener, or explain
// a later notice of the peer.
func (r *replayer) canUseBreak(m moment, agent, peer model.ID) bool {
	if !r.listens(agent) && !r.listens(peer) {
		return false
	}
	in, out := m.Connections(agent, peer), m.Connections(peer, agent)
	notices, _ := r.noticesBefore(m, peer, agent, len(r.steps[peer-1]))
	limit, _ := r.System().Behind()
	most := max(1, limit) // with the limit 0, one notice can wait
	return in[len(in)-1]+out[len(out)-1] > 0 || behind(m.State, peer, agent) < min(notices, most)
}

func (r *replayer) listens(id model.ID) bool { return model.Notice.Concerns(r.System(), id) }

// behind returns the number of breaks that an agent has not noticed on its connection to a peer.
func behind(st stepper.State, agent, peer model.ID) int { return len(st.Connections(agent, peer)) - 1 }

// reconnects returns the moves by which an end passes a connection without a notice.
func (r *replayer) reconnects(st stepper.State, agent, peer model.ID) []stepper.Choice {
	if behind(st, agent, peer) == 0 {
		return nil
	}
	choices, _ := r.Make(st, model.Reconnect, agent, nil) // it calls no handler
	return slices.DeleteFunc(choices, func(c stepper.Choice) bool { return c.Move.From != peer || c.Move.Body == any(connection.Drain) })
}

// disconnects returns the moves that break a connection so that an agent is the first to notice it.
func (r *replayer) disconnects(st stepper.State, agent, peer model.ID) []stepper.Choice {
	choices, _ := r.Make(st, model.Disconnect, agent, nil) // it calls no handler
	envelopes := st.Envelopes()
	head := slices.IndexFunc(envelopes, func(e call.Envelope) bool { return e.From == peer && e.To == agent })
	if head >= 0 {
		ofMessage, _ := r.Make(st, model.Disconnect, agent, &envelopes[head])
		choices = append(choices, ofMessage...)
	}
	return slices.DeleteFunc(choices, func(c stepper.Choice) bool { return c.Move.From != peer })
}

// leaveBroken moves each agent without the method Disconnected to its latest connections, as every
// fair run does. It returns an error if another agent still waits for a notice.
func (r *replayer) leaveBroken(st stepper.State) (stepper.State, error) {
	for _, agent := range r.System().Population() {
		for _, peer := range r.System().Population() {
			for behind(st, agent, peer) > 0 {
				choices := r.reconnects(st, agent, peer)
				if r.listens(agent) || len(choices) == 0 {
					return st, fmt.Errorf("agent %d never notices a break of its connection to agent %d", agent, peer)
				}
				st = choices[0].Next
			}
		}
	}
	return st, nil
}
