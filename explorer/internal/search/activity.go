package search

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// The table of local transitions tells what the agents have done, because a search computes only the transitions of the states that it
// reaches. The exception is an own move with a condition, such as a budget or a clock: the table has it even if its turn never comes.
// Such a move counts only if a stored state permits it or, in a search that stores none, if the search has made it.
// With symmetry, its images count with it.

// Activity is an action of an agent, or a kind of message that it sends to another.
type Activity struct {
	Agent  model.ID
	Action string // empty for a message

	To   model.ID
	Kind string // see model.MessageKind
}

// step is an effect of a move, with the index of its agent.
type step struct {
	agent int
	*local.Effect
}

func hasCondition(e *local.Effect) bool { return e.Spends != 0 || e.Needs != 0 }

// NoteMove records a move of a search without Found.
func (s *Search) NoteMove(m global.Move) {
	if m.Message >= 0 {
		return
	}
	if s.made == nil {
		s.made, s.acted = map[step]bool{}, map[Activity]bool{}
	}
	if m.Kind == model.Act {
		s.acted[Activity{Agent: model.ID(m.Agent + 1), Action: m.Action}] = true
	}
	if hasCondition(m.Effect) {
		s.made[step{m.Agent, m.Effect}] = true
	}
}

// ActivitiesOf returns what the agents do on a path.
func (s *Search) ActivitiesOf(path global.Path) map[Activity]bool {
	all := s.sending(s.Sys.InFlight(path.Start))
	for _, m := range path.Moves {
		all = append(all, s.ActivitiesOfMove(m)...)
	}
	seen := map[Activity]bool{}
	for _, a := range all {
		seen[a] = true
	}
	return seen
}

// ActivitiesOfMove returns what an agent does in a move.
func (s *Search) ActivitiesOfMove(m global.Move) []Activity {
	return s.activitiesOf(step{m.Agent, m.Effect})
}

func (s *Search) activitiesOf(x step) []Activity {
	all := s.sending(x.Sent)
	if x.Kind == model.Act {
		// Twins are compared by these, and a fix can give an action back its older duration.
		all = append(all, Activity{Agent: model.ID(x.agent + 1), Action: version.SeenAction(x.Action)})
	}
	return all
}

func (s *Search) sending(messages []uint32) (all []Activity) {
	for _, n := range messages {
		m := &s.Sys.Messages[n]
		all = append(all, Activity{Agent: m.From, To: m.To, Kind: model.MessageKind(s.Sys.Caller.Body(m.Body))})
	}
	return all
}

// Activities returns what the agents have done in a search that is over.
func (s *Search) Activities() map[Activity]bool {
	seen := s.ownActivities(s.activitiesOf)
	var sent []uint32
	for _, start := range s.Starts {
		sent = append(sent, s.Sys.InFlight(start)...)
	}
	for _, e := range s.Sys.Answers {
		sent = append(sent, e.Sent...)
	}
	slices.Sort(sent)
	for _, a := range s.sending(slices.Compact(sent)) {
		seen[a] = true
	}
	return seen
}

// Timers returns the timers and countdowns that a system allows to expire. Agents of one type and role share them, so the first
// of these agents stands for all.
func Timers(sys *model.System) (timers []Activity) {
	if limit, isLimited := sys.Budgets[model.Timeouts]; isLimited && limit == 0 {
		return nil
	}
	for i, node := range sys.Agents {
		for _, a := range node.Actions() {
			timer := Activity{Agent: firstPeer(sys, i), Action: a.Name}
			if a.Kind == model.Timer && !slices.Contains(timers, timer) {
				timers = append(timers, timer)
			}
		}
	}
	return timers
}

// firstPeer returns the first agent with the type and the role of the agent with an index.
func firstPeer(sys *model.System, agent int) model.ID {
	node := sys.Agents[agent]
	isPeer := func(n model.Node) bool { return n.StateType() == node.StateType() && n.Role() == node.Role() }
	return model.ID(1 + slices.IndexFunc(sys.Agents, isPeer))
}

// expiredTimers returns those of the Timers that have expired. If the system declares its kinds of
// messages, it also returns the kinds that these timers have sent.
func (s *Search) expiredTimers() (expired map[Activity]bool, sent map[string]bool) {
	timers := Timers(s.Sys.Model)
	if timers == nil {
		return nil, nil
	}
	seen := s.ownActivities(func(x step) []Activity {
		timer := Activity{Agent: firstPeer(s.Sys.Model, x.agent), Action: x.Action}
		if x.Kind != model.Act || !slices.Contains(timers, timer) {
			return nil
		}
		all := []Activity{timer}
		if s.Sys.Model.Bodies != nil {
			for _, message := range s.sending(x.Sent) {
				all = append(all, Activity{Kind: message.Kind})
			}
		}
		return all
	})
	expired, sent = map[Activity]bool{}, map[string]bool{}
	for a := range seen { //tidy:unordered it fills sets
		if a.Agent != 0 {
			expired[a] = true
		} else {
			sent[a.Kind] = true
		}
	}
	return expired, sent
}

// ownActivities returns the activities of the own moves that were possible. of returns those of one step.
func (s *Search) ownActivities(of func(step) []Activity) map[Activity]bool {
	open := map[step][]Activity{}
	for a := range s.Sys.Agents {
		for i := range s.Sys.Agents[a].States {
			for _, tr := range s.Sys.Agents[a].States[i].Own {
				if _, isKnown := open[step{a, tr.Effect}]; !isKnown {
					open[step{a, tr.Effect}] = of(step{a, tr.Effect})
				}
			}
		}
	}
	s.addImages(open)
	seen := map[Activity]bool{}
	confirm := func(isPossible func(step) bool) {
		for x, activities := range open { //tidy:unordered it fills a set
			if isPossible(x) {
				for _, a := range activities {
					seen[a] = true
				}
			}
		}
		maps.DeleteFunc(open, func(_ step, activities []Activity) bool {
			return !slices.ContainsFunc(activities, func(a Activity) bool { return !seen[a] })
		})
	}
	confirm(func(x step) bool { return !hasCondition(x.Effect) || s.made[x] })
	if s.Found == nil || len(open) == 0 {
		return seen
	}
	var moves []global.Move
	visit := func(f *global.State, _ int, isInconsistent bool) {
		if isInconsistent || !s.affordsAny(f, open) || s.IsBeyond(f) {
			return
		}
		moves, _ = s.Sys.AllMoves(moves, *f) // an error means that the search ended before this state
		s.SpendOnMoves(f, len(moves))
		for _, m := range moves {
			if possible := (step{m.Agent, m.Effect}); open[possible] != nil {
				confirm(func(x step) bool { return x == possible })
			}
		}
		if len(open) == 0 {
			s.Abandon()
		}
	}
	if s.Pass(0, func() { s.Found.Expanded(visit) }) != Completed {
		confirm(func(step) bool { return true }) // nothing shows that the others are impossible
	}
	return seen
}

// affordsAny reports whether an agent has one of some steps in a state, with the budgets for it.
func (s *Search) affordsAny(f *global.State, steps map[step][]Activity) bool {
	for a, state := range f.Agents {
		for _, tr := range s.Sys.Agents[a].States[state].Own {
			if hasCondition(tr.Effect) && global.Affords(*f, tr.Cost) && steps[step{a, tr.Effect}] != nil {
				return true
			}
		}
	}
	return false
}
