package explorer_test

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// The rules of model.Break in the reference explorer.

func (m moved) isHandled() bool { return m.Move.Kind == model.Deliver || m.Move.Kind == model.Notice }

func (w world) runs(id model.ID) bool { return !w.agents[id-1].Crashed && !w.agents[id-1].Down }

func (w world) listens(s *model.System, id model.ID) bool {
	return model.Notice.Concerns(s, id) && w.runs(id)
}

// isHeld reports whether the receiver of a message must first be told of a break.
func (w world) isHeld(m model.Message[any]) bool { return w.untold[[2]model.ID{m.To, m.From}] }

// connected returns those of some messages whose senders have a connection, or cannot tell.
func (w world) connected(s *model.System, sent []model.Message[any]) []model.Message[any] {
	return slices.DeleteFunc(slices.Clone(sent), func(m model.Message[any]) bool {
		back := model.Message[any]{From: m.To, To: m.From}
		isDown := w.isHeld(back) || w.isCut(s, m) || w.isCut(s, back) || !w.runs(m.To)
		return w.listens(s, m.From) && isDown
	})
}

// connectionMoves makes the moves of a kind with the connections of an agent.
func (w world) connectionMoves(s *model.System, kind model.MoveKind, id model.ID) (all []moved) {
	for _, peer := range s.Population() {
		if peer == id || !w.listens(s, id) {
			continue
		}
		isUntold := w.untold[[2]model.ID{id, peer}]
		hasMail := slices.ContainsFunc(w.inFlight, func(m model.Message[any]) bool { return m.From == peer && m.To == id })
		canSend := len(w.connected(s, []model.Message[any]{{From: id, To: peer}})) > 0
		for signal, isPresent := range []bool{
			connection.Notice: isUntold,
			connection.Idle:   canSend && !hasMail,
			connection.Held:   isUntold && hasMail,
		} {
			if !isPresent {
				continue
			}
			about := model.Message[any]{From: peer, To: id, Body: connection.Signal(signal)}
			for _, m := range w.outcomes(s, kind, id, &about, w.inFlight) {
				m.by = peer
				all = append(all, m)
			}
		}
	}
	return all
}

// reconnect applies the move of an agent to the connections.
func (w *world) reconnect(s *model.System, m model.Move) {
	told := s.Population() // the peers about which the agent needs no notice any more
	switch m.Kind {
	case model.Deliver, model.Act, model.Miss, model.Duplicate:
		return
	case model.Drop, model.Disconnect:
		w.breakAll(s, []model.ID{m.From}, []model.ID{m.To})
		return
	case model.Notice:
		told = []model.ID{m.From}
	default:
		w.breakAll(s, s.Population(), []model.ID{m.To})
	}
	w.untold = maps.Clone(w.untold)
	for _, peer := range told {
		delete(w.untold, [2]model.ID{m.To, peer})
		isReached := len(w.connected(s, []model.Message[any]{{From: m.To, To: peer}})) > 0
		if m.Kind != model.Notice && !isReached { // a new process dials in vain
			w.breakAll(s, []model.ID{m.To}, []model.ID{peer})
		}
	}
}

// breakAll breaks each connection between two groups of agents.
func (w *world) breakAll(s *model.System, these, those []model.ID) {
	tell := func(agent, peer model.ID) {
		if agent == peer || !w.listens(s, agent) {
			return
		}
		untold := map[[2]model.ID]bool{{agent, peer}: true}
		maps.Copy(untold, w.untold)
		w.untold = untold
		w.inFlight = slices.DeleteFunc(slices.Clone(w.inFlight), func(m model.Message[any]) bool {
			return lost(model.TCP, model.Move{Kind: model.Disconnect, From: peer, To: agent}, m)
		})
	}
	for _, a := range these {
		for _, b := range those {
			tell(a, b)
			tell(b, a)
		}
	}
}
