package explorer_test

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Partitions and time in the reference explorer.

// movesAndPostponed makes every move of a state, and separately those that have to wait for messages.
func (w world) movesAndPostponed(s *model.System) (moves, postponed []moved) {
	all := slices.Concat(w.agentMoves(s), w.cutMoves(s), w.ticks(s))
	arrives := func(m moved) bool {
		return (m.Move.Kind == model.Deliver || m.Move.Kind == model.Miss) && m.next.key(s) != w.key(s)
	}
	mustWait := s.TimersLast && (slices.ContainsFunc(all, arrives) || w.holdsTimers(s))
	if !mustWait {
		return all, nil
	}
	for _, m := range all {
		if m.Move.Kind == model.Tick || slices.Contains(m.Spends, model.Timeouts) {
			postponed = append(postponed, m)
		} else {
			moves = append(moves, m)
		}
	}
	return moves, postponed
}

// cutMoves makes the partitions, and the healings.
func (w world) cutMoves(s *model.System) (all []moved) {
	for i, c := range s.AllCuts() {
		kind, next := model.Heal, w
		next.moves, next.known = w.moves+1, new("")
		next.cuts, next.left = map[int]bool{}, maps.Clone(w.left)
		maps.Copy(next.cuts, w.cuts)
		delete(next.cuts, i)
		for _, a := range c.From {
			for _, b := range c.To {
				next.breakPair(s, a, b, cause{})
			}
		}
		if !w.cuts[i] {
			kind, next.cuts[i] = model.Partition, true
			next.left[model.Partitions]--
			next.loseOnCuts(s)
			if next.left[model.Partitions] < 0 || !s.Assumed(view{s: s, w: next}) {
				continue
			}
		}
		all = append(all, moved{Outcome: model.Outcome{Move: c.Move(kind)}, id: c.From[0], next: next})
	}
	return all
}

func (w world) isCut(s *model.System, m model.Message[any]) bool {
	for i := range w.cuts {
		c := s.AllCuts()[i]
		for _, from := range c.From {
			for _, to := range c.To {
				if from == m.From && to == m.To || !c.OneWay && from == m.To && to == m.From {
					return true
				}
			}
		}
	}
	return false
}

// loseOnCuts spares the messages of broken connections, which come first.
func (w *world) loseOnCuts(s *model.System) {
	if len(w.cuts) == 0 || s.Network != model.Bag && s.Network != model.TCP {
		return
	}
	spared := map[pairEnd]int{}
	for e, counts := range w.broken {
		for _, count := range counts {
			spared[e] += count
		}
	}
	w.inFlight = slices.DeleteFunc(slices.Clone(w.inFlight), func(m model.Message[any]) bool {
		spared[pairEnd{m.To, m.From}]--
		return w.isCut(s, m) && spared[pairEnd{m.To, m.From}] < 0
	})
}

func (v view) ActiveCuts() (cuts []model.Cut) {
	for i, c := range v.s.AllCuts() {
		if v.w.cuts[i] {
			cuts = append(cuts, c)
		}
	}
	return cuts
}

// ticks lets time pass, unless a countdown would then be later than the drift allows.
func (w world) ticks(s *model.System) []moved {
	if len(w.deadlines) == 0 {
		return nil
	}
	next := w
	next.moves, next.known = w.moves+1, new("")
	next.deadlines = map[[2]int]int{}
	for countdown, left := range w.deadlines {
		if left-1 < -s.Drift {
			return nil
		}
		next.deadlines[countdown] = left - 1
	}
	return []moved{{Outcome: model.Outcome{Move: model.Move{Kind: model.Tick, From: 1, To: 1}, Fair: true}, id: 1, next: next}}
}

// wind starts and stops the countdowns of an agent.
func (w *world) wind(s *model.System, id model.ID, t engine.Timing) {
	for i, c := range model.Countdowns(s.Node(id)) {
		deadlines := map[[2]int]int{}
		maps.Copy(deadlines, w.deadlines)
		if t.Stopped&(1<<i) != 0 {
			delete(deadlines, [2]int{int(id), i})
		} else if t.Started&(1<<i) != 0 {
			deadlines[[2]int{int(id), i}] = c.Ticks
		}
		w.deadlines = deadlines
	}
}

// isEarly says whether a move is the expiry of a countdown that has not reached its nominal end.
func (w world) isEarly(s *model.System, id model.ID, o model.Outcome) bool {
	for i := range model.Countdowns(s.Node(id)) {
		if slices.Contains(o.Spends, model.Due(i)) && w.deadlines[[2]int{int(id), i}] > 0 {
			return true
		}
	}
	return false
}

// classedMoves returns the moves of a state with their fairness classes, and further elements with the classes
// that are postponed there.
func (w world) classedMoves(s *model.System) (all []moved, moves []classed) {
	all, postponed := w.movesAndPostponed(s)
	for _, m := range all {
		moves = append(moves, classed{to: m.next.key(s), classes: classesOf(s, w, m), made: &m})
	}
	for _, m := range postponed {
		moves = append(moves, classed{to: w.key(s), postponed: classesOfMove(s, m)})
	}
	return all, moves
}
