package master

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the traces of its first release.

// Upgrade implements model.Upgrader.
func (lease) Upgrade() model.Upgrade {
	type body struct {
		Type     string
		Campaign int
	}
	present := func(old any) any {
		b := old.(body)
		return map[string]Body{"Ask": Ask{b.Campaign}, "Grant": Grant{b.Campaign}}[b.Type]
	}
	return model.Upgrade{Layouts: []model.Layout{{Fingerprint: "a2d0e316d52bb49e", Value: body{}, Body: present}}}
}

// Upgrade implements model.Upgrader.
func (voter) Upgrade() model.Upgrade {
	type body struct {
		Type  string
		Trust Trust
	}
	present := func(old any) any {
		b := old.(body)
		return map[string]Body{"Ask": Ask{}, "Grant": Grant{}, "Refuse": Refuse{}, "Release": Release{}, "Trust": b.Trust}[b.Type]
	}
	return model.Upgrade{Layouts: []model.Layout{{Fingerprint: "8851c39de14f63fc", Value: body{}, Body: present}}}
}
