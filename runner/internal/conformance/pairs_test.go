package conformance

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// In the model, a connection breaks at both ends at once. A real end can learn of it late, which a
// countdown or a second break can show. That is the only cause if two replays succeed: one of the
// whole run, with its clocks, in which each end is told by a move of its own; and one of each
// connection by itself, under all rules of the model.

// withLateEnds returns the system for the first replay.
func withLateEnds(sys model.System, nodes []durable) *model.System {
	sys.Network, sys.Lossy, sys.Budgets = model.Fifo, true, nil
	sys.Agents = slices.Clone(sys.Agents)
	for i, agent := range nodes {
		sys.Agents[i] = model.Of(lateListener{agent})
	}
	return &sys
}

// lateListener has an input in place of each notice.
type lateListener struct{ durable }

func noticeOf(peer model.ID) string { return fmt.Sprint("notice of ", peer) }

func (l lateListener) Actions() []model.Action[state, note] {
	actions := l.durable.Actions()
	for _, peer := range model.IDs(int(standIn)) {
		actions = append(actions, model.Action[state, note]{Name: noticeOf(peer), Kind: model.Input, Do: func(s state) (state, []message, bool) {
			next, sent := listener(l).Disconnected(s, model.Break{Peer: peer})
			return next, sent, peer != standIn || l.callsStandIn
		}})
	}
	return actions
}

// replayPairs returns an error unless each two agents have a run of the model in which they send
// and receive what their traces say of each other.
func replayPairs(sys *model.System, dir string, calls []*playedCall) error {
	all, err := stepsOf(sys, dir, calls)
	if err != nil {
		return err
	}
	pairs := [][2]model.ID{{1, 2}, {1, 3}, {2, 3}}
	if sys.Has(standIn) == nil {
		pairs = append(pairs, [2]model.ID{caller, standIn})
	}
	for _, ids := range pairs {
		pair := model.System{Name: "pair", Network: model.TCP, Restart: model.IDs(2), Budgets: sys.Budgets}
		var ends [2]int
		for i, id := range ids {
			steps := all[id-1]
			s := script{steps: steps, peer: ids[1-i], to: model.ID(2 - i)}
			node := model.Of(s)
			if model.Notice.Concerns(sys, id) {
				node = model.Of(listeningScript{s})
			}
			pair.Agents = append(pair.Agents, node)
			ends[i] = len(steps)
		}
		if err := finish(&pair, ends); err != nil {
			return fmt.Errorf("the connection %v: %w", ids, err)
		}
	}
	return nil
}

// finish searches for a state in which both scripts have ended, and nothing waits.
func finish(pair *model.System, ends [2]int) error {
	s, err := stepper.New(pair, 0)
	if err != nil {
		return err
	}
	start, err := s.Start()
	if err != nil {
		return err
	}
	visited := map[string]bool{}
	for stack := []stepper.State{start}; len(stack) > 0; {
		st := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		at := [2]int{s.Local(st, 1).State.(int), s.Local(st, 2).State.(int)}
		if slices.Contains(at[:], astray) {
			continue
		}
		waiting := notices(s, st)
		if at == ends && len(waiting)+len(st.Envelopes()) == 0 {
			return nil
		}
		key := fmt.Sprint(at, waiting, st.Envelopes())
		if visited[key] {
			continue
		}
		visited[key] = true
		choices, err := s.Moves(st)
		if err != nil {
			return err
		}
		for _, c := range choices {
			stack = append(stack, c.Next)
		}
	}
	return fmt.Errorf("none of the model's %d states is its end", len(visited))
}

// script is an agent that repeats a trace. Its state is the number of steps made, or astray.
type script struct {
	steps    []tracelog.Step
	peer, to model.ID // in the trace, and in the pair
}

const astray = -1

// name is that of a message. A call and its answers have no Ref.
type name struct {
	tracelog.Ref
	Body string
}

type reference = model.Message[name]

// advance makes the next step, if it fits.
func (s script) advance(at int, fits func(tracelog.Step) bool) (_ int, sent []reference) {
	if at == astray || at == len(s.steps) || !fits(s.steps[at]) {
		return astray, nil
	}
	for i, m := range s.steps[at].Sent {
		if m.To == s.peer {
			sent = append(sent, reference{To: s.to, Body: name{tracelog.Ref{Point: s.steps[at].Point, Index: i}, string(m.Body)}})
		}
	}
	return at + 1, sent
}

func (s script) isFromPeer(step tracelog.Step) bool {
	return step.Message != nil && step.Message.From == s.peer
}

func (s script) Fresh(model.ID, []model.ID, int) (int, []reference) {
	at, sent := s.advance(0, func(step tracelog.Step) bool { return step.Move == tracelog.Begin })
	return max(at, 0), sent // a kill can come before that step is traced
}

func (script) Persist(at int) int { return at }

func (s script) Restart(_ model.ID, _ []model.ID, _, at int) (int, []reference) {
	return s.advance(at, func(step tracelog.Step) bool { return tracelog.First(step.Move) })
}

func (s script) Receive(at int, m reference) (int, []reference) {
	return s.advance(at, func(step tracelog.Step) bool {
		if step.Move != tracelog.Deliver || !s.isFromPeer(step) {
			return false
		}
		hasOtherRef := step.Message.Ref != nil && *step.Message.Ref != m.Body.Ref
		return !hasOtherRef && string(step.Message.Body) == m.Body.Body
	})
}

func (s script) Actions() []model.Action[int, name] {
	return []model.Action[int, name]{{Name: "other", Kind: model.Input, Do: func(at int) (int, []reference, bool) {
		at, sent := s.advance(at, func(step tracelog.Step) bool { return !s.isFromPeer(step) && !tracelog.First(step.Move) })
		return at, sent, at != astray
	}}}
}

type listeningScript struct{ script }

func (s listeningScript) Disconnected(at int, _ model.Break) (int, []reference) {
	return s.advance(at, func(step tracelog.Step) bool { return step.Move == machine.NoticeMove && s.isFromPeer(step) })
}
