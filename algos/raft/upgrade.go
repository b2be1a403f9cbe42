package raft

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the data and traces of its first release.

// Upgrade implements model.Upgrader.
func (server) Upgrade() model.Upgrade {
	return model.Upgrade{
		Migrations: []model.Migration{{Rename: map[string]string{"Term": "CurrentTerm"}}},
		Layouts: []model.Layout{
			{Fingerprint: "956ab834023ed7ae", Value: firstServer{}},
			{Fingerprint: "31ac3af18eecfbae", Types: map[string]any{"Vote": VoteGranted{}}},
		},
	}
}

type firstServer struct {
	Self     model.ID
	Term     int
	VotedFor model.ID
	Log      []Entry
	Role     int
	Commit   int
	Votes    model.IDSet
	Match    map[model.ID]int
}
