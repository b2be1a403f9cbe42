package hconform

import (
	"slices"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
)

const (
	servers    = 3
	terms      = 3
	longestLog = 2 // that a request can make; each leader adds an empty entry
)

func system() model.System {
	algorithm := must(model.FindAlgorithm(raft.Algorithms(), "raft"))
	sys := must(algorithm.System(model.Config{Agents: servers, Params: map[string]int{"terms": terms, "entries": longestLog + terms}}))
	sys.Restart = sys.Population()
	for i, agent := range sys.Agents {
		sys.Agents[i] = dialect{agent}
	}
	return sys
}

// dialect gives the catalogue's Raft the grain of the library. You would edit your own model
// instead. To keep the type of the state, a follower has its leader in VotesGranted.
type dialect struct{ model.Node }

type messages = []model.Message[any]

func sendLog(s raft.Server, selects func(model.ID) bool) (sent messages) {
	request := raft.AppendEntries{Term: s.CurrentTerm, Entries: s.Log, LeaderCommit: s.CommitIndex}
	for _, id := range model.IDs(servers) {
		if id != s.Self && selects(id) {
			sent = append(sent, model.Message[any]{To: id, Body: request})
		}
	}
	return sent
}

func (d dialect) Receive(state any, m model.Message[any]) model.Result {
	r := d.Node.Receive(state, m)
	old, s := state.(raft.Server), r.State.(raft.Server)
	switch b := m.Body.(type) {
	case raft.RequestVote:
		follows := old.State == raft.Follower && len(old.VotesGranted) > 0
		knowsLeader := follows || old.State == raft.Leader
		if knowsLeader && !old.VotesGranted[m.From] {
			return model.Result{State: old}
		}
		if b.Term == old.CurrentTerm && old.VotedFor == m.From { // it does not look at the log again
			r.Sent = m.Reply(raft.VoteGranted{Term: b.Term})
		}
	case raft.VoteGranted:
		if s.State == raft.Leader && old.State != raft.Leader {
			s.Log = append(slices.Clone(s.Log), raft.Entry{Term: s.CurrentTerm})
			r.Sent = sendLog(s, func(model.ID) bool { return true })
		}
	case raft.AppendEntries:
		if r.Sent != nil {
			s.VotesGranted = model.IDSet{m.From: true}
		}
	case raft.Appended:
		isNews := s.State == raft.Leader && s.MatchIndex[m.From] > old.MatchIndex[m.From]
		if isNews && b.MatchIndex < len(s.Log) {
			r.Sent = sendLog(s, func(id model.ID) bool { return id == m.From })
		}
	}
	r.State = s
	return r
}

// Actions lets a new entry wait until a follower has answered the last request.
func (d dialect) Actions() []model.NodeAction {
	actions := slices.Clone(d.Node.Actions())
	i := slices.IndexFunc(actions, func(a model.NodeAction) bool { return a.Name == "request" })
	request := actions[i].Do
	actions[i].Do = func(state any) (model.Result, bool) {
		r, isPossible := request(state)
		if !isPossible {
			return r, false
		}
		s := r.State.(raft.Server)
		r.Sent = sendLog(s, func(id model.ID) bool { return s.MatchIndex[id] == len(s.Log)-1 })
		return r, len(s.Log) <= longestLog
	}
	return actions
}

func (dialect) CanInterrupt() bool { return true }

// Writes saves the term, and then cuts the log. The vote or the entries come last.
func (d dialect) Writes(before, after any) []any {
	withTerm, last := d.Persist(before).(raft.Server), after.(raft.Server)
	if withTerm.CurrentTerm < last.CurrentTerm {
		withTerm.CurrentTerm, withTerm.VotedFor = last.CurrentTerm, 0
	}
	cut, common := withTerm, 0
	for common < min(len(cut.Log), len(last.Log)) && cut.Log[common].Term == last.Log[common].Term {
		common++
	}
	cut.Log = cut.Log[:common]
	return []any{withTerm, cut}
}
