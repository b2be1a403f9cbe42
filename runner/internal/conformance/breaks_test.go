package conformance

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Traces have no disconnects, so the replay guesses them. It makes each as late as possible: before
// a notice, or before an agent without the method sends on the next connection.

// withDisconnects returns a moment, and those after the disconnects that a step can need.
func (r *replayer) withDisconnects(st moment, step tracelog.Step) []moment {
	all := []moment{st}
	for _, peer := range r.System().Population() {
		isTold := step.Move == machine.NoticeMove && r.listens(step.Agent) && step.Message.From == peer
		sends := slices.ContainsFunc(step.Sent, func(s tracelog.Sent) bool { return s.To == peer })
		sendsUntold := sends && !r.listens(step.Agent) && r.listens(peer)
		if !isTold && !sendsUntold {
			continue
		}
		for _, m := range all {
			if choices := r.disconnects(m.State, step.Agent, peer); len(choices) > 0 {
				m.State = choices[0].Next
				all = append(all, m)
			}
		}
	}
	return all
}

func (r *replayer) listens(id model.ID) bool { return model.Notice.Concerns(r.System(), id) }

// disconnects returns the moves that break the connection of two agents. They have the same result.
func (r *replayer) disconnects(st stepper.State, a, b model.ID) (all []stepper.Choice) {
	envelopes := st.Envelopes()
	for _, ends := range [][2]model.ID{{a, b}, {b, a}} {
		from, to := ends[0], ends[1]
		choices, _ := r.Make(st, model.Disconnect, to, nil) // it calls no handler
		if i := slices.IndexFunc(envelopes, func(e call.Envelope) bool { return e.From == from && e.To == to }); i >= 0 {
			ofMessage, _ := r.Make(st, model.Disconnect, to, &envelopes[i])
			choices = append(choices, ofMessage...)
		}
		all = append(all, slices.DeleteFunc(choices, func(c stepper.Choice) bool { return c.Move.From != from })...)
	}
	return all
}

// notices returns the labels of the notices that wait.
func notices(s *stepper.Stepper, st stepper.State) (labels []string) {
	for _, id := range s.System().Population() {
		choices, _ := s.Make(st, model.Notice, id, nil) // the step of the notice returns the error
		for _, c := range choices {
			labels = append(labels, c.Move.Label())
		}
	}
	return labels
}

// checkAwaited returns an error if a message is lost that a later step receives. That ends a wrong
// guess early.
func (r *replayer) checkAwaited(st stepper.State, made [standIn]int) error {
	inFlight := st.Envelopes()
	for i, steps := range r.steps {
		for _, step := range steps[made[i]:] {
			m := step.Message
			if step.Move != tracelog.Deliver || m.Ref == nil { // calls and their answers have none
				continue
			}
			isUnsent := slices.ContainsFunc(r.steps[m.From-1][made[m.From-1]:], func(s tracelog.Step) bool { return s.Point == m.Ref.Point })
			if !isUnsent && !slices.Contains(inFlight, call.Envelope{From: m.From, To: step.Agent, Body: string(m.Body)}) {
				return fmt.Errorf("it loses %s", r.describe(m))
			}
		}
	}
	return nil
}
