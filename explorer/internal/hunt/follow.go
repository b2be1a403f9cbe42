package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Script is a path in terms that depend neither on a search nor on the setting of its system.
type Script struct {
	cues     []cue
	property string          // of the lasso
	lasso    *property.Lasso // nil for a finite path
}

// Len returns the number of moves.
func (s Script) Len() int { return len(s.cues) }

// cue names a move.
type cue struct {
	kind   model.MoveKind
	agent  int
	action string
	choice string
	from   model.ID // of the message; 0 if the system does not tell its senders apart
	body   string
}

func cueOf(sys global.System, m global.Move) cue {
	c := cue{kind: m.Kind, agent: m.Agent, action: m.Action, choice: m.Choice}
	if m.Message >= 0 {
		c.from = sys.Messages[m.Message].From
		c.body = canonical.Format(sys.Caller.Body(sys.Messages[m.Message].Body))
	}
	return c
}

func (c cue) names(sys global.System, m global.Move) bool {
	if m.Kind != c.kind || m.Agent != c.agent || m.Action != c.action || m.Choice != c.choice {
		return false
	}
	other := cueOf(sys, m)
	return other.body == c.body && (other.from == c.from || other.from == 0 || c.from == 0)
}

// ScriptOf returns the path with which a search has violated or reached a property.
func ScriptOf(s *search.Search, i int) Script {
	p := &s.Checker.Properties[i]
	return Script{cuesOf(s.Sys, s.PathOf(i).Moves), p.Name, p.Lasso}
}

// ScriptOfPanic returns the path on which a handler has panicked in a search.
func ScriptOfPanic(s *search.Search) Script {
	if s.Starts == nil {
		return Script{}
	}
	return Script{cues: cuesOf(s.Sys, append(s.PathToPanic().Moves, s.Panic.Move))}
}

func cuesOf(sys global.System, moves []global.Move) (cues []cue) {
	for _, m := range moves {
		cues = append(cues, cueOf(sys, m))
	}
	return cues
}

// Follow makes those moves of a script that are possible, from each start, and evaluates the properties on the way. So whatever it finds
// is true of this system, wherever the script comes from. A lasso counts only if all of it is possible, and is a fair run. Otherwise,
// some fair runs continue from its path. They suspect no stall.
func Follow(s *search.Search, script Script, shifts bool) error {
	return run(s, func(h *hunter) (err error) {
		if script.lasso != nil {
			if h.runs, err = newFairRuns(h, Options{Shift: shifts}); err != nil {
				return err
			}
		}
		for i := range h.starts {
			h.Walks++
			p := h.start(i)
			if err := h.follow(p, script); err != nil {
				return err
			}
			if err := h.continueFrom(p.trail, script.property); err != nil {
				return err
			}
		}
		return nil
	}, (*hunter).shortenPath)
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
	var spare global.State
	for cues := script.cues; h.visit(p); {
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
		}
		if next < 0 || h.IsOver() {
			h.checkLasso(p, script)
			break
		}
		h.advance(p, all[next], &spare)
		if err := h.poll(); err != nil {
			return err
		}
	}
	return h.poll()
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
