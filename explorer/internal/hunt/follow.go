package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// Follow makes those moves of a script that are possible, from each start, and evaluates the properties on the way. So whatever it finds
// is true of this system, wherever the script comes from. If the script delivers a message twice, Follow duplicates it, where the system can.
// A lasso counts only if all of it is possible, and is a fair run. Otherwise,
// some fair runs continue from its path. They suspect no stall.
func Follow(s *search.Search, script Script, shifts bool) error {
	return run(s, func(h *hunter) (err error) {
		if script.lasso != nil || script.endsOnCycle {
			if h.runs, err = newFairRuns(h, Options{Shift: shifts}); err != nil {
				return err
			}
		}
		for i := range h.starts {
			h.Walks++
			p := h.start((script.start + i) % len(h.starts))
			if err := h.follow(p, script); err != nil {
				return err
			}
			if err := h.closeCycle(p.trail, script); err != nil {
				return err
			}
			if err := h.continueFrom(p.trail, script.property); err != nil {
				return err
			}
		}
		return nil
	})
}

// closeCycle looks for a fair cycle among the states of a path, if its script promises one.
func (h *hunter) closeCycle(path *trail, script Script) error {
	if !script.endsOnCycle {
		return nil
	}
	r := h.runs
	g := r.goals[slices.IndexFunc(r.goals, func(g *goal) bool { return g.Name == script.property })]
	t, err := r.follow(g, path.start, r.pathOf(path).Moves)
	if err != nil || t.isOver || t.due < 0 {
		return err
	}
	found, err := t.cycleAmong(t.recent)
	if found != nil {
		err = r.report(t, found)
	}
	if err != nil {
		return err
	}
	return h.poll()
}

// continueFrom samples fair runs for a property, from the states of a path.
func (h *hunter) continueFrom(path *trail, name string) error {
	const samples = 16
	if h.runs == nil {
		return nil
	}
	for _, g := range h.runs.goals {
		g.isSuspected = true
		for n := 0; n < samples && g.Name == name; n++ {
			h.runs.rounds++
			if err := h.runs.sample(g, path); err != nil {
				return err
			}
			if err := h.poll(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (h *hunter) follow(p *position, script Script) error {
	for cues := h.cuesFor(script); h.visit(p); {
		var all []global.Move
		err := h.at(p, func() (err error) {
			all, err = h.Sys.Moves(p.State) // a loop can need moves that change nothing
			return err
		})
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(all, func(m global.Move) bool { return !m.Fault && h.leaves(&p.State, m) }) {
			h.judgeEnd(p)
		}
		next := -1
		for ; next < 0 && len(cues) > 0; cues = cues[1:] {
			next = slices.IndexFunc(all, func(m global.Move) bool { return cues[0].names(h.Sys, m) })
			if script.lacksEnds {
				if first := h.reconnectBefore(all, next, cues, script.isAtOnce); first >= 0 {
					next = first
					break // the cue stays for the next state
				}
			}
			if next >= 0 || !script.clearsWay {
				continue
			}
			next = slices.IndexFunc(all, func(m global.Move) bool { return h.canBlock(m, cues[0]) && h.leaves(&p.State, m) })
			if next >= 0 {
				break // the cue stays for the next state
			}
		}
		if next < 0 || h.IsOver() {
			h.checkLasso(p, script)
			break
		}
		h.advance(p, all[next])
		if err := h.poll(); err != nil {
			return err
		}
	}
	return h.poll()
}

// reconnectBefore returns the index of a reconnect that the first of some cues needs, or -1: its agent
// would wait for a message, or send one, on a broken connection. named is the index of the cue's own
// move, or -1. An agent stays on a connection whose next message a cue delivers, unless the cues are of the limit 0.
func (h *hunter) reconnectBefore(all []global.Move, named int, cues []cue, isAtOnce bool) int {
	return slices.IndexFunc(all, func(m global.Move) bool {
		if isAtOnce { // the messages of a broken connection can keep the timer of any agent waiting
			return m.Kind == model.Reconnect && (m.Agent == cues[0].agent || h.Sys.Model.TimersLast)
		}
		if m.Kind != model.Reconnect || m.Agent != cues[0].agent || h.Sys.Connections.SignalOf(uint32(m.Message)) != connection.Leave {
			return false
		}
		peer := h.Sys.Messages[m.Message].From
		if named < 0 && (cues[0].kind != model.Deliver || cues[0].from != peer && cues[0].from != 0) {
			return false
		}
		if named >= 0 && !slices.ContainsFunc(all[named].Sent, func(sent uint32) bool { return h.Sys.Messages[sent].To == peer }) {
			return false
		}
		isAwaited := func(other global.Move) bool {
			isOnLink := other.Kind == model.Deliver && other.Agent == m.Agent && h.Sys.Messages[other.Message].From == peer
			return isOnLink && slices.ContainsFunc(cues, func(c cue) bool { return c.names(h.Sys, other) })
		}
		return !slices.ContainsFunc(all, isAwaited)
	})
}

// canBlock reports whether a move delivers a message that the move of a cue may be waiting for: one
// that is ahead in its queue or, if timers expire last, any.
func (h *hunter) canBlock(m global.Move, c cue) bool {
	if m.Kind != model.Deliver {
		return false
	}
	if c.kind != model.Deliver {
		return h.Sys.Model.TimersLast
	}
	hasSameSender := c.from == 0 || h.Sys.Messages[m.Message].From == c.from
	return h.Sys.Model.Network.Ordered() && m.Agent == c.agent && hasSameSender
}

// cuesFor returns the cues of a script, with a duplicate before each that leaves a copy, if the system needs that.
func (h *hunter) cuesFor(script Script) (cues []cue) {
	needsDuplicates := h.Sys.Model.Network != model.Set && script.lasso == nil
	for _, c := range script.cues {
		if c.leavesCopy && needsDuplicates {
			cues = append(cues, cue{kind: model.Duplicate, agent: c.agent, from: c.from, body: c.body})
		}
		cues = append(cues, c)
	}
	return cues
}

// checkLasso records the lasso of a script, if the path to a position has all its moves, and violates its property here, too.
// Other budgets enable other moves, so the run need not be fair any more.
func (h *hunter) checkLasso(p *position, script Script) {
	i := slices.IndexFunc(h.Checker.Properties, func(q property.Property) bool { return q.Name == script.property })
	if script.lasso == nil || i < 0 || int(p.trail.length) != len(script.cues) {
		return
	}
	lasso := *script.lasso
	lasso.Path = h.pathOf(p.trail)
	if h.replays(&h.Checker.Properties[i], &lasso) {
		h.Checker.Properties[i].Lasso = &lasso
	}
}
