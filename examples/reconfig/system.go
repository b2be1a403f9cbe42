package reconfig

import (
	"fmt"
	"iter"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Algorithm returns both variants. With it, an effort can also search fewer terms.
func Algorithm() *model.Algorithm {
	return &model.Algorithm{
		Name:    "reconfig",
		Summary: "Raft, whose members change with one entry",
		Params: []model.Param{
			{Name: "fixed", Doc: "a candidate needs a majority of the old members, and one of the new", Max: 1},
			{Name: "terms", Doc: "the highest term", Default: 3, Min: 1, Max: 9, IsSize: true},
		},
		Make: func(c model.Config) model.System {
			node := model.Of(server{terms: c.Params["terms"], isFixed: c.Params["fixed"] == 1})
			return model.System{Agents: slices.Repeat([]model.Node{node}, servers), Network: model.Set, Properties: properties()}
		},
	}
}

// Each invariant sees only a small projection of a state. A proof merges the states whose projections are equal.
func properties() []model.Property {
	return []model.Property{
		model.AllAgents("one leader in a term", termLed, oneLeader),
		model.AllAgents("committed entries agree", committed, samePrefixes),
		model.Sometimes("a new member leads", newMemberLeads),
	}
}

// termLed returns 0 for a server that is no leader.
func termLed(_ model.ID, s state) int {
	if s.Role != leader {
		return 0
	}
	return s.Term
}

func oneLeader(terms iter.Seq2[model.ID, int]) error {
	leaders := map[int]model.ID{}
	for id, term := range terms {
		if other := leaders[term]; term != 0 && other != 0 {
			return fmt.Errorf("servers %d and %d both lead term %d", other, id, term)
		}
		leaders[term] = id
	}
	return nil
}

func committed(_ model.ID, s state) []entry { return s.Log[:min(s.Commit, len(s.Log))] }

func samePrefixes(logs iter.Seq2[model.ID, []entry]) error {
	var longest []entry
	var owner model.ID
	for id, log := range logs {
		n := min(len(log), len(longest))
		if !slices.Equal(log[:n], longest[:n]) {
			return fmt.Errorf("servers %d and %d have committed different entries", owner, id)
		}
		if len(log) > len(longest) {
			longest, owner = log, id
		}
	}
	return nil
}

func newMemberLeads(v model.View) bool { return model.StateOf[state](v, servers).Role == leader }
