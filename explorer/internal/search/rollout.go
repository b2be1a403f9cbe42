package search

import (
	"maps"
	"slices"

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

	Upgraded    map[model.ID]bool // the agents with a newer state whose moves were computed
	HasRollback bool

	Remarks map[version.Remark]bool // what the verdict must say about the moves
}

// Deed is an action of an agent, or a kind of message that it sends, by its newer name.
type Deed struct {
	Agent        model.ID
	Action, Kind string
}

// Add adds the evidence of another search.
func (r *Rollout) Add(other Rollout) {
	r.Older = union(r.Older, other.Older)
	r.Newer = union(r.Newer, other.Newer)
	r.Upgraded = union(r.Upgraded, other.Upgraded)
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

// rolloutSoFar returns the evidence without its remarks, which can take as long as the calls of the
// handlers. It is empty unless the system is a rolling upgrade.
func (s *Search) rolloutSoFar() Rollout {
	if s.Sys.VersionSteps == nil {
		return Rollout{}
	}
	r := Rollout{Older: map[Deed]bool{}, Newer: map[Deed]bool{}, Upgraded: map[model.ID]bool{}}
	s.addDeeds(&r)
	isExpandedAndNew := func(state local.State) bool { return state.OwnKnown && !state.IsOld }
	for _, id := range s.Sys.Model.Upgrade {
		if slices.ContainsFunc(s.Sys.Agents[id-1].States, isExpandedAndNew) {
			r.Upgraded[id] = true
		}
	}
	return r
}

// AddRemarks adds the remarks about a rolling upgrade to the evidence of a search that is over. It
// takes no pass over the states.
func (s *Search) AddRemarks(r *Rollout) {
	if s.Sys.VersionSteps == nil {
		return
	}
	r.Remarks = map[version.Remark]bool{}
	s.addMessagesOfStandIns(r)
	for _, id := range s.Sys.Model.Upgrade {
		if agent := s.versionsOf(id); agent.DiffersOnlyInNames() {
			r.add(s.remarkOnUpgrades(id, agent))
		}
	}
}

// versionSteps yields the steps of both versions, in any order, except those that need a budget of 0.
func (s *Search) versionSteps(yield func(local.VersionStep) bool) {
	exhausted := uint16(s.Sys.ZeroBudgets())
	for x := range s.Sys.VersionSteps { //tidy:unordered its callers fill sets
		if x.Spends&exhausted == 0 && !yield(x) {
			return
		}
	}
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
func (s *Search) addDeeds(r *Rollout) {
	kinds := map[uint32]string{} // by message
	for x := range s.versionSteps {
		id := model.ID(x.Agent + 1)
		agent := s.versionsOf(id)
		if x.IsStart || agent.IsStandIn() {
			continue
		}
		deeds := r.Newer
		if x.IsOld {
			deeds = r.Older
		}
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

// exchange is a message between a node and a stand-in.
type exchange struct {
	message uint32
	sender  model.ID
	isReply bool // its step has handled a message of its receiver
}

// addMessagesOfStandIns adds the remarks about the messages from and to stand-ins. A real client
// waits at the node that it has called. If another node answers, the first one converts the answer,
// and no move stands for that.
func (s *Search) addMessagesOfStandIns(r *Rollout) {
	fromStandIns, toStandIns := map[exchange]bool{}, map[exchange]bool{}
	for x := range s.versionSteps {
		for _, n := range x.Sent {
			from, to := model.ID(x.Agent+1), s.Sys.Messages[n].To
			e := exchange{message: n, sender: from, isReply: x.Sender == to}
			switch isFrom, isTo := s.versionsOf(from).IsStandIn(), s.versionsOf(to).IsStandIn(); {
			case isFrom && !isTo:
				fromStandIns[e] = true
			case isTo && !isFrom:
				toStandIns[e] = true
			}
		}
	}
	isClient := map[model.ID]bool{}       // a player only replies
	callees := map[model.ID]model.IDSet{} // by stand-in
	for e := range fromStandIns {         //tidy:unordered it fills sets
		m := &s.Sys.Messages[e.message]
		isClient[e.sender] = isClient[e.sender] || !e.isReply
		if !callees[e.sender][m.To] {
			callees[e.sender] = callees[e.sender].With(m.To)
		}
		r.add(s.versionsOf(e.sender).OfCall(s.Sys.Caller.Body(m.Body)))
	}
	for e := range toStandIns { //tidy:unordered it fills a set
		m := &s.Sys.Messages[e.message]
		if isClient[m.To] && len(callees[m.To].Without(e.sender)) > 0 {
			r.add(s.versionsOf(m.To).OfAnswer(s.Sys.Caller.Body(m.Body), e.isReply))
		}
	}
}

// remarkOnUpgrades returns the first remark about an upgrade of an agent, if there is any.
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
