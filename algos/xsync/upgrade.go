package xsync

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the traces of its first release.

// Upgrade implements model.Upgrader for xsync.
func (user) Upgrade() model.Upgrade {
	return model.Upgrade{Layouts: []model.Layout{{Fingerprint: "288ef8d7b686bec5", Value: Screen{}}}}
}

// Upgrade implements model.Upgrader for speculator.
func (client) Upgrade() model.Upgrade {
	type body struct {
		Type    string
		Version int
	}
	present := func(old any) any {
		b := old.(body)
		return map[string]Body{"Check": Check{b.Version}, "Answer": Answer{b.Version}, "Print": Print{b.Version}}[b.Type]
	}
	return model.Upgrade{Layouts: []model.Layout{
		{Fingerprint: "aad2648f14cf32a4", Value: Client{}},
		{Fingerprint: "e9dbe854c13fc006", Value: File(0)},
		{Fingerprint: "bb5ec0d15d365a56", Value: Display{}},
		{Fingerprint: "d82e8f88ca6fe4c2", Value: body{}, Body: present},
	}}
}
