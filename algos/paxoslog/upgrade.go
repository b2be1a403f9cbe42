package paxoslog

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the data and traces of its first release.

// Upgrade implements model.Upgrader.
func (server) Upgrade() model.Upgrade {
	return model.Upgrade{
		Migrations: []model.Migration{
			{Rename: map[string]string{"Accepted.N": "Ballot", "Base": "First", "Store.Done": "Responses", "Store.Done.Read": "Value"}},
		},
		Layouts: []model.Layout{
			{Fingerprint: "8fa8f08a769e1e5e", Value: firstServer{}},
			{
				Fingerprint: "818a7f2dcd5eaa76",
				Types:       map[string]any{"Ask": Request{}, "Answer": Response{}, "Missed": Chosen{}, "Lack": CatchUp{}, "Decided": firstDecided{}},
				Body:        presentBody,
			},
		},
	}
}

// Upgrade implements model.Upgrader. One release has stored a Server with only its fingerprint.
func (r large) Upgrade() model.Upgrade {
	u := r.paxos.Upgrade()
	u.Layouts = append(u.Layouts, model.Layout{Fingerprint: "3f519a1d041a85af", Value: Server{}})
	return u
}

func presentBody(old any) any {
	if d, ok := old.(firstDecided); ok {
		return Chosen{First: d.Slot, Log: []Batch{d.Batch}}
	}
	return old
}

type (
	firstServer struct {
		Self     model.ID
		Promised int
		Accepted firstProposal
		Base     int
		Log      []Batch
		Store    firstStore
		Round    int
		Best     firstProposal
		Leads    bool
		Proposed Batch
		Answers  model.IDSet
		Waiting  Batch
	}
	firstProposal struct {
		N     int
		Batch Batch
	}
	firstStore struct {
		Applied int
		Values  map[string]string
		Done    map[model.ID]firstAnswer
	}
	firstAnswer struct {
		Number int
		Read   string
	}
	firstDecided struct {
		Slot  int
		Batch Batch
	}
)
