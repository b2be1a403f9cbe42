package twophase

import (
	"github.com/caulk-go/caulk/algos/internal/former"
	"github.com/caulk-go/caulk/model"
)

// Variants returns the algorithms with a transaction manager that can fail.
//
// Deprecated: Use [Algorithms], which also contains twophase itself.
func Variants() []model.Algorithm {
	return former.Algorithms(Algorithms(), "twophase-log", "twophase-nolog", "twophase-blocking")
}
