package search

import (
	"maps"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// Rollout is the evidence about the two versions of a rolling upgrade. It comes from the table of
// local transitions, which has all that has happened, and can have moves whose turn never comes.
type Rollout struct {
	// What the agents of nodes do in each version. Their starts are left out, because only the
	// older version has one.
	Older, Newer map[Deed]bool

	HasRollback bool

	Remarks map[version.Remark]bool // what the verdict must say about the moves
}

// Deed is an action of an agent, or a kind of message that it sends, by its newer name. The zero
// values of both stand for any move.
type Deed struct {
	Agent        model.ID
	Action, Kind string
}

// Add adds the evidence of another search.
func (r *Rollout) Add(other Rollout) {
	r.Older = union(r.Older, other.Older)
	r.Newer = union(r.Newer, other.Newer)
	r.HasRollback = r.HasRollback || other.HasRollback
	r.Remarks = union(r.Remarks, other.Remarks)
}

// union returns the elements of two sets. It modifies neither.
func union[T comparable](a, b map[T]bool) map[T]bool {
	if len(a) == 0 {
		return b
	}
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}

// Rollout returns the evidence of a search that is over. It is empty unless the system is a rolling
// upgrade. It takes no pass over the states.
func (s *Search) Rollout() Rollout {
	if s.Sys.Versions == nil {
		return Rollout{}
	}
	r := Rollout{Older: map[Deed]bool{}, Newer: map[Deed]bool{}, Remarks: map[version.Remark]bool{}}
	steps := maps.Clone(s.Sys.Versions.Steps)
	exhausted := uint16(s.Sys.ZeroBudgets())
	maps.DeleteFunc(steps, func(x local.VersionStep, _ bool) bool { return x.Spends&exhausted != 0 })
	s.addDeeds(&r, steps)
	s.addAnswers(&r, steps)
	for a := range s.Sys.Versions.Arrivals { //tidy:unordered it fills a set
		m := &s.Sys.Messages[a.Message]
		r.add(s.versionsOf(m.To).OfArrival(a.IsOld, int(m.From), s.Sys.Caller.Body(m.Body)))
	}
	s.addUpgrades(&r)
	return r
}

func (r *Rollout) add(remark version.Remark) {
	if remark.Text != "" {
		r.Remarks[remark] = true
	}
}

func (s *Search) versionsOf(id model.ID) version.Agent {
	return s.Sys.Model.Node(id).Versions().(version.Agent)
}

// addDeeds sets what the versions do.
func (s *Search) addDeeds(r *Rollout, steps map[local.VersionStep]bool) {
	kinds := map[uint32]string{} // by message
	for x := range steps {       //tidy:unordered it fills sets
		id := model.ID(x.Agent + 1)
		agent := s.versionsOf(id)
		if x.IsStart || agent.Part() != version.Member {
			continue
		}
		deeds := r.Newer
		if x.IsOld {
			deeds = r.Older
		}
		deeds[Deed{Agent: id}] = true
		if x.Kind == model.Act {
			deeds[Deed{Agent: id, Action: version.SeenAction(x.Action)}] = true
		}
		for _, n := range x.Sent {
			if _, isKnown := kinds[n]; !isKnown {
				kinds[n] = agent.KindOf(s.Sys.Caller.Body(s.Sys.Messages[n].Body))
			}
			deeds[Deed{Agent: id, Kind: kinds[n]}] = true
		}
		r.HasRollback = r.HasRollback || x.Kind == model.RollBack
	}
}

// addAnswers adds the remarks about the messages to clients. A real client waits at the node that it
// has called. If another node answers, the first one converts the answer, and no move stands for
// that.
func (s *Search) addAnswers(r *Rollout, steps map[local.VersionStep]bool) {
	called := map[model.ID]map[model.ID]bool{} // by client
	for _, id := range s.Sys.Model.Population() {
		if s.versionsOf(id).Part() == version.Client {
			called[id] = map[model.ID]bool{}
		}
	}
	type answer struct {
		message  uint32
		sender   model.ID
		isAtOnce bool
	}
	answers := map[answer]bool{}
	for x := range steps { //tidy:unordered it fills sets
		id := model.ID(x.Agent + 1)
		for _, n := range x.Sent {
			to := s.Sys.Messages[n].To
			fromClient, toClient := called[id] != nil, called[to] != nil
			switch {
			case fromClient && s.versionsOf(to).Part() == version.Member:
				called[id][to] = true
			case toClient && s.versionsOf(id).Part() == version.Member:
				answers[answer{message: n, sender: id, isAtOnce: x.Sender == to}] = true
			}
		}
	}
	for a := range answers { //tidy:unordered it fills a set
		m := &s.Sys.Messages[a.message]
		others := len(called[m.To])
		if called[m.To][a.sender] {
			others--
		}
		if others > 0 {
			r.add(s.versionsOf(m.To).OfAnswer(s.Sys.Caller.Body(m.Body), a.isAtOnce))
		}
	}
}

// addUpgrades adds the first remark about an upgrade of each agent.
func (s *Search) addUpgrades(r *Rollout) {
	for _, id := range s.Sys.Model.Upgrade {
		if agent := s.versionsOf(id); agent.DiffersOnlyInNames() {
			r.add(s.remarkOnUpgrades(id, agent))
		}
	}
}

func (s *Search) remarkOnUpgrades(id model.ID, agent version.Agent) version.Remark {
	states := s.Sys.Agents[id-1].States
	for i := range states {
		for _, tr := range states[i].Own {
			if tr.Kind != model.RollForward {
				continue
			}
			before, after := s.Sys.Caller.Local(id, states[i].Bytes), s.Sys.Caller.Local(id, states[tr.Next].Bytes)
			if remark := agent.OfUpgrade(before.State, after.Incarnation); remark.Text != "" {
				return remark
			}
		}
	}
	return version.Remark{}
}
