package cache

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the traces of its first release.

// Upgrade implements model.Upgrader.
func (db) Upgrade() model.Upgrade {
	return model.Upgrade{Layouts: []model.Layout{{Fingerprint: "603840e21a04f938", Value: Database(0)}}}
}
