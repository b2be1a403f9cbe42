package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Script is a path in terms that depend neither on a search nor on the setting of its system.
type Script struct {
	cues     []cue
	roles    []role          // of the agents of its system
	start    int             // an index among the distinct starts; in another system, only a guess
	property string          // of the lasso
	lasso    *property.Lasso // nil for a finite path

	keptNames map[string]bool // those of its likenesses; nil unless it is from ScriptOfKept

	lacksEnds   bool // its search had no late ends, so Follow must add the reconnects
	isAtOnce    bool // that was on tcp, so each end leaves all its broken connections at once
	clearsWay   bool // see ClearingWay
	endsOnCycle bool // see EndingOnCycle
}

// EndingOnCycle returns a script for which Follow looks for a fair cycle among its states that
// violates a property.
func (s Script) EndingOnCycle(property string) Script {
	s.endsOnCycle, s.property = true, property
	return s
}

// ClearingWay returns a script for which Follow first delivers the messages that keep a move from
// happening. A path on a set leaves out those that it does not need.
func (s Script) ClearingWay() Script {
	s.clearsWay, s.lacksEnds, s.isAtOnce = true, true, false
	return s
}

// Len returns the number of moves.
func (s Script) Len() int { return len(s.cues) }

// Labels returns those of the moves.
func (s Script) Labels() (labels []string) {
	for _, c := range s.cues {
		labels = append(labels, c.label)
	}
	return labels
}

// AgentsWith returns the agents that have a move of one of some kinds, in ascending order.
func (s Script) AgentsWith(kinds ...model.MoveKind) (agents []model.ID) {
	for _, c := range s.cues {
		if slices.Contains(kinds, c.kind) {
			agents = append(agents, model.ID(c.agent+1))
		}
	}
	slices.Sort(agents)
	return slices.Compact(agents)
}

// cue names a move.
type cue struct {
	kind   model.MoveKind
	agent  int
	action string
	choice string
	from   model.ID // of the message; 0 if the system does not tell its senders apart
	body   string

	like       likeness
	label      string
	terms      terms // of a kept path
	leavesCopy bool  // the path delivers this copy of the message again, as only a set can without a duplicate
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
	script := ScriptOfPath(s, s.PathOf(i))
	script.property, script.lasso = p.Name, p.Lasso
	return script
}

// ScriptOfPanic returns the path on which a handler has panicked in a search.
func ScriptOfPanic(s *search.Search) Script {
	if s.Starts == nil {
		return Script{}
	}
	path := s.PathToPanic()
	path.Moves = append(slices.Clip(path.Moves), s.Panic.Move)
	return ScriptOfPath(s, path)
}

// ScriptOfPath returns a finite path of a search. Its Start can be missing.
func ScriptOfPath(s *search.Search, path global.Path) Script {
	script := Script{start: max(0, slices.IndexFunc(global.Distinct(s.Starts), path.Start.Equal))}
	script.roles, script.lacksEnds = rolesOf(s.Sys.Model), !call.HasLateEnds(s.Sys.Model)
	script.isAtOnce = script.lacksEnds && s.Sys.Model.Network == model.TCP
	for _, m := range path.Moves {
		c := cueOf(s.Sys, m)
		c.like, c.label = likenessOf(s.Sys, m), s.Sys.ModelMove(m).Label()
		script.cues = append(script.cues, c)
	}
	if s.Sys.Model.Network == model.Set {
		markCopies(script.cues, path.Moves)
	}
	return script
}

// markCopies marks each delivery after which the same message is delivered again, although no copy is left.
func markCopies(cues []cue, moves []global.Move) {
	spare := map[int]int{} // by message, the copies that are sent and not delivered
	last := map[int]int{}  // by message, the index of its last delivery
	for i, m := range moves {
		if m.Message >= 0 {
			before, isRepeated := last[m.Message]
			if isRepeated && spare[m.Message] == 0 {
				cues[before].leavesCopy = true
			}
			spare[m.Message] = max(0, spare[m.Message]-1)
			last[m.Message] = i
		}
		for _, sent := range m.Sent {
			spare[int(sent)]++
		}
	}
}
