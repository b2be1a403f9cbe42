package mutex

import "github.com/caulk-go/caulk/model"

// This file is no part of the algorithm. It lets caulk read the traces of its first release.

// Upgrade implements model.Upgrader.
func (ricart) Upgrade() model.Upgrade {
	return model.Upgrade{Layouts: []model.Layout{{Fingerprint: "76fbf12eeeb3f56a", Value: Process{}}}}
}
