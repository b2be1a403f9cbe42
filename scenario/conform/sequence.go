package conform

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// run is a path of the whole model. Its moves have the senders of model.System.DistinctSender.
type run struct {
	start int // an index into System.AllStarts
	moves []model.Move
}

// sequence is one agent's part of a run.
type sequence struct {
	run
	agent model.ID
	steps []step // the first is the beginning

	endsAtStrayTimer bool // see clock.strayIn
	lingers          bool // time passes after the node's Cleanup
}

// step is an event of a sequence.
type step struct {
	*transition
	taken  *result // by the run; nil if the run has the whole step, where the node crashes in it
	writes int     // of the node before its crash, if the event is torn
	end    int     // the moves of the run, up to and including this one
}

func (s sequence) last() step { return s.steps[len(s.steps)-1] }

// upTo returns the sequence that ends with the step at an index.
func (s sequence) upTo(i int) sequence {
	s.steps = slices.Clip(s.steps[:i+1])
	s.moves = s.moves[:s.last().end]
	return s
}

// begin returns an agent's part of the run without moves.
func (t *table) begin(id model.ID, start int) sequence {
	m := model.Move{Kind: model.Beginning, From: id, To: id}
	if value, isStarted := t.sys.AllStarts()[start][id]; isStarted {
		m.Body = value
	}
	first := step{transition: t.transition(t.state(stateKey{agent: id, incarnation: -1}, nil), event{Move: m})}
	first.taken = first.results[0] // the search of the model has made all starts
	return sequence{run: run{start: start}, agent: id, steps: []step{first}}
}

// partOf returns an agent's part of a run, as far as a node can be given that.
func (t *table) partOf(r run, id model.ID) sequence {
	s := t.begin(id, r.start)
	for i, m := range r.moves {
		if !isEventOf(id, m) {
			continue
		}
		next, isPossible := t.stepOf(s.last().taken.to, m)
		if !isPossible {
			break
		}
		next.end = i + 1
		s.steps = append(s.steps, next)
	}
	s.run = r
	return s
}

// isEventOf reports whether a move calls a handler of an agent. A recovery counts as a part of its
// restart.
func isEventOf(id model.ID, m model.Move) bool {
	return m.To == id && m.Kind.Handler() != "" && m.Kind != model.Recover
}

// stepOf returns the step for such a move. It returns false if a node has no event for the move.
func (t *table) stepOf(from *state, m model.Move) (_ step, isPossible bool) {
	if m.Kind == model.Restart && !model.InterruptsRestart(m.Action) {
		m.Action = "" // it says that the restart is slow
	}
	for _, e := range t.eventsOf(m) {
		made := t.transition(from, e)
		for _, r := range made.results {
			if r.move.Kind == m.Kind && r.move.Action == m.Action && r.move.Choice == m.Choice {
				return step{transition: made, taken: r, writes: r.writes}, true
			}
		}
	}
	return step{}, false
}

// eventsOf returns those that can have a move as a result.
func (t *table) eventsOf(m model.Move) (events []event) {
	e := event{Move: model.Move{Kind: m.Kind, From: model.VisibleSender(m.From, m.Body), To: m.To, Body: m.Body}, isTorn: isInterruption(m.Kind)}
	switch m.Kind {
	case model.PowerInterrupt, model.PowerInterruptAct:
		return nil
	case model.Act:
		e.Action = m.Action
	case model.Interrupt:
		e.Kind = model.Deliver
		if connection.IsSignal(m.Body) {
			e.Kind = model.Notice
		}
	case model.InterruptAct: // its Action also says where it is interrupted
		for _, a := range t.sys.Node(m.To).Actions() {
			if strings.HasPrefix(m.Action, a.Name) {
				e.Kind, e.Action = model.Act, a.Name
				events = append(events, e)
			}
		}
		return events
	}
	return []event{e}
}

// canTear reports whether a node can crash within a step.
func (s step) canTear() bool { return !s.isTorn && !s.Kind.Fault() && s.Kind != model.Beginning }

// torn returns the sequence in whose last step the node crashes after some writes. The model need
// not know of these writes.
func (t *table) torn(s sequence, writes int) sequence {
	last := s.last()
	last.transition = t.transition(last.from, event{Move: last.Move, isTorn: true})
	last.taken, last.writes = nil, writes
	s.steps = append(slices.Clone(s.steps[:len(s.steps)-1]), last)
	return s
}

// endsInProbe reports whether the sequence is a result of table.torn.
func (s sequence) endsInProbe() bool { return s.last().taken == nil }
