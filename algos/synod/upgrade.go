package synod

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the data and traces of its first release.

// Upgrade implements model.Upgrader for mark4, mark5 and mark6. Only names have changed.
func (mark4) Upgrade() model.Upgrade {
	return model.Upgrade{Layouts: []model.Layout{
		{Fingerprint: "19565a729c162ab1", Value: Agent{}},
		{Fingerprint: "2604a86910a51f60", Value: Replica{}},
		{Fingerprint: "db90512f72be5929"}, // Body
		{Fingerprint: "f2c33b502863679a", Value: Stamped{}, Types: map[string]any{"Recover": Recovery{}, "Recovered": RecoveryResponse{}}},
	}}
}

// Upgrade implements model.Upgrader for paxossynod. Only names have changed.
func (acceptor) Upgrade() model.Upgrade {
	return model.Upgrade{Layouts: []model.Layout{
		{Fingerprint: "0c392f5af7797725", Value: Acceptor{}},
		{Fingerprint: "ca8a0c8aeacf08a0", Value: Proposer{}},
		{Fingerprint: "c5650109cc82a3e3"}, // Body
	}}
}
